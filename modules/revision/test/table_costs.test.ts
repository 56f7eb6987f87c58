/** What tables cost to fill, and what users and operators see of deposits. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { defineApplication } from "../../../ledger/modules/application.ts";
import { tableCostsOf } from "../../../ledger/tables/table_costs.ts";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { ALICE, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { genesisPlanOf, ModuleFixture, notes, PLANNED_NOTES, write } from "../../../test/ledger/modules/module_fixture.ts";
import { STATES } from "../../../test/support/modules.ts";
import { revision } from "../../../types/modules/revision.ts";
import { depositTermsOf, mayLockDeposits, rowRuleOf } from "../../../types/modules/rows.ts";
import { t as s } from "../../../types/schema/index.ts";
import { findDepositError } from "../sim/index.ts";

const DEFAULTS = {
  ...DEFAULT_PARAMETERS,
  ...depositTermsOf({ recordDeposit: 0n, recordsMax: 0 }, DEFAULT_PARAMETERS),
  unitsPerDollar: 1_000_000,
};

t.test("RW1, tableCostsOf: the kernel's, legacy and declared tables, with every parent", async (t) => {
  const costs = tableCostsOf(STATES, DEFAULTS);
  const of = (name) => costs.find(({ table }) => table === name);
  const dollars = (name) => Math.round(of(name).fillDollars);
  t.strictSame(
    costs.filter(({ table, rule }) => rule?.follows !== undefined && (of(rule.follows) === undefined || rule.follows === table)),
    [],
  );
  // The 16 doublings add up to 2^17 − 2, and the first half to 16, for each 32nd of the rows.
  t.equal(dollars("ledger.pendings"), Math.round((2 ** 20 * (2 ** 17 + 14)) / 1_000));
  t.equal(dollars("markets.subaccounts"), Math.round((2 ** 19 * (2 ** 17 + 14)) / 1_000));
  t.strictSame([dollars("ledger.accounts"), dollars("rent.segments"), dollars("ledger.assets")], [67_109, 67_109, 16_384]);
  t.equal(of("ledger.pendings").memoryBytes, 209 * 2 ** 25);
  t.strictSame([of("markets.markets").fillDollars, of("rent.clock").fillDollars, of("rent.clock").rowsMax], [undefined, undefined, 1]);
});

t.test("RW2, RW3: a ledger quotes each price beforehand, and their sum is what tableCostsOf says", async (t) => {
  for (const recordsMax of [1_000, 25]) {
    const terms = { recordDeposit: 1n, recordsMax };
    const { parameters, balances } = testGenesis({ rules: 2 });
    const plan = genesisPlanOf(PLANNED_NOTES, plannedModuleOf(revision, terms));
    const fixture = new ModuleFixture({
      revision: 0,
      genesis: { parameters, plan, balances: balances.map((each) => ({ ...each, amount: 10n ** 9n })) },
    });
    const quote = () => fixture.ledger.query("tableSizes").find(({ table }) => table === "notes.pages");
    let quoted = 0n;
    for (let price = quote().deposit; fixture.resultOf(write(quote().count)) === "ok"; price = quote().deposit) quoted += price;
    const cost = tableCostsOf([{ api: notes }], { ...DEFAULTS, ...terms, unitsPerDollar: 1 }).find(({ table }) => table === "notes.pages");
    t.strictSame(fixture.module("revision").tables.depositors.get({ account: ALICE }), { amount: quoted, rows: cost.rowsMax });
    t.equal(cost.fillDollars, Number(quoted));
    t.equal(findDepositError(fixture.ledger), undefined);
    const withoutRows = { modules: fixture.ledger.modules, query: () => [] };
    t.equal(findDepositError(withoutRows), `notes.pages has 0 rows and ${cost.rowsMax} deposits`);
  }
});

t.test("RW1: an application declares `rows`, and one of an older copy of the package has deposits", async (t) => {
  const definition = { name: "app", tables: { items: { key: { item: s.u32 }, value: {} } }, operations: {}, execute: {} };
  t.equal(mayLockDeposits(defineApplication({ ...definition, rows: { items: "operator" } })), false);
  t.throws(() => defineApplication({ ...definition, rows: { item: "operator" } }), /rows\.item: is none of the tables/);
  const { costs: _, ...older } = defineApplication(definition);
  t.strictSame(rowRuleOf(older, older.tables.items), { deposit: true });
});

t.test("RW7: no table that relies on deposits is too small for them", async (t) => {
  const relying = tableCostsOf(STATES, DEFAULTS).filter(({ rule }) => rule?.deposit === true);
  t.ok(relying.length >= 4);
  t.strictSame(
    relying.filter(({ rowsMax, fillDollars }) => rowsMax < 4_096 || fillDollars < 10_000),
    [],
  );
});
