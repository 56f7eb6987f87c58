/** Which idle accounts fill the spare places of a batch. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { bytesOfElement, numberOfBytes } from "../wire/elements.ts";
import { randomBytes } from "./context.ts";

/** Version 1: single accounts, drawn anew for each batch. */
export function* sampleAccounts(ids: readonly number[]): Generator<readonly number[]> {
  const left = [...ids];
  while (left.length > 0) yield left.splice(Number(numberOfBytes(randomBytes(6))) % left.length, 1);
}

/** ZK21: the order in which groups fill spare places. It follows from a payer's view key and the groups that its transfer batch pays, so it
 *  looks random, and repeating a payment repeats it. */
export function coverOrderOf(groups: readonly number[], sheet: { readonly key: bigint; readonly groups: readonly number[] }): number[] {
  const seed = sha256(concatBytes([sheet.key, ...sheet.groups.map(BigInt)].map(bytesOfElement)));
  const ranked = groups.map((group) => ({ group, rank: toHex(sha256(concatBytes([seed, Uint8Array.of(group >> 8, group)]))) }));
  return ranked.sort((left, right) => (left.rank < right.rank ? -1 : 1)).map(({ group }) => group);
}
