/** The events that one block can have by the thousand, in word form. */

import { writeInteger } from "../../../../ledger/bank/amounts.ts";
import { TRIGGER_CHANGES, TRIGGER_ENDS, type TriggerChange, type TriggerEnd } from "../../../types/markets/trigger_change.ts";
import { CLOSE_REASONS, margin } from "../api.ts";
import { TRIGGER_EVENT_WORK } from "../limits.ts";
import { hasTriggerEvents } from "../versions.ts";
import type { Account, Trigger } from "./records.ts";
import { wordsOf } from "./row.ts";
import type { Store } from "./store.ts";

const CALLED = wordsOf(margin.events.called);
const LIQUIDATING = wordsOf(margin.events.liquidating);
const CLOSED = wordsOf(margin.events.positionClosed);
const UPDATED = wordsOf(margin.events.triggerUpdated);
const UPDATED_BYTE = margin.events.triggerUpdated.offsets;
const words = new Uint32Array(16);
const updated = new Uint32Array(32);
const updatedBytes = new Uint8Array(updated.buffer);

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

/** X341: reports the trigger as it is after a change, or as it was before its end. */
export function emitTriggerUpdated(
  { context, accounts }: Store,
  trigger: Trigger,
  change: TriggerChange["change"],
  why?: TriggerEnd,
): void {
  if (!hasTriggerEvents(context.api.version)) return;
  context.work.block.count(TRIGGER_EVENT_WORK);
  context.tables.accounts.readKey((accounts[trigger.slot] as Account).entry, updated, 0);
  updatedBytes[UPDATED_BYTE.change] = TRIGGER_CHANGES.indexOf(change);
  updatedBytes[UPDATED_BYTE.why] = why === undefined ? 0 : 1 + TRIGGER_ENDS.indexOf(why);
  updatedBytes[UPDATED_BYTE.side] = Number(trigger.side === "sell");
  updatedBytes[UPDATED_BYTE.kind] = Number(trigger.kind === "takeProfit");
  updatedBytes[UPDATED_BYTE.hasFired] = Number(trigger.firedSecond > 0);
  for (const name of TRIGGER_FLAGS) updatedBytes[UPDATED_BYTE[name]] = Number(trigger[name]);
  for (const name of TRIGGER_WORDS) updated[UPDATED[name]] = trigger[name];
  writeInteger(updated, UPDATED.entryId, trigger.entryId);
  writeInteger(updated, UPDATED.sequence, trigger.sequence);
  updated[UPDATED.marketIndex] = context.markets.eventCount;
  context.emitWords.triggerUpdated(updated, 0);
}

const TRIGGER_FLAGS = ["isReduceOnly", "rests", "persists", "followsPosition", "isExit"] as const;
const TRIGGER_WORDS = ["id", "market", "triggerPrice", "limit", "size", "pendingSize"] as const;

/** `side` is the byte behind the number of the subaccount. */
const sideBitsOf = (lots: number): number => (lots < 0 ? 1 << 16 : 0);
