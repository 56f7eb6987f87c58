/** The simulator's command line. Every usage error says what is allowed. */

import type { KeepChoice } from "../chaos/kept/option.ts";
import { MODULE_OPTIONS, type ModuleOptions, moduleOptionsOf } from "../chaos/modules/choice_options.ts";
import { INCONCLUSIVE_OPTION, type InconclusiveChoice } from "../chaos/verdict/verdict.ts";
import type { SignatureTier } from "../chaos/workload/fixture.ts";
import { durationOf } from "../command/duration.ts";
import { CommandFailure } from "../command/failure.ts";
import { helpOf, integerOf, readOptions } from "../command/options.ts";
import { CORES_VARIABLE, ownCores } from "../node/threads/count.ts";
import { LATEST_REVISION } from "../types/revisions.ts";
import { PROFIT_OPTIONS, type ProfitOptions, profitOptionsOf } from "./profit/options.ts";
import { mergeRanges, type SeedRange } from "./seed_ranges.ts";
import { SPEED_OPTIONS, type SpeedOptions, speedOptionsOf } from "./speed/options.ts";

export interface SimulateOptions extends ModuleOptions, InconclusiveChoice, KeepChoice {
  /** With `lastsMs`, further seeds follow until the time is over. */
  readonly seedRanges: readonly SeedRange[];
  /** The lowest and the highest seed of those ranges. */
  readonly first: number;
  readonly last: number;
  /** Names or files. */
  readonly scenarios: readonly string[];
  /** Without `--seed` or `--seeds`, a scenario runs once, with its own seed. */
  readonly namesSeeds: boolean;
  /** The most threads that run seeds. */
  readonly cores: number;
  /** The name of a scripted scenario (`--story`), or "all". */
  readonly story: string | undefined;
  /** Seeds of the family whose validator sets change. */
  readonly epochs: boolean;
  /** Some validators of each seed have a remote signer and a standby. */
  readonly signers: boolean;
  /** Seeds of the family that checks what moves a signer's lease. */
  readonly leases: boolean;
  /** Seeds of the family that checks speed under attack. */
  readonly attacks: boolean;
  /** Seeds of the family that combines modules. */
  readonly combined: boolean;
  readonly hasConsensus: boolean;
  /** The runs fail unless every operation succeeds in one of them. */
  readonly everyOperation: boolean;
  /** Set for `--costs`. */
  readonly costs: { readonly revision: number } | undefined;
  /** Set for `--profit`. */
  readonly profit: ProfitOptions | undefined;
  /** Set for `--search` and `--strategies`. */
  readonly speed: SpeedOptions | undefined;
  /** With "standard", a scenario keeps what it says itself. */
  readonly finality: "standard" | "fast";
  readonly signatures: SignatureTier;
  readonly shrink: boolean;
  readonly lastsMs: number | undefined;
  readonly json: boolean;
  readonly reportFile: string | undefined;
  readonly junitFile: string | undefined;
  readonly keepGoing: boolean;
}

export type ParsedSimulateOptions = { readonly type: "help" } | { readonly type: "run"; readonly options: SimulateOptions };

export const SEED_MAX = 2 ** 32 - 1;
/** Each seed of `--clients` has its own period of simulated time (CT1), and order ids must hold its microseconds. */
export const CLIENT_SEED_MAX = 1_000_000;
const SWEEP_LENGTH = { name: "--minutes", plainUnit: "m", minMs: 1, maxMs: 7 * 86_400_000 } as const;
const SEEDS_DEFAULT = 100;
const CORES_MAX = 256;

