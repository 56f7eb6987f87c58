/** The kill scenario's verdict, in a time of its own. */

import t from "tap";
import { type KillOneContext, killOne, restartKilled } from "../../../testnet/run/kill_one.ts";

/** A cluster at height 7 that makes one more block after `blockMs`. */
function clusterWith(blockMs: number): KillOneContext {
  let nowMs = 0;
  let isBack = false;
  const sample = () => {
    const finalHeight = nowMs < blockMs ? 7 : 8;
    return { finalHeight, silent: new Map(), statuses: new Map(isBack ? [[3, { finalHeight }]] : []) };
  };
  const restart = () => {
    isBack = true;
    return { height: 7 };
  };
  return {
    cluster: { size: 4, kill: () => undefined, restart },
    monitor: { sample, restarted: () => undefined },
    sleep: (ms: number) => (nowMs += ms),
    nowMs: () => nowMs,
  } as unknown as KillOneContext;
}

t.test("TN5: a view timeout outlasts a third of the run, the validator stays down until the next block", async (t) => {
  const context = clusterWith(4_000);
  const report = await killOne(context);
  await restartKilled(context, report);
  t.match(report, { heightAtRestart: 8, finalizedWhileDown: 1 });
});

/** The others make 10 blocks a second from height 4,000, and the restarted validator has the height that `ownAt` gives. */
function catchingUp(ownAt: (seconds: number) => number): KillOneContext {
  const context = clusterWith(0);
  const sample = () => {
    const seconds = context.nowMs() / 1_000;
    const finalHeight = 4_000 + Math.floor(10 * seconds);
    return { finalHeight, silent: new Map(), statuses: new Map([[3, { finalHeight: Math.min(finalHeight, ownAt(seconds)) }]]) };
  };
  return { ...context, monitor: { ...context.monitor, sample } } as unknown as KillOneContext;
}

t.test("TN5: a catch-up may take as long as the gap closes, and fails a minute after it has stopped closing", async (t) => {
  const slow = catchingUp((seconds) => Math.floor(30 * seconds));
  const report = await killOne(slow);
  await restartKilled(slow, report);
  t.equal(Math.round((report.caughtUpMs ?? 0) / 1_000), 200, "4,000 blocks at 20 a second");
  const stalled = catchingUp((seconds) => Math.floor(seconds < 100 ? 30 * seconds : 2_500 + 5 * seconds));
  await t.rejects(restartKilled(stalled, await killOne(stalled)), /validator 3 did not catch up: it came no closer for 60 s/);
  t.equal(Math.floor(stalled.nowMs() / 1_000), 160);
});

t.test("TN5: no block comes without it, the run fails", async (t) => {
  const context = clusterWith(16_000);
  await t.rejects(restartKilled(context, await killOne(context)), /nothing became final while validator 3 was down/);
});
