/** Compares the index with a state of the same height, in both directions (IX6). It reads the state whole, through the modules' declared
 *  tables, and shares only symbols and units with the code that wrote the rows. */

import type { ValuesOf } from "../../../ledger/modules/interface.ts";
import type { LedgerReader } from "../../../node/modules/service.ts";
import { margin } from "../../modules/margin/api.ts";
import type { Database, Dialect, Row } from "./database/database.ts";
import { addDecimals, decimalOf, negated } from "./decimals.ts";
import { allHoldingsOf } from "./rows/holdings.ts";
import { activeOf, marketsOf } from "./rows/modules.ts";
import { Terms } from "./rows/terms.ts";

export interface Comparison {
  readonly balances: number;
  readonly positions: number;
  readonly differenceCount: number;
  /** The first of them. */
  readonly differences: readonly Readonly<Record<"table" | "key" | "index" | "chain", string>>[];
}

const DIFFERENCES_SHOWN = 20;
const ENTRIES_AT_ONCE = 100;

/** Decimals by key, without those that are 0. */
class Sums extends Map<string, string> {
  add(key: string, amount: string): void {
    const sum = addDecimals(amount, this.get(key) ?? "0");
    if (sum === "0") this.delete(key);
    else this.set(key, sum);
  }
}

const balanceKey = ({ account, book, subaccount, asset_id }: Row): string => `${account} ${book} ${subaccount}, asset ${asset_id}`;
const positionKey = ({ account, subaccount, market_id }: Row): string => `${account} ${subaccount}, market ${market_id}`;
const feeKey = ({ asset_id }: Row): string => `uncollected, asset ${asset_id}`;

/** Call it inside a transaction. */
export async function compare(database: Database, ledger: LedgerReader): Promise<Comparison> {
  const state = readState(ledger);
  const differences: Comparison["differences"][number][] = [];
  let differenceCount = 0;
  for (const { table, expected: source, keyOf, sql } of [
    ...comparisonsOf(state, database.dialect),
    ...reconciliationsOf(database.dialect),
  ]) {
    const expected = typeof source === "string" ? await sumsOf(database, source, keyOf) : source;
    const found = await sumsOf(database, sql, keyOf);
    for (const key of new Set([...expected.keys(), ...found.keys()])) {
      if (found.get(key) !== expected.get(key) && differenceCount++ < DIFFERENCES_SHOWN)
        differences.push({ table, key, index: found.get(key) ?? "0", chain: expected.get(key) ?? "0" });
    }
  }
  return { balances: state.balances.size, positions: state.sizes.size, differenceCount, differences };
}

async function sumsOf(database: Database, sql: string, keyOf: (row: Row) => string): Promise<Sums> {
  const sums = new Sums();
  for await (const page of database.pages(sql)) {
    for (const row of page) sums.add(keyOf(row), row.sign === -1 ? negated(String(row.amount)) : String(row.amount));
  }
  return sums;
}

/** The state has no totals of these histories. So each is compared with another table that holds the same amounts. */
function reconciliationsOf({ sum }: Dialect) {
  const keyOf = ({ name, asset }: Row): string => `${name}, ${asset}`;
  const total = (column: string, { by, from, sign = 1 }: { readonly by: string; readonly from: string; readonly sign?: number }): string =>
    `SELECT ${by} AS name, asset, ${sign} AS sign, ${sum(column)} AS amount FROM ${from} GROUP BY ${by}, asset`;
  const both = (...selects: readonly string[]): string => selects.join(" UNION ALL ");
  const fees = { by: "market", from: "fees WHERE source IN ('spot', 'contract')" };
  return [
    ...["buy", "sell"].map((side) => ({
      table: `fills.value (${side})`,
      sql: total("value", { by: "market", from: `fills WHERE role IS NOT NULL AND side = '${side}'` }),
      expected: total("volume", fees),
    })),
    {
      table: "fees.revenue",
      sql: both(total("revenue", fees), total("to_fund", fees)),
      expected: total("fee", { by: "market", from: "fills WHERE role IS NOT NULL" }),
    },
    {
      table: "funding",
      sql: total("amount", { by: "account", from: "funding" }),
      expected: total("funding", { by: "account", from: "balance_changes WHERE book = 'margin'" }),
    },
    {
      table: "transfers",
      sql: both(total("amount", { by: "recipient", from: "transfers" }), total("amount", { by: "sender", from: "transfers", sign: -1 })),
      expected: total("transferred", { by: "account", from: "balance_changes WHERE book = 'wallet' AND height > 0" }),
    },
  ].map((each) => ({ ...each, keyOf }));
}

