/** The benchmark report: calibrates this machine, measures parts and whole clusters, prints a table and writes it as JSON.
 *  `npm run bench -- [--only NAME] [--seconds N] [--json]`. With `--against` it compares two commits instead.
 *  Nothing fails for being slow, except under `--hold`. */

import { cpus, platform, release } from "node:os";
import { EXIT_CODES, usageFailure } from "../../command/failure.ts";
import { choiceOf, helpOf, integerOf, readOptions } from "../../command/options.ts";
import { INTERRUPTED_EXIT_CODE, runCommand } from "../../command/run.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { measureCpuOrders } from "../../exchange/scripts/bench/cpu_orders/index.ts";
import {
  CPU_ORDERS,
  CPU_ORDERS_OPTIONS,
  type CpuOrdersOptions,
  readCpuOrdersOptions,
  userPath,
} from "../../exchange/scripts/bench/cpu_orders/options.ts";
import { FLOOD_BENCH } from "../../exchange/scripts/bench/flood_bench.ts";
import { FLOODED_PERPS_BENCH } from "../../exchange/scripts/bench/flooded_perps.ts";
import { FLOOR_BENCH } from "../../exchange/scripts/bench/floor/index.ts";
import { MARKET_CLUSTER_BENCHES } from "../../exchange/scripts/bench/market_clusters.ts";
import type { HoldPlan } from "../../exchange/scripts/bench/orders/hold.ts";
import { holdOrders, measureOrders, ORDERS_BENCH, type OrdersTiming } from "../../exchange/scripts/bench/orders/index.ts";
import { ORDERS_ROWS, ordersRowsOf, rowOf } from "../../exchange/scripts/bench/orders/rows.ts";
import { STEPS } from "../../exchange/scripts/bench/orders/steps.ts";
import { PERPETUALS_ROW } from "../../exchange/scripts/bench/perpetuals_row.ts";
import { WARM_ORDERS, WARM_PAYLOADS, WARM_STEPS } from "../../exchange/scripts/bench/warm_rows.ts";
import { describeWarmUp, type WarmUp } from "../../testnet/monitor/warm_up.ts";
import { type ComparisonPlan, compareWith } from "./against.ts";
import { BUILT_CLUSTER_BENCH } from "./built_cluster.ts";
import { calibrate } from "./calibration.ts";
import { CATCH_UP_BENCH } from "./catch_up.ts";
import { CLOSED_BENCH } from "./closed_bench.ts";
import { CLUSTER_BENCHES } from "./cluster.ts";
import { type Comparison, describeComparison, describeRows, ROWS } from "./comparison.ts";
import { figuresOf, listComponentBenches } from "./components.ts";
import { ENCRYPTION_ROW } from "./encryption_row.ts";
import { FAST_FINALITY_BENCHES } from "./fast_finality_bench.ts";
import { FIRST_BLOCK_ROW } from "./first_block.ts";
import { Interrupted, untilInterrupted } from "./harness.ts";
import { measureGuides } from "./installed/guides.ts";
import { measurePeers } from "./installed/peers.ts";
import { INSTALLED_ROWS } from "./installed/rows.ts";
import { ownCheckout, withInstalled } from "./installed/workspace.ts";
import { ONE_BUILDER_BENCH } from "./one_builder.ts";
import { measureProcessorTime, PROCESSOR_PLANS } from "./processor_time.ts";
import { RECOVERY_BENCHES } from "./recovery.ts";
import { REPLICATE_BENCH } from "./replicate_bench.ts";
import { describeReport, type Figure, machineLineOf, type Report, reportJson, type Section, writeReport } from "./report.ts";
import { SEALED_CLUSTER_BENCH } from "./sealed_cluster.ts";
import { SIGNERS_BENCH } from "./signers_bench.ts";
import { SIGNERS_ROWS } from "./signers_rate.ts";
import { START_ROW } from "./start.ts";
import { WARM_UP_SECONDS_MAX, type WarmUpPlan, warmUpFiguresOf } from "./warm_ups.ts";

