/** Whether disk and memory of real validators stay flat at full load while they prune (E33), and what pruning costs finality. Samples go to standard error
 *  as they are taken, the figures to standard output. Run: node scripts/bench/pruning_bench.ts --help */

import process from "node:process";
import { CommandFailure, EXIT_CODES } from "../../command/failure.ts";
import { helpOf, integerOf, readOptions } from "../../command/options.ts";
import { createOutput, type Output } from "../../command/output.ts";
import { printResult } from "../../command/result.ts";
import { runCommand } from "../../command/run.ts";
import { addHistograms, EMPTY_HISTOGRAM, type Histogram, percentile, subtractHistograms } from "../../testnet/monitor/histogram.ts";
import { OPERATIONS_MAX } from "../../testnet/options/options.ts";
import { COMMON_HEIGHTS_APART } from "../../types/limits.ts";
import { type PruningCluster, VALIDATORS, withPruningCluster } from "./pruning_cluster.ts";
import { FILE_KINDS, megabytes, type PruningSample, sampleDirectory, summaryOf, totalOf } from "./pruning_samples.ts";

const OPTIONS = {
  seconds: { type: "string", value: "N", about: "length of the load (3600; with --compare 180)" },
  every: { type: "string", value: "N", about: "seconds between samples (60; with --compare 10)" },
  "history-mb": { type: "string", value: "N", about: "the window of each validator (400)" },
  "snapshots-apart": { type: "string", value: "N", about: `heights between snapshots for peers (64; real nodes ${COMMON_HEIGHTS_APART})` },
  load: { type: "string", value: "N", about: "transactions offered in a second (3000)" },
  "operations-per-transaction": { type: "string", value: "N", about: "transfers under one signature (64)" },
  compare: { type: "boolean", about: "finality with and without pruning, which is turned on and off from sample to sample" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "node scripts/bench/pruning_bench.ts [options]",
  about: "Runs four validators that prune at full load, and samples their data directories, their memory and their speed.",
  examples: ["node scripts/bench/pruning_bench.ts", "node scripts/bench/pruning_bench.ts --compare"],
  notes: "The files go to the temporary directory (TMPDIR) and are removed. It stops when less than 2 GB are free there.",
});

/** The first stretches of a comparison, in which code is still being compiled and there is too little to prune. */
const WARM_UP_STRETCHES = 2;

interface Schedule {
  readonly seconds: number;
  readonly everySeconds: number;
  readonly output: Output;
}

