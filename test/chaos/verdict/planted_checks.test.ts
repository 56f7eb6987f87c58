/** No check is one that cannot fail: for each, a planted bug makes a simulated run report it as violated. Each bug needs a process. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { INVARIANTS } from "../../../chaos/checks/checker.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";

/** A bug, a scenario, and the checks that must then be violated. */
const CASES = [
  ["timeout-certificates-not-required", "strategy_skipped_certificate", "agreement", "ancestry", "attribution"],
  ["quorum-at-two-thirds", "must_stall_one_of_three_down", "oneCertificate", "noProgressWhenCut", "heardFirst"],
  ["commits-after-timeout", "failure_04_certificate_split", "commitExcludesTimeout", "signedOnce", "premises", "noHonestAccused"],
  ["votes-for-the-future", "clock_jumps_back", "validity"],
  ["block-time-stands-still", "clock_jump", "blockTime"],
  ["vote-not-recorded", "calm", "recordBeforeSignature"],
  ["restore-forgets-expiries", "restored_pending", "oneVerdict", "stateRoots", "noCrash"],
  ["barrier-takes-half", "barriers", "barriers"],
  ["restarted-validator-stays-mute", "torn_journal", "participation"],
  ["partition-does-nothing", "test/chaos/verdict/stall_beside_pause.yaml", "expectedStall"],
  ["strategies-do-nothing", "too_many_traitors", "expectedBreak"],
  ["voters-not-asked-for-transactions", "withheld_fast_body", "speed"],
  ["nonce-not-used", "calm", "conservation", "executedOnce", "outcomes"],
  ["refusal-not-answered", "calm", "progress", "everyTransactionAnswered"],
  ["shares-at-proposal", "sealed_calm", "secrecy"],
  ["cheapest-first", "sealed_calm", "sealedLane"],
  ["served-openings-not-judged", "sealed_lied_catch_up", "sameOpenings"],
  ["urgent-not-taken-first", "markets_flood", "noCensorship"],
  ["bid-signature-not-checked", "builders_useless_bids", "bids"],
  ["promises-not-counted", "builders_promised_twice", "bonds"],
  ["flood-pushes-out-votes", "bounds_byte_flood", "bounds"],
];

/** Their bugs are planted in an application's file, by determinism.test.ts and invariants.test.ts of test/chaos/modules/. */
const OF_APPLICATIONS = ["determinism", "application"];

t.setTimeout(900_000);

t.test("VD1: every invariant has a planted bug", async (t) => {
  const covered = [...CASES.flatMap(([, , ...checks]) => checks), ...OF_APPLICATIONS];
  t.same(covered.toSorted(), [...INVARIANTS, "expectedBreak"].toSorted());
});

for (const [bug, scenario, ...checks] of CASES) {
  t.test(`VD1: ${bug} violates ${checks.join(", ")}`, { timeout: 300_000 }, async (t) => {
    const planting = [...(OWN_RUNTIME === "deno" ? ["run", "-A", "--preload"] : ["--import"]), "./simulator/mutants/preload.ts"];
    const args = [...planting, "test/chaos/verdict/violated_checks.ts", scenario, ...checks];
    const env = { ...process.env, SEALSTONE_MUTANT: bug };
    const violated = JSON.parse((await promisify(execFile)(process.execPath, args, { cwd: PROJECT_ROOT, env })).stdout);
    for (const check of checks) t.ok(violated.includes(check), `${check} is among ${violated.join(", ")}`);
  });
}
