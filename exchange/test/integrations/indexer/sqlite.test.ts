/** The indexer on SQLite, and what does not depend on the database. */

import t from "tap";
import { withDatabase } from "../../../integrations/indexer/database/open.ts";
import { openSqlite } from "../../../integrations/indexer/database/sqlite.ts";
import {
  BTC,
  COIN,
  DOLLAR,
  ETH,
  idOf,
  nextMarginOf,
  op,
  order,
  SPOT,
  signedPlanOf,
  slotsOf,
  USD,
} from "../../../modules/margin/sim/fixture.ts";
import { state as optionsState } from "../../../modules/options/state/index.ts";
import { FAR_MS, optionsOp, PARAMETERS } from "../../../modules/options/test/options_fixture.ts";
import { encodeStrikes } from "../../../modules/options/wire/series.ts";
import { oracles } from "../../../modules/oracles/api.ts";
import { venue } from "../../../modules/venue/api.ts";
import { encodeFeeLevels } from "../../../types/markets/fee_levels.ts";
import { CASES, day, expected } from "./database_cases.ts";
import { businessDay, dumpOf, reportOf, rowsOf, servedChain } from "./served_chain.ts";

const test = (title, run, parent = t) =>
  parent.test(title, (t) => withDatabase({ sqlite: `${t.testdir()}/index.sqlite` }, "write", (database) => run(t, database)));

t.test("IX2, IX5, IX6, IX7: SQLite passes the cases of both databases", async (t) => {
  for (const [title, run] of Object.entries(CASES)) await test(title, run, t);
});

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

test("X443: each covered series has one row with its ceiling, also after a restart", async (t, database) => {
  const { fixture, index } = servedChain({ margin: "segregated", later: [{ state: optionsState, parameters: PARAMETERS }] });
  const terms = { perpetual: BTC, batchMs: 0, hasFuture: true, kinds: "puts", strikes: encodeStrikes([9_000]) };
  for (const [day, ceiling] of [15_000, 20_050].entries()) {
    fixture.must(["venue", optionsOp("listWithCeiling", { ...terms, expiryMs: FAR_MS + day * 86_400_000, ceiling })]);
    for (let block = 0; block < 10; block++) fixture.run();
    await index(database);
  }
  const rows = await rowsOf(database, "SELECT market, ceiling FROM ceilings ORDER BY market_id");
  t.match(rows.join(), /^BTC-\w+ 150,BTC-\w+-90-P 150,BTC-\w+ 200\.5,BTC-\w+-90-P 200\.5$/);
});

test("IX4: a trade in the block that upgrades margin has its profit", async (t, database) => {
  const { fixture, index, check } = servedChain({ version: 1 });
  const { ledger } = fixture;
  fixture.open("alice", 1_000).open("bob", 1_000).trade("alice", "bob", 100);
  const plan = { name: "raise", sequence: 1, height: ledger.height + 2, modules: [nextMarginOf(ledger)] };
  fixture.must(["venue", signedPlanOf(ledger, plan)], ["bob", order("buy", 100, 10_100, { market: BTC })]);
  fixture.must(["alice", order("sell", 100, 10_100)]);
  fixture.run();
  await index(database);
  t.same(await rowsOf(database, "SELECT profit FROM fills WHERE height = $1", [plan.height]), ["-1", "1"]);
  t.match(await check(database), { differenceCount: 0, positions: 0 });
});

