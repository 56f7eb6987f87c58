/** The invariants that are checked over the changed records after every block. A violation is a bug and halts the ledger, as in L1. MC1:
 *  in each asset, holdings change by exactly the deposits and withdrawals. MC2: reserved balances equal the reserves of the open orders. MC3: no
 *  balance is negative. From version 2 on they also run after each market's step, where a violation halts that market (X47). The checks read only records, so they are independent of the book and the matching. */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import { RECORD_WORDS } from "../../../../ledger/tables/record_layout.ts";
import { BEFORE_WORDS, type RecordTable, recordOffset } from "../../../../ledger/tables/record_table.ts";
import { assert } from "../../../../types/assert.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { GRAINS_MAX } from "../limits.ts";
import { HOLDING, MARKET_ASSET, ORDER, STATUS } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

const BEFORE_FROM = RECORD_WORDS - BEFORE_WORDS;
const NOTHING = new Uint32Array(0);

/** Sees a changed record with its current and its previous words. Only the last BEFORE_WORDS of the previous ones are available. */
type Visit = (slot: number, now: Uint32Array, at: number, before: Uint32Array, then: number) => void;
type EachChanged = (table: RecordTable, visit: Visit) => void;

/** Checks all that was written since the last root. */
export function checkMarkets(state: MarketsState): void {
  check(state, eachSinceRoot);
}

/** X47: checks what was written in the innermost undo scope. */
export function checkStep(state: MarketsState): void {
  check(state, (table, visit) => {
    if (seenIn.length < table.count) seenIn = new Float64Array(2 * table.count);
    const pass = ++passes;
    state.undo.forEachSaved(table, (slot, before, then) => {
      if (seenIn[slot] === pass) return;
      seenIn[slot] = pass;
      visit(slot, table.words(slot), recordOffset(slot), before, then);
    });
  });
}

/** By slot, the last pass over a table that has seen it. */
let seenIn = new Float64Array(0);
let passes = 0;

function check(state: MarketsState, eachChanged: EachChanged): void {
  const reserveChanges = reserveChangesOf(state, eachChanged);
  const gains = new Map<number, number>();
  const holdings = state.holdings.records.table;
  eachChanged(holdings, (slot, now, at, before, then) => {
    const free = readInteger(now, at + HOLDING.free);
    const reserved = readInteger(now, at + HOLDING.reserved);
    // A negative integer is stored as one of 2^63 or more.
    assert(free < GRAINS_MAX && reserved < GRAINS_MAX, "MC3: no balance is below 0");
    const reservedChange = reserved - readInteger(before, then + HOLDING.reserved);
    assert(reservedChange === (reserveChanges.get(slot) ?? 0), "MC2: what is reserved is what open orders need");
    reserveChanges.delete(slot);
    const asset = now[at + HOLDING.asset] as number;
    const gained = free - readInteger(before, then + HOLDING.free) + reservedChange;
    if (gained !== 0) gains.set(asset, (gains.get(asset) ?? 0) + gained);
  });
  for (const missing of reserveChanges.values()) assert(missing === 0, "MC2: what is reserved is what open orders need");
  eachChanged(state.assets.table, (_, now, at, before, then) => {
    const asset = now[at + MARKET_ASSET.asset] as number;
    const deposited = readInteger(now, at + MARKET_ASSET.held) - readInteger(before, then + MARKET_ASSET.held);
    gains.set(asset, (gains.get(asset) ?? 0) - deposited);
  });
  for (const gained of gains.values()) assert(gained === 0, "MC1: holdings change by what was deposited and withdrawn");
}

/** By holding, the change in the reserves of its open orders. */
function reserveChangesOf({ orders }: MarketsState, eachChanged: EachChanged): Map<number, number> {
  const reserveChanges = new Map<number, number>();
  // The orders of one trader are usually adjacent, so the sums of the last two holdings are cached before they go into the map.
  const holdings = new Uint32Array(2);
  const sums = new Float64Array(2);
  const carry = (side: number): void => {
    const holding = holdings[side] as number;
    reserveChanges.set(holding, (reserveChanges.get(holding) ?? 0) + (sums[side] as number));
    sums[side] = 0;
  };
  eachChanged(orders.records.table, (_, now, at, before, then) => {
    const market = now[at + ORDER.market] as number;
    const side = (now[at + ORDER.flags] as number) & ORDER_OPTIONS.sell;
    const holding = now[at + (side === 0 ? ORDER.quote : ORDER.base)] as number;
    if (holdings[side] !== holding) carry(side);
    holdings[side] = holding;
    const change = reserveIn(orders, market, now, at) - reserveIn(orders, market, before, then);
    sums[side] = (sums[side] as number) + change;
  });
  for (const side of holdings.keys()) carry(side);
  return reserveChanges;
}

function reserveIn(orders: MarketsState["orders"], market: number, words: Uint32Array, at: number): number {
  const status = words[at + ORDER.status] as number;
  if (status === STATUS.free || status === STATUS.ended) return 0;
  return orders.reserveFor(
    market,
    words[at + ORDER.flags] as number,
    words[at + ORDER.price] as number,
    words[at + ORDER.size] as number,
    words[at + ORDER.feeCap] as number,
  );
}

function eachSinceRoot(table: RecordTable, visit: Visit): void {
  const { dirty, before = NOTHING } = table;
  for (let index = 0; index < dirty.count; index++) {
    const slot = dirty.items[index] as number;
    if (slot !== 0 && slot < table.count) visit(slot, table.words(slot), recordOffset(slot), before, index * BEFORE_WORDS - BEFORE_FROM);
  }
}
