/** TN6: at the end of a run, every validator that is up must show every final height. */

import { CommandFailure } from "../../command/failure.ts";
import { describeWaiting, type Monitor } from "../monitor/monitor.ts";
import type { Cluster } from "../processes/cluster.ts";
import { requireAgreement } from "./observed_agreement.ts";

/** How long the validators that lack blocks may go without reporting one more. */
const COMPARE_DEADLINE_MS = 60_000;
const COMPARE_INTERVAL_MS = 100;

/** Throws CommandFailure. */
export async function compareUpTo(
  context: { readonly nowMs: () => number },
  cluster: Cluster,
  monitor: Monitor,
  height: number,
): Promise<void> {
  let last = { missing: Number.POSITIVE_INFINITY, atMs: context.nowMs() };
  for (;;) {
    await monitor.takeBlocks();
    requireAgreement(monitor.agreement);
    const behind = cluster.serving().filter(({ validator }) => monitor.agreement.nextHeightOf(validator) <= height);
    if (behind.length === 0) return;
    const missing = behind.reduce((sum, { validator }) => sum + height + 1 - monitor.agreement.nextHeightOf(validator), 0);
    if (missing < last.missing) last = { missing, atMs: context.nowMs() };
    if (context.nowMs() > last.atMs + COMPARE_DEADLINE_MS) {
      const heights = behind.map(({ validator }) => `validator ${validator} shows ${monitor.agreement.nextHeightOf(validator) - 1}`);
      const head = `final height ${height}, but not on all validators: ${heights.join(", ")}`;
      throw new CommandFailure("liveness", [head, ...describeWaiting(await monitor.sample())].join("\n  "));
    }
    await new Promise((resolve) => setTimeout(resolve, COMPARE_INTERVAL_MS));
  }
}
