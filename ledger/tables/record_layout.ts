/** Layout of the 128-byte records, in 32-bit little-endian words. The first words of a record are its key. Unused words are zero.
 *  Slot 0 of every table is reserved, so that 0 means "none" in every link; in the account table it is the head of L10's chain. */

import { assert } from "../../types/assert.ts";
import { hashFromBytes, hashToBytes } from "../../types/codec.ts";

export const RECORD_BYTES = 128;
export const RECORD_WORDS = 32;
export const ID_WORDS = 8;

/** Key: account id and asset. `next` is the slot of the next key in order (L10). `sender` is the slot of the nonce window (L3), in the
 *  fee asset only. `depositor` is the nonce window of whoever paid the deposit, or 0 (L23). A closed account's record is zero except for
 *  `next`, which links to itself (L24). The three words about days are zero on a chain without rent (CS1). */
export const ACCOUNT = {
  id: 0,
  asset: 8,
  flags: 9,
  next: 10,
  sender: 11,
  depositor: 12,
  lapseDay: 13,
  usedDay: 14,
  activeDays: 15,
  debitsPending: 16,
  debitsPosted: 20,
  creditsPending: 24,
  creditsPosted: 28,
  keyWords: 9,
} as const;

/** The issuer of the asset: may overdraw, which is how an asset is issued (L7). */
export const ACCOUNT_FLAG_ISSUER = 1;
/** Its movements are recorded, and it cannot be closed (MK27). */
export const ACCOUNT_FLAG_WATCHED = 2;
/** An issuer that cannot overdraw for now, so the supply cannot rise (L7). */
export const ACCOUNT_FLAG_CAPPED = 4;

/** Nonce window of one sender: 256 bits, one for each nonce of [base, base + 256), at bit (nonce mod 256).
 *  `keyChanges` counts the changes of its key that have ended its agents (AK6). */
export const SENDER = { id: 0, base: 8, keyChanges: 10, bitmap: 16 } as const;

/** Key: payer, nonce, operation index. `queued`: next in the queue of resolved records that wait for reuse (L8). */
export const PENDING = {
  payer: 0,
  nonce: 8,
  index: 10,
  state: 11,
  payerSlot: 12,
  payeeSlot: 13,
  queued: 14,
  /** 1 if `reserve` made it. */
  isBinding: 15,
  amount: 16,
  posted: 20,
  expiresAtMs: 24,
  keyWords: 11,
} as const;

export const PENDING_STATES = { pending: 1, posted: 2, voided: 3, expired: 4 } as const;

/** A record that a closed asset left is zero (L24). */
export const ASSET = { issuer: 0, asset: 8, decimals: 9, issuerSlot: 10 } as const;

/** Every record of a RecordStore ends with these two words. `nextFree` of a free record is the slot that was freed before it. */
export const POOLED = { nextFree: 30, status: 31 } as const;

/** An ended record is freed at the end of the block. A module may use higher values for records that are in use. */
export const RECORD_STATUS = { free: 0, open: 1, ended: 2 } as const;

/** The record beside the tables: chain id, height, time, and the queue of resolved pending transfers. On a chain whose validator set can
 *  change, it also holds the hashes of the epoch state and of the candidate table, and the mark of E38. */
export const META = {
  chainId: 0,
  height: 8,
  timeMs: 10,
  queueHead: 12,
  queueTail: 13,
  queueCount: 14,
  switchMark: 15,
  epochs: 16,
  members: 24,
} as const;

const probe = new Uint8Array(Uint32Array.of(1).buffer);
assert(probe[0] === 1, "the platform is little-endian, as the records are");

/** The id whose words begin here. */
export function idText<T extends string>(words: Uint32Array, at: number): T {
  return hashFromBytes<T>(new Uint8Array(words.buffer, words.byteOffset + 4 * at, 4 * ID_WORDS));
}

/** 32 bytes of an id as words. */
export function idWords(id: string): Uint32Array {
  return new Uint32Array(hashToBytes(id).slice().buffer);
}
