/** UA1 on real processes: a scenario with `expectSpeed` first runs without its attack, on a testnet of its own. The two runs share the
 *  machine with whatever else it does, so a change of that load between them shows in the ratios. If the machine was full even
 *  without the attack, a missed limit says nothing, and the run is inconclusive. */

import { availableParallelism, cpus } from "node:os";
import { baselineOf, compareSpeed, describeSpeed, findSpeedViolation, SPEED_CHECK } from "../../chaos/speed/comparison.ts";
import { checkOf } from "../../chaos/verdict/verdict.ts";
import { assert } from "../../types/assert.ts";
import type { Finding } from "../control/conclusion.ts";
import { planProcesses } from "./plan.ts";
import type { ProcessRunOptions, ProcessRunResult } from "./process_run.ts";

/** From this share of its cores on, a machine is full. */
const FULL_SHARE = 0.9;

/** `run` runs one plan on real processes. Returns the result of the run under attack, with the finding of the comparison, or
 *  that of the baseline if it fails. */
export async function runBesideBaseline(
  options: ProcessRunOptions,
  run: (options: ProcessRunOptions) => Promise<ProcessRunResult>,
  watchLoad = watchMachine,
): Promise<ProcessRunResult> {
  const { plan, modules, output, healNow } = options;
  const calm = planProcesses(baselineOf(plan.scenario), modules);
  assert(calm.ok, "a scenario that real processes can run has a baseline that they can run");
  output.say("first without the attack, to compare the speed");
  // The report and the events describe only the run under attack.
  const { tally: _, ...untallied } = options;
  const busyShare = watchLoad();
  const before = await run({ ...untallied, plan: calm.plan, output: { ...output, event: () => undefined }, onLook: undefined });
  const wasFull = busyShare() >= FULL_SHARE;
  if (before.findings.length > 0) {
    const findings = before.findings.map(({ timeMs: _, ...found }) => ({
      ...found,
      detail: `In the run without the attack: ${found.detail}`,
    }));
    return { ...before, findings };
  }
  output.say("now with the attack");
  const attacked = await run(options);
  const { findings, speed } = attacked;
  // Ctrl-C has ended a measurement early.
  if (speed === undefined || before.speed === undefined || healNow?.aborted === true) {
    const unmeasured = checkOf({ ...SPEED_CHECK, count: 0, incomplete: "the measurement was ended early" });
    return { ...attacked, checks: [...attacked.checks, unmeasured] };
  }
  const checks = [...attacked.checks, SPEED_CHECK];
  const comparison = compareSpeed({ attacked: speed, baseline: before.speed });
  output.say(`under attack: ${describeSpeed(comparison)}`);
  output.event({ type: "speed", ...comparison });
  const violation = findSpeedViolation(comparison, 0);
  if (violation === undefined) return { ...attacked, checks };
  if (wasFull) {
    const incomplete = `the machine was full even without the attack; repeat the run on an idle one. ${violation.detail}`;
    return { ...attacked, checks: [...attacked.checks, checkOf({ ...SPEED_CHECK, count: 0, incomplete, isRequired: true })] };
  }
  const slow: Finding = { invariant: "speed", kind: "liveness", validators: [], detail: violation.detail };
  return { ...attacked, checks, findings: [...findings, slow] };
}

/** The result gives the processor time of the whole machine since this call, as a share of the cores that this process may use. */
function watchMachine(): () => number {
  const busyMs = (): number => cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
  const from = { busyMs: busyMs(), atMs: performance.now() };
  return () => (busyMs() - from.busyMs) / (performance.now() - from.atMs) / availableParallelism();
}
