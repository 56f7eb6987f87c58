/** `sealstone guard surveil`: the learned detector on a node's events (X128), or its figures on a recording (X129). It sends nothing. */

import type { Command } from "commander";
import { orFail, withTrustOptions } from "../../../node/cli/client.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import type { SurveilOptions } from "./surveil_options.ts";

export const SURVEIL_EXAMPLES = [
  "guard surveil",
  "guard surveil --learn 2h --since 1200 --json",
  "guard surveil --evaluate messages.csv.gz",
];

export function addSurveil(guard: Command): void {
  withTrustOptions(guard.command("surveil"))
    .description("learn how accounts usually trade, and name those that differ; it only advises, and pauses nobody")
    .option("--learn <time>", "learn from so much block time before scoring (default: 30m)")
    .option("--window <time>", "score each account once in so much block time (default: 1m)")
    .option("--since <height>", "begin at this earlier height (default: the next block)")
    .option("--duration <time>", "end after so long, such as 30s")
    .option("--alarms <n>", "fix the threshold so that n of 1,000 scores in training lie above it (default: 0)")
    .option("--evaluate <file>", "instead, measure it beside the plain rules on Nasdaq messages in LOBSTER's format")
    .option("--accounts <n>", "with --evaluate: the accounts among which the orders are dealt (default: 200)")
    .option("--seed <n>", "seeds the trees, and with --evaluate the owners and the synthetic cases (default: 1)")
    .action(async (options: SurveilOptions) => {
      const { evaluate: file } = options;
      const misplaced = (file === undefined ? (["accounts"] as const) : (["learn", "window", "since", "duration"] as const)).find(
        (name) => options[name] !== undefined,
      );
      if (misplaced !== undefined) throw usageFailure(`--${misplaced} ${file === undefined ? "needs" : "goes without"} --evaluate`);
      // Every command loads this file, and only this one needs the detector.
      if (file === undefined) await orFail((await import("./surveil_node.ts")).surveilNode(options));
      else await (await import("./surveil_file.ts")).evaluateFile(file, options);
    });
}
