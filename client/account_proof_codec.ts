/** The encoding of an account proof: one or two records of the state tree, with their Merkle paths. */

import { type Codec, defineCodec, ssz } from "../types/codec.ts";

const RECORD_BYTES = 128;
/** The depth of the account tree. */
export const TREE_DEPTH = 28;
const STATE_SIBLINGS = 3;

export interface Leaf {
  readonly slot: number;
  readonly record: Uint8Array;
  readonly siblings: readonly Uint8Array[];
}

export interface Proof {
  readonly count: number;
  readonly records: readonly Leaf[];
  readonly stateSiblings: readonly Uint8Array[];
}

const leafType = ssz.container(
  { slot: ssz.uint32, record: ssz.bytes(RECORD_BYTES), siblings: ssz.list(ssz.bytes(32), TREE_DEPTH) },
  "ProvenRecord",
);

export const proofCodec: Codec<Proof> = defineCodec({
  name: "AccountProof",
  version: 1,
  type: ssz.container(
    { count: ssz.uint32, records: ssz.list(leafType, 2), stateSiblings: ssz.list(ssz.bytes(32), STATE_SIBLINGS) },
    "AccountProof",
  ),
  bytesMax: 4_096,
  toSsz: (proof: Proof) => ({
    count: proof.count,
    records: proof.records.map((leaf) => ({ ...leaf, siblings: [...leaf.siblings] })),
    stateSiblings: [...proof.stateSiblings],
  }),
  fromSsz: (value) => {
    if (value.records.length === 0 || value.stateSiblings.length !== STATE_SIBLINGS || value.count > 2 ** TREE_DEPTH) return undefined;
    const levels = value.count <= 1 ? 0 : 32 - Math.clz32(value.count - 1);
    return value.records.every(({ slot, siblings }) => slot < value.count && siblings.length === levels) ? value : undefined;
  },
});
