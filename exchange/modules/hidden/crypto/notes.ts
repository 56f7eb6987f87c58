/** The note (HO21) in which an owner keeps an account's secrets on the chain: a random nonce, and XChaCha20-Poly1305 of 160 bytes. Every
 *  note has the same length, whatever it holds. */

import { xchacha20poly1305 } from "@noble/ciphers/chacha.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { asciiBytes, concatBytes } from "../../../../types/bytes.ts";
import type { Opening } from "./commitments.ts";
import type { Holdings } from "./prove.ts";
import { encodeScalar, fromLittleEndian, scalarFromBytes, toLittleEndian } from "./scalars.ts";
import { HIDDEN_BYTES, ORDER_PRICES } from "./statements.ts";

export interface Note {
  /** After the operation that carries the note. */
  readonly held: Holdings;
  /** The lots of each level of the order, and the seed of their blindings. All are zero unless the operation is an order. */
  readonly lots: readonly number[];
  readonly seed: Uint8Array;
}

/** Whose note it is. `viewKey` has 32 bytes. */
export interface NoteOwner {
  readonly viewKey: Uint8Array;
  readonly pool: number;
}

export const NOTE_NONCE_BYTES = 24;
export const SEED_BYTES = 32;

/** `secret` is the owner's signature over a fixed message. */
export const viewKeyOf = (secret: Uint8Array): Uint8Array =>
  sha512(concatBytes([asciiBytes("sealstone/hidden/1/view"), secret])).slice(0, 32);

/** Gives each amount the blinding that the seed has for its position. */
export const openingsOf = (amounts: readonly (number | bigint)[], seed: Uint8Array): Opening[] =>
  amounts.map((amount, index) => ({
    amount: BigInt(amount),
    blinding: scalarFromBytes(sha512(concatBytes([asciiBytes("sealstone/hidden/1/blinding"), seed, Uint8Array.of(index)]))),
  }));

export function sealNote(owner: NoteOwner, { held, lots, seed }: Note, nonce: Uint8Array): Uint8Array {
  const text = concatBytes([
    encodeOpening(held.size),
    encodeOpening(held.cash),
    seed,
    ...Array.from({ length: 2 * ORDER_PRICES }, (_, level) => toLittleEndian(BigInt(lots[level] ?? 0), 2)),
  ]);
  return concatBytes([nonce, cipherOf(owner, nonce).encrypt(text)]);
}

/** Returns undefined unless this owner sealed it for this pool. */
export function openNote(owner: NoteOwner, note: Uint8Array): Note | undefined {
  const text = note.length === HIDDEN_BYTES.note ? decrypt(owner, note) : undefined;
  if (text === undefined) return undefined;
  const lotsStart = 2 * OPENING_BYTES + SEED_BYTES;
  return {
    held: { size: decodeOpening(text), cash: decodeOpening(text.subarray(OPENING_BYTES)) },
    seed: text.slice(2 * OPENING_BYTES, lotsStart),
    lots: Array.from({ length: 2 * ORDER_PRICES }, (_, level) =>
      Number(fromLittleEndian(text.subarray(lotsStart + 2 * level).subarray(0, 2))),
    ),
  };
}

const AMOUNT_BYTES = 16;
const OPENING_BYTES = AMOUNT_BYTES + 32;

const cipherOf = ({ viewKey, pool }: NoteOwner, nonce: Uint8Array) => xchacha20poly1305(viewKey, nonce, toLittleEndian(BigInt(pool), 4));

function decrypt(owner: NoteOwner, note: Uint8Array): Uint8Array | undefined {
  try {
    return cipherOf(owner, note.subarray(0, NOTE_NONCE_BYTES)).decrypt(note.subarray(NOTE_NONCE_BYTES));
  } catch {
    // The library throws if the tag does not match.
    return undefined;
  }
}

const encodeOpening = ({ amount, blinding }: Opening): Uint8Array =>
  concatBytes([toLittleEndian(BigInt.asUintN(8 * AMOUNT_BYTES, amount), AMOUNT_BYTES), encodeScalar(blinding)]);

const decodeOpening = (bytes: Uint8Array): Opening => ({
  amount: BigInt.asIntN(8 * AMOUNT_BYTES, fromLittleEndian(bytes.subarray(0, AMOUNT_BYTES))),
  blinding: fromLittleEndian(bytes.subarray(AMOUNT_BYTES, OPENING_BYTES)),
});
