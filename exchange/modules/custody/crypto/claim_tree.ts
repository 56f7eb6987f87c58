/** CU69: the Merkle tree of a wind-down, as OpenZeppelin's MerkleProof verifies it. Hashes are Keccak-256, in hex without 0x. */

import { keccak_256 } from "@noble/hashes/sha3.js";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { EvmAddress } from "../wire/terms.ts";
import { encodeWord } from "./abi.ts";

/** What a wind-down owes for one account to one address, in the token's smallest units. */
export interface ClaimLeaf {
  readonly account: string;
  readonly to: EvmAddress;
  readonly amount: bigint;
  /** CU140: the account's id, if `account` is its changed key. It only helps to find the claim, and is not hashed. */
  readonly signsFor?: string;
}

export interface ClaimTree {
  readonly root: string;
  proofOf(index: number): readonly string[];
}

const hashOf = (words: readonly string[]): string => toHex(keccak_256(fromHex(words.join(""))));

/** Each pair is hashed in ascending order. A node without a sibling moves up unchanged. */
export function claimTreeOf(claims: readonly ClaimLeaf[]): ClaimTree {
  let level = claims.map(({ account, to, amount }) => hashOf([account, to, amount].map(encodeWord)));
  const levels: (readonly string[])[] = [];
  while (level.length > 1) {
    levels.push(level);
    const parents: string[] = [];
    for (let at = 0; at < level.length; at += 2) {
      const pair = level.slice(at, at + 2).sort();
      parents.push(pair.length === 2 ? hashOf(pair) : (pair[0] as string));
    }
    level = parents;
  }
  return { root: level[0] ?? encodeWord(0), proofOf: (index) => levels.flatMap((nodes, depth) => nodes[(index >> depth) ^ 1] ?? []) };
}
