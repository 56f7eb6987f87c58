/** X427: no account holds two products that must stay apart. It reads the tables as any client can, and shares no code with the module. */

import { activeOf, rowsIn } from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule } from "../../../../ledger/modules/interface.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { contractsOutput } from "../wire/query_outputs.ts";
import { marginOf, readTable } from "./tables.ts";

type Contracts = InferShape<typeof contractsOutput>;

const SHARED = "perpetuals";

export const contractsOf = (module: ActiveModule): Contracts | undefined => {
  const answer = module.api.version < 3 ? undefined : module.query("contracts", {});
  return answer?.ok ? (answer.output as Contracts) : undefined;
};

/** Describes an account with lots, orders, triggers or collateral in two products. */
export function findProductError(ledger: Ledger): string | undefined {
  const module = marginOf(ledger);
  const view = module && contractsOf(module);
  if (module === undefined || view === undefined) return undefined;
  if (view.segregation === undefined && !view.contracts.some(({ isIsolated }) => isIsolated)) return undefined;
  const products = productsByMarket(ledger, view);
  const rows = [...readTable(module, "positions"), ...readTable(module, "triggers")].filter(({ owner }) => owner !== module.account);
  const debtors = new Set(rowsIn(activeOf(ledger, { name: "lending" })?.tables.holders).map(({ slot }) => slot));
  for (const [name, own] of Map.groupBy(rows, ({ owner, subaccount }) => `${owner}/${subaccount}`)) {
    const held = new Set(own.map(({ market }) => products.get(market)));
    // After a switch, collateral stays beside perpetuals for a while. Lending's test oracle checks that those only shrink.
    const mayBeMixed = held.has(SHARED) && view.segregation?.lastDayMs !== 0;
    if (!mayBeMixed && debtors.has(module.tables.accounts?.get(own[0] ?? {})?.slot)) held.add("collateral");
    if (held.size > 1) return `X427: ${name} holds ${[...held].join(" and ")}`;
  }
  return undefined;
}

function productsByMarket(ledger: Ledger, { contracts }: Contracts): ReadonlyMap<unknown, string> {
  const products = new Map<unknown, string>(
    contracts.map(({ market, isIsolated, fund }) => [market, isIsolated ? `the isolated contract of fund ${fund.subaccount}` : SHARED]),
  );
  const tables = activeOf(ledger, { name: "options" })?.tables;
  for (const { market, perpetual, expiryMs } of rowsIn(tables?.series)) {
    const underlying = products.get(perpetual);
    const uncovered = underlying === SHARED ? SHARED : `series on ${underlying}`;
    products.set(market, tables?.ceilings?.has({ perpetual, expiryMs }) ? "covered series" : uncovered);
  }
  return products;
}
