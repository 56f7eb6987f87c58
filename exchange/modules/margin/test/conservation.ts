/** MC1, MC4 and MC5 from the tables alone, in BigInt. */

import type { TableReader } from "../../../../ledger/modules/interface.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { margin } from "../api.ts";
import type { MarginFixture } from "./margin_fixture.ts";

export function rowsOf(table: TableReader | undefined): Values[] {
  const rows: Values[] = [];
  let cursor: string | undefined;
  do {
    const page = (table as TableReader).list({ limit: 1_000, cursor });
    rows.push(...page.entries.map(({ key, value }) => ({ ...key, ...value })));
    cursor = page.cursor;
  } while (cursor !== undefined);
  return rows;
}

/** What is wrong with the fixture's state; empty if nothing is. */
export function violationsOf({ tables, ledger }: MarginFixture): readonly string[] {
  const big = (row: Values | undefined, field: string): bigint => BigInt(row?.[field] as number);
  const keyOf = ({ owner, subaccount }: Values): string => `${owner}/${subaccount}`;
  const [pool] = rowsOf(tables.pools);
  // In 2^-32 scaled base units.
  const equities = new Map(rowsOf(tables.accounts).map((row) => [keyOf(row), (big(row, "cash") - big(row, "debt")) << 32n]));
  const sizes = new Map<unknown, bigint>();
  for (const position of rowsOf(tables.positions)) {
    const { market } = position;
    // A series has its mark in the options module, the terms of its perpetual, and no funding.
    const series = ledger.modules.active.find(({ api }) => api.name === "options")?.tables.series?.get({ market });
    const mark = series === undefined ? tables.marks?.get({ market }) : { ...series, fundingSum: 0 };
    const size = big(position, "long") - big(position, "short");
    const lotValue = big(mark, "mark") * big(tables.listings?.get({ market: series?.perpetual ?? market }), "tickValue");
    const worth = size * ((lotValue << 32n) - BigInt.asIntN(128, big(mark, "fundingSum") - big(position, "fundingSum")));
    equities.set(keyOf(position), (equities.get(keyOf(position)) as bigint) + worth);
    sizes.set(market, (sizes.get(market) ?? 0n) + size);
  }
  const parts = [...equities.values(), ...rowsOf(tables.marks).map((row) => big(row, "dust")), big(pool, "fees") << 32n];
  const violations = [
    parts.reduce((sum, part) => sum + part) !== big(pool, "held") << 32n && "MC1: equities, dust and fees are not what is held",
    ledger.query("feeBalance", moduleAccountOf(margin.id)) !== big(pool, "held") && "MC1: the module's account has another balance",
    [...sizes.values()].some((size) => size !== 0n) && "MC4: sizes do not add up to 0",
    [...equities.values()].some((equity) => equity < 0n) && "MC5: an equity is below 0",
  ];
  return violations.filter((violation) => violation !== false);
}
