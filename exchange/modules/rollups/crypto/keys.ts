/** OR5: where storage slots, nonces, balances and the outbox stand in a rollup's tree. OR9: the proof of an outbox entry. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { createLayout } from "../../../../types/modules/layout.ts";
import { t } from "../../../../types/schema/index.ts";
import { EXIT_FIELDS, type RollupExit } from "../wire/entries.ts";
import { IncompleteWitness, readTree, rootOfTree, type Tree } from "./tree.ts";
import { decodeWitness, encodeWitness } from "./witness.ts";

/** A key is the SHA-256 of a prefix and a name, which is padded to 32 bytes. */
function keyOf(prefix: number, name: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(33);
  bytes[0] = prefix;
  bytes.set(name, 1);
  return sha256(bytes);
}

/** Little-endian, in 8 bytes. */
export function countBytes(count: number): Uint8Array {
  const bytes = new Uint8Array(8);
  t.u64.encode(count, bytes, 0);
  return bytes;
}

/** Counts have 48 bits, so that any value reads as one. */
export const countIn = (value: Uint8Array): number => value.subarray(0, 6).reduceRight((count, byte) => 256 * count + byte, 0);
export const amountIn = (value: Uint8Array): bigint => t.u128.decode(value, 0) ?? 0n;

export function amountBytes(amount: bigint): Uint8Array {
  const bytes = new Uint8Array(16);
  t.u128.encode(BigInt.asUintN(128, amount), bytes, 0);
  return bytes;
}

export const cellKey = (name: Uint8Array): Uint8Array => keyOf(0, name);
export const nonceKey = (account: AccountId): Uint8Array => keyOf(1, fromHex(account));
export const balanceKey = (asset: number): Uint8Array => keyOf(2, countBytes(asset));
export const outboxKey = (entry: number): Uint8Array => keyOf(3, countBytes(entry));
export const OUTBOX_COUNT_KEY = keyOf(4, new Uint8Array());
/** OR15: the number of the other leaves, and behind it that of the leaves which inbox entries have bought. */
export const LEAF_COUNTS_KEY = keyOf(5, new Uint8Array());

export const leafCountsIn = (value: Uint8Array) => ({ leaves: countIn(value), bought: countIn(value.subarray(8)) });

const exitLayout = createLayout("exit", 0, EXIT_FIELDS);

export function exitBytes(exit: RollupExit): Uint8Array {
  const bytes = new Uint8Array(exitLayout.bytes);
  exitLayout.encode(exit, bytes, 0);
  return bytes;
}

/** The nonce of the account's next call. */
export const nonceOf = (tree: Tree, account: AccountId): number => countIn(readTree(tree, nonceKey(account)));

/** AK13: an account's leaf has its nonce, and behind it the key that signs its calls. Zeros there stand for the account's id. */
export const senderBytes = (nonce: number, key: Uint8Array): Uint8Array => concatBytes([countBytes(nonce), key]);
export const storedKeyIn = (value: Uint8Array): Uint8Array => value.subarray(8, 40);

export function signerIn(value: Uint8Array, account: AccountId): Uint8Array {
  const key = storedKeyIn(value);
  return key.some((byte) => byte !== 0) ? key : fromHex(account);
}

/** The key that signs the account's calls. */
export const signerOf = (tree: Tree, account: AccountId): Uint8Array => signerIn(readTree(tree, nonceKey(account)), account);

/** The deposits of an asset that the program has not paid out. */
export const depositsOf = (tree: Tree, asset: number): bigint => amountIn(readTree(tree, balanceKey(asset)));
export const outboxCountOf = (tree: Tree): number => countIn(readTree(tree, OUTBOX_COUNT_KEY));

/** Undefined if there is no such entry. None has an amount of zero. */
export function exitAt(tree: Tree, entry: number): RollupExit | undefined {
  const exit = exitLayout.decode(readTree(tree, outboxKey(entry)), 0);
  return exit?.amount === 0n ? undefined : exit;
}

export const proveExit = (tree: Tree, entry: number): Uint8Array => encodeWitness(tree, [outboxKey(entry)]);

/** The outbox entry that the proof shows under this root, if it does. */
export function provenExit(proof: Uint8Array, entry: number, root: string): RollupExit | undefined {
  const witness = decodeWitness(proof);
  if (witness === undefined || rootOfTree(witness.tree) !== root) return undefined;
  try {
    return exitAt(witness.tree, entry);
  } catch (error) {
    if (error instanceof IncompleteWitness) return undefined;
    throw error;
  }
}
