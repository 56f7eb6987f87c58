/** HK9: histories that go back to a height hold, row for row, what they held then. */

import { cpSync, existsSync, readdirSync } from "node:fs";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { EntryFile } from "../../../../modules/namespaces/node/entry_file.ts";
import { dropUncertified, dropWrong } from "../../../../node/history/rewind.ts";
import { loadNodeParts } from "../../../../node/modules/host.ts";
import { lastHeightIn } from "../../../../storage/indexes/chain_database.ts";
import { UNDO_HEIGHTS } from "../../../../storage/indexes/undo_log.ts";
import { MODULES } from "../../../../test/support/modules.ts";
import { tradeHistoryRoute } from "../../../types/markets/history_routes.ts";
import { BatchFile } from "../../rollups/node/batch_file.ts";
import { BTC, idOf, op, order } from "../sim/fixture.ts";
import { indexedFixture } from "./indexed_fixture.ts";

const NODES = (await loadNodeParts(MODULES)).map(({ node }) => node);
const FILES = ["markets.sqlite", "margin.sqlite"];
const STOP = { id: 1, market: BTC, side: "sell", kind: "stop", isReduceOnly: true, limit: 1, size: 2 ** 30, triggerPrice: 9_000 };
const log = { warn: (fields, message) => t.fail(JSON.stringify([fields, message])) };

function inFile(file: string, use) {
  const database = new DatabaseSync(file);
  try {
    return use(database);
  } finally {
    database.close();
  }
}

/** Every table but the undo log, as text. */
function rowsIn(folder: string, files = FILES): string {
  const read = (database) =>
    database
      .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' AND name <> 'undo' ORDER BY name")
      .all()
      .flatMap(({ name }) => database.prepare(`SELECT '${name}', * FROM ${name}`).all());
  return files.flatMap((name) => inFile(`${folder}/${name}`, read).map((row) => JSON.stringify(Object.values(row)))).join("\n");
}

/** Its later blocks change candles, hours, funding and an open stop of the earlier ones, and complete a node of the tree. */
function createChain(t) {
  const { fixture, node, folder, join, endHour } = indexedFixture(t);
  t.teardown(node.stop);
  for (const name of ["alice", "bob", "carol"]) fixture.open(name, 100_000);
  fixture.trade("alice", "bob", 10, { market: BTC, price: 10_000 });
  fixture.must(["alice", op("placeTrigger", STOP)]);
  while (fixture.ledger.height < 150) fixture.second();
  fixture.trade("alice", "bob", 10, { market: BTC, price: 10_001 });
  const snapshot = fixture.ledger.snapshot();
  fixture.trade("alice", "carol", 30, { market: BTC, price: 10_005 });
  fixture.must(["alice", op("cancelTrigger", { market: BTC, id: 1 })]);
  fixture.must(["alice", op("placeTrigger", { ...STOP, id: 2 })]);
  endHour();
  while (fixture.ledger.height < 260) fixture.second();
  fixture.must(["alice", order("sell", 20, 10_000)], ["bob", order("buy", 20, 10_000)]);
  for (let second = 0; second < 7; second++) fixture.second();
  /** The folder of a node that has followed up to this height, and has stopped. */
  function stoppedAt(name: string, height: number, from?): string {
    const joined = join(name, from);
    joined.follow(height);
    joined.stop();
    return `${folder}/${name}`;
  }
  async function indexedWhole(): Promise<string> {
    const joined = join("whole");
    joined.follow();
    await joined.get(tradeHistoryRoute, { id: idOf("alice") });
    joined.stop();
    return `${folder}/whole`;
  }
  return { stoppedAt, indexedWhole, snapshot, end: fixture.ledger.height };
}

t.test("HK9: every file that a backup holds says how it goes back", async (t) => {
  t.same(
    NODES.flatMap(({ databases = [], recorded }) => (recorded?.rewinding === undefined ? databases : [])),
    [],
  );
});

