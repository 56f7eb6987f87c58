/** An eavesdropper that holds every decryption share that honest validators sent, and the key shares of the Byzantine validators. On each
 *  share of a sealed transaction whose position is not yet irrevocable, it combines what it has, even below the threshold, and tests the
 *  resulting seed by sealing again. secrecy.ts only counts shares; this also finds what counting misses, such as a key that fewer shares
 *  open. */

import { bundleLabelOf } from "../../types/blocks/bid.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { SealingBackend, SealingKey, Share } from "../../types/sealing/sealing.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { type ReadEnvelope, readEnvelope } from "../workload/envelope_bytes.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import type { Leaks } from "./leaked_shares.ts";
import { SEALED_BLOCK_EVENTS, type SealedBlocks } from "./sealed_blocks.ts";
import type { Irrevocable } from "./secrecy.ts";
import { validatorIndexOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("secrecy", "safety");
const TRANSACTIONS_MAX = 16_384;

type SealedPart = Pick<ReadEnvelope, "keyId" | "label" | "sealed">;

export function createEavesdropper(
  cluster: Pick<CheckedCluster, "honest" | "chainId" | "membership">,
  {
    blocks,
    irrevocable,
    leaks,
    suite,
  }: {
    readonly blocks: SealedBlocks;
    readonly irrevocable: Irrevocable;
    readonly leaks: Leaks;
    readonly suite: Pick<SealingBackend, "shareOf" | "combine" | "isSeedOf">;
  },
): Checker {
  const { honest, chainId } = cluster;
  const envelopes = new RecentMap<string, ReadEnvelope>(TRANSACTIONS_MAX, blocks.window);
  /** By key id: the key, and the key shares that Byzantine validators know, which are their own and those that dealers had to reveal. */
  const keys = new Map<string, { readonly key: SealingKey; readonly known: Map<number, Uint8Array> }>();

  function onSent(event: TraceEventOf<"sent">): Violation | undefined {
    const { atUs, from } = event;
    for (const { id, shares, blocks: places } of leaks.read(event)) {
      const envelope = envelopes.get(id) ?? bundleOf(id);
      if (envelope === undefined || [...places].some((hash) => irrevocable.has(hash)) || !isRead(envelope, shares)) continue;
      const detail = `Whoever listens and knows what the Byzantine validators know reads ${blocks.bundleOf(id) === undefined ? "sealed transaction" : "the bundle of bid"} ${brief(id)} with the share that validator ${from} sent, although no block that holds it is irrevocable: ${[...places].map(brief).join(", ")}.`;
      return reportViolation(atUs, [from], detail);
    }
    return undefined;
  }

  function bundleOf(bidHash: string): SealedPart | undefined {
    const bid = blocks.bundleOf(bidHash);
    return bid === undefined ? undefined : { keyId: bid.keyId, label: bundleLabelOf(chainId, bid), sealed: bid.bundle };
  }

  function isRead({ keyId, label, sealed }: SealedPart, leaked: ReadonlyMap<number, Uint8Array>): boolean {
    const live = keys.get(keyId);
    if (live === undefined) return false;
    const { key, known } = live;
    const own = [...known].map(([validator, secret]): [number, Uint8Array] => [validator, suite.shareOf(secret, sealed)]);
    const shares = [...new Map([...own, ...leaked])].map(
      ([validator, share]): Share => ({ validator: ValidatorIndex.of(validatorIndexOf(cluster, validator)), share }),
    );
    const seed = suite.combine({ shares, label, sealed });
    return seed !== undefined && suite.isSeedOf({ publicKey: key.publicKey, label, sealed, seed });
  }

  return {
    invariant: "secrecy",
    interests: [...SEALED_BLOCK_EVENTS, "signedVote", "sent", "keyLive", "submitted"],
    observesBuilders: true,
    observe(event) {
      blocks.read(event);
      irrevocable.read(event);
      if (event.type === "keyLive") {
        const { key, validator, secretShare, isSharePublic } = event;
        const { known } = keys.get(key.keyId) ?? { known: new Map<number, Uint8Array>() };
        keys.set(key.keyId, { key, known });
        if (secretShare !== undefined && (isSharePublic || !honest.has(validator))) known.set(validator, secretShare);
      } else if (event.type === "submitted" && event.hash !== undefined) {
        const envelope = readEnvelope(event.bytes);
        if (envelope !== undefined) envelopes.set(event.hash, envelope);
      }
      return event.type === "sent" ? onSent(event) : undefined;
    },
  };
}