async function main(args: readonly string[]): Promise<number> {
  const values = readOptions(args, OPTIONS);
  if (values.help === true) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const isCompared = values.compare === true;
  const numberOf = (name: Exclude<keyof typeof OPTIONS, "compare" | "help">, range: Record<"min" | "max" | "fallback", number>): number =>
    integerOf(values[name], { name: `--${name}`, ...range });
  const output = createOutput({ json: true, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  const schedule = {
    seconds: numberOf("seconds", { min: 1, max: 86_400, fallback: isCompared ? 180 : 3_600 }),
    everySeconds: numberOf("every", { min: 1, max: 3_600, fallback: isCompared ? 10 : 60 }),
    output,
  };
  const plan = {
    historyGb: numberOf("history-mb", { min: 250, max: 1_000_000, fallback: 400 }) / 1_000,
    commonHeightsApart: numberOf("snapshots-apart", { min: 16, max: COMMON_HEIGHTS_APART, fallback: isCompared ? 16 : 64 }),
    load: numberOf("load", { min: 1, max: 100_000, fallback: 3_000 }),
    operationsPerTransaction: numberOf("operations-per-transaction", { min: 1, max: OPERATIONS_MAX, fallback: 64 }),
    isCompared,
    output,
  };
  const measure: (cluster: PruningCluster, schedule: Schedule) => Promise<unknown> = isCompared ? compare : sampleAll;
  printResult(await withPruningCluster(plan, (cluster) => measure(cluster, schedule)), { json: true });
  return EXIT_CODES.ok;
}

async function sampleAll(cluster: PruningCluster, schedule: Schedule) {
  const samples: PruningSample[] = [];
  for await (const { sample } of stretches(cluster, schedule)) samples.push(sample);
  const summary = summaryOf(samples);
  if (summary === undefined) throw nothingPruned();
  const rates = samples.map(({ transactionsPerSecond }) => transactionsPerSecond);
  const mean = Math.round(rates.reduce((sum, rate) => sum + rate, 0) / rates.length);
  return {
    heights: cluster.monitor.agreement.height,
    transactionsPerSecond: { mean, least: Math.min(...rates), most: Math.max(...rates) },
    finalityMs: quantilesOf(cluster.monitor.finality),
    ...summary,
  };
}

/** The backlog of a pause is pruned after it, so the stretches with pruning do twice their share. */
async function compare(cluster: PruningCluster, schedule: Schedule) {
  const sides = { with: { finality: EMPTY_HISTOGRAM, steps: 0 }, without: { finality: EMPTY_HISTOGRAM, steps: 0 } };
  let [count, stepsBefore] = [0, 0];
  for await (const { sample, finality } of stretches(cluster, schedule)) {
    const side = count % 2 === 0 ? sides.with : sides.without;
    const steps = sample.directories.reduce((sum, directory) => sum + directory.steps, 0);
    if (count >= WARM_UP_STRETCHES)
      Object.assign(side, { finality: addHistograms(side.finality, finality), steps: side.steps + steps - stepsBefore });
    [count, stepsBefore] = [count + 1, steps];
    cluster.rest(count % 2 === 1);
  }
  if (sides.with.steps === 0) throw nothingPruned();
  const [pruning, resting] = [sides.with, sides.without].map(({ finality, steps }) => ({ steps, ...quantilesOf(finality) }));
  return { withPruning: pruning, withoutPruning: resting, p99Ratio: Math.round((100 * Number(pruning?.p99)) / Number(resting?.p99)) / 100 };
}

async function* stretches(
  { monitor, dataDirectories, watchUntil }: PruningCluster,
  { seconds, everySeconds, output }: Schedule,
): AsyncGenerator<{ readonly sample: PruningSample; readonly finality: Histogram }> {
  const startMs = performance.now();
  monitor.resetMeasures();
  let before = { atMs: startMs, transactions: monitor.agreement.transactions, finality: monitor.finality };
  output.say(rowOf(["s", "height", "tx/s", "p50 ms", "p99 ms", "steps", "all MB", ...FILE_KINDS, "memory MB"]));
  for (let due = 0; due < seconds;) {
    due = Math.min(seconds, due + everySeconds);
    await watchUntil(startMs + 1_000 * due);
    const { statuses, atMs } = await monitor.sample();
    const { height, transactions } = monitor.agreement;
    const finality = subtractHistograms(monitor.finality, before.finality);
    const sample: PruningSample = {
      seconds: due,
      height,
      finalityMs: quantilesOf(finality),
      directories: dataDirectories.map(sampleDirectory),
      transactionsPerSecond: Math.round((1_000 * (transactions - before.transactions)) / (atMs - before.atMs)),
      memoryBytes: Array.from({ length: VALIDATORS }, (_, validator) => statuses.get(validator)?.memoryBytes ?? Number.NaN),
    };
    before = { atMs, transactions, finality: monitor.finality };
    output.say(describe(sample));
    yield { sample, finality };
  }
}

/** Describes a sample, with the largest data directory. */
function describe({ seconds, height, transactionsPerSecond, finalityMs, memoryBytes, directories }: PruningSample): string {
  const largest = directories.reduce((most, each) => (totalOf(each) > totalOf(most) ? each : most));
  const sizes = [totalOf(largest), ...FILE_KINDS.map((kind) => largest.bytes[kind])].map(megabytes);
  const speed = [transactionsPerSecond, finalityMs.p50 ?? "-", finalityMs.p99 ?? "-"];
  return rowOf([seconds, height, ...speed, largest.steps, ...sizes, memoryBytes.map(megabytes).join(" ")]);
}

const rowOf = (cells: readonly (string | number)[]): string => cells.map((cell) => String(cell).padStart(10)).join(" ");

function quantilesOf(histogram: Histogram): PruningSample["finalityMs"] {
  const [p50, p99] = [0.5, 0.99].map((fraction) => percentile(histogram, fraction)).map((ms) => ms && Math.round(ms));
  return { p50, p99 };
}

const nothingPruned = (): CommandFailure =>
  new CommandFailure("usage", "the run was over before anything could be pruned; give it more --seconds, or less --history-mb");

await runCommand({ name: "pruning_bench", run: main });
