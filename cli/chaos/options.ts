/** The command line of `sealstone chaos`. Every error message says what is allowed. */

import type { KeepChoice } from "../../chaos/kept/option.ts";
import type { LoadedChoice } from "../../chaos/modules/choice.ts";
import { MODULE_OPTIONS, type ModuleOptions, moduleOptionsOf } from "../../chaos/modules/choice_options.ts";
import { INCONCLUSIVE_OPTION, type InconclusiveChoice } from "../../chaos/verdict/verdict.ts";
import { durationOf } from "../../command/duration.ts";
import { CommandFailure } from "../../command/failure.ts";
import { FINALITY_OPTION, type FinalityChoice, finalityChoiceOf } from "../../command/finality_option.ts";
import { choiceOf, helpOf, integerOf, type OptionValues, readOptions, TEXT_OPTION } from "../../command/options.ts";
import { chooseFormat } from "../../command/result.ts";
import { REVISION_OPTION, type RevisionChoice, revisionChoiceOf } from "../../command/revision_option.ts";
import type { RuntimeChoice } from "../../command/runtimes.ts";
import type { TestnetModule } from "../../testnet/modules/module_testnet.ts";
import { REGIONS_OPTION, type RegionsChoice, regionsOf } from "../../testnet/options/regions.ts";
import type { CustomFaults } from "../../testnet/scenarios/custom_faults.ts";
import type { ClientSuite } from "../../testnet/scenarios/recorded/suite.ts";

const DRIVERS = ["process", "simulated"] as const;
export type DriverName = (typeof DRIVERS)[number];

export interface ChaosOptions extends KeepChoice, InconclusiveChoice, ModuleOptions, FinalityChoice, RevisionChoice, RegionsChoice {
  /** Names or files. */
  readonly scenarios: readonly string[];
  /** Undefined if each scenario runs once, on its own cluster. */
  readonly soak: { readonly lastsMs: number; readonly validators: number } | undefined;
  readonly driver: DriverName;
  /** KN1: each validator has a network namespace and a file system of its own. */
  readonly isKernel?: true;
  /** The checkout of an older release. */
  readonly checkout: string | undefined;
  /** Overrides the scenario's seed. */
  readonly seed: number | undefined;
  readonly runtime: RuntimeChoice;
  /** The command line has `--runtime`. */
  readonly namesRuntime?: true;
  readonly junitFile: string | undefined;
  readonly reportFile: string | undefined;
  readonly historyFile?: string;
  readonly json: boolean;
}

/** What the command line asks for, with the loaded module list. */
export type ChaosRunOptions = ChaosOptions &
  LoadedChoice & {
    /** The clients and checkers of `runScenario`. */
    readonly suite?: ClientSuite | undefined;
    readonly customFaults?: CustomFaults | undefined;
    /** Called only for a scenario with several clusters, or with the workload of modules. */
    readonly loadTestnetModules?: () => Promise<readonly TestnetModule[]>;
  };

export type ParsedChaosOptions =
  | { readonly type: "help" }
  | { readonly type: "list"; readonly json: boolean; readonly all: boolean }
  | { readonly type: "schema" }
  | { readonly type: "run" | "check"; readonly options: ChaosOptions };

const SEED_MAX = 2 ** 32 - 1;
const SOAK_LENGTH = { name: "--minutes", plainUnit: "m", minMs: 60_000, maxMs: 3_600_000 } as const;
/** More real processes than this overload one machine. */
const SOAK_VALIDATORS_MAX = 16;

