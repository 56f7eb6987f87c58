/** The clock of the testnet's deadlines, against a clock that the test sets. */

import t from "tap";
import { createRunningClock, retryAfterStandstill } from "../../../testnet/processes/running_time.ts";

t.test("TN15: createRunningClock: a late tick counts in full, a standstill as one tick", async (t) => {
  let realMs = 500;
  const clock = createRunningClock(() => realMs);
  const after = (ms: number): number => {
    realMs += ms;
    return clock.nowMs();
  };
  t.same([after(0), after(250), after(2_000), after(100_000), after(10)], [500, 750, 2_750, 3_000, 3_010]);
  t.equal(clock.suspendedMs(), 99_750);
});

t.test("TN15: retryAfterStandstill: only a failure across a standstill is tried again", async (t) => {
  let realMs = 0;
  const durations = [100_000, 10, 10];
  const attempt = async (): Promise<void> => {
    realMs += durations.shift() ?? 0;
    throw new Error(`at ${realMs}`);
  };
  const clock = createRunningClock(() => realMs);
  await t.rejects(retryAfterStandstill(attempt, clock), { message: "at 100010" });
});
