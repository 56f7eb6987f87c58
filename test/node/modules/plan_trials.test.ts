/** What requests for the trial of a plan may cost, on a clock of the test's own. */

import t from "tap";
import { createTrials, createUnsignedTrials } from "../../../node/rpc/modules/plan_trials.ts";

const planNamed = (name: string) => ({ name, sequence: 1, height: 1_000_000, modules: [] });
const settle = () => new Promise((resolve) => setImmediate(resolve));

/** Asks for each plan every 100 ms for ten minutes. Returns the trials that were made. */
async function askFor(names: readonly string[], trialMs: number): Promise<readonly string[]> {
  let now = 0;
  const sleepers = new Map<() => void, number>();
  const clock = { nowMs: () => now, sleep: (ms: number) => new Promise<void>((wake) => sleepers.set(wake, now + ms)) };
  const tried: string[] = [];
  function tryPlan({ name }) {
    now += trialMs;
    tried.push(name);
    return { type: "applied" };
  }
  const trialOf = createTrials({ ledger: { tryPlan } }, clock);
  for (; now < 600_000; now += 100) {
    for (const [wake, dueMs] of sleepers) if (dueMs <= now && sleepers.delete(wake)) wake();
    for (const name of names) void trialOf(planNamed(name));
    await settle();
  }
  return tried;
}

t.test("UP12: a plan whose trial takes a second gets 2 % of the time, and keeps no other plan from its trial", async (t) => {
  const tried = await askFor(["one", "other"], 1_000);
  for (const name of ["one", "other"]) t.equal(tried.filter((each) => each === name).length, 12, name);
});

t.test("UP12: on a small state every two seconds bring a new result", async (t) => {
  const { length } = await askFor(["one"], 1);
  t.ok(length > 280 && length <= 300, `${length} trials`);
});

t.test("UP12: unsigned plans, all different and asked without a pause, get 2 % of a validator's time and a small copy", async (t) => {
  let [now, spentMs] = [0, 0];
  const sizes = new Set<number>();
  function tryPlan(_, stateMibMax) {
    now += 100;
    spentMs += 100;
    sizes.add(stateMibMax);
    return { type: "applied" };
  }
  const trialOf = createUnsignedTrials({ ledger: { tryPlan }, isValidator: true }, { nowMs: () => now });
  t.match(await Promise.all([trialOf(planNamed("a")), trialOf(planNamed("b"))]), [{ type: "applied" }, { type: "untried" }]);
  for (; now < 600_000; now += 20) await trialOf(planNamed(`${now}`));
  t.ok(spentMs >= 12_000 && spentMs <= 13_200, `${spentMs} ms`);
  t.strictSame([...sizes], [8]);
  now += (await trialOf(planNamed("told"))).retryAfterMs ?? 500;
  t.match(await trialOf(planNamed("told")), { type: "applied" }, "the time that a busy node names is enough");
});
