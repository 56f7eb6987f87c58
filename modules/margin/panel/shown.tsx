/** What the pages of perpetuals share: queries, rounded money, and tables. */

import type { ComponentChildren } from "preact";
import type { MarketInfo, TradedAsset } from "../../../client/catalog.ts";
import { Table as BareTable } from "../../../client/dashboard/look/table.tsx";
import { grouped } from "../../../client/dashboard/words.ts";
import { t } from "../../../types/schema/index.ts";
import { margin } from "../api.ts";
import type { ContractView, StoredContract } from "../client/views.ts";

export interface Listed {
  readonly market: MarketInfo;
  readonly stored: StoredContract;
  readonly view: ContractView;
}

export const readContracts = t.object(margin.queries.contracts.output).read;
export const readHealth = t.object(margin.queries.health.output).read;
export const readWithdrawals = t.object(margin.queries.withdrawals.output).read;
export const readProfitTerms = t.object(margin.queries.profitTerms.output).read;
export const readAtRisk = t.object(margin.queries.atRisk.output).read;
export const readTotals = t.object(margin.queries.totals.output).read;

export const orDash = (decimal: string | undefined): string => (decimal === undefined ? "–" : grouped(decimal));

/** Cuts an amount to about a cent. */
export function fundsIn({ decimals, grainDigits, unit }: TradedAsset, amount: string): string {
  const digits = Math.max(0, decimals - grainDigits - Math.round(Math.log10(unit)) + 2);
  const [whole = "", fraction = ""] = amount.split(".");
  return grouped(`${whole}.${fraction.padEnd(digits, "0").slice(0, digits)}`.replace(/\.$|^-(?=[0.]*$)/g, ""));
}

/** Names with their values, side by side. */
export function Figures({ figures }: { readonly figures: readonly (readonly [name: string, value: ComponentChildren])[] }) {
  return (
    <dl class="stats">
      {figures.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A table of numbers below its title. `heads` are separated by "|". */
export function Table({ title, heads, rows }: Readonly<Record<"title" | "heads", string> & { rows: readonly ComponentChildren[][] }>) {
  return (
    <div class="numbers">
      <h3>{title}</h3>
      {rows.length === 0 ? <p class="soft">None</p> : <BareTable label={title} heads={heads.split("|")} rows={rows} />}
    </div>
  );
}
