/** What a Byzantine validator makes of the messages that its machine sends. It knows its own secret share, all ciphertexts, and the seeds that lying
 *  sealers chose. `lie` draws one of the others for each message. */

import type { HeldBlock } from "../../../../engine/sealing/decryption/interface.ts";
import type { DecryptionMessage, PositionedShare } from "../../../../types/sealing/decryption_message.ts";
import type { DecryptionResult, ProvenShare } from "../../../../types/sealing/sealing.ts";
import type { Tested } from "../../../crypto/sealing/support.ts";
import type { Prng } from "../../../support/prng.ts";
import { index, type Keys, type TestItem } from "./fixture.ts";

export const MISBEHAVIOURS = [
  "withhold",
  "withholdShares",
  "withholdSeeds",
  "corruptShares",
  "corruptAndDeny",
  "corruptAndProveOther",
  "rubbishProofs",
  "wrongSeeds",
  "falseFailures",
  "forgedSeeds",
  "noise",
  "lie",
] as const;
export type Misbehaviour = (typeof MISBEHAVIOURS)[number];

export interface ByzantineFixture {
  readonly tested: Tested;
  readonly keys: Keys;
  readonly self: number;
  readonly blocks: readonly HeldBlock[];
  readonly prng: Prng;
}

interface Given {
  readonly fixture: ByzantineFixture;
  readonly to: number;
  readonly message: DecryptionMessage;
}

/** What goes out to one receiver instead of the message. */
export function misbehave(misbehaviour: Misbehaviour, given: Given): readonly DecryptionMessage[] {
  const { message, fixture } = given;
  switch (misbehaviour) {
    case "withhold":
      return [];
    case "withholdShares":
      return message.type === "shares" || message.type === "proofs" ? [] : [message];
    case "withholdSeeds":
      return message.type === "seeds" ? [] : [message];
    case "corruptShares":
    case "corruptAndProveOther":
      return message.type === "shares" ? [{ ...message, shares: message.shares.map((share) => corrupt(fixture, share)) }] : [message];
    case "corruptAndDeny":
      if (message.type === "proofs") return [];
      return misbehave("corruptShares", given);
    case "rubbishProofs":
      if (message.type !== "proofs") return misbehave("corruptShares", given);
      return [{ ...message, batches: message.batches.map((batch) => ({ ...batch, proof: fixture.prng.bytes(64) })) }];
    case "wrongSeeds":
      return message.type === "seeds" ? [claim(message.blockHash, message.openings, () => wrongSeed(fixture))] : [message];
    case "falseFailures":
      if (message.type !== "seeds") return [message];
      return [claim(message.blockHash, message.openings, (position) => falseFailure(fixture, { blockHash: message.blockHash, position }))];
    case "forgedSeeds":
      return [message, ...forged(fixture, message.blockHash)];
    case "noise":
      return noise(given);
    case "lie": {
      const other = MISBEHAVIOURS[fixture.prng.below(MISBEHAVIOURS.length - 1)] as Misbehaviour;
      return misbehave(other, given);
    }
    default:
      return [];
  }
}

const wrongSeed = ({ prng }: ByzantineFixture): DecryptionResult => ({ type: "seed", seed: prng.bytes(32) });

function claim(
  blockHash: DecryptionMessage["blockHash"],
  positions: readonly { readonly position: number }[],
  make: (position: number) => DecryptionResult,
): DecryptionMessage {
  return { type: "seeds", blockHash, openings: positions.map(({ position }) => ({ position, opening: make(position) })) };
}

const itemsOf = ({ blocks }: ByzantineFixture, hash: string): readonly TestItem[] =>
  blocks.filter(({ blockHash }) => blockHash === hash).flatMap(({ items }) => items as readonly TestItem[]);

/** Sometimes no point at all, sometimes the share of another secret. */
function corrupt({ tested, prng }: ByzantineFixture, { position, share }: PositionedShare): PositionedShare {
  if (prng.below(2) === 0) return { position, share: prng.bytes(32) };
  const other = tested.suite.publicKeyOf(tested.suite.deriveSecretKey(prng.bytes(32)));
  return { position, share: prng.below(8) === 0 ? share : other };
}

/** One share is proven by its right owner; the others are made up. */
function falseFailure(fixture: ByzantineFixture, at: { readonly blockHash: string; readonly position: number }): DecryptionResult {
  const { tested, keys, self, prng } = fixture;
  const { sealed } = itemsOf(fixture, at.blockHash)[at.position] as TestItem;
  const secretShare = keys.secretShares[self] as Uint8Array;
  const own = { share: tested.suite.shareOf(secretShare, sealed), proof: tested.suite.proveShares({ secretShare, sealed: [sealed] }) };
  const count = keys.key.threshold - prng.below(2);
  const first = prng.below(keys.key.shareKeys.length - count + 1);
  const shares: ProvenShare[] = Array.from({ length: count }, (_, place) => ({ validator: index(first + place), ...own }));
  return { type: "failed", shares };
}

/** The seeds that lying sealers gave to the Byzantine validator: U fits, or c does. */
function forged(fixture: ByzantineFixture, hash: DecryptionMessage["blockHash"]): readonly DecryptionMessage[] {
  const items = itemsOf(fixture, hash);
  const lies = items.flatMap(({ kind }, position) => (kind === "honest" ? [] : [{ position }]));
  if (lies.length === 0) return [];
  return [claim(hash, lies, (position) => ({ type: "seed", seed: (items[position] as TestItem).forgedSeed }))];
}

/** Repetition, positions that do not exist, unknown blocks, proofs nobody asked for, requests for everything. */
function noise({ message, fixture }: Given): readonly DecryptionMessage[] {
  const { prng } = fixture;
  const { blockHash } = message;
  const extra: DecryptionMessage[] = [
    message,
    { type: "shares", blockHash, shares: [{ position: 2_000, share: prng.bytes(32) }] },
    { type: "openingRequest", blockHash, positions: [0] },
    { type: "proofRequest", blockHash, positions: [0], isSeparate: prng.below(2) === 0 },
    { type: "proofs", blockHash, batches: [{ shares: [{ position: 0, share: prng.bytes(32) }], proof: prng.bytes(64) }] },
    { type: "seeds", blockHash, openings: [{ position: 2_047, opening: { type: "seed", seed: prng.bytes(32) } }] },
    { type: "shares", blockHash: "f".repeat(64) as typeof blockHash, shares: [{ position: 0, share: prng.bytes(32) }] },
  ];
  return [message, extra[prng.below(extra.length)] as DecryptionMessage];
}