export const CHAOS_OPTIONS = {
  list: { type: "boolean", about: "show ten built-in scenarios to start with; a pipe or --json gets all of them" },
  text: { ...TEXT_OPTION, about: `with --list: ${TEXT_OPTION.about}` },
  all: { type: "boolean", about: "with --list: show every built-in scenario, grouped by the drivers that run it" },
  schema: { type: "boolean", about: "print the JSON Schema of scenario files, for completion and validation in editors" },
  scenario: {
    type: "string",
    multiple: true,
    value: "NAME|FILE",
    about: "a built-in scenario, or a YAML or JSON file; repeat it to run several",
  },
  check: { type: "boolean", about: "run nothing, but check that each scenario is valid and that the driver can run it" },
  soak: {
    type: "boolean",
    about:
      "keep one cluster under one fault after another, drawn from the seed or taken from --scenario; Ctrl-C ends the faults and checks the run",
  },
  minutes: { type: "string", value: "T", about: "the length of a soak test, such as 90s or 1h; a plain number is minutes (30m)" },
  validators: { type: "string", value: "N", about: "the number of validators in a soak test with drawn faults (4)" },
  driver: {
    type: "string",
    value: "process|simulated",
    about: "run real validators on this machine, or simulated ones in simulated time (process)",
  },
  kernel: {
    type: "boolean",
    about: "give each real validator a network namespace and a file system, and let the kernel make the faults; needs Linux and root",
  },
  ...MODULE_OPTIONS,
  ...REGIONS_OPTION,
  finality: { ...FINALITY_OPTION.finality, about: "fast switches fast finality on in every scenario (standard: as the scenario says)" },
  revision: { ...REVISION_OPTION.revision, about: "the revision that every chain begins with (as the scenario says, or else the latest)" },
  from: { type: "string", value: "DIR", about: "for release_upgrade: a checkout of the older release, with its packages installed" },
  seed: { type: "string", value: "N", about: "override the scenario's seed" },
  runtime: { type: "string", value: "node|deno|mixed", about: "the runtime of real validators (that of this command)" },
  ...INCONCLUSIVE_OPTION,
  keep: { type: "boolean", about: "keep the logs, stores and trace of a run that passes, as a failed run does" },
  report: { type: "string", value: "FILE.html", about: "write an HTML report with the verdict and a timeline" },
  history: { type: "string", value: "FILE.edn", about: "write the history of a scenario with workload.consistency in Jepsen's format" },
  junit: { type: "string", value: "FILE", about: "write the results as JUnit XML" },
  json: { type: "boolean", about: "events as JSON lines on stdout, the summary last; text for people on stderr" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

export const CHAOS_USAGE = helpOf(CHAOS_OPTIONS, {
  usage: "sealstone chaos --scenario NAME|FILE [options]",
  about: "Starts a cluster, injects the faults of a scenario, heals them, and checks safety and liveness.",
  examples: [
    "sealstone chaos --list",
    "sealstone chaos --scenario halves --report run.html",
    "sealstone chaos --scenario halves --application names.ts",
    "sealstone chaos --scenario my.yaml --check",
    "sealstone chaos --soak --minutes 10m --seed 7",
    "sealstone chaos --schema > scenario.schema.json",
  ],
  notes:
    "A scenario that needs the simulator is refused before any process starts, with exit code 1.\n\n" +
    "Exit codes: 0 all passed, 1 usage, 2 environment, 125 inconclusive, 127 a validator crashed, 128 no progress, 129 validators disagree.",
});
type Values = OptionValues<typeof CHAOS_OPTIONS>;

/** Throws CommandFailure "usage". */
export function parseChaosOptions(args: readonly string[], ownRuntime: "node" | "deno"): ParsedChaosOptions {
  const values = readOptions(args, CHAOS_OPTIONS, { hasVerdict: true });
  if (values.help === true) return { type: "help" };
  chooseFormat(values);
  const json = values.json === true;
  const { scenario: scenarios = [] } = values;
  requireAlone(values);
  if (values.kernel === true && (values.list === true || values.schema === true || values.driver === "simulated"))
    throw usage("--kernel goes with a run on real processes: not with --list, --schema or --driver simulated");
  if (values.schema === true) return { type: "schema" };
  if (values.list === true) return { type: "list", json, all: values.all === true };
  if (values.all === true) throw usage("--all goes with --list");
  const soak = soakOf(values);
  if (scenarios.length === 0 && soak === undefined) throw usage("--scenario is needed: give a file, or a name that --list shows");
  const driver = choiceOf(values.driver, { name: "--driver", allowed: DRIVERS, fallback: "process" });
  if (driver === "simulated" && values.runtime !== undefined) throw usage("--runtime goes with --driver process");
  const runtime = choiceOf(values.runtime, { name: "--runtime", allowed: ["node", "deno", "mixed"], fallback: ownRuntime });
  if (values.from !== undefined && (values.application ?? values.module) !== undefined)
    throw usage("--application and --module do not go with --from: the older release cannot run them");
  const revision = revisionChoiceOf(values);
  const chosen = {
    ...moduleOptionsOf(values),
    ...finalityChoiceOf(values),
    ...revision,
    ...(values.runtime !== undefined && { namesRuntime: true as const }),
    ...regionsOf(values),
    ...(values.kernel === true && { isKernel: true as const }),
    ...(values.keep === true && { keep: true }),
    ...(values["allow-inconclusive"] === true && { allowsInconclusive: true }),
    ...(values.history !== undefined && { historyFile: values.history }),
    junitFile: values.junit,
    reportFile: values.report,
  };
  const type = values.check === true ? "check" : "run";
  return { type, options: { scenarios, soak, driver, checkout: values.from, seed: seedOf(values.seed), runtime, ...chosen, json } };
}

/** `--schema` and `--list` run nothing, so they refuse the options of a run. `--kernel` has its own message. */
function requireAlone(values: Values): void {
  const others = (allowed: readonly string[]): readonly string[] =>
    Object.entries(values).flatMap(([name, value]) => (value === undefined || [...allowed, "json", "kernel"].includes(name) ? [] : name));
  if (values.schema === true && others(["schema"]).length > 0) throw usage("--schema only prints the schema: give it alone");
  const [other] = others(["list", "all", "text"]);
  if (values.list === true && other !== undefined) throw usage(`--list and --${other} exclude each other`);
}

function soakOf({ soak, minutes, validators, scenario }: Values): ChaosOptions["soak"] {
  if (soak !== true) {
    for (const [name, value] of Object.entries({ minutes, validators })) if (value !== undefined) throw usage(`--${name} goes with --soak`);
    return undefined;
  }
  if (scenario !== undefined && validators !== undefined)
    throw usage("--validators goes with drawn faults: a scenario says how many there are");
  return {
    lastsMs: durationOf(minutes ?? "30m", SOAK_LENGTH),
    validators: integerOf(validators, { name: "--validators", min: 2, max: SOAK_VALIDATORS_MAX, fallback: 4 }),
  };
}

function seedOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const seed = /^\d{1,10}$/.test(text) ? Number(text) : Number.NaN;
  if (seed <= SEED_MAX) return seed;
  throw usage(`--seed takes a whole number from 0 to ${SEED_MAX}, not ${JSON.stringify(text)}`);
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
