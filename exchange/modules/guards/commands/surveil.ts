/** `sealstone guard surveil`: the learned detector on a node's events (X128), or its figures on a recording (X129). It sends nothing. */

import { usageFailure } from "../../../../command/failure.ts";
import { TRUST } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";

export const surveil = command({
  about: "learn how accounts usually trade, and name those that differ; it only advises, and pauses nobody",
  input: {
    ...TRUST,
    "--learn <time>": "learn from so much block time before scoring (default: 30m)",
    "--window <time>": "score each account once in so much block time (default: 1m)",
    "--since <height>": "begin at this earlier height (default: the next block)",
    "--duration <time>": "end after so long, such as 30s",
    "--alarms <n>": "fix the threshold so that n of 1,000 scores in training lie above it (default: 0)",
    "--evaluate <file>": "instead, measure it beside the plain rules on Nasdaq messages in LOBSTER's format",
    "--accounts <n>": "with --evaluate: the accounts among which the orders are dealt (default: 200)",
    "--seed <n>": "seeds the trees, and with --evaluate the owners and the synthetic cases (default: 1)",
  },
  examples: ["guard surveil", "guard surveil --learn 2h --since 1200 --json", "guard surveil --evaluate messages.csv.gz"],
  async run(input) {
    const { evaluate: file } = input;
    const others = file === undefined ? (["accounts"] as const) : (["learn", "window", "since", "duration"] as const);
    const misplaced = others.find((name) => input[name] !== undefined);
    if (misplaced !== undefined) throw usageFailure(`--${misplaced} ${file === undefined ? "needs" : "goes without"} --evaluate`);
    // Every command loads this file, and only this one needs the detector.
    if (file === undefined) await (await import("./surveil_node.ts")).surveilNode(input);
    else await (await import("./surveil_file.ts")).evaluateFile(file, input);
  },
});
