/** MC1, MC2, MC3: what must hold after every block, over what changed. A flaw is a mistake of ours and stops the ledger, as in L1.
 *  MC1 in each asset, what holdings gained was deposited, and what they lost was withdrawn. MC2 what is reserved is what open orders need. MC3 no balance is below 0.
 *  Reads records alone, so a mistake in book or matching cannot hide here. */

import { readInteger } from "../../../ledger/bank/amounts.ts";
import { RECORD_WORDS } from "../../../ledger/tables/record_layout.ts";
import { BEFORE_WORDS, type RecordTable, recordOffset } from "../../../ledger/tables/record_table.ts";
import { assert } from "../../../types/assert.ts";
import { ORDER_OPTIONS } from "../../../types/markets/market_operation.ts";
import { GRAINS_MAX } from "../limits.ts";
import { HOLDING, MARKET_ASSET, ORDER, STATUS } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

const BEFORE_FROM = RECORD_WORDS - BEFORE_WORDS;
const NOTHING = new Uint32Array(0);

export function checkMarkets(state: MarketsState): void {
  const needs = neededMore(state);
  const gains = new Map<number, number>();
  const holdings = state.holdings.records.table;
  eachChanged(holdings, (slot, now, at, before, then) => {
    const free = readInteger(now, at + HOLDING.free);
    const reserved = readInteger(now, at + HOLDING.reserved);
    // Below zero an integer is written as one of 2^63 and more.
    assert(free < GRAINS_MAX && reserved < GRAINS_MAX, "MC3: no balance is below 0");
    const reservedMore = reserved - readInteger(before, then + HOLDING.reserved);
    assert(reservedMore === (needs.get(slot) ?? 0), "MC2: what is reserved is what open orders need");
    needs.delete(slot);
    const asset = now[at + HOLDING.asset] as number;
    const gained = free - readInteger(before, then + HOLDING.free) + reservedMore;
    if (gained !== 0) gains.set(asset, (gains.get(asset) ?? 0) + gained);
  });
  for (const missing of needs.values()) assert(missing === 0, "MC2: what is reserved is what open orders need");
  eachChanged(state.assets.table, (_, now, at, before, then) => {
    const asset = now[at + MARKET_ASSET.asset] as number;
    const deposited = readInteger(now, at + MARKET_ASSET.held) - readInteger(before, then + MARKET_ASSET.held);
    gains.set(asset, (gains.get(asset) ?? 0) - deposited);
  });
  for (const gained of gains.values()) assert(gained === 0, "MC1: holdings change by what was deposited and withdrawn");
}

/** By holding: how much more its open orders need than before the block. */
function neededMore({ orders }: MarketsState): Map<number, number> {
  const needs = new Map<number, number>();
  const { table } = orders.records;
  const { dirty, before = NOTHING } = table;
  // Orders of one trader follow each other, so sums are kept for the last two holdings before they go into the map.
  const [holdings, sums] = [new Uint32Array(2), new Float64Array(2)];
  const settle = (side: number): void => {
    const holding = holdings[side] as number;
    needs.set(holding, (needs.get(holding) ?? 0) + (sums[side] as number));
    sums[side] = 0;
  };
  for (let index = 0; index < dirty.count; index++) {
    const slot = dirty.items[index] as number;
    if (slot === 0 || slot >= table.count) continue;
    const now = table.words(slot);
    const at = recordOffset(slot);
    const market = now[at + ORDER.market] as number;
    const side = (now[at + ORDER.flags] as number) & ORDER_OPTIONS.sell;
    const holding = now[at + (side === 0 ? ORDER.quote : ORDER.base)] as number;
    if (holdings[side] !== holding) settle(side);
    holdings[side] = holding;
    const more = needIn(orders, market, now, at) - needIn(orders, market, before, index * BEFORE_WORDS - BEFORE_FROM);
    sums[side] = (sums[side] as number) + more;
  }
  for (const side of holdings.keys()) settle(side);
  return needs;
}

function needIn(orders: MarketsState["orders"], market: number, words: Uint32Array, at: number): number {
  const status = words[at + ORDER.status] as number;
  if (status === STATUS.free || status === STATUS.ended) return 0;
  return orders.need(market, words[at + ORDER.flags] as number, words[at + ORDER.price] as number, words[at + ORDER.size] as number);
}

/** Calls `look` for each record that was written since the last root, with its words now and as they were; of those only the last BEFORE_WORDS are there. */
function eachChanged(
  table: RecordTable,
  look: (slot: number, now: Uint32Array, at: number, before: Uint32Array, then: number) => void,
): void {
  const { dirty, before = NOTHING } = table;
  for (let index = 0; index < dirty.count; index++) {
    const slot = dirty.items[index] as number;
    if (slot !== 0 && slot < table.count) look(slot, table.words(slot), recordOffset(slot), before, index * BEFORE_WORDS - BEFORE_FROM);
  }
}