const COMPONENT_BENCHES = await listComponentBenches();
const CLUSTERS = [
  ...CLUSTER_BENCHES,
  ...MARKET_CLUSTER_BENCHES,
  SEALED_CLUSTER_BENCH,
  BUILT_CLUSTER_BENCH,
  ONE_BUILDER_BENCH,
  FLOOR_BENCH,
  FLOOD_BENCH,
  CLOSED_BENCH,
  FLOODED_PERPS_BENCH,
  ...RECOVERY_BENCHES,
  CATCH_UP_BENCH,
  ...FAST_FINALITY_BENCHES,
  SIGNERS_BENCH,
  REPLICATE_BENCH,
];
const PAGES_BENCH = { name: "pages", about: "what an open trading page costs a full node on one core, polling and with the feed" };
const PAGES = { name: "--pages", min: 100, max: 10_000, fallback: 5_000 } as const;
/** These install the package, and so run only if they are named. */
const INSTALLED_PARTS = { peers: measurePeers, guides: measureGuides };
const NAMES = [
  "calibration",
  ...[...COMPONENT_BENCHES, ...CLUSTERS, ORDERS_BENCH, PAGES_BENCH, ...PROCESSOR_PLANS].map(({ name }) => name),
  CPU_ORDERS,
  ...Object.keys(INSTALLED_PARTS),
];
const ROW_NAMES = [
  ...[...ROWS, ...ORDERS_ROWS, ENCRYPTION_ROW, PERPETUALS_ROW].map(({ name }) => name),
  WARM_ORDERS,
  WARM_PAYLOADS,
  CPU_ORDERS,
  PAGES_BENCH.name,
  ...[START_ROW, FIRST_BLOCK_ROW, ...SIGNERS_ROWS].map(({ name }) => name),
  ...INSTALLED_ROWS,
];
const VALIDATORS = { name: "--validators", min: 4, max: 16, fallback: 4 } as const;
const PAIRS = 3;
const PAIRS_MAX = 100;
const SECONDS = 30;
const SECONDS_MAX = 3_600;
const STEP_SECONDS = 8;
const INSTALLED_SECONDS = 3;
const INSTALLED_WARM_UP_SECONDS = 20;
const WARM_UP = { name: "--warm-up", min: 0, max: SECONDS_MAX, fallback: WARM_UP_SECONDS_MAX } as const;
const HOLD = { name: "--hold", min: 1, max: 100_000, fallback: 1 } as const;
const MINUTES = { name: "--minutes", min: 1, max: 1_440, fallback: 30 } as const;

