/** `sealstone fees forecast`: a node's forecast of load, or how the forecast would have done on a recorded series (FE12). */

import type { Command } from "commander";
import { usageFailure } from "../../../command/failure.ts";
import { integerOf } from "../../../command/options.ts";
import { formatTable, type JsonChoice, printResult } from "../../../command/result.ts";
import { clientOf, orFail, type TrustChoice, withTrustOptions } from "../../../command/sdk/client.ts";
import { FORECAST_SERIES, WINDOW_STEPS } from "../../../types/fees/forecast.ts";
import { accuracyOnSeries, describeAccuracy } from "../forecast/accuracy.ts";
import { GATE_STEPS } from "../forecast/forecaster.ts";

type Options = TrustChoice & JsonChoice & { readonly columns?: string; readonly ahead?: string; readonly skip?: string };

export const FORECAST_EXAMPLES = ["fees forecast", "fees forecast load.csv --ahead 60"];

export function addForecast(fees: Command): void {
  withTrustOptions(fees.command("forecast"))
    .description("show a node's forecast of load, or score the forecast on a recorded series")
    .argument("[file]", "a CSV file with a row of counts for each step")
    .option("--columns <a,b>", "the file's columns to add up (default: all but times and row numbers)")
    .option("--ahead <rows>", `forecast the mean of so many rows (default: ${WINDOW_STEPS.near})`)
    .option("--skip <rows>", `learn from so many rows before scoring (default: ${GATE_STEPS})`)
    .action((file: string | undefined, options: Options) => (file === undefined ? orFail(show(options)) : score(file, options)));
}

async function show(options: Options): Promise<void> {
  const ofFile = (["columns", "ahead", "skip"] as const).find((name) => options[name] !== undefined);
  if (ofFile !== undefined) throw usageFailure(`--${ofFile} needs a file, as in: sealstone fees forecast load.csv`);
  const client = clientOf(options);
  const all = await Promise.all(FORECAST_SERIES.map((series) => client.read((rpc) => rpc.forecast({ series }))));
  const rows = all.map(({ series, near }) => [
    series,
    ...[near.lastValue, near.mean, near.upperBound].map((rate) => rate.toFixed(1)),
    near.errorRatio?.toFixed(2) ?? "-",
    near.isOn ? "on" : "off",
  ]);
  const table = formatTable([["per second", "last value", "forecast", "upper bound", "error ratio", "gate"], ...rows], {
    right: [1, 2, 3, 4],
  });
  printResult({ forecasts: all.map(({ history, ...rest }) => rest) }, { json: options.json, text: table, pipe: "text" });
}

async function score(file: string, options: Options): Promise<void> {
  const windowSteps = integerOf(options.ahead, { name: "--ahead", min: 1, max: GATE_STEPS, fallback: WINDOW_STEPS.near });
  const skip = integerOf(options.skip, { name: "--skip", min: 0, max: 1e9, fallback: GATE_STEPS });
  const { counts, columns } = (await import("../node/load_series.ts")).readLoadSeries(file, options.columns);
  if (counts.length <= skip + windowSteps)
    throw usageFailure(`${file} has ${counts.length} rows, and scoring begins after ${skip + windowSteps}; lower --skip or --ahead`);
  const accuracy = accuracyOnSeries(counts, { windowSteps, skip });
  const text = `${counts.length} rows of ${columns.join(" + ")}: ${describeAccuracy(accuracy)}`;
  printResult({ rows: counts.length, columns, ...accuracy }, { json: options.json, text, pipe: "text" });
}
