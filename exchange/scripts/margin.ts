/** Compares the margin module with its model, or replays a crash: `npm run margin`, see exchange/modules/margin/sim/README.md. */

import process from "node:process";
import { EXIT_CODES, usageFailure } from "../../command/failure.ts";
import { helpOf, integerOf, type OptionValues, readOptions, required } from "../../command/options.ts";
import { createOutput, type Output } from "../../command/output.ts";
import { runCommand } from "../../command/run.ts";
import { InputError, parsePercent } from "../../types/assets/units.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { compareLending, STEPS_OF_SEED } from "../modules/lending/sim/comparison.ts";
import { compareMargin, OPERATIONS_OF_SEED } from "../modules/margin/sim/comparison.ts";
import { type CrashSummary, replayCrash } from "../modules/margin/sim/crash.ts";
import { CRASH_SECONDS_MAX, readCrashPrices, readCrashSizes } from "../modules/margin/sim/crash_files.ts";
import { BRANCHES } from "../modules/margin/sim/model/branches.ts";
import { compareOptions } from "../modules/options/sim/comparison.ts";
import { BRANCHES as OPTIONS_BRANCHES } from "../modules/options/sim/model/store.ts";

const OPERATIONS = 1_000_000;
const ACCOUNTS = 10_000;
const BUYERS = "0.2%";

const CRASH_OPTIONS = {
  prices: { type: "string", value: "FILE", about: "replay this CSV file of prices, in place of the comparison" },
  sizes: { type: "string", value: "FILE", about: 'a CSV file with the values of positions, in the column "notional"' },
  column: { type: "string", multiple: true, value: "NAME", about: "a column of prices, which gets a contract; repeat for more (all)" },
  accounts: { type: "string", value: "N", about: `accounts with positions (${ACCOUNTS})` },
  buyers: { type: "string", value: "PERCENT", about: `the share of open interest that buyers absorb in a second (${BUYERS})` },
  hedged: { type: "string", value: "PERCENT", about: "make this share of the accounts long in one contract and short in another (0%)" },
  revision: { type: "string", value: "N", about: `the rules of the replay (${LATEST_REVISION})` },
  from: { type: "string", value: "SECONDS", about: "start so long after the first price (0)" },
  seconds: { type: "string", value: "N", about: "replay only so many (all)" },
} as const;

const OPTIONS = {
  operations: { type: "string", value: "N", about: `random operations in all (${OPERATIONS})` },
  seed: { type: "string", value: "N", about: `of the first ${OPERATIONS_OF_SEED} operations, or of the accounts of a replay (1)` },
  options: { type: "boolean", about: "compare dated futures, options and vaults too" },
  lending: { type: "boolean", about: "compare collateral and lending instead; an operation then also takes blocks and seconds" },
  ...CRASH_OPTIONS,
  json: { type: "boolean", about: "the result as one line of JSON on standard output" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run margin -- [options]        (with Deno: deno task margin [options])",
  about: "Compares perpetuals with their model over random blocks, or replays recorded prices. Both check MC1, MC4 and MC5 in each block.",
  examples: ["npm run margin -- --operations 100000 --seed 7", "npm run margin -- --prices prices.csv --sizes sizes.csv --buyers 0%"],
  notes: "Exit codes: 0 all holds, 1 usage, 129 a difference or a violated invariant.",
});

type Values = OptionValues<typeof OPTIONS>;

const nowMs = (): number => performance.now();

async function main(args: readonly string[]): Promise<number> {
  const values = readOptions(args, OPTIONS, { hasVerdict: true });
  if (values.help === true) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const seed = integerOf(values.seed, { name: "--seed", min: 0, max: 1e12, fallback: 1 });
  const output = createOutput({ json: values.json === true, stdout: process.stdout, stderr: process.stderr, nowMs });
  const isReplay = Object.keys(CRASH_OPTIONS).some((name) => values[name as keyof Values] !== undefined);
  try {
    const error = isReplay ? await replay(values, seed, output) : (values.lending === true ? compareLoans : compare)(values, seed, output);
    return error === undefined ? EXIT_CODES.ok : EXIT_CODES.safety;
  } catch (error) {
    throw error instanceof InputError ? usageFailure(error.message) : error;
  }
}

