/** CO4 Runs blocks without transactions on a crowded state, and compares their time and work with the hooks' budgets (GW9). */

import { WORK_PER_GAS } from "../../types/fees/work.ts";
import { costsIn } from "../../types/modules/costs.ts";
import type { Bench } from "./bench.ts";
import { type Timer, TRANSFERS_PER_GAS_MAX } from "./timing.ts";

/** A second, a minute, an hour and a month, so that whatever the crowd has added comes due. */
const STEPS_MS = [1_000, 60_000, 3_600_000, 31 * 86_400_000];
const FAR_ABOVE = 4;
/** For the state root, and what hooks do in every block. */
const BLOCK_WORK = 16_384;
/** GW10: of a module that declares none. */
const HOOK_WORK_DEFAULT = 2 ** 17;
const RUNS_MAX = 5;

/** `crowdAgain` restores the bench and repeats the crowd, since a hook does its work once. Returns what is wrong, if anything. */
export function findSlowHooks(bench: Bench, timer: Timer, crowdAgain: () => void): string | undefined {
  const least = STEPS_MS.map(() => Infinity);
  for (let run = 1; ; run++) {
    const blocks = STEPS_MS.map((afterMs) => ({ us: bench.execute([], afterMs), hooks: bench.ledger.query("work").hooks }));
    const workUs = (timer.transferUs() * TRANSFERS_PER_GAS_MAX) / WORK_PER_GAS;
    const budgetOf = (name: string): number =>
      costsIn(bench.ledger.modules.known.findLast((api) => api.name === name) ?? {}).hookWork ?? HOOK_WORK_DEFAULT;
    const over = blocks.flatMap(({ hooks }) => Object.entries(hooks)).find(([name, work]) => work > FAR_ABOVE * budgetOf(name));
    if (over !== undefined) return `the hooks of ${over[0]} did ${over[1]} work in one block, and their budget is ${budgetOf(over[0])}`;
    const slow = blocks.flatMap(({ us, hooks }, at) => {
      const [time, counted] = [Math.min(least[at] as number, us / workUs), Object.values(hooks).reduce((sum, work) => sum + work, 0)];
      least[at] = time;
      return time > BLOCK_WORK + FAR_ABOVE * counted
        ? [`an empty block took the time of ${Math.round(time)} work, and its hooks counted ${counted}`]
        : [];
    });
    if (slow.length === 0 || run === RUNS_MAX) return slow[0];
    crowdAgain();
  }
}
