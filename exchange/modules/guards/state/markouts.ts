/** X540: a fill in a contract is valued again at the mark of five seconds later, since a thief can know the next marks. */

import { hasMarkouts } from "../versions.ts";
import { MARKOUT_SECONDS } from "../wire/limits.ts";
import { framedStep, type GuardsContext, ROW_WORK, ROWS_MAX, type Row } from "./context.ts";
import { bounded } from "./numbers.ts";
import { interruptExposure } from "./pauses.ts";
import { Tally } from "./tally.ts";

interface Traded {
  readonly slot: number;
  readonly market: number;
  readonly mark: number;
}

interface Markout {
  readonly key: Traded & { readonly second: number };
  readonly value: Row<"markouts">;
}

/** GW4: finding and removing a markout, and writing its tally. */
const MARKOUT_WORK = 3 * ROW_WORK;
/** So many take half of the work that the module has in a block. */
const MARKOUTS_MAX = 680;

/** `lots` are negative for a sale. In a full table, and in version 1, they keep their first value. */
export function queueMarkout({ tables: { markouts }, block, api }: GuardsContext, { slot, market, mark }: Traded, lots: number): void {
  if (lots === 0 || !hasMarkouts(api.version)) return;
  const key = { second: Math.floor(block.timeMs / 1_000), slot, market, mark };
  const earlier = markouts.get(key);
  const net = lots + (earlier === undefined ? 0 : earlier.bought - earlier.sold);
  if (net === 0) markouts.delete(key);
  else if (earlier !== undefined || markouts.count < ROWS_MAX.markouts)
    markouts.put(key, { bought: Math.max(0, net), sold: Math.max(0, -net) });
}

/** Margin has moved the marks before this runs. It runs before the pauses, since anybody can use up the work with those. */
export function countDueMarkouts(context: GuardsContext): void {
  for (let counted = 0; counted < MARKOUTS_MAX && context.work.canStep; counted++) {
    const first = firstDueOf(context);
    if (first === undefined) return;
    context.work.charge(MARKOUT_WORK);
    countMarkout(context, first);
  }
}

export const hasDueMarkouts = (context: GuardsContext): boolean => firstDueOf(context) !== undefined;

/** For a subaccount that has just traded, so that a queue of others' markouts hides none of its losses. */
export function countOverdueMarkouts(context: GuardsContext, slot: number): void {
  const { work } = context;
  for (const markout of markoutsOf(context, { slot, lastSecond: dueSecondOf(context) }, () => work.chargeAfter(1))) {
    work.chargeAfter(MARKOUT_WORK);
    countMarkout(context, markout);
  }
}

/** X123: the next subaccount in this slot inherits none. */
export function forgetMarkouts(context: GuardsContext, slot: number): void {
  const { tables, work } = context;
  for (const { key } of markoutsOf(context, { slot, lastSecond: Number.POSITIVE_INFINITY }, () => work.charge(1))) {
    work.charge(ROW_WORK);
    tables.markouts.delete(key);
  }
}

const dueSecondOf = ({ block }: GuardsContext): number => Math.floor(block.timeMs / 1_000) - MARKOUT_SECONDS;

function firstDueOf(context: GuardsContext): Markout | undefined {
  const { markouts } = context.tables;
  const [first] = markouts.count === 0 ? [] : markouts.list({ limit: 1 }).entries;
  return first !== undefined && first.key.second <= dueSecondOf(context) ? first : undefined;
}

/** The caller must delete each row that it gets. There are up to two skips for each second that has rows. */
function* markoutsOf(
  { tables: { markouts } }: GuardsContext,
  { slot, lastSecond }: { readonly slot: number; readonly lastSecond: number },
  onSkip: () => void,
): Generator<Markout> {
  for (let second = 0; markouts.count > 0;) {
    const [next] = markouts.list({ from: { second, slot, market: 0, mark: 0 }, limit: 1 }).entries;
    if (next === undefined || next.key.second > lastSecond) return;
    if (next.key.slot === slot) yield next;
    else {
      onSkip();
      second = next.key.second + Number(next.key.slot > slot);
    }
  }
}

function countMarkout(context: GuardsContext, { key, value }: Markout): void {
  const { slot, market, mark } = key;
  const lots = value.bought - value.sold;
  context.tables.markouts.delete(key);
  const { store } = context.margin;
  store.sync();
  const contract = store.cleared(market);
  if (contract === undefined || contract.price.mark === 0 || contract.price.mark === mark) return;
  const tally = new Tally().load(context, slot, contract.pool.asset);
  const { counts } = tally;
  counts.addLoss(bounded((mark - contract.price.mark) * lots * contract.listing.tickValue));
  // The market is not the subaccount's own doing, so it can only lower the count that starts a pause (X130).
  counts.own = Math.min(counts.own, counts.gross);
  if (tally.isNearLimit(framedStep(context), contract.pool.unit)) interruptExposure(context, slot);
  tally.store(context);
}
