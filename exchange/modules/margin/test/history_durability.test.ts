/** The histories of markets and margin through a power cut, a full disk and a gap. */

// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { lastHeightsOf } from "../../../../node/history/last_heights.ts";
import { kernelNode } from "../../../../node/rpc/modules/index.ts";
import { fullDiskOf } from "../../../../storage/files/full_disk.ts";
import { call } from "../../../../test/node/rpc/fake_core.ts";
import { failCommits, keepSyncedDatabases, sqliteFull } from "../../../../test/support/synced_databases.ts";
import { tradeHistoryRoute } from "../../../types/markets/history_routes.ts";
import { node as marketsNode } from "../../markets/node/index.ts";
import { node as rollupsNode } from "../../rollups/node/index.ts";
import { MARGIN_FILE, MarginHistory } from "../node/history_store.ts";
import { node as marginNode } from "../node/index.ts";
import { BTC, idOf } from "../sim/fixture.ts";
import { allFillsRoute } from "../wire/history_routes.ts";
import { indexedFixture } from "./indexed_fixture.ts";

function tradedChain(t) {
  const chain = indexedFixture(t);
  const { fixture, node } = chain;
  t.teardown(node.stop);
  for (const name of ["alice", "bob"]) fixture.open(name, 100_000);
  /** Returns the snapshot after the trades. */
  function trade(count: number) {
    for (let size = 1; size <= count; size++) fixture.trade("alice", "bob", 10 * size, { market: BTC, price: 10_000 });
    return fixture.ledger.snapshot();
  }
  return { ...chain, trade };
}

const fillsOf = async ({ get }) => [await get(tradeHistoryRoute, { id: idOf("alice") }), await get(allFillsRoute)];

function beforeSnapshot({ services }): void {
  for (const service of Object.values(services)) service.beforeSnapshot();
}

t.test("HK3: a power cut right after a snapshot takes no fill, at one sync for each file", async (t) => {
  const { node, folder, join, trade } = tradedChain(t);
  const synced = keepSyncedDatabases(t, `${folder}/cut`);
  const snapshot = trade(3);
  beforeSnapshot(node);
  beforeSnapshot(node);
  trade(2);
  const before = await fillsOf(node);
  t.same(synced, ["markets.sqlite", "margin.sqlite"]);
  const restarted = join("cut", snapshot);
  restarted.follow();
  t.equal(before[0].trades.length, 5);
  t.same(await fillsOf(restarted), before);
  restarted.stop();
});

t.test("HK5: a full disk at any history or index ends the node, whose parts all stop, and a replay completes them", async (t) => {
  const { node, join, trade } = tradedChain(t);
  trade(3);
  const whole = await fillsOf(node);
  const full = join("full");
  let isFull = true;
  failCommits(t, () => (isFull ? sqliteFull() : undefined));
  full.follow();
  beforeSnapshot(full);
  const waits = full.failures.map((error) => [error.code, fullDiskOf(error)?.isWorthWaiting].join());
  t.same(waits, ["environment,true", "environment,true"]);
  await call(full.app, `/v1/accounts/${idOf("alice")}/trades`);
  full.log.warn = () => undefined;
  t.doesNotThrow(full.stop, "an index that cannot be closed does not keep the other files open");
  isFull = false;
  const again = join("full");
  again.follow();
  t.same(await fillsOf(again), whole);
  again.stop();
});

t.test("HK7: a gap is named in the log and the status, also after a restart, and earlier rows stay until they are pruned", async (t) => {
  const { fixture, folder, join, trade } = tradedChain(t);
  const { height } = trade(2);
  const early = join("gap");
  early.follow();
  early.stop();
  const snapshot = trade(2);
  trade(1);
  const gaps = ["markets", "margin"].map((history) => ({ history, fromHeight: height + 1, toHeight: snapshot.height }));
  for (const start of [snapshot, fixture.ledger.snapshot()]) {
    const later = join("gap", start);
    later.follow();
    beforeSnapshot(later);
    t.same(later.loggedGaps, gaps);
    t.same((await call(later.app, "/v1/status")).body.historyGaps, gaps);
    later.stop();
  }
  const file = `${folder}/gap/${MARGIN_FILE}`;
  function earlierFillsAfterPruning(below: number): number {
    const history = MarginHistory.open({ file, chainId: fixture.ledger.chainId });
    while (history.forgetSome(below));
    history.close();
    using database = new DatabaseSync(file);
    return database.prepare("SELECT count(*) AS count FROM fills WHERE height <= ?").get(height).count;
  }
  t.same([1, height + 1].map(earlierFillsAfterPruning), [4, 0]);
});

t.test("HK6, HK7: a missing file asks for a replay if its module is active, and names what the replay does not bring", async (t) => {
  const { fixture, node, folder, join, trade } = tradedChain(t);
  const snapshot = trade(2);
  trade(1);
  const { known } = fixture.ledger.modules;
  const nodes = [marketsNode, marginNode, kernelNode, rollupsNode];
  const heightsAt = ({ manifest }) => nodes.map((each) => lastHeightsOf([each], { dataDirectory: `${folder}/none`, known, manifest }));
  t.same(heightsAt(snapshot), [[0], [0], [0], []]);
  t.same(heightsAt({ manifest: undefined }), [[], [], [], []], "without a snapshot");
  const later = join("later", snapshot);
  later.follow();
  for (const each of [node, later]) beforeSnapshot(each);
  t.same(node.loggedGaps, []);
  t.same(later.loggedGaps, [
    { history: "markets", fromHeight: 1, toHeight: snapshot.height },
    { history: "margin", fromHeight: 1, toHeight: snapshot.height },
  ]);
  later.stop();
});
