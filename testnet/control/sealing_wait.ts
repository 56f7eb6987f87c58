/** Waits for the sealing key, which the validators generate during the first blocks. */

import { setTimeout as pause } from "node:timers/promises";
import { createRpc } from "../../client/rpc.ts";
import { CommandFailure } from "../../command/failure.ts";
import type { Cluster } from "../processes/cluster.ts";
import { runningMs } from "../processes/running_time.ts";

const REQUEST_DEADLINE_MS = 30_000;
const SEALING_DEADLINE_MS = 120_000;
const POLL_INTERVAL_MS = 100;

/** All validators get the key in the same block, so it polls only one at a time. Throws CommandFailure. */
export async function untilSealing(cluster: Pick<Cluster, "serving">): Promise<void> {
  const untilMs = runningMs() + SEALING_DEADLINE_MS;
  for (const { validator } of cluster.serving()) {
    while (!(await hasKey(cluster, validator))) {
      const seconds = SEALING_DEADLINE_MS / 1_000;
      if (runningMs() > untilMs)
        throw new CommandFailure("liveness", `validator ${validator} has no sealing key after ${seconds} s; is the machine overloaded?`);
      await pause(POLL_INTERVAL_MS);
    }
  }
}

async function hasKey(cluster: Pick<Cluster, "serving">, validator: number): Promise<boolean> {
  const baseUrl = cluster.serving().find((each) => each.validator === validator)?.rpc;
  if (baseUrl === undefined) throw new CommandFailure("crash", `validator ${validator} ended before it had a sealing key`);
  const response = await createRpc({ baseUrl, deadlineMs: REQUEST_DEADLINE_MS }).sealing();
  return response.ok && response.value.type === "live";
}
