/** The model of a change of decimals (X276), from SPEC.md. It finds a symbol's numbers by a scan, and shifts prices as text. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import { fromHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { oracles } from "../api.ts";

type Context = ModuleContext<typeof oracles>;
type Reports = readonly { readonly reporter: AccountId; readonly price: number; readonly timeMs: number }[];

/** Without those of removed feeds. */
export const presentTermsOf = ({ tables }: Context) =>
  tables.terms.list({ limit: 1_000 }).entries.filter(({ key }) => tables.indices.has(key));

export function numbersOf(context: Context, feed: number): number[] {
  const { tables } = context;
  if (tables.renumberings.count === 0) return [feed];
  if (!tables.indices.has({ feed })) {
    const latest = tables.renumberings.get({ feed })?.latest;
    const { entries } = tables.renumberings.list({ limit: 1_000 });
    return latest === undefined ? [feed] : entries.flatMap(({ key, value }) => (value.latest === latest ? key.feed : []));
  }
  const symbol = tables.terms.get({ feed })?.symbol;
  return presentTermsOf(context).flatMap(({ key, value }) => (value.symbol === symbol ? key.feed : []));
}

export const latestOf = (context: Context, feed: number): number => Math.max(feed, ...numbersOf(context, feed));

function shifted(price: number, digits: number): number {
  const rounded = Math.round(Number(`${price}e${digits}`));
  return rounded >= 2 ** 48 ? 0 : rounded;
}

export const convert = ({ tables }: Context, price: number, { from, to }: Readonly<Record<"from" | "to", number>>): number =>
  from === to
    ? price
    : shifted(price, Number(tables.terms.get({ feed: to })?.decimals) - Number(tables.terms.get({ feed: from })?.decimals));

export function setDecimals(
  context: Context,
  { symbol, decimals }: { readonly symbol: string; readonly decimals: number },
  reportsOf: (feed: number) => Reports,
) {
  const { tables, emit } = context;
  const old = presentTermsOf(context).findLast(({ value }) => value.symbol === symbol);
  if (old === undefined || old.value.decimals === decimals || decimals > 18) return "badDecimals";
  const digits = decimals - old.value.decimals;
  const index = tables.indices.get(old.key);
  const far = tables.farJumps.get(old.key);
  for (const row of [index, far] as (Record<string, unknown> | undefined)[]) {
    for (const field of ["price", "median", "reference", "nextReference", "farMedian"]) {
      if (!row?.[field]) continue;
      row[field] = shifted(Number(row[field]), digits);
      if (row[field] === 0 || (digits < 0 && `${row[field]}`.length < 6)) return "badDecimals";
    }
  }
  if (tables.terms.count === 256 || numbersOf(context, old.key.feed).length === 8) return "tooManyFeeds";
  const feed = tables.terms.count + 1;
  const numbers = [...numbersOf(context, old.key.feed), feed];
  const reports = reportsOf(old.key.feed);
  tables.numbers.put({ symbol }, { feed });
  tables.terms.put({ feed }, { ...old.value, decimals });
  if (index !== undefined) tables.indices.put({ feed }, index);
  if (far !== undefined) tables.farJumps.put({ feed }, far);
  for (const { reporter, price, timeMs } of reports) {
    tables.reports.delete({ ...old.key, reporter });
    tables.reports.put({ feed, reporter }, { price: shifted(price, digits), timeMs });
  }
  for (const each of numbers)
    tables.renumberings.put({ feed: each }, { previous: numbers.findLast((other) => other < each) ?? 0, latest: feed });
  emit.feedSet({ feed, ...old.value, decimals, reporters: fromHex(reports.map(({ reporter }) => reporter).join("")) });
  emit.feedReplaced({ ...old.key, latest: feed });
  return "ok";
}
