/** Turns a simulated builder's draft into a signed bid, using the documented formats and the tier's backends. It shares nothing with
 *  `engine/builder/`. Byzantine builders bid through it, so it enforces no rule. */

import { bodyRootOf } from "../../crypto/hashes.ts";
import type { ParsedTransaction } from "../../types/application.ts";
import { type BidContent, bidSigningBytes, bundleLabelOf, encodeBundle, type OfferedBid } from "../../types/blocks/bid.ts";
import type { BuilderShare } from "../../types/blocks/builder.ts";
import type { Opportunity } from "../../types/blocks/building.ts";
import { type AccountId, View, ZERO_HASH } from "../../types/ids.ts";
import type { KeyId, SealingKey } from "../../types/sealing/sealing.ts";
import type { BundleInside } from "../trace/events.ts";
import type { Stream } from "../trace/streams.ts";
import type { Fixture } from "../workload/fixture.ts";
import type { SealingLie } from "../workload/lying_sealer.ts";

/** A bid's intended content. Omitted fields are derived from the rest. */
export interface Draft {
  readonly opportunity: Opportunity;
  readonly account: AccountId;
  readonly sequence: number;
  readonly value: bigint;
  /** Undefined for a block of the first rules alone. */
  readonly share: BuilderShare | undefined;
  readonly tail: readonly ParsedTransaction[];
  /** The key to seal to, and the groups inside. Undefined: no bundle. */
  readonly bundle: { readonly key: SealingKey; readonly groups: readonly (readonly Uint8Array[])[] } | undefined;
  /** Seals incorrectly. flipped: an invalid proof. label: sealed for another sequence number. message: a plaintext that encodes no
   *  groups. */
  readonly sealingLie?: SealingLie | "flipped" | "label" | "message" | undefined;
  /** Edits the finished content just before signing. */
  readonly change?: ((content: BidContent) => BidContent) | undefined;
  /** Overrides the tail hashes that are sent with the bid. */
  readonly hashes?: OfferedBid["tailHashes"] | undefined;
  readonly isUnsigned?: boolean;
}

/** Views in which the bid may be used, its own included. */
const VIEWS = 3;

export function composeBid(
  { fixture, secretKey, stream }: { readonly fixture: Fixture; readonly secretKey: Uint8Array; readonly stream: Stream },
  draft: Draft,
): { readonly offered: OfferedBid; readonly inside: BundleInside } {
  const { opportunity, account: builder, sequence, value, tail, bundle } = draft;
  const { height, parentHash, view } = opportunity;
  const hashes = tail.map(({ hash }) => hash);
  const keyId = bundle === undefined ? (ZERO_HASH as string as KeyId) : bundle.key.keyId;
  const bound = { height, parentHash, builder, sequence, value, keyId };
  const sealed = bundle === undefined ? new Uint8Array() : seal(fixture, { draft, bound, bundle, randomness: stream.bytes(64) });
  const content: BidContent = {
    ...bound,
    ...(draft.share === undefined ? {} : { share: draft.share }),
    expiryView: View.plus(view, VIEWS - 1),
    bundle: sealed,
    tailRoot: bodyRootOf(hashes),
    tailCount: tail.length,
    tailBytes: tail.reduce((sum, { bytes }) => sum + bytes.length, 0),
    gas: tail.reduce((sum, { operationCount }) => sum + operationCount, 0),
  };
  const changed = draft.change?.(content) ?? content;
  const signature =
    draft.isUnsigned === true ? stream.bytes(64) : fixture.ed25519.sign(secretKey, bidSigningBytes(fixture.domain, changed));
  return { offered: { bid: { ...changed, signature }, tailHashes: draft.hashes ?? hashes }, inside: insideOf(draft) };
}

function seal(
  { suite, liar, chainId }: Fixture,
  given: {
    readonly draft: Draft;
    readonly bound: Parameters<typeof bundleLabelOf>[1];
    readonly bundle: NonNullable<Draft["bundle"]>;
    readonly randomness: Uint8Array;
  },
): Uint8Array {
  const { draft, bound, bundle, randomness } = given;
  const { publicKey } = bundle.key;
  const { sealingLie: lie } = draft;
  const label = bundleLabelOf(chainId, lie === "label" ? { ...bound, sequence: bound.sequence + 1 } : bound);
  const message = lie === "message" ? new Uint8Array(messageBytes(bundle.groups)).fill(0xee) : encodeBundle(bundle);
  if (lie === "hidden" || lie === "exponent" || lie === "body") return liar({ publicKey, label, message, randomness, lie });
  const sealed = suite.seal({ publicKey, label, message, randomness });
  if (lie !== "flipped") return sealed;
  const flipped = Uint8Array.from(sealed);
  flipped[90] = (flipped[90] as number) ^ 1;
  return flipped;
}

const messageBytes = (groups: Parameters<typeof encodeBundle>[0]["groups"]): number => encodeBundle({ groups }).length;

function insideOf({ bundle, sealingLie }: Draft): BundleInside {
  if (bundle === undefined) return { type: "none" };
  switch (sealingLie) {
    case undefined:
      return { type: "groups", groups: bundle.groups };
    case "flipped":
    case "label":
      return { type: "broken" };
    case "hidden":
    case "exponent":
    case "body":
    case "message":
      return { type: "unreadable" };
  }
}