t.test("HK9: markets and margin go back to any recent height, also across a gap", async (t) => {
  const { stoppedAt, indexedWhole, snapshot, end } = createChain(t);
  const whole = await indexedWhole();
  t.ok(["orders.sqlite", "trading.sqlite"].every((name) => existsSync(`${whole}/${name}`)));
  for (const height of [snapshot.height, 254, 255, end - 1]) {
    const dataDirectory = `${whole}-${height}`;
    cpSync(whole, dataDirectory, { recursive: true });
    dropWrong(NODES, { dataDirectory, height, log });
    t.equal(rowsIn(dataDirectory), rowsIn(stoppedAt(`until-${height}`, height)), `at ${height}`);
    t.same(readdirSync(dataDirectory).sort(), FILES.toSorted(), "the indexes of orders and accounts are gone");
  }
  stoppedAt("gap", 20);
  const dataDirectory = stoppedAt("gap", end, snapshot);
  const withGap = rowsIn(dataDirectory);
  dropWrong(NODES, { dataDirectory, height: snapshot.height, log });
  t.equal(rowsIn(dataDirectory, ["margin.sqlite"]), rowsIn(stoppedAt("early", 20), ["margin.sqlite"]));
  t.equal(rowsIn(stoppedAt("gap", end, snapshot)), withGap);
});

t.test("HK9: a file without an undo log for those heights stays at a start, and is set aside if its results are wrong", async (t) => {
  const { stoppedAt, end } = createChain(t);
  const dataDirectory = stoppedAt("node", end);
  const heights = () => FILES.map((name) => lastHeightIn(`${dataDirectory}/${name}`));
  dropUncertified(NODES, { dataDirectory, height: end, replayStarts: [0, end], log });
  t.same(heights(), [end, end]);
  dropUncertified(NODES, { dataDirectory, height: end, replayStarts: [0], log });
  t.same(heights(), [end - 1, end - 1], "a replay may have failed at the last block");
  inFile(`${dataDirectory}/margin.sqlite`, (database) => database.exec("DROP TABLE undo"));
  dropUncertified(NODES, { dataDirectory, height: 1, replayStarts: [0], log });
  t.same(heights(), [end - UNDO_HEIGHTS, end - 1]);
  const warned = [];
  dropWrong(NODES, { dataDirectory, height: 100, log: { warn: ({ file }) => warned.push(file) } });
  t.same([heights(), warned], [[end - UNDO_HEIGHTS, 0], [`${dataDirectory}/margin.sqlite`]]);
  t.ok(existsSync(`${dataDirectory}/margin.sqlite.damaged`));
});

t.test("HK9: entries and batches go back, also without an undo log", async (t) => {
  const hash = "ab".repeat(32);
  const hashes = { previous: hash, sender: hash, dataHash: hash, bundleHash: hash };
  const row = (number: number) => ({ ...hashes, name: "a", index: number, rollup: 1, batch: number, data: Uint8Array.of(number) });
  const blocks = [1, 2, 3, 4].map((height) => ({ height, timeMs: height, entries: [row(2 * height), row(2 * height + 1)] }));
  const root = t.testdir({ 2: {}, 4: {} });
  const kinds = { "namespaces.sqlite": EntryFile, "rollups.sqlite": BatchFile };
  for (const [name, kind] of Object.entries(kinds)) {
    for (const count of [2, 4]) {
      const file = kind.open({ file: `${root}/${count}/${name}`, chainId: hash });
      file.write(blocks.slice(0, count));
      file.close();
    }
  }
  inFile(`${root}/4/rollups.sqlite`, (database) => database.exec("DROP TABLE undo"));
  dropWrong(NODES, { dataDirectory: `${root}/4`, height: 2, log });
  t.equal(rowsIn(`${root}/4`, Object.keys(kinds)), rowsIn(`${root}/2`, Object.keys(kinds)));
});
