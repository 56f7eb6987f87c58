/** What margin's test oracle compares beyond margin: every row of the options module's tables, and the losses and the cover of the query `portfolio`. */

import { activeOf, rowsIn, rowsOf } from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule, TableReader } from "../../../../ledger/modules/interface.ts";
import type { ExecutableBlock } from "../../../../types/application.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { SeriesRow } from "../../margin/sim/invariants.ts";
import { isCovered } from "../../margin/sim/model/amounts.ts";
import { narrowed } from "../../margin/sim/model/rows.ts";
import { show } from "../../margin/sim/tables.ts";
import { type LaterModel, tableDifference } from "../../margin/sim/test_oracle.ts";
import { options } from "../api.ts";
import { decodeWords } from "../wire/series.ts";
import { coverOf } from "./model/cover.ts";
import { OptionsModel } from "./model/index.ts";
import { lossesOf, portfoliosOf } from "./model/portfolio.ts";
import { type Model, termsOf } from "./model/store.ts";

type Rows = Readonly<Record<keyof typeof options.tables, readonly Values[]>>;

export class OptionsTestOracle extends OptionsModel implements LaterModel {
  seriesOf(ledger: Ledger): readonly SeriesRow[] {
    const all = rowsOf(ledger, options, "series");
    const [ceilings, surfaces] = [rowsOf(ledger, options, "ceilings"), rowsOf(ledger, options, "surfaces")];
    return all.map((row) => {
      const isOwn = (other: Pick<typeof row, "perpetual" | "expiryMs">): boolean =>
        other.perpetual === row.perpetual && other.expiryMs === row.expiryMs;
      const ceiling = ceilings.find(isOwn)?.ceiling;
      if (ceiling === undefined) return row;
      const isFinal = surfaces.find(isOwn)?.status === "settling";
      const prices = [0, ceiling, ...all.filter(isOwn).map(({ strike }) => strike)];
      const payoffAt = (price: number): number => (isFinal ? row.mark : Math.max(0, (row.kind === "put" ? -1 : 1) * (price - row.strike)));
      return { ...row, covered: { expiry: `${row.perpetual} ${row.expiryMs}`, prices, payoffAt } };
    });
  }

  findDifference(ledger: Ledger, { height }: ExecutableBlock): string | undefined {
    const module = activeOf(ledger, options);
    const { model } = this;
    if (module === undefined || model === undefined) return undefined;
    const rows = Object.fromEntries(Object.entries(module.tables).map(([name, table]) => [name, readRows(table)]));
    return tableDifference(options, rows, modelRowsOf(model)) ?? lossDifference(module, model, height);
  }
}

/** Volatilities become text, so that they compare as all other fields do. */
const readRows = (table: TableReader): Values[] =>
  rowsIn(table).map((row) =>
    row.volatilities instanceof Uint8Array ? { ...row, volatilities: decodeWords(row.volatilities).join() } : row,
  );

function modelRowsOf({ margin, own }: Model): Rows {
  const { expiries, reports, vaults, days } = own;
  return {
    surfaces: expiries.map((each) => narrowed({ ...each, perpetual: each.perpetual.market, volatilities: each.volatilities.join() })),
    series: margin.store.series.map((each) => {
      const { market, mark, longs } = each;
      return narrowed({ ...termsOf(each), perpetual: termsOf(each).perpetual.market, market, mark, longs, shorts: longs });
    }),
    ceilings: expiries.flatMap(({ perpetual, expiryMs, ceiling }) =>
      ceiling === undefined ? [] : [narrowed({ perpetual: perpetual.market, expiryMs, ceiling })],
    ),
    reports: reports.map((each) => ({ ...each, volatilities: each.volatilities.join() })),
    listed: days.slice(0, 1).map((day) => ({ day, count: days.length })),
    allowances: Array.from(own.allowances, ([lister, fullMs]) => ({ lister, fullMs })),
    vaultTerms: vaults.map((each) => narrowed({ ...each, ...each.account.id, slot: each.account.slot })),
    vaultSlots: vaults.map(({ vault, account }) => ({ vault, slot: account.slot })),
    shares: vaults.flatMap(({ vault, holders }) => [...holders].map(([owner, shares]) => narrowed({ owner, vault, shares }))),
  };
}

/** Looks at another account in each block. */
function lossDifference(module: ActiveModule, { margin }: Model, height: number): string | undefined {
  const { traders } = margin.store;
  const account = traders[height % traders.length];
  if (account === undefined) return undefined;
  const result = module.query("portfolio", account.id);
  if (!result.ok) return `portfolio failed: ${result.message}`;
  const underlyings = (result.output?.underlyings ?? []) as readonly { readonly losses: readonly number[] }[];
  const got = underlyings.flatMap(({ losses }) => (losses.length === 0 ? [] : [losses.join()])).sort();
  const cover = isCovered(account) ? coverOf(account) : undefined;
  if (`${result.output?.cover}` !== `${cover}`) return `an account has a cover of ${result.output?.cover}; the model has ${cover}`;
  const wanted = (isCovered(account) ? [] : portfoliosOf(account)).map((positions) => lossesOf(positions, (each) => each).join());
  return show(got) === show(wanted.sort()) ? undefined : `a portfolio loses ${show(got)}; the model has ${show(wanted)}`;
}
