/** X540: a fill in a contract is valued again at the mark of five seconds later, since a thief can know the next marks. */

import { MARKOUT_SECONDS } from "../wire/limits.ts";
import { type GuardsContext, ROW_WORK, ROWS_MAX } from "./context.ts";
import { bounded } from "./numbers.ts";
import { interruptExposure } from "./pauses.ts";
import { Tally } from "./tally.ts";

interface Traded {
  readonly slot: number;
  readonly market: number;
  readonly mark: number;
}

/** GW4: finding and removing a markout, and writing its tally. */
const MARKOUT_WORK = 3 * ROW_WORK;

/** `lots` are negative for a sale. In a full table, and in version 1, they keep their first value. */
export function queueMarkout({ tables: { markouts }, block, api }: GuardsContext, { slot, market, mark }: Traded, lots: number): void {
  if (lots === 0 || api.version < 2) return;
  const key = { second: Math.floor(block.timeMs / 1_000), slot, market, mark };
  const earlier = markouts.get(key);
  const net = lots + (earlier === undefined ? 0 : earlier.bought - earlier.sold);
  if (net === 0) markouts.delete(key);
  else if (earlier !== undefined || markouts.count < ROWS_MAX.markouts)
    markouts.put(key, { bought: Math.max(0, net), sold: Math.max(0, -net) });
}

/** Margin has moved the marks before this runs. What the block has no work for waits for the next one. */
export function countDueMarkouts(context: GuardsContext): void {
  const { tables, block, work } = context;
  const dueSecond = Math.floor(block.timeMs / 1_000) - MARKOUT_SECONDS;
  while (tables.markouts.count > 0 && work.canStep) {
    const [first] = tables.markouts.list({ limit: 1 }).entries;
    if (first === undefined || first.key.second > dueSecond) return;
    work.charge(MARKOUT_WORK);
    tables.markouts.delete(first.key);
    countMarkout(context, first.key, first.value.bought - first.value.sold);
  }
}

/** X123: the next subaccount in this slot inherits none. It takes two steps for each second that has rows. */
export function forgetMarkouts({ tables: { markouts }, work }: GuardsContext, slot: number): void {
  for (let second = 0; markouts.count > 0; ) {
    const [next] = markouts.list({ from: { second, slot, market: 0, mark: 0 }, limit: 1 }).entries;
    if (next === undefined) return;
    work.charge(next.key.slot === slot ? ROW_WORK : 1);
    if (next.key.slot === slot) markouts.delete(next.key);
    else second = next.key.second + Number(next.key.slot > slot);
  }
}

function countMarkout(context: GuardsContext, { slot, market, mark }: Traded, lots: number): void {
  const { store } = context.margin;
  store.sync();
  const contract = store.cleared(market);
  if (contract === undefined || contract.price.mark === 0 || contract.price.mark === mark) return;
  const tally = new Tally().load(context, slot, contract.pool.asset);
  const { counts } = tally;
  counts.addLoss(bounded((mark - contract.price.mark) * lots * contract.listing.tickValue));
  // The market is not the subaccount's own doing, so it can only lower the count that starts a pause (X130).
  counts.own = Math.min(counts.own, counts.gross);
  if (tally.isNearLimit({ context, framed: (body) => body() }, contract.pool.unit)) interruptExposure(context, slot);
  tally.store(context);
}
