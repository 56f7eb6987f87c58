/** The faults that a node reports to its signer, with a clock that the test moves. */

import t from "tap";
import { FaultWatch } from "../../../../engine/replica/lease/fault_watch.ts";
import { reportOf } from "../../../../engine/replica/lease/report.ts";

const setOf = (weights: object) => Object.entries(weights).map(([ed25519PublicKey, weight]) => ({ ed25519PublicKey, weight }));
const LINKS = { validators: setOf({ own: 1, b: 1, c: 1, d: 1 }), ownKey: "own", linked: new Set(["b", "c"]) };
const UNLINKED = { linked: new Set(), validatorSeenMs: Number.NEGATIVE_INFINITY };
const AWAITS_LEDGER = { status: { isAwaitingLedger: true } };

/** `changeAt` says how the node differs from a healthy holder at each report, and which input it has stepped. */
function firstFault(changeAt: (nowMs: number) => object): string | undefined {
  const watch = new FaultWatch();
  const usual = { ...LINKS, role: "active", leaseMs: 1_500, workerSilentMs: 1_499, hasWaitingInputs: false, status: {} };
  for (let nowMs = 0; nowMs <= 60_000; nowMs += 250) {
    const { stepped, ...change } = changeAt(nowMs);
    if (stepped !== undefined) watch.noteStep({ type: stepped }, nowMs);
    const fault = watch.sample({ ...usual, validatorSeenMs: nowMs, ...change, nowMs });
    if (fault !== undefined) return `${fault} ${nowMs}`;
  }
  return undefined;
}

t.test("RS13: a node reports a fault of its own", async (t) => {
  const cases = [
    ["a write hangs", () => ({ hasWaitingInputs: true }), "noSteps 1500"],
    ["a standby's write hangs", () => ({ hasWaitingInputs: true, role: "standby" }), "noSteps 1500"],
    ["a worker hangs", () => ({ workerSilentMs: 1_500 }), "stuckWorkers 0"],
    ["its ledger stops replying", (nowMs) => ({ ...AWAITS_LEDGER, stepped: nowMs <= 1_000 ? "ledger" : "timer" }), "stuckLedger 11000"],
    ["it has diverged", () => ({ status: { hasDiverged: true } }), "diverged 0"],
    ["its links fall silent", (nowMs) => ({ validatorSeenMs: Math.min(nowMs, 1_000) }), "noPeers 2500"],
    ["its links close", (nowMs) => (nowMs > 1_000 ? UNLINKED : {}), "noPeers 2500"],
    ["a new holder never links", (nowMs) => (nowMs < 1_000 ? { role: "standby" } : UNLINKED), "noPeers 21000"],
    ["it waits for blocks without a connection", () => ({ ...UNLINKED, role: "waiting" }), "noPeers 20000"],
    ["a standby reaches only its own active node", () => ({ role: "standby", linked: new Set(["own"]) }), "noPeers 0"],
  ];
  for (const [name, changeAt, expected] of cases) t.equal(firstFault(changeAt), expected, name);
});

t.test("RS13: a node that is slow, or needs no link, reports none", async (t) => {
  const cases = [
    ["it is busy", () => ({ hasWaitingInputs: true, stepped: "timer" })],
    ["its ledger takes 9 s for each block", (nowMs) => ({ ...AWAITS_LEDGER, stepped: nowMs % 9_000 === 0 ? "ledger" : "timer" })],
    ["it hears one validator once a second", (nowMs) => ({ linked: new Set(["b"]), validatorSeenMs: nowMs - (nowMs % 1_000) })],
    ["it is a quorum by itself", () => ({ ...UNLINKED, validators: setOf({ own: 9, b: 1 }) })],
    ["it is a candidate", () => ({ ...UNLINKED, ownKey: "e" })],
    ["nobody holds the lease", () => ({ ...UNLINKED, role: "free" })],
    ["it waits for blocks", () => ({ role: "waiting", validatorSeenMs: Number.NEGATIVE_INFINITY })],
  ];
  for (const [name, changeAt] of cases) t.equal(firstFault(changeAt), undefined, name);
});

t.test("RS12: a node that is far behind can work only if it has taken the lease, and silent links are no quorum", async (t) => {
  const report = (lease: string, change: object) =>
    reportOf({ ...LINKS, status: { epoch: 0, executedHeight: 10, lease }, vouchedHeight: 266, isLoadingSnapshot: false, ...change });
  for (const change of [{ vouchedHeight: 267 }, { isLoadingSnapshot: true }]) {
    const canWork = ["none", "waiting", "active"].map((lease) => report(lease, change).canWork);
    t.same(canWork, [false, false, true]);
  }
  t.match(report("none", {}), { canWork: true, hasQuorum: true });
  t.match(report("active", { fault: "noPeers" }), { canWork: false, hasQuorum: false });
});