const OPTIONS = {
  only: { type: "string", multiple: true, value: "NAME", about: `${NAMES.join(", ")}; may be repeated` },
  seconds: {
    type: "string",
    value: "N",
    about: `length of each cluster run (${SECONDS}), of each step of orders, pages and warm-… (${STEP_SECONDS}), and of each window of peers and installed… (${INSTALLED_SECONDS})`,
  },
  "warm-up": {
    type: "string",
    value: "N",
    about: `the most seconds that a warm-up waits for a steady rate (${WARM_UP.fallback}; ${INSTALLED_WARM_UP_SECONDS} in peers and installed…)`,
  },
  step: { type: "string", multiple: true, value: "NAME", about: `only these steps of orders: ${Object.keys(STEPS).join("; ")}` },
  hold: {
    type: "string",
    value: "RATE",
    about: "with --only orders: hold so many orders a second while a validator is killed and restarted",
  },
  minutes: { type: "string", value: "N", about: `length of --hold (${MINUTES.fallback}); --seconds gives a shorter one` },
  validators: {
    type: "string",
    multiple: true,
    value: "N",
    about: `validators of the cpu-… parts, ${VALIDATORS.min} to ${VALIDATORS.max}; may be repeated (${VALIDATORS.fallback})`,
  },
  pages: { type: "string", value: "N", about: `open pages of the part pages (${PAGES.fallback})` },
  against: {
    type: "string",
    value: "COMMIT|DIR",
    about: `alternate the testnet of this checkout with that of a commit, or of an installed checkout, and print the ratios; --only then takes ${ROW_NAMES.join(", ")}`,
  },
  pairs: { type: "string", value: "N", about: `pairs of runs for each row of --against (${PAIRS})` },
  cache: {
    type: "string",
    value: "DIR",
    about: "keeps the checkout of --against, installed packages, and the chains and signed orders of cpu-orders, for later runs",
  },
  ...CPU_ORDERS_OPTIONS,
  json: { type: "boolean", about: "the report as JSON on standard output, the table on standard error" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run bench -- [options]        (with Deno: deno task bench [options])",
  about: "Measures this machine, parts of the project and whole clusters, and reports the figures relative to the machine.",
  examples: [
    "npm run bench -- --only loaded --seconds 20",
    "npm run bench -- --only cpu-transfers --validators 4 --validators 16",
    "npm run bench -- --only peers",
    "npm run bench -- --against 5910ddecb --only installed",
    "npm run bench -- --against main --only transfers --only median-200",
    "npm run bench -- --against bdc285f0 --only warm-orders --only warm-payloads",
    "npm run bench -- --against 192e7369 --only orders",
    "npm run bench -- --against 7a88b491 --only orders-encrypted --only browser-encryption",
    'npm run bench -- --against 2da39836 --only orders-cost --step "links, no tables"',
    "npm run bench -- --against 2da39836 --only cpu-orders --load mix",
    "npm run bench -- --against 2da39836 --only pages",
    "npm run bench -- --only orders --hold 2000 --minutes 30",
  ],
});

interface Options {
  readonly only: readonly string[];
  readonly seconds: number;
  readonly validators: readonly number[];
  readonly against: string | undefined;
  readonly pairs: number;
  readonly json: boolean;
  readonly warm: ComparisonPlan["warm"];
  readonly installed: ComparisonPlan["installed"];
  /** Undefined if that part is not wanted. */
  readonly orders: OrdersTiming | undefined;
  readonly pages: Readonly<Record<"pages" | "seconds", number>> | undefined;
  readonly cpuOrders: CpuOrdersOptions | undefined;
  readonly cache: string | undefined;
  readonly hold: HoldPlan | undefined;
}

async function main(args: readonly string[]): Promise<number> {
  const options = readBenchOptions(args);
  if (options === undefined) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  try {
    if (options.cpuOrders !== undefined) return await compareCpuOrders(options.cpuOrders, options);
    return await (options.against === undefined || options.pages !== undefined ? measure(options) : compare(options.against, options));
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    say(error.message);
    return INTERRUPTED_EXIT_CODE;
  }
}

function wantedOf<Part extends { readonly name: string }>(all: readonly Part[], { only }: Pick<Options, "only">): readonly Part[] {
  return all.filter(({ name }) => only.length === 0 || only.includes(name));
}

async function compare(against: string, options: Options): Promise<number> {
  const comparison = await compareWith(against, { ...options, rows: wantedOf(ROWS, options), say });
  return printComparison(comparison, describeComparison(comparison), options);
}

async function compareCpuOrders(own: CpuOrdersOptions, options: Options): Promise<number> {
  const comparison = await measureCpuOrders({ ...options, ...own, say });
  const title = `this checkout with ${own.threads} threads against ${comparison.against}: median (least to greatest)`;
  return printComparison(comparison, `${title}\n\n${describeRows(comparison.rows)}`, options);
}

function printComparison(comparison: Comparison, table: string, { json }: Options): number {
  const machine = describeMachine();
  (json ? process.stderr : process.stdout).write(`${machineLineOf(machine)}\n${table}\n`);
  if (json) process.stdout.write(`${JSON.stringify({ machine, ...comparison }, null, 2)}\n`);
  return comparison.rows.some(({ failure }) => failure !== undefined) ? 1 : 0;
}

