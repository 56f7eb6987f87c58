/** The rows of a deposit that has replaced forged payments. */

import t from "tap";
import { compare } from "../../../integrations/indexer/compare.ts";
import { Batch } from "../../../integrations/indexer/database/batch.ts";
import { migrate } from "../../../integrations/indexer/database/schema.ts";
import { openSqlite } from "../../../integrations/indexer/database/sqlite.ts";
import { Recorder } from "../../../integrations/indexer/rows/recorder.ts";
import { DOLLAR, idOf } from "../../../modules/custody/sim/chain.ts";
import { addressNamed, CustodyFixture, VENUE } from "../../../modules/custody/sim/fixture.ts";
import { rowsOf } from "./served_chain.ts";

t.test("CU124: a withheld deposit and its reimbursement have rows, and the statement has only what was credited", async (t) => {
  const fixture = new CustodyFixture({ isModelled: false, settings: { withdrawalMax: 1_000n * DOLLAR } });
  const { chain } = fixture;
  const ann = idOf("ann");
  const batch = new Batch(-1);
  const recorder = new Recorder(chain.ledger, batch);
  const execute = chain.execute.bind(chain);
  chain.execute = (transactions) => {
    const result = execute(transactions);
    recorder.record(result, batch);
    return result;
  };
  fixture.deposit(VENUE, 2_000n * DOLLAR);
  const address = addressNamed("wallet");
  fixture.mislead([
    { kind: "payment", subject: idOf("forged"), amount: 1_200n * DOLLAR, address },
    { kind: "deposit", subject: ann, amount: 500n * DOLLAR, address },
  ]);
  t.equal(fixture.send(VENUE, "reimburse", { entry: 3 }), "ok");
  const database = openSqlite(":memory:", "write");
  await migrate(database, chain.ledger.chainId);
  await batch.commit(database);
  const ofAnn = (columns: string, table: string) =>
    rowsOf(database, `SELECT ${columns} FROM ${table} WHERE account = $1 ORDER BY height`, [ann]);
  t.same(await ofAnn("entry, amount", "deposits"), ["3 500"]);
  t.same(await ofAnn("entry, status, amount, payer", "withholdings"), ["3 withheld 200 ", `3 reimbursed 200 ${VENUE}`]);
  t.same((await ofAnn("transferred", "balance_changes")).map(Math.round), [300, 200]);
  t.same((await compare(database, chain.ledger)).differences, []);
});
