/** `sealstone guard surveil --evaluate`: prints the figures of X129. */

import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { formatTable, printResult } from "../../../../command/result.ts";
import { csvTextOf } from "../../../../node/config/price_file.ts";
import { readBytes, tableBytesMax } from "../../../../node/config/text_file.ts";
import { InputError } from "../../../../types/assets/units.ts";
import { type Evaluation, evaluate, isDetectorBetter } from "../detector/evaluation.ts";
import { parseRecording, withOwners } from "./recording.ts";
import { type SurveilOptions, trainingOf } from "./surveil_options.ts";

const CASES_PER_KIND = 50;
const ROWS = {
  detector: "detector, threshold fixed before",
  rulesAtEqualAlarms: "rules at its false alarms *",
  fittedRules: "rules, limits from training",
  rules: "rules, default limits",
  detectorAtEqualAlarms: "detector at their false alarms *",
} as const;

export async function evaluateFile(file: string, options: SurveilOptions): Promise<void> {
  const accounts = integerOf(options.accounts, { name: "--accounts", min: 10, max: 10_000, fallback: 200 });
  const training = trainingOf(options);
  const text = csvTextOf(await readBytes(file, "the recording", tableBytesMax()), `the recording ${file}`);
  try {
    const flow = withOwners(parseRecording(text), { accounts, seed: training.seed });
    const result = evaluate(flow, { ...training, casesPerKind: CASES_PER_KIND });
    const value = { ...result, assumedAccounts: accounts, isDetectorBetter: isDetectorBetter(result) };
    printResult(value, { json: options.json, text: textOf(result, accounts), pipe: "text" });
  } catch (error) {
    throw error instanceof InputError ? usageFailure(`the recording ${file}: ${error.message}`) : error;
  }
}

function textOf(result: Evaluation, accounts: number): string {
  const rows = (Object.keys(ROWS) as (keyof typeof ROWS)[]).map((key) => {
    const { falseAlarms, falseAlarmsPerMillion, recall } = result[key];
    return [ROWS[key], `${falseAlarms}`, `${falseAlarmsPerMillion}`, ...Object.values(recall).map((part) => `${Math.round(100 * part)} %`)];
  });
  const head = ["", "false alarms", "per million", "fat finger", "runaway", "wash", "front-run", "all"];
  const byRule = Object.entries(result.falseAlarmsByRule).map(([rule, count]) => `${rule} ${count}`);
  return [
    `Trained on ${result.trainingMessages} messages, tested on the next ${result.testMessages}. Recall is on ${result.syntheticCases} synthetic cases.`,
    formatTable([head, ...rows], { right: [1, 2, 3, 4, 5, 6, 7] }),
    "* with a threshold chosen on the test data",
    `False alarms of the default limits: ${byRule.join(", ")}.`,
    `Assumed: orders belong to ${accounts} accounts at random, a block is 100 ms, and each account has the least loss limit.`,
    `With its threshold the detector ${isDetectorBetter(result) ? "beats" : "does not beat"} the rules at equal false alarms. It only advises.`,
  ].join("\n");
}
