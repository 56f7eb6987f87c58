/** What docs/operate/standby.md promises about the lease, one case at a time. `expectLease` checks the times of its table, and the gate
 *  runs seeds of `--leases` that combine the cases. Node 4 is the standby of validator 0. */

import t from "tap";
import { LEASE_CAUSES } from "../../../chaos/checks/lease.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { runScenario } from "../../../simulator/run.ts";

t.setTimeout(600_000);

const OTHERS = [1, 2, 3];
const ofSigner = (type: string, more = {}) => ({ type, validator: 0, at: "3s", ...more });
const down = (validator: number, more = {}) => ({ type: "kill", validator, at: "3s", ...more });
const cut = (from: number, more = {}) => ({ type: "cut", from, to: OTHERS, bothWays: true, at: "3s", ...more });

/** The nodes that get the lease during the faults. */
function holdersWith({ signerFaults = [], faults = [], faultsMs = "6s", ledgerMs, ...more }) {
  const { scenario, mistakes } = parseScenario({
    version: 1,
    application: "null",
    topology: { type: "uniform", delayMs: [48, 50] },
    protocol: { roundTripMs: 100, deltaMsMax: "10s", heartbeatMs: "1s", resendMs: 500, ...(ledgerMs && { ledgerMs }) },
    workload: { clients: 0 },
    signers: { validators: [0], expectLease: true, faults: signerFaults },
    faults: [{ type: "lateStart", validator: 4, for: "500ms" }, ...faults],
    phases: { faultsMs, coreHeights: 1, settleMsMax: 180_000 },
    ...more,
  });
  if (scenario === undefined) throw new Error(JSON.stringify(mistakes));
  const holders = [];
  function observe({ type, what, node, atUs }) {
    if (type === "signer" && what.type === "granted" && atUs < scenario.phases.faultsMs * 1_000) holders.push(node);
  }
  const { violation } = runScenario(scenario, { modules: [], observers: [observe] });
  return violation?.detail ?? holders;
}

/** By the words of the page: the checker's cause, a run with it, and the holders if they are not 0 and then 4. */
const CAUSES = {
  "is told to hand over": ["handover", { signerFaults: [ofSigner("handover")] }],
  ends: ["gone", { signerFaults: [ofSigner("kill")] }],
  "is frozen": ["frozen", { signerFaults: [ofSigner("freeze")] }],
  "cannot reach its signer": ["noSigner", { signerFaults: [ofSigner("isolate")] }],
  "has a write that hangs": ["hungWrite", { signerFaults: [ofSigner("hungDisk")], faultsMs: "7s" }],
  "has a signature worker that hangs": ["hungWorker", { signerFaults: [ofSigner("stuckWorkers")], workload: { perSecond: 8 } }],
  "has a ledger thread that hangs": ["hungLedger", { signerFaults: [ofSigner("stuckLedger")], ledgerMs: [0, 2], faultsMs: "16s" }],
  "finds that its state has diverged": [
    "diverged",
    { faults: [{ type: "wrongResult", validator: 0, height: 3, at: "1s" }], faultsMs: "9s" },
  ],
  "hears no other validator": ["noLink", { signerFaults: [ofSigner("partition")] }],
  "gets no first link after a takeover": [
    "noFirstLink",
    { signerFaults: [ofSigner("kill", { for: "2s" })], faults: [cut(4, { at: "2s" })], faultsMs: "26s" },
    [0, 4, 0],
  ],
};

t.test("RS12, RS13, RS14: each cause of the manual moves the lease within its time", async (t) => {
  const { text } = blocksOf("docs/operate/standby.md").find(({ markers }) => markers["tested-by"] !== undefined);
  const rows = [...text.matchAll(/^(.+?) +(\d+) s$/gm)];
  t.same(
    rows.map(([, words, seconds]) => [CAUSES[words]?.[0], 1_000 * seconds]),
    Object.entries(LEASE_CAUSES).map(([cause, { maxMs }]) => [cause, maxMs]),
  );
  for (const [words, [, run, holders = [0, 4]]] of Object.entries(CAUSES)) t.same(holdersWith(run), holders, words);
});

t.test("RS13: the lease stays with a node that is only sick, and with one whose standby is no better", async (t) => {
  const runs = {
    "a slow uplink": { faults: [down(3), { type: "delay", from: 0, to: OTHERS, bothWays: true, by: "900ms", at: "3s" }] },
    "a partial partition": { faults: [cut(0, { to: [1, 2] })] },
    "a halted chain": { faults: [down(2), down(3)], faultsMs: "50s" },
    "all others are down for a while": { faults: OTHERS.map((other) => down(other, { for: "5s" })) },
    "both are cut off, and the standby returns first": { faults: [cut(0, { for: "9s" }), cut(4, { for: "4s" })] },
    "the standby is down": { signerFaults: [ofSigner("hungDisk")], faults: [down(4)] },
  };
  for (const [name, run] of Object.entries(runs)) t.same(holdersWith({ faultsMs: "16s", ...run }), [0], name);
});

t.test("RS13: a fault of both nodes has a way out", async (t) => {
  t.same(holdersWith({ faults: [cut(0), cut(4, { for: "4s" })], faultsMs: "19s" }), [0, 4], "it ends for the standby alone");
  t.same(holdersWith({ faults: [cut(0), cut(4), down(0, { at: "7s" })], faultsMs: "9s" }), [0, 4], "the operator stops the active node");
});

t.test("RS13: a new holder has time for its first link, although the old one is ready", async (t) => {
  t.same(holdersWith({ signerFaults: [ofSigner("handover")], faults: [cut(4, { at: "3.7s", for: "1s" })], faultsMs: "8s" }), [0, 4]);
});