test("IX4: the tables follow a new fee account, issuer, fee and tick, and a delisting", async (t, database) => {
  const { fixture, index, check } = servedChain();
  const heir = idOf("carol");
  const decide = (name, input) => fixture.must(["venue", slotsOf(venue, name, input)]);
  fixture.open("alice", 1_000).open("bob", 1_000).trade("alice", "bob", 1_000);
  for (const [name, asset] of Object.entries({ carol: COIN, dave: USD, erin: COIN }))
    fixture.must([name, { type: "subaccountOpen", subaccount: 0 }, { type: "deposit", subaccount: 0, asset, grains: 500 * DOLLAR }]);
  decide("setFeeAccount", { account: heir });
  decide("setIssuer", { asset: COIN, issuer: idOf("bob") });
  decide("setSpotFees", { tiers: encodeFeeLevels([{ fromUnits: 0, takerPpm: 1_000, makerPpm: 0 }]) });
  decide("setSpotTick", { market: SPOT, lot: 10_000, tickValue: 10 });
  fixture.trade("dave", "erin", 100, { market: ETH + 1, price: 100_001 });
  fixture.must(["venue", op("setTick", { market: BTC, tick: 5, priceDecimals: 2, lot: 1, sizeDecimals: 2 })]);
  for (let second = 0; second < 3; second++) fixture.second();
  await index(database);
  const market = ETH + 2;
  t.same(await rowsOf(database, "SELECT market, market_id, size, cost FROM positions ORDER BY size"), [
    "BTC-PERP 5 -10 1000",
    "BTC-PERP 5 10 1000",
  ]);
  fixture.must(["venue", { type: "marketSet", market, state: "cancelsOnly" }], ["venue", op("settleContract", { market })]);
  fixture.second();
  fixture.must(["venue", slotsOf(oracles, "removeFeed", { symbol: "BTC/USD" }), op("withdrawFund", { feed: 1, asset: USD })]);
  const withdrawnAt = fixture.ledger.height;
  fixture.must(["bob", op("collectFees", { asset: USD })]);
  fixture.run();
  await index(database);
  t.match(await check(database), { differenceCount: 0, positions: 0 });
  t.same(await rowsOf(database, "SELECT DISTINCT market, price FROM fills ORDER BY 1"), ["BTC-PERP 100", "asset 2/asset 1 100.001"]);
  const changes = "SELECT transferred, fees, other, balance FROM balance_changes WHERE asset_id = 1";
  t.same(await rowsOf(database, `${changes} AND book = 'spot' AND account = $1`, [heir]), ["0 0.100001 0 0.100001"]);
  t.match(await rowsOf(database, `${changes} AND book = 'margin' AND height = $1`, [withdrawnAt]), [/^-0\.11\d* 0 0 0$/]);
  t.same(await rowsOf(database, "SELECT account, amount FROM collections"), [`${heir} 0.44`]);
});

test("IX3, IX4: the rows stay exact through every change of the venue's terms, also with a restart at each height", async (t, database) => {
  const { fixture, index, check } = businessDay();
  const first = fixture.ledger.height;
  const change = (name, input) => fixture.must(["venue", slotsOf(venue, name, input)]);
  const spot = ETH + 1;
  const perpetual = ETH + 2;
  change("setFeeAccount", { account: idOf("erin") });
  change("setIssuer", { asset: COIN, issuer: idOf("carol") });
  change("setSpotFees", { tiers: encodeFeeLevels([{ fromUnits: 0, takerPpm: 2_000, makerPpm: 1_000 }]) });
  change("setSpotTick", { market: SPOT, lot: 10_000, tickValue: 1_000 });
  fixture.trade("dave", "erin", 100, { market: spot, price: 1_000 });
  fixture.second();
  fixture.must(["venue", op("setTick", { market: BTC, tick: 5, priceDecimals: 2, lot: 1, sizeDecimals: 2 })]);
  fixture.second();
  fixture.second();
  fixture.must(["venue", { type: "marketSet", market: perpetual, state: "cancelsOnly" }, op("settleContract", { market: perpetual })]);
  fixture.second();
  fixture.must(["venue", op("withdrawFund", { feed: 1, asset: USD }), slotsOf(oracles, "removeFeed", { symbol: "BTC/USD" })]);
  fixture.run();
  const limits = { batchRows: 1_000, snapshotHeights: 1, snapshotRows: 1 };
  for (let untilHeight = first; untilHeight < fixture.ledger.height; untilHeight++) await index(database, { untilHeight, limits });
  t.same((await check(database)).differences, []);
  t.same(await rowsOf(database, "SELECT price, size, fee FROM fills WHERE market_id = $1", [spot]), ["100 1 0.2", "100 1 0.1"]);
  const earned = "SELECT fees, transferred FROM balance_changes WHERE book = 'spot' AND account = $1 AND asset_id = $2 AND height > $3";
  t.same(await rowsOf(database, earned, [idOf("erin"), USD, first]), ["0.2 0"]);
  const uninterrupted = openSqlite(":memory:", "write");
  await index(uninterrupted, { limits: undefined });
  t.same(await dumpOf(database), await dumpOf(uninterrupted));
});

t.test("/v1/replay: it reads one page at a time, and refuses requests beyond its queue", async (t) => {
  const read = [];
  function blockAt(height) {
    read.push(height);
    return height <= 20 ? day.blocks[0] : undefined;
  }
  const app = day.appWith({ blockAt });
  const responses = await Promise.all(Array.from({ length: 40 }, () => app.request("/v1/replay")));
  t.same(
    [200, 503].map((status) => responses.filter((each) => each.status === status).length),
    [32, 8],
  );
  t.ok(read.every((height, at) => height === 1 + (at % 21)));
  t.equal((await app.request("/v1/replay")).status, 200);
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
