/** X546: the cost basis of what a subaccount has bought follows it through any spot markets, so that a cycle realises its loss. */

import type { Market } from "../../../../types/markets/terms.ts";
import { mulDivFloor } from "../../margin/state/service.ts";
import { hasCycles } from "../versions.ts";
import { type GuardsContext, ROW_WORK, ROWS_MAX, type Row } from "./context.ts";
import type { Counts } from "./counts.ts";
import { bounded, DRAIN_MS, drained, leftMsOf } from "./numbers.ts";

interface Swap {
  readonly slot: number;
  readonly market: number;
  readonly given: { readonly asset: number; readonly grains: number };
  readonly received: { readonly asset: number; readonly grains: number };
}

type CostKey = Readonly<Record<"slot" | "asset" | "origin" | "market", number>>;
type Cost = Omit<Row<"costs">, "countMs">;
type Cycles = Omit<Row<"cycles">, "countMs">;

/** GW4: finding a row of costs, and writing it and the row that takes its share. */
const COST_WORK = 3 * ROW_WORK;

export const countsCycles = ({ changes, api }: GuardsContext): boolean => changes.spotCyclesCount && hasCycles(api.version);

/** What X68 limits for a purchase with `asset`. It is 0 for a trader that sells in the market where it has bought. */
export function cycleLossOf(context: GuardsContext, slot: number, asset: number): number {
  if (!countsCycles(context)) return 0;
  const { loss, cycled } = cyclesOf(context, { slot, asset });
  return Math.min(loss, cycled);
}

/** X548: what a subaccount has lately paid in the quote asset `origin` for the assets that it has not sold again. */
export function recentCostOf(context: GuardsContext, slot: number, origin: number): number {
  if (!countsCycles(context)) return 0;
  let sum = 0;
  for (const key of costKeysOf(context, slot)) {
    context.work.chargeAfter(1);
    if (key.origin === origin) sum = bounded(sum + costOf(context, key).cost);
  }
  return sum;
}

/** Call at the end of a spot market's step. Its orders had reserved their funds before, so the order of its fills does not matter. */
export function carryCosts(context: GuardsContext, { slot, market }: Pick<Swap, "slot" | "market">, { bought, sold }: Counts): void {
  const { base, quote, lot } = context.markets.market(market) as Market;
  if (bought.lots > 0) {
    const received = { asset: base, grains: bounded(bought.lots * lot) };
    carry(context, { slot, market, given: { asset: quote, grains: bought.value }, received });
    context.work.chargeAfter(COST_WORK);
    addCost(context, { slot, asset: base, origin: quote, market }, { grains: received.grains, cost: bought.value });
  }
  if (sold.lots > 0) {
    const given = { asset: base, grains: bounded(sold.lots * lot) };
    carry(context, { slot, market, given, received: { asset: quote, grains: sold.value } });
  }
}

/** For `resume`, and for a closed subaccount. */
export function forgetCycles(context: GuardsContext, slot: number): void {
  if (!countsCycles(context)) return;
  const { tables, work } = context;
  for (;;) {
    const [cost] = tables.costs.list({ from: { slot, asset: 0, origin: 0, market: 0 }, limit: 1 }).entries;
    const [cycles] = tables.cycles.list({ from: { slot, asset: 0 }, limit: 1 }).entries;
    if (cost?.key.slot === slot) tables.costs.delete(cost.key);
    else if (cycles?.key.slot === slot) tables.cycles.delete(cycles.key);
    else return;
    work.charge(ROW_WORK);
  }
}

/** The origins are separate views of the same holdings, so the whole amount is taken from the rows of each. */
function carry(context: GuardsContext, { slot, market, given, received }: Swap): void {
  const taken = new Map<number, number>();
  for (const key of costKeysOf(context, slot, given.asset)) {
    context.work.chargeAfter(COST_WORK);
    const { origin } = key;
    const held = costOf(context, key);
    const takenBefore = taken.get(origin) ?? 0;
    const grains = Math.min(held.grains, given.grains - takenBefore);
    const cost = grains === 0 ? 0 : mulDivFloor(held.cost, grains, held.grains);
    putCost(context, key, { grains: held.grains - grains, cost: held.cost - cost });
    if (grains === 0) continue;
    taken.set(origin, takenBefore + grains);
    const share = mulDivFloor(received.grains, grains, given.grains);
    if (origin === received.asset)
      realise(context, { slot, asset: origin }, { loss: cost - share, cycled: key.market === market ? 0 : cost });
    else addCost(context, { slot, asset: received.asset, origin, market }, { grains: share, cost });
  }
}

/** The rows of one asset, or of all. */
function* costKeysOf({ tables: { costs } }: GuardsContext, slot: number, asset?: number): Generator<CostKey> {
  for (let from = { slot, asset: asset ?? 0, origin: 0, market: 0 }; ;) {
    const [next] = costs.list({ from, limit: 1 }).entries;
    if (next?.key.slot !== slot || (asset !== undefined && next.key.asset !== asset)) return;
    yield next.key;
    from = { ...next.key, market: next.key.market + 1 };
  }
}

/** The amount rounds up, as the lots of X127 do. */
function costOf({ tables, block }: GuardsContext, key: CostKey): Cost {
  const row = tables.costs.get(key);
  if (row === undefined) return { grains: 0, cost: 0 };
  const grains = row.grains - drained(row.grains, DRAIN_MS - leftMsOf(row.countMs, block.timeMs));
  return { grains, cost: mulDivFloor(row.cost, grains, row.grains) };
}

function addCost(context: GuardsContext, key: CostKey, { grains, cost }: Cost): void {
  const held = costOf(context, key);
  putCost(context, key, { grains: bounded(held.grains + grains), cost: bounded(held.cost + cost) });
}

function putCost({ tables: { costs }, block }: GuardsContext, key: CostKey, held: Cost): void {
  if (held.grains === 0) costs.delete(key);
  else if (costs.count < ROWS_MAX.tallies || costs.has(key)) costs.put(key, { ...held, countMs: block.timeMs });
}

function cyclesOf({ tables, block }: GuardsContext, key: Pick<CostKey, "slot" | "asset">): Cycles {
  const { loss = 0, cycled = 0, countMs = 0 } = tables.cycles.get(key) ?? {};
  const leftMs = leftMsOf(countMs, block.timeMs);
  return { loss: drained(loss, leftMs), cycled: drained(cycled, leftMs) };
}

function realise(context: GuardsContext, key: Pick<CostKey, "slot" | "asset">, added: Cycles): void {
  const { cycles } = context.tables;
  const before = cyclesOf(context, key);
  const after = { loss: Math.max(0, bounded(before.loss + added.loss)), cycled: bounded(before.cycled + added.cycled) };
  if (cycles.count < ROWS_MAX.tallies || cycles.has(key)) cycles.put(key, { ...after, countMs: context.block.timeMs });
}
