/** The part of Ethereum's ABI that a browser needs for the custody contract: selectors, and values of one 32-byte word. */

import { keccak_256 } from "@noble/hashes/sha3.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

/** In hex, without 0x. */
export const keccakOf = (text: string): string => bytesToHex(keccak_256(utf8ToBytes(text)));

/** Of a function or an error, such as "pay(bytes32)". */
export const selectorOf = (signature: string): string => `0x${keccakOf(signature).slice(0, 8)}`;

/** A string is an address or 32 bytes in hex, with or without 0x. */
export type Word = string | number | bigint | boolean;

export const calldataOf = (signature: string, ...words: readonly Word[]): string => selectorOf(signature) + words.map(encodeWord).join("");

export const encodeWord = (word: Word): string =>
  (typeof word === "string" ? withoutPrefix(word) : BigInt(word).toString(16)).padStart(64, "0");

export const withoutPrefix = (hex: string): string => hex.replace(/^0x/i, "").toLowerCase();