async function measure(options: Options): Promise<number> {
  const startedAt = new Date().toISOString();
  say("calibrating");
  const calibration = await calibrate();
  const sections: Section[] = [];
  const sectionOf = (bench: Named, run: Run): Promise<Section> => runSection(bench, run, options.warm.warmUpMsMax);
  for (const bench of wantedOf(COMPONENT_BENCHES, options)) {
    sections.push(await sectionOf(bench, async () => figuresOf(await bench.run(), bench.relativeTo)));
  }
  for (const bench of wantedOf(CLUSTERS, options)) {
    sections.push(await sectionOf(bench, (warmUps) => bench.run(options.seconds, say, warmUps)));
  }
  const { orders, hold, pages } = options;
  if (pages !== undefined)
    sections.push(
      await sectionOf(PAGES_BENCH, async () =>
        (await import("../../exchange/scripts/bench/pages/index.ts")).measurePages({ ...options, ...pages, say }),
      ),
    );
  if (hold !== undefined) {
    const about = `${hold.perSecond} orders a second for ${hold.seconds} s, across a killed validator`;
    let failure: string | undefined;
    const section = await sectionOf({ ...ORDERS_BENCH, about }, async () => {
      const report = await holdOrders(hold, say);
      failure = report.failure;
      return [...report.figures];
    });
    sections.push({ ...section, failure: section.failure ?? failure });
  } else if (orders !== undefined) sections.push(await sectionOf(ORDERS_BENCH, (warmUps) => measureOrders(orders, say, warmUps)));
  for (const plan of wantedOf(PROCESSOR_PLANS, options)) {
    for (const validators of options.validators) {
      const about = `${plan.about}, ${validators} validators, closed loop`;
      const run = { validators, measuredMs: 1_000 * options.seconds };
      sections.push(await sectionOf({ name: plan.name, about }, (warmUps) => measureProcessorTime(plan, { ...run, warmUps })));
    }
  }
  sections.push(...(await measureInstalled(options)));
  const report: Report = { startedAt, machine: describeMachine(), calibration, sections };
  const path = writeReport(report, PROJECT_ROOT);
  (options.json ? process.stderr : process.stdout).write(`${describeReport(report)}\n\n${path}\n`);
  if (options.json) process.stdout.write(`${reportJson(report)}\n`);
  return sections.some(({ failure }) => failure !== undefined) ? 1 : 0;
}

async function measureInstalled({ only, cache, installed: timing }: Options): Promise<Section[]> {
  const parts = Object.entries(INSTALLED_PARTS).filter(([name]) => only.includes(name));
  if (parts.length === 0) return [];
  return untilInterrupted((signal) =>
    withInstalled(ownCheckout(), { cache, say }, async (installed) => {
      const sections: Section[] = [];
      for (const [, run] of parts) sections.push(...(await run(installed, { ...timing, say, signal })));
      return sections;
    }),
  );
}

type Named = Pick<Section, "name" | "about">;
type Run = (warmUps: WarmUpPlan) => Promise<Figure[]>;

/** A bench that fails is reported as failed; the others still run. */
async function runSection({ name, about }: Named, run: Run, warmUpMsMax: number): Promise<Section> {
  say(`${name}: ${about}`);
  const warmUps: WarmUp[] = [];
  function onEnd(warmUp: WarmUp): void {
    warmUps.push(warmUp);
    // Each step of orders has said so itself.
    if (name !== ORDERS_BENCH.name) say(`  ${describeWarmUp(warmUp)}`);
  }
  try {
    const figures = await run({ msMax: warmUpMsMax, onEnd });
    return { name, about, figures: [...figures, ...warmUpFiguresOf(warmUps)], failure: undefined };
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    return { name, about, figures: [], failure: error instanceof Error ? error.message : String(error) };
  }
}

function describeMachine(): Report["machine"] {
  const [first] = cpus();
  const version = OWN_RUNTIME === "deno" ? process.versions.deno : process.versions.node;
  return {
    cores: cpus().length,
    cpu: first?.model.trim() ?? "unknown",
    runtime: `${OWN_RUNTIME} ${version}`,
    platform: `${platform()} ${release()}`,
  };
}

