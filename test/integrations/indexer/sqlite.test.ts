/** The indexer on SQLite, and what does not depend on the database. */

import t from "tap";
import { withDatabase } from "../../../integrations/indexer/database/open.ts";
import { BTC, latestMarginOf, order, signedPlanOf } from "../../../modules/margin/sim/fixture.ts";
import { CASES, day, expected } from "./database_cases.ts";
import { dumpOf, reportOf, rowsOf, servedChain } from "./served_chain.ts";

const test = (title, run) =>
  t.test(title, (t) => withDatabase({ sqlite: `${t.testdir()}/index.sqlite` }, "write", (database) => run(t, database)));

for (const [title, run] of Object.entries(CASES)) test(title, run);

test("IX1: a pruned height and a wrong root stop it, and another node lets it go on", async (t, database) => {
  const pruned = day.rpcWith({ oldestHeight: 5, archives: ["https://archive.example"] });
  await t.rejects(day.index(database, { rpc: pruned }), /from height 1 on.*no blocks below 5.*archive\.example/);
  const wrong = day.blocks.with(9, { ...day.blocks[9], operation: day.blocks[8].operation });
  await t.rejects(day.index(database, { rpc: day.rpcWith({ blockAt: (height) => wrong[height - 1] }) }), /block 10 does not give/);
  t.same(await rowsOf(database, "SELECT height < 10 FROM progress"), ["1"]);
  await day.index(database);
  t.same(await dumpOf(database), expected);
});

test("IX3: a damaged snapshot is refused, and the remedy in the message works", async (t, database) => {
  await day.index(database, { untilHeight: 12 });
  await database.query("UPDATE snapshot_parts SET content = zeroblob(length(content)) WHERE length(name) = 64");
  await t.rejects(day.index(database), /DELETE FROM snapshot_parts/);
  await database.query("DELETE FROM snapshot_parts");
  await day.index(database);
  t.same(await dumpOf(database), expected);
});

test("IX4: a trade in the block that upgrades margin has its profit", async (t, database) => {
  const { fixture, index, check } = servedChain({ version: 1 });
  const { ledger } = fixture;
  fixture.open("alice", 1_000).open("bob", 1_000).trade("alice", "bob", 100);
  const plan = { name: "raise", sequence: 1, height: ledger.height + 2, modules: [latestMarginOf(ledger)] };
  fixture.must(["venue", signedPlanOf(ledger, plan)], ["bob", order("buy", 100, 10_100, { market: BTC })]);
  fixture.must(["alice", order("sell", 100, 10_100)]);
  fixture.run();
  await index(database);
  t.same(await rowsOf(database, "SELECT profit FROM fills WHERE height = $1", [plan.height]), ["-1", "1"]);
  t.match(await check(database), { differenceCount: 0, positions: 0 });
});

test("reports: bad input is named", async (t, database) => {
  await t.rejects(reportOf(database, "trades"), /has no index/);
  await day.index(database);
  for (const [choice, message] of [
    [{ day: "2023-02-30" }, /--day must be a day/],
    [{ since: "14.11.2023" }, /--since must be a day/],
    [{ since: "today", until: "yesterday" }, /is after --until/],
    [{ day: "today", since: "today" }, /either --day/],
    [{ account: "0x70997970C51812dc3A010C7d01b50e0d17dc79C8" }, /custody find/],
    [{ market: "BTC" }, /no market "BTC"/],
    [{ csv: true, json: true }, /exclude each other/],
  ])
    await t.rejects(reportOf(database, "trades", choice), message);
  const folder = t.testdir({ empty: "\ufeff\r\n", notes: "These are somebody's notes, and no database." });
  for (const [choice, message] of [
    [{ sqlite: `${folder}/absent` }, /there is no index/],
    [{ sqlite: `${folder}/notes` }, /not a database/],
    [{ postgresFile: `${folder}/empty` }, /is empty/],
    [{ postgres: "mysql://" }, /name PostgreSQL as/],
    [{ postgres: "", sqlite: "index" }, /name one database/],
  ])
    await t.rejects(
      withDatabase(choice, "read", (opened) => reportOf(opened, "trades")),
      message,
    );
});
