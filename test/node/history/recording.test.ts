/** What all recorded histories share, on the files of namespaces and of events: syncs, gaps, and the start of a replay. */

import { readFileSync, writeFileSync } from "node:fs";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t, { type Test } from "tap";
import { node as namespacesNode } from "../../../modules/namespaces/node/index.ts";
import { history } from "../../../modules/namespaces/node/keeper.ts";
import { startBlockRecorder } from "../../../node/history/block_recorder.ts";
import { lastHeightsOf } from "../../../node/history/last_heights.ts";
import { replayForHistories } from "../../../node/machine/recovery_start.ts";
import { kernelNode } from "../../../node/rpc/modules/index.ts";
import { lastHeightIn } from "../../../storage/indexes/chain_database.ts";
import { REPLAY_BLOCKS_MAX } from "../../../storage/limits.ts";
import { failCommits, fillQuota, keepSyncedDatabases, sqliteFull, sqliteIoError } from "../../support/synced_databases.ts";

const chainId = "ab".repeat(32);

function servicesIn(dataDirectory: string, { fromHeight = 1, rows = [] } = {}) {
  const failures: unknown[] = [];
  const logged: string[] = [];
  const log = { warn: (_, message) => logged.push(message) };
  const ledger = { modules: { known: [], active: [{ api: { name: "namespaces", events: {} }, fromHeight }] } };
  const store = { oldestHeight: 1 };
  const context = { chainId, dataDirectory, ledger, store, keepsHistory: true, log, fail: (error) => failures.push(error) };
  const services = [startBlockRecorder(history, context, () => rows.splice(0)), kernelNode.start(context)];
  return {
    failures,
    logged,
    /** Executes these heights, and takes a snapshot. */
    run(...heights: number[]): void {
      for (const service of services) {
        for (const height of heights) service.onExecuted({ height, timeMs: height }, {});
        service.beforeSnapshot();
      }
    },
    /** Returns the gaps. */
    stop(): string[] {
      for (const service of services) service.stop();
      return services.flatMap(({ gaps }) => gaps.map((gap) => Object.values(gap).join()));
    },
  };
}

function runIn(directory: string, ...heights: number[]): string[] {
  const services = servicesIn(directory);
  services.run(...heights);
  return services.stop();
}

const heightsIn = (directory: string) => ["namespaces", "events"].map((name) => lastHeightIn(`${directory}/${name}.sqlite`));

t.test("HK3: after a snapshot the files have durably reached its height, also without rows", async (t: Test) => {
  const directory = t.testdir();
  keepSyncedDatabases(t, `${directory}/cut`);
  const services = servicesIn(directory, { fromHeight: 5 });
  services.run(5, 6, 7);
  t.same(services.stop(), [], "a new file begins with its module");
  t.same(heightsIn(`${directory}/cut`), [7, 7]);
});

t.test("HK5: after a full disk nothing more is written, and any other failure is tried again", async (t) => {
  let failure: Error | undefined;
  failCommits(t, () => failure);
  const directory = t.testdir();
  const services = servicesIn(directory);
  for (const [height, error] of [undefined, new Error("disk I/O error"), undefined, sqliteFull(), undefined].entries()) {
    failure = error;
    services.run(height + 1);
    t.equal(services.failures.length, height < 3 ? 0 : 2);
  }
  services.stop();
  t.same(heightsIn(directory), [3, 3]);
});

t.test("HK7: a damaged file leaves a gap, and the last row of a file of 0.5.0 does not", async (t) => {
  const directory = t.testdir();
  runIn(directory, 1, 2);
  for (const name of ["namespaces", "events"]) {
    using database = new DatabaseSync(`${directory}/${name}.sqlite`);
    database.exec("DROP TABLE gaps");
  }
  t.same(runIn(directory, 10), ["events,3,9"]);
  writeFileSync(`${directory}/events.sqlite`, "no database".repeat(99));
  t.same(runIn(directory, 20), ["namespaces,11,19", "events,1,19"]);
  t.equal(readFileSync(`${directory}/events.sqlite.damaged`, "utf8"), "no database".repeat(99));
});