function comparisonsOf({ balances, sizes, costs, fees }: ReturnType<typeof readState>, { sum, add }: Dialect) {
  const holder = "account, book, subaccount, asset_id";
  const trader = "account, subaccount, market_id";
  const change = ["transferred", "traded", "fees", "funding", "other"].map(sum).reduce((left, right) => add(left, right));
  const changes = `SELECT ${holder}, ${change} AS amount FROM balance_changes GROUP BY ${holder}`;
  const fills = `SELECT ${trader}, CASE side WHEN 'buy' THEN 1 ELSE -1 END AS sign, ${sum("size")} AS amount FROM fills
    WHERE profit IS NOT NULL GROUP BY ${trader}, side`;
  const uncollected = `SELECT asset_id, 1 AS sign, revenue AS amount FROM fees WHERE source IN ('contract', 'adjustment')
    UNION ALL SELECT asset_id, -1, amount FROM collections`;
  return [
    { table: "balances", expected: balances, keyOf: balanceKey, sql: `SELECT ${holder}, balance AS amount FROM balances` },
    { table: "positions.size", expected: sizes, keyOf: positionKey, sql: `SELECT ${trader}, size AS amount FROM positions` },
    { table: "positions.cost", expected: costs, keyOf: positionKey, sql: `SELECT ${trader}, cost AS amount FROM positions` },
    { table: "balance_changes", expected: balances, keyOf: balanceKey, sql: changes },
    { table: "fills", expected: sizes, keyOf: positionKey, sql: fills },
    { table: "fees", expected: fees, keyOf: feeKey, sql: uncollected },
  ];
}

function readState(ledger: LedgerReader) {
  const terms = new Terms(ledger);
  const state = { balances: new Sums(), sizes: new Sums(), costs: new Sums(), fees: new Sums() };
  for (const { account, asset, creditsPosted, debitsPosted } of ledger.query("observer").accounts()) {
    const balance = decimalOf(creditsPosted - debitsPosted, terms.asset(asset).decimals);
    state.balances.add(balanceKey({ account, book: "wallet", subaccount: 0, asset_id: asset }), balance);
  }
  const addGrains = (holder: Row, asset: number, grains: number): void =>
    state.balances.add(balanceKey({ ...holder, asset_id: asset }), terms.traded(asset).format(grains));
  for (const [{ owner, number }, { asset, free, reserved }] of allHoldingsOf(marketsOf(ledger)))
    addGrains({ account: owner, book: "spot", subaccount: number }, asset, free + reserved);
  for (const { owner, subaccount, asset, cash, debt } of entriesOf(ledger, "accounts"))
    addGrains({ account: owner, book: "margin", subaccount }, asset, cash - debt);
  for (const { owner, subaccount, market, long, short, cost } of entriesOf(ledger, "positions")) {
    const { quote, size } = terms.market(market);
    const key = positionKey({ account: owner, subaccount, market_id: market });
    addGrains({ account: owner, book: "margin", subaccount }, quote.id, Math.sign(long - short) * cost);
    state.sizes.add(key, size(long - short));
    state.costs.add(key, quote.format(cost));
  }
  for (const { asset, fees } of entriesOf(ledger, "pools")) state.fees.add(feeKey({ asset_id: asset }), terms.traded(asset).format(fees));
  return state;
}

type Tables = typeof margin.tables;

function* entriesOf<Name extends keyof Tables>(ledger: LedgerReader, name: Name) {
  const table = activeOf(ledger, margin)?.tables[name];
  let cursor: string | undefined;
  do {
    const page = table?.list({ limit: ENTRIES_AT_ONCE, cursor });
    for (const { key, value } of page?.entries ?? [])
      yield { ...key, ...value } as ValuesOf<Tables[Name]["key"]> & ValuesOf<Tables[Name]["value"]>;
    cursor = page?.cursor;
  } while (cursor !== undefined);
}
