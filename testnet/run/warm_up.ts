/** `--warm-up`: the load runs unmeasured until the validators' processor time for it is steady (SP23). */

import type { Monitor } from "../monitor/monitor.ts";
import { describeWarmUp, type Progress, type WarmUp, warmUp } from "../monitor/warm_up.ts";
import type { RunContext } from "./parts.ts";
import { pause } from "./pauses.ts";

/** Below this rate most of the time goes to views. Above it blocks vary in size, so a transaction is the unit of work. */
const HEAVY_PER_SECOND = 500;

/** Rejects with RunEnded when the user ends the run. */
export async function warmUpRun(context: RunContext, monitor: Monitor, msMax: number): Promise<WarmUp> {
  const { options, output, nowMs } = context;
  const isHeavy = options.load + options.sealed >= HEAVY_PER_SECOND;

  async function read(): Promise<Progress> {
    const statuses = [...(await monitor.sample()).statuses.values()];
    await monitor.takeBlocks();
    const views = Math.max(0, ...statuses.map(({ view }) => view));
    return {
      work: isHeavy ? monitor.agreement.transactions + monitor.sealed.executed : views,
      time: statuses.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
    };
  }

  output.say(`warming up for at most ${msMax / 1_000} s`);
  const result = await warmUp({ read, pause: (ms) => pause(context, ms) }, { msMax, nowMs });
  output.say(describeWarmUp(result));
  return result;
}
