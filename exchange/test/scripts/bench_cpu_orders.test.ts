/** The parts of `cpu-orders` that need no cluster. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { readCpuOrdersOptions } from "../../scripts/bench/cpu_orders/options.ts";
import { PATCHES } from "../../scripts/bench/cpu_orders/patched_copy.ts";
import { findRunFailure } from "../../scripts/bench/cpu_orders/runs.ts";
import { voteDelays } from "../../scripts/bench/cpu_orders/votes.ts";
import { importFrom } from "../../scripts/bench/orders/venue.ts";

const read = (file) => readFileSync(join(PROJECT_ROOT, file), "utf8");

t.test("SP19: each patch fits once, and the package has no benchmark", async (t) => {
  for (const [file, found] of PATCHES) {
    // The one global patch replaces both bundles of commands.
    const matches = read(file).match(found.global ? found : new RegExp(found, `g${found.flags}`));
    t.equal(matches?.length, found.global ? 2 : 1, `${file}: ${found}`);
  }
  t.ok(JSON.parse(read("package.json")).files.includes("!exchange/scripts/bench/cpu_orders/**"));
});

t.test("SP20: a run fails for a late validator, a late index on its own thread, or failed orders", async (t) => {
  const failureOf = (health, change = {}) => {
    const level = { executedHeight: 20, indexLag: 0 };
    return findRunFailure({ healths: [level, { ...level, ...health }], failedShare: 0.1, hasHistoryThread: true, ...change });
  };
  t.equal(failureOf({ executedHeight: 12, indexLag: 8 }), undefined);
  t.match(failureOf({ executedHeight: 11 }), /validator fell behind/);
  t.match(failureOf({ indexLag: 9 }), /index ended 9 heights behind/);
  t.equal(failureOf({ indexLag: 9 }, { hasHistoryThread: false }), undefined);
  t.match(failureOf({}, { failedShare: 0.11 }), /11 % of the orders failed/);
});

t.test("SP21: a vote counts if it waited within the span, for a height that the voter had", async (t) => {
  const views = [
    [10, 15, 1],
    [95, 140, 1],
    [150, 157, 1],
    [160, 205, 2],
    [210, 213, 2],
  ];
  const leader = views.map(([atMs, , namedHeight], view) => ({ type: "proposed", view, atMs, namedHeight }));
  const votes = views.map(([, atMs], view) => ({ type: "voted", view, atMs }));
  const executions = [0, 200].map((atMs, index) => ({ type: "executed", height: index + 1, atMs }));
  t.same(voteDelays([[...votes, ...executions], leader], 0, [{ fromMs: 100, toMs: 200 }]), [45, 7]);
});

t.test("cpu-orders: options that do not fit together are refused", async (t) => {
  const only = ["cpu-orders"];
  t.match(readCpuOrdersOptions({ only, threads: ["3", "0"] }), { threads: 3, otherThreads: 0 });
  t.throws(() => readCpuOrdersOptions({ shape: "real" }), /--shape needs --only cpu-orders/);
  t.throws(() => readCpuOrdersOptions({ only, against: "main", threads: ["3", "0"] }), /--threads once/);
  t.throws(() => readCpuOrdersOptions({ only, load: ["heavy"] }), /--load/);
});

t.test("orders: a file of an earlier release is found under the name that it had there", async (t) => {
  const root = t.testdir({ node: { machine: { "bls_suite.ts": "export const loadBlsSuite = 7;" } } });
  t.same(await importFrom(root, "node/machine/bls_backend.ts"), { loadBlsBackend: 7 });
});
