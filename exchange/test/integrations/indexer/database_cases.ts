/** The tests that both databases must pass. Each gets an empty one. */

import { Unavailable } from "../../../integrations/indexer/database/database.ts";
import { migrate } from "../../../integrations/indexer/database/schema.ts";
import { openSqlite } from "../../../integrations/indexer/database/sqlite.ts";
import { SCHEMA_VERSION, TABLES } from "../../../integrations/indexer/database/tables.ts";
import { idOf } from "../../../modules/margin/sim/fixture.ts";
import { businessDay, dumpOf, reportOf, rowsOf } from "./served_chain.ts";

export const day = businessDay();
const uninterrupted = openSqlite(":memory:", "write");
await day.index(uninterrupted, { limits: undefined });
export const expected = await dumpOf(uninterrupted);
const ALICE = idOf("alice");

export const CASES = {
  async "IX4: the reports give the day's figures exactly"(t, database) {
    await day.index(database);
    const linesOf = async (name, choice) => (await reportOf(database, name, { csv: true, ...choice })).split("\r\n").slice(1, -1);
    t.same(await linesOf("revenue", { day: "2023-11-14" }), [
      // 0.055% of 10,000 with a fifth for the fund, which also gets 1% and 0.01% of the liquidated 1,876.
      '2023-11-14,contract,BTC-PERP,"asset 1",2,11876,24.4476,20.0476,4.4',
      '2023-11-14,spot,"asset 2/asset 1","asset 1",1,150.015,0.082507,0,0.082507',
    ]);
    t.same(await rowsOf(database, "SELECT account, amount FROM collections"), [`${idOf("venue")} 4.4`]);
    t.match(await linesOf("trades", { since: "2023-11-14", market: "btc-perp" }), {
      length: 2,
      0: `BTC-PERP,100,100,10000,"asset 1",buyer,${ALICE},0,4.5,${idOf("bob")},0,1`,
      1: `BTC-PERP,93.8,20,1876,"asset 1",seller,${idOf("carol")},0,0.1876,${ALICE},0,18.76`,
    });
    t.same([await linesOf("trades", { until: "2023-11-13" }), await linesOf("revenue", { since: "2023-11-15" })], [[], []]);
    // The call's figures are the chain's own. Those of the order in the same block are derived.
    t.match(await linesOf("liquidations", { account: ALICE }), [
      ",call,,,,,,379.999967,469,",
      ",order,BTC-PERP,sell,20,91.46,93.8,379.999967,469,",
      ",bankrupt,BTC-PERP,sell,80,93.8,86,-262.760033,344,",
    ]);
    const statement = (await linesOf("statement", { account: ALICE })).filter((line) => line.includes(",margin,"));
    t.same(
      statement.map((line) => line.split('",')[1]),
      ["1004.5,0,0,0,0,1004.5", "0,0,-4.5,0,0,1000", "0,-124,-18.76,-0.000033,0,857.239967", "0,-857.239967,0,0,0,0"],
    );
    const daily = "SELECT book, transferred, fees FROM daily_statements WHERE account = $1 ORDER BY book, asset";
    t.same(await rowsOf(database, daily, [ALICE]), [
      "margin 1004.5 -23.26",
      "wallet 999999998995.499999 -0.00002",
      "wallet 1000000000000 0",
    ]);
    t.same(await rowsOf(database, "SELECT mark, open_interest, open_value FROM contract_stats WHERE market_id = 2"), ["86 100 8600"]);
  },

  async "IX2, IX3: a restart after any height gives the same rows, and needs no block below its snapshot"(t, database) {
    for (let untilHeight = 0; untilHeight < day.blocks.length; untilHeight++)
      await day.index(database, { untilHeight, rpc: day.rpcWith({ oldestHeight: Math.max(1, untilHeight - 7) }) });
    t.same(await dumpOf(database), expected);
  },

  async "IX2: each transaction fails once before its commit and once after it, and no row is lost or doubled"(t, database) {
    let attempts = 0;
    const fail = () => Promise.reject(new Unavailable("connection lost"));
    function transaction(access, work) {
      const turn = access === "write" && attempts++ % 3;
      if (turn === 1) return database.transaction(access, () => work().then(fail));
      return turn === 2 ? database.transaction(access, work).then(fail) : database.transaction(access, work);
    }
    const waits = [];
    await day.index({ ...database, transaction }, { limits: undefined, onWait: (reason) => waits.push(reason) });
    t.same([waits.length, await dumpOf(database)], [2, expected]);
  },

  async "IX6: without its old orders, the index goes on and equals the chain"(t, database) {
    for (const untilHeight of [day.blocks.length >> 1, day.blocks.length - 1]) {
      await day.index(database, { untilHeight });
      await database.query("DELETE FROM orders");
    }
    await day.index(database);
    t.same({ ...(await dumpOf(database)), orders: expected.orders }, expected);
    t.match(await day.check(database), { differenceCount: 0 });
  },

  async "IX2: an indexer stops if another one has moved the cursor"(t, database) {
    const rpc = day.rpcWith();
    const call = (...request) => day.index(database, { untilHeight: 9 }).then(() => rpc.call(...request));
    await t.rejects(day.index(database, { rpc: { call }, limits: undefined }), /at height 9, not -1: another indexer/);
    await day.index(database);
    t.same(await dumpOf(database), expected);
  },

  async "IX6: the check finds a changed, a missing and an invented row"(t, database) {
    await day.index(database);
    t.match(await day.check(database), { differenceCount: 0, positions: 3 });
    for (const sql of [
      `UPDATE balances SET balance = '1.500001' WHERE book = 'spot' AND balance = '1.5'`,
      `DELETE FROM balances WHERE book = 'wallet' AND asset_id = 2 AND account = '${ALICE}'`,
      `INSERT INTO positions VALUES ('${ALICE}', 0, 'BTC-PERP', 2, '1', '2', 'USD')`,
      `DELETE FROM balance_changes WHERE fees = '-4.5'`,
      `DELETE FROM fills WHERE kind = 'liquidation'`,
      "DELETE FROM collections",
    ])
      await database.query(sql);
    const { differences } = await day.check(database);
    t.same(
      differences.map(({ table, index, chain }) => `${table} ${index} ${chain}`),
      [
        "balances 0 1000000000000",
        "balances 1.500001 1.5",
        "positions.size 1 0",
        "positions.cost 2 0",
        "balance_changes 4.5 0",
        "fills 20 0",
        "fees 4.4 0",
        "fills.value (sell) 10000 11876",
        "fees.revenue 24.4476 5.6876",
      ],
    );
    const proveHeader = async (height) => ({ executedHeight: height - 1, executedRoot: "ab".repeat(32) });
    await t.rejects(day.check(database, { proveHeader }), /certified another state/);
  },

  async "IX6: the check finds a lost spot trade, wrong spot revenue, lost funding and a lost transfer"(t, database) {
    await day.index(database);
    for (const sql of [
      "DELETE FROM fills WHERE profit IS NULL",
      "UPDATE fees SET revenue = '9' WHERE source = 'spot'",
      `DELETE FROM funding WHERE account = '${ALICE}'`,
      "DELETE FROM transfers WHERE amount = '1004.5'",
    ])
      await database.query(sql);
    const { differences } = await day.check(database);
    t.same(
      differences.map(({ table }) => table),
      ["fills.value (buy)", "fills.value (sell)", "fees.revenue", "funding", "transfers", "transfers"],
    );
  },

  async "IX5: a migration keeps all rows, a failed one changes nothing, and other chains and later schemas are refused"(t, database) {
    await day.index(database);
    const { chainId } = day.fixture.ledger;
    await t.rejects(migrate(database, "ab".repeat(32)), /this index is of chain/);
    const since = SCHEMA_VERSION + 1;
    const fills = { ...TABLES.fills, columns: { ...TABLES.fills.columns, note: { type: "text", since } } };
    const next = { version: since, tables: { ...TABLES, fills, later: { ...TABLES.funding, since } } };
    await database.query("CREATE TABLE later (taken integer)");
    await t.rejects(migrate(database, chainId, next), /already exists/);
    await database.query("DROP TABLE later");
    await migrate(database, chainId, next);
    t.same({ ...(await dumpOf(database)), progress: expected.progress }, expected);
    t.same(await rowsOf(database, "SELECT count(note) FROM fills UNION ALL SELECT count(*) FROM later"), ["0", "0"]);
    await t.rejects(day.index(database), /a later release/);
    await t.rejects(reportOf(database, "revenue"), /a later release/);
  },

  async "IX7: any symbol stays text in SQL, in CSV and on a terminal, and a long report is complete"(t, database) {
    await day.index(database, { untilHeight: 0 });
    const row = { time: "2024-01-01T00:00:00.000Z", source: "spot", asset: "X", asset_id: 1, trades: 1, volume: "1", paid: "-0.5" };
    const insert = (markets) =>
      database.insert(
        "fees",
        markets.map((market) => ({ ...row, market, to_fund: "0", revenue: "0" })),
      );
    const markets = ["'); DROP TABLE FEES; --", "=1+1", "NULL", 'a"\\\n\u001b[2J', "{ü,}"];
    for (const market of markets) await insert([market]);
    t.same(await rowsOf(database, "SELECT market FROM fees ORDER BY 1"), markets);
    t.match(await reportOf(database, "revenue", { csv: true, market: markets[0] }), `,"'); DROP TABLE FEES;' --",X,1,1,-0.5,`);
    t.match(await reportOf(database, "revenue", { csv: true }), `,"'=1+1",`);
    t.notMatch(await reportOf(database, "revenue"), "\u001b");
    await insert(Array.from({ length: 2_000 }, (_, at) => `M${at}`));
    t.equal((await reportOf(database, "revenue", { json: true })).trim().split("\n").length, 2_005);
  },
};