function compare(values: Values, first: number, output: Output): string | undefined {
  const wanted = integerOf(values.operations, { name: "--operations", min: 1, max: 1e12, fallback: OPERATIONS });
  const [compareSeed, branches] = values.options === true ? [compareOptions, OPTIONS_BRANCHES] : [compareMargin, BRANCHES];
  const startedMs = nowMs();
  const total = { blocks: 0, operations: 0 };
  const reached: Record<string, number> = {};
  let difference: string | undefined;
  for (let seed = first; total.operations < wanted && difference === undefined; seed++) {
    const operations = Math.min(OPERATIONS_OF_SEED, wanted - total.operations);
    const before = total.operations;
    const run = compareSeed({
      seed,
      operations,
      onProgress: (now) => output.live(`seed ${seed}, ${before + now.operations} operations`),
    });
    for (const name of ["blocks", "operations"] as const) total[name] += run[name];
    for (const [name, count] of run.reached) reached[name] = (reached[name] ?? 0) + count;
    if (run.difference !== undefined) difference = `seed ${seed}, ${run.difference}`;
  }
  const seconds = Math.round((nowMs() - startedMs) / 1_000);
  const missed = branches.filter((branch) => reached[branch] === undefined);
  const coverage = `${branches.length - missed.length} of ${branches.length} branches of the rules`;
  output.say(difference ?? `equal: ${total.operations} operations in ${total.blocks} blocks reached ${coverage}, ${seconds} s`);
  output.event({ type: "margin", ...total, seconds, reached, missed, difference: difference ?? null });
  return difference;
}

function compareLoans(values: Values, first: number, output: Output): string | undefined {
  const wanted = integerOf(values.operations, { name: "--operations", min: 1, max: 1e12, fallback: 20 * STEPS_OF_SEED });
  const compared: Record<string, number> = {};
  let [operations, difference] = [0, undefined as string | undefined];
  for (let seed = first; operations < wanted && difference === undefined; seed++) {
    const steps = Math.min(STEPS_OF_SEED, wanted - operations);
    output.live(`seed ${seed}, ${operations} operations`);
    const run = compareLending({ seed, steps });
    operations += steps;
    for (const [name, count] of run.compared) compared[name] = (compared[name] ?? 0) + count;
    if (run.difference !== undefined) difference = `seed ${seed}, ${run.difference}`;
  }
  const counts = Object.entries(compared).map(([name, count]) => `${count} ${name}`);
  output.say(difference ?? `equal: ${operations} operations, with ${counts.join(", ")}`);
  output.event({ type: "lending", operations, compared, difference: difference ?? null });
  return difference;
}

async function replay(values: Values, seed: number, output: Output): Promise<string | undefined> {
  if (values.operations !== undefined) throw usageFailure("--operations is for the comparison; a replay takes --seconds");
  const [pricesPath, sizesPath] = [required(values.prices, "--prices"), required(values.sizes, "--sizes")];
  const accounts = integerOf(values.accounts, { name: "--accounts", min: 1, max: 200_000, fallback: ACCOUNTS });
  const buyersShare = parsePercent(values.buyers ?? BUYERS, "--buyers") / 1e6;
  if (buyersShare > 0.1) throw usageFailure("--buyers takes up to 10%");
  const hedgedShare = parsePercent(values.hedged ?? "0%", "--hedged") / 1e6;
  if (hedgedShare > 1) throw usageFailure("--hedged takes up to 100%");
  const revision = integerOf(values.revision, { name: "--revision", min: 0, max: LATEST_REVISION, fallback: LATEST_REVISION });
  const from = integerOf(values.from, { name: "--from", min: 0, max: 1e12, fallback: 0 });
  const length = integerOf(values.seconds, { name: "--seconds", min: 1, max: CRASH_SECONDS_MAX, fallback: 0 });
  const prices = await readCrashPrices(pricesPath, { columns: values.column ?? [], from, seconds: length === 0 ? undefined : length });
  if (hedgedShare > 0 && prices.length < 2) throw usageFailure("--hedged needs two columns of prices");
  const sizes = await readCrashSizes(sizesPath);
  const onSecond = (second: number): void => output.live(`second ${second} of ${prices[0]?.length}`);
  const summary = replayCrash({ prices, sizes, accounts, buyersShare, hedgedShare, revision, seed, onSecond });
  for (const line of describeCrash(summary, prices.length)) output.say(line);
  output.event({ type: "crash", ...summary, contracts: prices.length, error: summary.error ?? null });
  return summary.error;
}

function describeCrash(summary: CrashSummary, contracts: number): readonly string[] {
  const { seconds, accounts, openInterest, liquidated, takenOver, bankrupt, fundPaid, deleveraged, deleveragingSeconds } = summary;
  return [
    `${seconds} s with ${accounts} accounts in ${contracts} contracts, and ${openInterest} units of open interest`,
    `${liquidated} forced fills, ${takenOver} takeovers, ${bankrupt} accounts passed to a fund and lacked ${fundPaid} units`,
    `${deleveraged} positions deleveraged in ${deleveragingSeconds} s; no fund fell below ${Math.floor(100 * summary.fundShareMin)} % of its start`,
    `funds lost ${summary.fundsLost} units, and deleveraged traders ${summary.deleveragedLost}; ${summary.hedged} accounts began with a hedge`,
    summary.error ?? "every grain is conserved, no equity was below zero, and deleveraging happened only at a fund's floor",
  ];
}

await runCommand({ name: "margin", run: main });
