/** The model of X546, in BigInt. It scans the whole table for every swap. */

import type { Market } from "../../../../types/markets/terms.ts";
import { ALL, type Context } from "./model_operations.ts";

/** One side of a spot fill. `money` is what it pays or gets, after its fee. */
export interface SpotTrade {
  readonly slot: number;
  readonly isBuy: boolean;
  readonly lots: bigint;
  readonly money: bigint;
}

type Key = Readonly<Record<"slot" | "asset" | "origin" | "market", number>>;
type Amount = readonly [asset: number, grains: bigint];

const DRAIN_MS = 600_000n;
const ROW_WORK = 12;

const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);
const capped = (a: bigint): bigint => (a < 0n ? 0n : min(a, 2n ** 51n));
const isOn = ({ changes, api }: Context): boolean => changes.spotCyclesCount && api.version > 1;
const passedMs = ({ block }: Context, countMs: number): bigint => min(DRAIN_MS, BigInt(block.timeMs - countMs));

export function cycleLossOf(context: Context, key: { slot: number; asset: number }): bigint {
  return isOn(context) ? min(...cyclesOf(context, key)) : 0n;
}

/** X548: what its recent purchases with this asset have cost. */
export function recentCostOf(context: Context, { slot, asset }: { slot: number; asset: number }): bigint {
  const rows = isOn(context) ? context.tables.costs.list(ALL).entries.filter(({ key }) => key.slot === slot) : [];
  context.work.chargeAfter(rows.length);
  return capped(rows.reduce((sum, { key, value }) => sum + (key.origin === asset ? drainedOf(context, value)[1] : 0n), 0n));
}

export function forgetCycles(context: Context, slot: number): void {
  if (!isOn(context)) return;
  const { costs, cycles } = context.tables;
  for (const { key } of costs.list(ALL).entries) if (key.slot === slot) costs.delete(key);
  for (const { key } of cycles.list(ALL).entries) if (key.slot === slot) cycles.delete(key);
}

/** `trades` are those of one subaccount in one step. */
export function countCycles(context: Context, market: number, trades: readonly SpotTrade[]): void {
  for (const isBuy of isOn(context) ? [true, false] : []) {
    const side = trades.filter((each) => each.isBuy === isBuy);
    const slot = side[0]?.slot;
    if (slot === undefined) continue;
    const { base, quote, lot } = context.markets.market(market) as Market;
    const goods: Amount = [base, capped(side.reduce((sum, { lots }) => sum + lots * BigInt(lot), 0n))];
    const money: Amount = [quote, capped(side.reduce((sum, each) => sum + each.money, 0n))];
    swap(context, { slot, market }, isBuy ? [money, goods] : [goods, money]);
    if (!isBuy) continue;
    context.work.chargeAfter(ROW_WORK);
    change(context, { slot, asset: base, origin: quote, market }, goods[1], money[1]);
  }
}

function swap(context: Context, { slot, market }: Pick<Key, "slot" | "market">, [[from, given], [to, got]]: readonly [Amount, Amount]) {
  const { tables, block, work } = context;
  const keys = tables.costs.list(ALL).entries.flatMap(({ key }) => (key.slot === slot && key.asset === from ? [key] : []));
  for (const [origin, own] of Map.groupBy(keys, (key) => key.origin)) {
    let left = given;
    for (const key of own) {
      work.chargeAfter(ROW_WORK);
      const [held, paid] = change(context, key, 0n, 0n);
      const grains = min(held, left);
      if (grains === 0n) continue;
      const [cost, share] = [(paid * grains) / held, (got * grains) / given];
      left -= grains;
      change(context, key, -grains, -cost);
      if (origin !== to) {
        change(context, { slot, asset: to, origin, market }, share, cost);
        continue;
      }
      const [loss, cycled] = cyclesOf(context, { slot, asset: to });
      const sums = { loss: Number(capped(loss + cost - share)), cycled: Number(capped(cycled + (key.market === market ? 0n : cost))) };
      tables.cycles.put({ slot, asset: to }, { ...sums, countMs: block.timeMs });
    }
  }
}

/** Brings a row of costs to the block's time, adds to it, and returns its amount and cost. */
function change(context: Context, key: Key, moreGrains: bigint, moreCost: bigint): readonly [bigint, bigint] {
  const { costs } = context.tables;
  const [kept, paid] = drainedOf(context, costs.get(key) ?? { grains: 0, cost: 0, countMs: 0 });
  const [grains, cost] = [capped(kept + moreGrains), capped(paid + moreCost)];
  if (grains === 0n) costs.delete(key);
  else costs.put(key, { grains: Number(grains), cost: Number(cost), countMs: context.block.timeMs });
  return [grains, cost];
}

function drainedOf(context: Context, row: Readonly<Record<"grains" | "cost" | "countMs", number>>): readonly [bigint, bigint] {
  const kept = BigInt(row.grains) - (BigInt(row.grains) * passedMs(context, row.countMs)) / DRAIN_MS;
  return [kept, (BigInt(row.cost) * kept) / BigInt(row.grains || 1)];
}

function cyclesOf(context: Context, key: { slot: number; asset: number }): readonly [loss: bigint, cycled: bigint] {
  const { loss = 0, cycled = 0, countMs = 0 } = context.tables.cycles.get(key) ?? {};
  const leftMs = DRAIN_MS - passedMs(context, countMs);
  return [(BigInt(loss) * leftMs) / DRAIN_MS, (BigInt(cycled) * leftMs) / DRAIN_MS];
}
