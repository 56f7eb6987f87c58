/** TN6: at the end of a run, every validator that is up must show every final height. */

import { CommandFailure } from "../../node/command/failure.ts";
import { describeWaiting, type Monitor } from "../monitor/monitor.ts";
import type { Cluster } from "../processes/cluster.ts";
import { requireAgreement } from "./observed_agreement.ts";

/** How long the slowest validator has to report the blocks that the others have. */
const COMPARE_DEADLINE_MS = 60_000;
const COMPARE_INTERVAL_MS = 100;

/** Throws CommandFailure. */
export async function compareUpTo(
  context: { readonly nowMs: () => number },
  cluster: Cluster,
  monitor: Monitor,
  height: number,
): Promise<void> {
  const untilMs = context.nowMs() + COMPARE_DEADLINE_MS;
  for (;;) {
    await monitor.takeBlocks();
    requireAgreement(monitor.agreement);
    const behind = cluster.serving().filter(({ validator }) => monitor.agreement.nextHeightOf(validator) <= height);
    if (behind.length === 0) return;
    if (context.nowMs() > untilMs) {
      const heights = behind.map(({ validator }) => `validator ${validator} shows ${monitor.agreement.nextHeightOf(validator) - 1}`);
      const head = `final height ${height}, but not on all validators: ${heights.join(", ")}`;
      throw new CommandFailure("liveness", [head, ...describeWaiting(await monitor.sample())].join("\n  "));
    }
    await new Promise((resolve) => setTimeout(resolve, COMPARE_INTERVAL_MS));
  }
}
