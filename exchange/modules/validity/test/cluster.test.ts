/** Private transfers in a simulated cluster, the testnet's options, and the chaos scenario on real processes. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { fitsBatch } from "../crypto/transfer_batches.ts";
import { findLibrary } from "../node/kimchi/library.ts";
import { testnet } from "../sim/testnet/index.ts";
import { payeesOf } from "../sim/testnet/run.ts";
import { LATEST_VERSION, SHAPES } from "../wire/shapes.ts";

t.setTimeout(420_000);

const skip = (findLibrary() === undefined && "o1js is not installed") || (OWN_RUNTIME !== "node" && "it runs on Node");

t.test("ZK13: activated by a plan, a rollup equals its model through a state sync and a change of validators", async (t) => {
  const results = new Set();
  const counted = (state) => ({
    ...state,
    verifyProof(job) {
      results.add(state.verifyProof(job));
      return state.verifyProof(job);
    },
  });
  const observed = modules.map((each) => (each.name === "validity" ? { ...each, state: counted(each.state) } : each));
  t.equal(runScenario(findScenario("validity_plan_members").scenario, { modules: observed }).violation, undefined);
  t.equal(results.size, 2, "true and false tokens were verified");
});

t.test("ZK19: a rollup equals its model through an upgrade from version 1 and a retirement", async (t) => {
  t.equal(runScenario(findScenario("validity_upgrade").scenario, { modules }).violation, undefined);
});

t.test("the testnet's options choose the shape, and refuse what cannot run", async (t) => {
  const plan = (values) => testnet.plan(values, { application: "ledger", kept: undefined });
  t.equal(plan({}), undefined);
  t.throws(() => plan({ "kill-operator": true }), /needs --private-transfers/);
  t.throws(() => plan({ "private-transfers": "2049" }), { code: "usage" });
  if (findLibrary() === undefined) return t.throws(() => plan({ "private-transfers": "20" }), /sealstone install o1js/);
  t.match(plan({ "private-transfers": "20" }), { accounts: 5, settings: { shape: "small" } });
  t.match(plan({ "private-transfers": "2048" }), { accounts: 65, settings: { shape: "full" } });
});

t.test("ZK20: an owner of the testnet pays only whom one transfer batch can name, also if a stranger has taken an id", async (t) => {
  for (const [shape, { places }] of Object.entries(SHAPES)) {
    const ids = Array.from({ length: places + 1 }, (_, at) => at + 1);
    const wrong = ids.flatMap((stranger) => {
      const owners = ids.filter((id) => id !== stranger).map((id) => ({ id }));
      return owners.filter((payer) => {
        const payees = payeesOf(SHAPES[shape], payer, owners);
        const oneOfEachGroup = Map.groupBy(payees, ({ id }) => Math.ceil(id / SHAPES[shape].groupSize)).values();
        const transfers = [...oneOfEachGroup].map(([{ id }]) => ({ payee: id }));
        return payees.length === 0 || payees.includes(payer) || !fitsBatch({ shape, version: LATEST_VERSION }, payer.id, transfers);
      });
    });
    t.strictSame(wrong, [], shape);
  }
});

t.test("ZK8, ZK13: on real processes the operator dies while it proves, and every owner exits", { skip }, async (t) => {
  const args = ["scripts/chaos.ts", "--scenario", "operator-gone"];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { cwd: PROJECT_ROOT, timeout: 360_000 });
  t.match(stdout + stderr, /20 transfers in \d proofs of \d+ ms, 4 exits, money conserved/);
});
