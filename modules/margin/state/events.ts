/** The events that one block can have by the thousand, in word form. */

import { writeInteger } from "../../../ledger/bank/amounts.ts";
import { CLOSE_REASONS, margin } from "../api.ts";
import type { Account } from "./records.ts";
import { wordsOf } from "./row.ts";
import type { Store } from "./store.ts";

const CALLED = wordsOf(margin.events.called);
const LIQUIDATING = wordsOf(margin.events.liquidating);
const CLOSED = wordsOf(margin.events.positionClosed);
const words = new Uint32Array(16);

export interface Closing {
  readonly why: (typeof CLOSE_REASONS)[number];
  readonly market: number;
  /** The change of the position. */
  readonly lots: number;
  readonly price: number;
  readonly grains: number;
}

export function emitCalled({ context }: Store, account: Account, figures: { readonly equity: number; readonly maintenance: number }): void {
  context.tables.accounts.readKey(account.entry, words, 0);
  writeInteger(words, CALLED.equity, figures.equity);
  writeInteger(words, CALLED.maintenance, figures.maintenance);
  context.emitWords.called(words, 0);
}

export function emitLiquidating(
  { context }: Store,
  account: Account,
  order: { readonly market: number; readonly lots: number; readonly limit: number },
): void {
  context.tables.accounts.readKey(account.entry, words, 0);
  words[LIQUIDATING.side] = (words[LIQUIDATING.side] as number) | sideBitsOf(order.lots);
  words[LIQUIDATING.market] = order.market;
  words[LIQUIDATING.size] = Math.abs(order.lots);
  words[LIQUIDATING.limit] = order.limit;
  context.emitWords.liquidating(words, 0);
}

/** Call it right after the trade is booked. Except in deleveraging, that includes the side of the taker or the fund. */
export function emitClosed({ context, journal }: Store, account: Account, { why, market, lots, price, grains }: Closing): void {
  journal.describe(account, why);
  if (why === "deleveraged") journal.credit(account, grains);
  else journal.passOn(account, grains);
  context.tables.accounts.readKey(account.entry, words, 0);
  words[CLOSED.side] = (words[CLOSED.side] as number) | sideBitsOf(lots) | (CLOSE_REASONS.indexOf(why) << 24);
  words[CLOSED.market] = market;
  words[CLOSED.size] = Math.abs(lots);
  words[CLOSED.price] = price;
  writeInteger(words, CLOSED.grains, grains);
  context.emitWords.positionClosed(words, 0);
}

/** `side` is the byte behind the number of the subaccount. */
const sideBitsOf = (lots: number): number => (lots < 0 ? 1 << 16 : 0);
