/** The notes of simulated owners. They are not encrypted, so the model reads all secrets from the blocks, and an owner keeps no state. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { combineOpenings, EMPTY_OPENING, type Opening } from "../crypto/commitments.ts";
import type { Holdings } from "../crypto/prove.ts";
import { encodeScalar, fromLittleEndian, reduce } from "../crypto/scalars.ts";
import { decodeIntegers, encodeIntegers, partsOf } from "../wire/lists.ts";
import { AUCTION_LEVELS } from "../wire/terms.ts";
import type { MemberView } from "./views.ts";

export interface Note {
  /** After the operation. */
  readonly held: Holdings;
  /** The owner knows that its statement or its proof is false. */
  readonly isFalse?: boolean;
  /** An order's lots, and the 32 bytes from which their blindings follow. */
  readonly order?: { readonly lots: readonly number[]; readonly seed: Uint8Array };
  /** What a deal adds to its first account. */
  readonly deal?: { readonly lots: bigint; readonly cash: bigint };
}

const MARK = 0x6e6f7465n;
const NOTHING: Holdings = { size: EMPTY_OPENING, cash: EMPTY_OPENING };
const NO_ORDER = { lots: new Array<number>(AUCTION_LEVELS).fill(0), seed: new Uint8Array(32) };

export function encodeNote({ held: { size, cash }, isFalse, order = NO_ORDER, deal }: Note): Uint8Array {
  const integers = encodeIntegers([MARK, Number(isFalse === true), size.amount, cash.amount, deal?.lots ?? 0, deal?.cash ?? 0]);
  const lots = new Uint8Array(Int16Array.from(NO_ORDER.lots, (_, level) => order.lots[level] ?? 0).buffer);
  return concatBytes([integers, encodeScalar(size.blinding), encodeScalar(cash.blinding), order.seed, lots]);
}

/** Undefined for the drawn bytes of other clients (DM2). */
export function decodeNote(bytes: Uint8Array): Required<Note> | undefined {
  const [mark, isFalse, size = 0n, cash = 0n, lots = 0n, paid = 0n] = decodeIntegers(bytes);
  if (mark !== MARK) return undefined;
  const [sizeBlinding, cashBlinding, seed, levels] = partsOf(bytes.subarray(48), 32) as [Uint8Array, Uint8Array, Uint8Array, Uint8Array];
  return {
    held: {
      size: { amount: size, blinding: fromLittleEndian(sizeBlinding) },
      cash: { amount: cash, blinding: fromLittleEndian(cashBlinding) },
    },
    isFalse: isFalse === 1n,
    order: { lots: [...new Int16Array(Uint8Array.from(levels).buffer)], seed },
    deal: { lots, cash: paid },
  };
}

export const openingsOfOrder = ({ lots, seed }: Required<Note>["order"]): Opening[] =>
  lots.map((amount, level) => ({ amount: BigInt(amount), blinding: reduce(fromLittleEndian(sha256(Uint8Array.of(level, ...seed)))) }));

/** HO1: the note, and the change that the chain has made since. */
export function holdingsOf(member: MemberView | undefined): Holdings {
  const note = member && decodeNote(member.note);
  if (member === undefined || note === undefined) return NOTHING;
  const own = (asset: "size" | "cash", factor = 1n) => ({ opening: note.held[asset], factor });
  if (member.change === "closed")
    return { size: EMPTY_OPENING, cash: combineOpenings([own("cash"), own("size", BigInt(member.closedAt))]) };
  const lots = member.change === "filled" ? openingsOfOrder(note.order) : [];
  const after = (asset: "size" | "cash"): Opening =>
    combineOpenings([own(asset), ...lots.map((opening, level) => ({ opening, factor: BigInt(member.factors[level]?.[asset] ?? 0) }))]);
  return { size: after("size"), cash: after("cash") };
}
