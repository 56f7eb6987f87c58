/** `sealstone why`: is the chain final, and if not, why? Exit code 0: it is; 128: it is not. */

import { setTimeout as pause } from "node:timers/promises";
import type { Command } from "commander";
import type { Ending } from "../../node/cli/commands.ts";
import { fetchAs, fetchJson, type NodeChoice, nodeOption } from "../../node/cli/node_option.ts";
import { EXIT_CODES } from "../../node/command/failure.ts";
import { HELP_GROUPS } from "../../node/command/help_groups.ts";
import { printResult } from "../../node/command/options.ts";
import { statusRoute } from "../../types/rpc/status.ts";
import { select } from "../../types/schema/index.ts";

const statusSchema = select(statusRoute.response, ["height", "whyNotFinal"]);

/** An idle chain makes a block each second, and a failed leader costs a few views. */
const PATIENCE_MS = 4_000;
const LOOK_INTERVAL_MS = 100;

export function addWhy(program: Command, ending: Ending): void {
  program
    .command("why")
    .helpGroup(HELP_GROUPS.chain)
    .description("is the chain final, and if not, why?")
    .option("--height <number>", "instead: why did this height take as long as it did, or why is it missing?")
    .addOption(nodeOption())
    .action(async (options: NodeChoice & { readonly height?: string }) => {
      if (options.height !== undefined) return printResult(await fetchJson(options, `views?height=${encodeURIComponent(options.height)}`));
      const verdict = await validate(options);
      printResult(verdict);
      if (!verdict.isFinal) ending.exitCode = EXIT_CODES.liveness;
    });
}

/** A busy node is always waiting for something, so only the absence of new blocks counts as a stall. */
async function validate(options: NodeChoice): Promise<{ readonly isFinal: boolean; readonly height: number; readonly why: string | null }> {
  const look = () => fetchAs(options, "status", statusSchema);
  const first = await look();
  const untilMs = performance.now() + PATIENCE_MS;
  for (let last = first; ; last = await look()) {
    const { height, whyNotFinal: why } = last;
    if (why === null || height > first.height) return { isFinal: true, height, why: null };
    if (performance.now() > untilMs) return { isFinal: false, height, why };
    await pause(LOOK_INTERVAL_MS);
  }
}
