/** The rule for warm-ups, with a scripted load on a made-up clock. */

import t from "tap";
import { describeWarmUp, warmUp } from "../../../testnet/monitor/warm_up.ts";

const STEP_MS = 100;

interface Script {
  /** Both for one second of the clock. */
  readonly workAt: (seconds: number) => number;
  readonly timeAt?: (seconds: number) => number;
  readonly msMax?: number;
}

function warmUpWith({ workAt, timeAt = () => 1, msMax = 60_000 }: Script) {
  const state = { nowMs: 5_000, work: 700, time: 300 };
  async function pause(ms: number): Promise<void> {
    for (const endMs = state.nowMs + ms; state.nowMs < endMs; state.nowMs += STEP_MS) {
      state.work += workAt(state.nowMs / 1_000 - 5);
      state.time += timeAt(state.nowMs / 1_000 - 5);
    }
  }
  return warmUp({ read: () => ({ work: state.work, time: state.time }), pause }, { msMax, nowMs: () => state.nowMs });
}

const CASES: readonly (readonly [condition: string, script: Script, ms: number, isSteady: boolean])[] = [
  ["a constant rate, steady after two spans", { workAt: () => 100 }, 16_000, true],
  ["a rate that swings within a span, steady after two", { workAt: (at) => (at % 4 < 2 ? 50 : 150) }, 16_000, true],
  ["a rate that triples in 17 s, steady only after that", { workAt: (at) => 3_000 + (6_000 * Math.min(at, 17)) / 17 }, 30_000, true],
  ["a rate that keeps rising, the bound ends it", { workAt: (at) => 1.02 ** at }, 60_000, false],
  ["a rate that keeps falling, the bound ends it", { workAt: (at) => 0.98 ** at, msMax: 25_000 }, 25_000, false],
  ["an offered rate whose cost keeps falling, not steady", { workAt: () => 20, timeAt: (at) => 0.98 ** at }, 60_000, false],
  ["no work, not steady", { workAt: () => 0 }, 60_000, false],
  ["no processor time to read, not steady", { workAt: () => 20, timeAt: () => 0 }, 60_000, false],
  ["a bound of 0, no wait and not steady", { workAt: () => 100, msMax: 0 }, 0, false],
];

for (const [condition, script, ms, isSteady] of CASES)
  t.test(`SP23: warmUp: ${condition}`, async (t) => void t.strictSame(await warmUpWith(script), { ms, isSteady }));

t.test("SP23: describeWarmUp: says whether the bound ended it", async (t) => {
  t.equal(describeWarmUp({ ms: 18_200, isSteady: true }), "steady after 18 s of warm-up");
  t.equal(describeWarmUp({ ms: 60_000, isSteady: false }), "NOT STEADY after 60 s of warm-up");
});