/** Returns undefined for `--help`. */
function readBenchOptions(args: readonly string[]): Options | undefined {
  const values = readOptions(args, OPTIONS, { hasVerdict: true });
  if (values.help === true) return undefined;
  const { against } = values;
  if (against === "") throw usageFailure("--against needs a commit or a directory");
  const cpuOrders = readCpuOrdersOptions(values);
  if (against === undefined && cpuOrders?.otherThreads === undefined && values.pairs !== undefined)
    throw usageFailure("--pairs needs --against");
  const choice = against === undefined ? { name: "--only", allowed: NAMES } : { name: "with --against, --only", allowed: ROW_NAMES };
  const only = (values.only ?? []).map((name) => choiceOf(name, { ...choice, fallback: name }));
  if (values.validators !== undefined && (against !== undefined || wantedOf(PROCESSOR_PLANS, { only }).length === 0))
    throw usageFailure(`--validators is for ${PROCESSOR_PLANS.map(({ name }) => name).join(", ")} alone`);
  const hasOrders = ordersRowsOf(only).length > 0;
  const hasWarmOrders = only.includes(WARM_ORDERS);
  if (values["warm-up"] !== undefined && values.hold !== undefined) throw usageFailure("--hold has no --warm-up");
  if (values.step !== undefined && (!(hasOrders || hasWarmOrders) || values.hold !== undefined))
    throw usageFailure("--step is for the steps of orders");
  const steps = Object.keys(hasWarmOrders ? WARM_STEPS : STEPS);
  const wanted = values.step?.map((name) => choiceOf(name, { name: "--step", allowed: steps, fallback: name }));
  const empty = against === undefined ? undefined : ordersRowsOf(only).find((row) => rowOf(row, wanted).figures.length === 0);
  if (empty !== undefined) throw usageFailure(`--step: the row ${empty.name} has a figure for none of these steps`);
  if (values.hold !== undefined && (against !== undefined || only.join() !== ORDERS_BENCH.name))
    throw usageFailure("--hold needs --only orders, and no --against");
  if (values.minutes !== undefined && (values.hold === undefined || values.seconds !== undefined))
    throw usageFailure("--minutes needs --hold, and no --seconds");
  const hasPages = only.includes(PAGES_BENCH.name) || (only.length === 0 && against === undefined);
  if (values.pages !== undefined && !hasPages) throw usageFailure("--pages is for the part pages");
  if (hasPages && against !== undefined && (only.length > 1 || values.pairs !== undefined))
    throw usageFailure("with --against, --only pages takes no other part and no --pairs");
  const secondsOr = (fallback: number): number => integerOf(values.seconds, { name: "--seconds", min: 1, max: SECONDS_MAX, fallback });
  const heldSeconds = secondsOr(60 * integerOf(values.minutes, MINUTES));
  const warm = { seconds: secondsOr(STEP_SECONDS), warmUpMsMax: 1_000 * integerOf(values["warm-up"], WARM_UP), wanted };
  return {
    only,
    warm,
    installed: {
      seconds: secondsOr(INSTALLED_SECONDS),
      warmUpMsMax: 1_000 * integerOf(values["warm-up"], { ...WARM_UP, fallback: INSTALLED_WARM_UP_SECONDS }),
    },
    orders: hasOrders ? warm : undefined,
    hold: values.hold === undefined ? undefined : { perSecond: integerOf(values.hold, HOLD), seconds: heldSeconds },
    validators: (values.validators ?? [undefined]).map((text) => integerOf(text, VALIDATORS)),
    pages: hasPages ? { pages: integerOf(values.pages, PAGES), seconds: secondsOr(STEP_SECONDS) } : undefined,
    against,
    cpuOrders,
    cache: userPath(values.cache),
    pairs: integerOf(values.pairs, { name: "--pairs", min: 1, max: PAIRS_MAX, fallback: PAIRS }),
    seconds: secondsOr(SECONDS),
    json: values.json === true,
  };
}

/** Progress and advice go to standard error: standard output is for the report. */
function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

await runCommand({ name: "bench", run: main });