t.test("HK7: a new file that begins later than its module has a gap", async (t) => {
  const services = servicesIn(t.testdir(), { fromHeight: 500 });
  services.run(1_025);
  t.same(services.stop(), ["namespaces,500,1024", "events,500,1024"]);
});

t.test("HK6: the last row of a sparse file of 0.5.0 causes no replay", async (t) => {
  const directory = t.testdir();
  runIn(directory, 1, 2);
  const lastHeights = () => lastHeightsOf([namespacesNode], { dataDirectory: directory, known: [], manifest: undefined });
  t.same(lastHeights(), [2]);
  using database = new DatabaseSync(`${directory}/namespaces.sqlite`);
  database.exec("DROP TABLE gaps");
  t.same(lastHeights(), []);
});

t.test("HK5: a full quota, which SQLite reports as an I/O error, ends the node", async (t) => {
  const services = servicesIn(t.testdir());
  failCommits(t, sqliteIoError);
  fillQuota(t, () => true);
  services.run(1);
  services.stop();
  t.match(services.failures, [{ code: "environment" }, { code: "environment" }]);
});

t.test("HK8: after a dropped queue nothing is appended while a restart can fill the gap", async (t) => {
  let isLocked = false;
  failCommits(t, (name) => (isLocked && name === "namespaces.sqlite" ? new Error("database is locked") : undefined));
  const root = t.testdir({ restarted: {}, left: {} });
  function dropThird(directory: string) {
    const rows = [];
    const services = servicesIn(directory, { rows });
    services.run(1, 2);
    isLocked = true;
    const hash = "00".repeat(32);
    rows.push({ name: "a", index: 0, previous: hash, sender: hash, dataHash: hash, bundleHash: hash, data: new Uint8Array(2 ** 24) });
    services.run(3);
    isLocked = false;
    services.run(4);
    t.match(services.logged, [/tried again/, /is paused/]);
    return services;
  }
  t.same(dropThird(`${root}/restarted`).stop(), ["namespaces,3,3"]);
  t.same(heightsIn(`${root}/restarted`), [2, 4]);
  t.same(runIn(`${root}/restarted`, 3, 4), []);
  const left = dropThird(`${root}/left`);
  left.run(...Array.from({ length: REPLAY_BLOCKS_MAX - 1 }, (_, index) => 5 + index));
  t.same(left.stop(), ["namespaces,3,3"]);
  t.equal(heightsIn(`${root}/left`)[0], 3 + REPLAY_BLOCKS_MAX);
});

t.test("HK6: replayForHistories begins where every history that can be completed has arrived", async (t) => {
  const young = { oldestHeight: 1, finalHeight: 3_100, heights: [2_048, 3_072] };
  const old = { oldestHeight: 1, finalHeight: 50_000, heights: [36_864, 48_128, 49_152] };
  const cases = [
    ["all have reached the snapshot", young, [3_072, 3_090], undefined],
    ["no history", young, [], undefined],
    ["the lowest counts", young, [3_090, 3_000, 2_100], 2_100],
    ["from genesis", young, [74], 74],
    ["no rows, from genesis", young, [0], 0],
    ["no rows, from the oldest snapshot", old, [0, 40_000], 36_864],
    ["no rows after state sync", { ...young, oldestHeight: 3_073 }, [0], undefined],
    ["not from genesis on a long chain", old, [74, 40_000], 40_000],
    ["not below the first block", { ...young, oldestHeight: 3_073 }, [2_100], undefined],
  ] as const;
  for (const [name, { heights, ...chain }, recorded, expected] of cases) {
    const asked: number[] = [];
    const recoverBelow = (height: number): void => void asked.push(height);
    const store = { ...chain, snapshots: { heights }, recovered: { snapshot: { height: heights.at(-1) } }, recoverBelow };
    replayForHistories(store, recorded, { warn() {} });
    t.equal(asked[0], expected, name);
  }
});