export const SIMULATE_OPTIONS = {
  seed: { type: "string", value: "N", about: "run one seed, and print its scenario on one line" },
  seeds: {
    type: "string",
    multiple: true,
    value: "N[..M]",
    about: `run seeds 1 to N, or N to M; repeat it to add more (1 to ${SEEDS_DEFAULT})`,
  },
  scenario: {
    type: "string",
    multiple: true,
    value: "NAME|FILE",
    about: "run a built-in scenario, or a YAML or JSON file, with its own seed or with those given; repeat it to run several",
  },
  cores: { type: "string", value: "N", about: `run seeds on at most so many cores (${CORES_VARIABLE}, or all)` },
  story: {
    type: "string",
    value: "NAME",
    about: "run a scripted scenario of validator set changes or fast finality instead of seeds, or all of them",
  },
  epochs: { type: "boolean", about: "use seeds in which validators join, leave and rotate keys during the faults" },
  signers: { type: "boolean", about: "give some validators of each seed a remote signer and a standby node, with faults of their own" },
  leases: { type: "boolean", about: "use seeds in which the listed causes must move a signer's lease in time, and no other fault may" },
  attacks: { type: "boolean", about: "use seeds in which a random attack on a healthy chain must leave half of its speed" },
  combined: { type: "boolean", about: "use seeds with random sets of modules, often all, beside ledgers that are restored from snapshots" },
  "no-consensus": { type: "boolean", about: "with --combined: run each chain on one ledger, without validators and faults" },
  "every-operation": { type: "boolean", about: "with --combined: fail unless every operation of every module succeeds once" },
  clients: {
    type: "boolean",
    about: "run the SDK, the site's ticket, CCXT and the gateways against real nodes, and check what they report",
  },
  costs: { type: "boolean", about: "check that gas covers each operation's time, and that no table is cheap to fill" },
  finality: { type: "string", value: "standard|fast", about: "fast switches fast finality on in every seed or scenario (standard)" },
  ...MODULE_OPTIONS,
  ...SPEED_OPTIONS,
  ...PROFIT_OPTIONS,
  bls: { type: "boolean", about: "use real signatures, encryption and codecs instead of fast test doubles" },
  shrink: { type: "boolean", about: "reduce a failure to a minimal scenario file, or to a few operations of an application" },
  keep: { type: "boolean", about: "keep the scenario and the trace of the last run, as a failed run does" },
  minutes: { type: "string", value: "T", about: "run further seeds for this long, such as 30s or 2h; a plain number is minutes" },
  "keep-going": { type: "boolean", about: "do not stop at the first failure" },
  ...INCONCLUSIVE_OPTION,
  report: { type: "string", value: "FILE", about: "write the last run, or the failing one, as an HTML page" },
  junit: { type: "string", value: "FILE", about: "write the results as JUnit XML" },
  json: { type: "boolean", about: "events as JSON lines on stdout, the summary last; text for people on stderr" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

export const SIMULATE_USAGE = helpOf(SIMULATE_OPTIONS, {
  usage: "sealstone simulate [options]",
  about:
    "Runs whole clusters in simulated time under seeded faults and Byzantine validators, and checks every invariant. The same seed gives the same run.",
  examples: [
    "sealstone simulate --seeds 1000                     # a failure prints its replay command",
    "sealstone simulate --seed 7 --report run.html       # one run as a page",
    "sealstone simulate --clients --seeds 20             # is a client told what the chain did?",
    "sealstone simulate --scenario my.yaml --seeds 1000 --shrink",
    "sealstone simulate --search --minutes 5 > worst.yaml",
    "sealstone simulate --profit --minutes 5             # a trader searches for gains at others' cost",
    "sealstone simulate --application names.ts --seeds 20",
    "sealstone simulate --application names.ts --costs   # the gas and rows to declare",
  ],
  notes:
    "Exit codes: 0 all passed, 1 usage, 2 environment, 125 inconclusive, 127 the machine crashed, 128 no progress or a finding of --costs, 129 safety.",
});

/** Throws CommandFailure "usage". */
export function parseSimulateOptions(args: readonly string[]): ParsedSimulateOptions {
  const values = readOptions(args, SIMULATE_OPTIONS, { hasVerdict: true });
  if (values.help === true) return { type: "help" };
  checkClients(values);
  const costs = costsOf(values);
  const profit = profitOptionsOf(values);
  const speed = (costs ?? profit) === undefined ? speedOptionsOf(values) : undefined;
  if ([values.seed, values.seeds, values.story].filter((value) => value !== undefined).length > 1)
    throw usage("--seed, --seeds and --story exclude each other; give one of them");
  if (values.scenario !== undefined && values.story !== undefined)
    throw usage("--scenario and --story exclude each other; give one of them");
  if (speed !== undefined && (values.scenario ?? []).length > 1) throw usage("--search begins with one scenario: give --scenario once");
  if (speed === undefined && values.scenario !== undefined && values.minutes !== undefined)
    throw usage("--minutes goes on with further seeds, so it does not go with --scenario");
  if (values.epochs === true && (values.scenario ?? values.story) !== undefined)
    throw usage("--epochs chooses a family of seeds, so it does not go with --scenario or --story");
  if (values.attacks === true && (values.scenario ?? values.story ?? values.epochs) !== undefined)
    throw usage("--attacks chooses a family of seeds, so it does not go with --scenario, --story or --epochs");
  if (values.story !== undefined && (values.application ?? values.module) !== undefined)
    throw usage("--application and --module go with seeds or --scenario, not with --story");
  checkStory(values);
  checkBuilder(values);
  checkCombined(values);
  checkSigners(values);
  checkLeases(values);
  const { finality = "standard" } = values;
  if (finality !== "standard" && finality !== "fast") throw usage(`--finality takes standard or fast, not "${finality}"`);
  if (values.story !== undefined && finality === "fast") throw usage("--finality goes with seeds or --scenario, not with --story");
  const seeds = seedsOf(values.seed, values.seeds ?? (profit && ["3"]));
  if (values.clients === true && seeds.last > CLIENT_SEED_MAX) throw usage(`--clients has seeds up to ${CLIENT_SEED_MAX}`);
  return {
    type: "run",
    options: {
      ...moduleOptionsOf(values),
      ...seeds,
      scenarios: values.scenario ?? [],
      namesSeeds: (values.seed ?? values.seeds) !== undefined,
      cores: integerOf(values.cores, { name: "--cores", min: 1, max: CORES_MAX, fallback: Math.min(CORES_MAX, ownCores()) }),
      story: values.story,
      epochs: values.epochs === true,
      signers: values.signers === true,
      leases: values.leases === true,
      attacks: values.attacks === true,
      combined: values.combined === true,
      hasConsensus: values["no-consensus"] !== true,
      everyOperation: values["every-operation"] === true,
      costs,
      profit,
      speed,
      finality,
      signatures: values.bls === true ? "bls" : "fast",
      shrink: values.shrink === true,
      lastsMs: values.minutes === undefined ? undefined : durationOf(values.minutes, SWEEP_LENGTH),
      json: values.json === true,
      reportFile: values.report,
      junitFile: values.junit,
      ...(values["allow-inconclusive"] === true && { allowsInconclusive: true }),
      ...(values.keep === true && { keep: true }),
      keepGoing: values["keep-going"] === true,
    },
  };
}

function costsOf(values: { readonly costs?: boolean | undefined; readonly revision?: string | undefined }): SimulateOptions["costs"] {
  if (values.costs !== true) return undefined;
  const other = Object.keys(values).find((name) => !["costs", "revision", "module", "application", "json"].includes(name));
  if (other !== undefined) throw usage(`--costs chooses its own runs, so it does not go with --${other}`);
  return { revision: integerOf(values.revision, { name: "--revision", min: 0, max: LATEST_REVISION, fallback: LATEST_REVISION }) };
}

function checkClients(values: Readonly<Record<string, unknown>>): void {
  const allowed = ["clients", "seed", "seeds", "minutes", "keep", "keep-going", "allow-inconclusive", "junit", "json"];
  const other = Object.keys(values).find((name) => !allowed.includes(name));
  if (values.clients === true && other !== undefined) throw usage(`--clients chooses its own runs, so it does not go with --${other}`);
}

function checkBuilder(values: Readonly<Record<string, unknown>>): void {
  const other = ["story", "costs", "profit", "strategies", "search", "attacks", "no-consensus"].find((name) => values[name] !== undefined);
  if (values.builder !== undefined && other !== undefined) throw usage(`--builder goes with seeds or --scenario, not with --${other}`);
}

function checkStory(values: Readonly<Record<string, unknown>>): void {
  const other = ["bls", "shrink", "minutes", "report", "junit", "json", "keep", "cores"].find((name) => values[name] !== undefined);
  if (values.story !== undefined && other !== undefined) throw usage(`--${other} goes with seeds or --scenario, not with --story`);
}

function checkCombined(values: Readonly<Record<string, unknown>>): void {
  const firstOf = (...names: readonly string[]): string | undefined => names.find((name) => values[name] !== undefined);
  const [family, detail] = [
    firstOf("scenario", "story", "epochs", "attacks", "search", "strategies"),
    firstOf("no-consensus", "every-operation"),
  ];
  if (values.combined === true && family !== undefined)
    throw usage(`--combined chooses a family of seeds, so it does not go with --${family}`);
  if (values.combined !== true && detail !== undefined) throw usage(`--${detail} goes only with --combined`);
  const ofCluster = firstOf("report", "shrink", "finality");
  if (values["no-consensus"] === true && ofCluster !== undefined)
    throw usage(`--${ofCluster} needs validators, so it does not go with --no-consensus`);
}

function checkSigners(values: Readonly<Record<string, unknown>>): void {
  const other = ["scenario", "story", "attacks", "no-consensus", "search", "strategies", "profit"].find(
    (name) => values[name] !== undefined,
  );
  if (values.signers === true && other !== undefined)
    throw usage(`--signers changes the clusters of seeds, so it does not go with --${other}`);
}

function checkLeases(values: Readonly<Record<string, unknown>>): void {
  const ofSweeps = ["seed", "seeds", "minutes", "cores", "keep", "keep-going", "allow-inconclusive", "shrink", "report", "junit", "json"];
  const other = Object.keys(values).find((name) => !["leases", "bls", ...ofSweeps].includes(name));
  if (values.leases === true && other !== undefined) throw usage(`--leases chooses its own runs, so it does not go with --${other}`);
}

function seedsOf(
  seed: string | undefined,
  seeds: readonly string[] = [`${SEEDS_DEFAULT}`],
): Pick<SimulateOptions, "seedRanges" | "first" | "last"> {
  const only = seed === undefined ? undefined : seedOf(seed, "--seed");
  const seedRanges = only === undefined ? mergeRanges(seeds.map(rangeOf)) : [{ first: only, last: only }];
  return { seedRanges, first: Math.min(...seedRanges.map(({ first }) => first)), last: Math.max(...seedRanges.map(({ last }) => last)) };
}

function rangeOf(seeds: string): SeedRange {
  const range = /^(\d+)\.\.(\d+)$/.exec(seeds);
  if (range === null) {
    const count = seedOf(seeds, "--seeds");
    if (count === 0) throw usage("--seeds 0 runs nothing: give a number from 1 on, or a range such as 5..9");
    return { first: 1, last: count };
  }
  const first = seedOf(range[1] ?? "", "--seeds");
  const last = seedOf(range[2] ?? "", "--seeds");
  if (last < first) throw usage(`--seeds ${seeds} is empty: the second number must not be below the first`);
  return { first, last };
}

function seedOf(text: string, option: string): number {
  const seed = Number(text);
  if (!/^\d+$/.test(text) || seed > SEED_MAX) throw usage(`${option} takes a whole number from 0 to ${SEED_MAX}, not "${text}"`);
  return seed;
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", `${message}\n(--help lists the options)`);
