/** Changes a feed's decimals by giving its symbol a new number, which continues the index, the reports and any wait (X276). */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { oracles } from "../api.ts";
import { canShiftPrice, encodeReporters, FEED_DECIMALS_MAX, FEEDS_MAX, SYMBOL_NUMBERS_MAX, shiftPrice } from "../wire/feeds.ts";
import { numbersOf } from "./feed_numbers.ts";
import { reportsOf } from "./feed_store.ts";

export function setDecimals(context: ModuleContext<typeof oracles>, { symbol, decimals }: ValuesOf<typeof oracles.operations.setDecimals>) {
  const { tables, emit } = context;
  const old = tables.numbers.get({ symbol }) ?? { feed: 0 };
  const terms = tables.terms.get(old);
  const index = tables.indices.get(old);
  if (terms === undefined || index === undefined || decimals === terms.decimals || decimals > FEED_DECIMALS_MAX) return "badDecimals";
  const far = tables.farJumps.get(old);
  const prices = [index.price, index.median, ...(far === undefined ? [] : [far.reference, far.nextReference, far.farMedian])];
  if (!prices.every((price) => canShiftPrice(price, decimals - terms.decimals))) return "badDecimals";
  const earlier = numbersOf(tables, old.feed);
  if (tables.terms.count >= FEEDS_MAX || earlier.length >= SYMBOL_NUMBERS_MAX) return "tooManyFeeds";

  const shifted = (price: number): number => shiftPrice(price, decimals - terms.decimals);
  const feed = tables.terms.count + 1;
  tables.numbers.put({ symbol }, { feed });
  tables.terms.put({ feed }, { ...terms, decimals });
  tables.indices.put({ feed }, { ...index, price: shifted(index.price), median: shifted(index.median) });
  if (far !== undefined) {
    const references = { reference: shifted(far.reference), nextReference: shifted(far.nextReference) };
    tables.farJumps.put({ feed }, { ...far, ...references, farMedian: shifted(far.farMedian) });
  }
  const reports = reportsOf(context, old.feed);
  for (const { reporter, price, timeMs } of reports) {
    tables.reports.delete({ ...old, reporter });
    tables.reports.put({ feed, reporter }, { price: shifted(price), timeMs });
  }
  const numbers = [...earlier, feed];
  for (const [at, each] of numbers.entries()) tables.renumberings.put({ feed: each }, { previous: numbers[at - 1] ?? 0, latest: feed });
  emit.feedSet({ feed, ...terms, decimals, reporters: encodeReporters(reports.map(({ reporter }) => reporter)) });
  emit.feedReplaced({ ...old, latest: feed });
  return "ok";
}
