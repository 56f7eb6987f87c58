/** The kill drill's verdict, in a time of its own. */

import t from "tap";
import { type KillOneContext, killOne, restartKilled } from "../../testnet/kill_one.ts";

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

t.test("TN5: no block comes without it, the run fails", async (t) => {
  const context = clusterWith(16_000);
  await t.rejects(restartKilled(context, await killOne(context)), /nothing became final while validator 3 was down/);
});
