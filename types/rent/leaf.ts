/** CS3: the leaf of an evicted account, and its proof against the root of its segment. */

import { createLayout, type Values } from "../modules/layout.ts";
import { moduleAccountOf } from "../modules/table_layout.ts";
import { t } from "../schema/index.ts";

export const RENT_ID = 12;
/** Holds the balances of all cold accounts. */
export const COLD_ACCOUNT = moduleAccountOf(RENT_ID);

/** CS1: rent is paid up to so many days ahead, and a debit renews an account that has fewer than RENEWAL_DAYS left. */
export const LEASE_DAYS = 180;
export const RENEWAL_DAYS = 90;
export const DAY_MS = 86_400_000;
export const DAY_MS_MIN = 10;

export const SEGMENT_DEPTH = 9;
export const SEGMENT_LEAVES_MAX = 2 ** SEGMENT_DEPTH;
export const PROOF_BYTES = 32 * SEGMENT_DEPTH;

export const leafFields = {
  account: t.account,
  asset: t.u32,
  amount: t.u128,
  /** The slot of the nonce window of whoever paid the deposit (L23), and how many deposits are kept. */
  depositor: t.u32,
  deposits: t.u32,
  /** The position of the segment's first leaf among all leaves. It is never used again. */
  segment: t.u32,
};
export const LEAF = createLayout("leaf", 0, leafFields);

/** The arguments of `revive`. `proof` has the siblings from the leaf upwards. */
export const provenLeafFields = { ...leafFields, index: t.u32, proof: t.bytes(PROOF_BYTES) };
export type ProvenLeaf = Values<typeof provenLeafFields>;

/** An account in the list of `evict`. */
export const ACCOUNT_KEY = createLayout("key", 0, { account: t.account, asset: t.u32 });
export type AccountKey = Values<typeof ACCOUNT_KEY.fields>;

export function encodeAccountKeys(keys: readonly AccountKey[]): Uint8Array {
  const bytes = new Uint8Array(keys.length * ACCOUNT_KEY.bytes);
  for (const [index, key] of keys.entries()) ACCOUNT_KEY.encode(key, bytes, index * ACCOUNT_KEY.bytes);
  return bytes;
}

/** The root that the leaf's proof leads to. Undefined if the proof or the index has the wrong size. */
export function rootOfProof(leaf: ProvenLeaf, hashPair: (left: Uint8Array, right: Uint8Array) => Uint8Array): Uint8Array | undefined {
  const { index, proof } = leaf;
  if (proof.length !== PROOF_BYTES || index >= SEGMENT_LEAVES_MAX) return undefined;
  const bytes = new Uint8Array(LEAF.bytes);
  LEAF.encode(leaf, bytes, 0);
  let node = hashPair(bytes.subarray(0, 32), bytes.subarray(32));
  for (let level = 0; level < SEGMENT_DEPTH; level++) {
    const sibling = proof.subarray(32 * level, 32 * level + 32);
    node = (index >>> level) & 1 ? hashPair(sibling, node) : hashPair(node, sibling);
  }
  return node;
}

/** `spent` of a segment's record. It ends behind its last byte that is not zero. */
export const isSpent = (spent: Uint8Array, index: number): boolean => (((spent[index >>> 3] ?? 0) >>> (index & 7)) & 1) === 1;
