/** HO21 A wallet stores nothing. It restores an account's secrets from its note on the chain and the terms of what the chain has done to
 *  it since, and accepts them only if they open the commitments. */

import { bytesEqual, fromHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { combineOpenings, commit, EMPTY_OPENING, IDENTITY, type Opening } from "../crypto/commitments.ts";
import { NOTE_NONCE_BYTES, type Note, openingsOf, openNote, SEED_BYTES, sealNote } from "../crypto/notes.ts";
import type { Holdings } from "../crypto/prove.ts";
import type { AccountCommitments, PoolScope } from "../crypto/statements.ts";
import { AUCTION_LEVELS, type Edges, type Factors } from "../wire/terms.ts";
import type { StoredMember } from "./views.ts";

/** One account of one pool. */
export interface WalletKeys {
  readonly scope: PoolScope;
  readonly owner: AccountId;
  readonly viewKey: Uint8Array;
}

export interface Wallet extends WalletKeys {
  readonly account: AccountCommitments;
  readonly held: Holdings;
  /** The lots at each level of the owner's last operation, if that was an order. */
  readonly lots: readonly number[];
  /** What the chain has added since the owner's last operation. */
  readonly added: Factors;
}

export type NotedAccount = Pick<StoredMember, "version" | "size" | "cash" | "note" | "change" | "closedAt"> & {
  readonly factors: readonly { readonly size: number | bigint; readonly cash: number | bigint }[];
};

const NO_ORDER = { lots: new Array<number>(AUCTION_LEVELS).fill(0), seed: new Uint8Array(SEED_BYTES) };

export const randomBytes = (length: number): Uint8Array => crypto.getRandomValues(new Uint8Array(length));

/** Without `stored`, the account is new. Returns undefined if the note is not this wallet's or does not fit the commitments. */
export function restoreWallet(keys: WalletKeys, stored: NotedAccount | undefined): Wallet | undefined {
  const { scope, owner, viewKey } = keys;
  if (stored === undefined) {
    const account = { owner, version: 0, size: IDENTITY, cash: IDENTITY };
    return {
      ...keys,
      account,
      held: { size: EMPTY_OPENING, cash: EMPTY_OPENING },
      lots: NO_ORDER.lots,
      added: { size: 0n, cash: 0n },
    };
  }
  const note = openNote({ viewKey, pool: scope.pool }, stored.note);
  if (note === undefined) return undefined;
  const held = afterChange(note, stored);
  const account = { owner, version: stored.version, size: fromHex(stored.size), cash: fromHex(stored.cash) };
  if (!bytesEqual(commit(scope.key, held.size), account.size) || !bytesEqual(commit(scope.key, held.cash), account.cash)) return undefined;
  const added = { size: held.size.amount - note.held.size.amount, cash: held.cash.amount - note.held.cash.amount };
  return { ...keys, account, held, lots: note.lots, added };
}

/** The fields that every operation of an owner has. `held` is the account after it. */
export function ownedFields({ scope, viewKey, account }: Wallet, held: Holdings, order: Omit<Note, "held"> = NO_ORDER) {
  const note = sealNote({ viewKey, pool: scope.pool }, { held, ...order }, randomBytes(NOTE_NONCE_BYTES));
  return { pool: scope.pool, version: account.version, note };
}

/** Adds public amounts. */
export const withChange = ({ size, cash }: Holdings, change: Factors): Holdings => ({
  size: { ...size, amount: size.amount + change.size },
  cash: { ...cash, amount: cash.amount + change.cash },
});

export const equityAt = ({ size, cash }: Holdings, value: number): bigint => cash.amount + BigInt(value) * size.amount;

/** PM2: the equity at the worse edge. */
export const leastEquity = (held: Holdings, { low, high }: Edges): bigint => equityAt(held, held.size.amount > 0n ? low : high);

export const addOpenings = (base: Opening, terms: readonly { readonly opening: Opening; readonly factor: bigint }[]): Opening =>
  combineOpenings([{ opening: base, factor: 1n }, ...terms]);

function afterChange({ held, lots, seed }: Note, { change, closedAt, factors }: NotedAccount): Holdings {
  if (change === "none") return held;
  if (change === "closed") return { size: EMPTY_OPENING, cash: addOpenings(held.cash, [{ opening: held.size, factor: BigInt(closedAt) }]) };
  const levels = openingsOf(lots, seed);
  const filled = (asset: keyof Holdings): Opening => {
    const terms = levels.map((opening, level) => ({ opening, factor: BigInt(factors[level]?.[asset] ?? 0) }));
    return addOpenings(held[asset], terms);
  };
  return { size: filled("size"), cash: filled("cash") };
}
