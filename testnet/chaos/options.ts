/** The command line of `npm run chaos`. Every error message says what is allowed. */

import { CommandFailure } from "../../node/command/failure.ts";
import { choiceOf, helpOf, integerOf, type OptionValues, readOptions } from "../../node/command/options.ts";
import type { RuntimeChoice } from "../../node/command/runtimes.ts";
import type { LoadedChoice } from "../../simulator/modules/choice.ts";
import { MODULE_OPTIONS, type ModuleOptions, moduleOptionsOf } from "../../simulator/modules/choice_options.ts";

export const DRIVERS = ["process", "simulated"] as const;
export type DriverName = (typeof DRIVERS)[number];

export interface ChaosOptions extends ModuleOptions {
  /** Names or files. */
  readonly scenarios: readonly string[];
  /** Undefined if each scenario runs once, on its own cluster. */
  readonly soak: { readonly minutes: number; readonly validators: number } | undefined;
  readonly driver: DriverName;
  /** The checkout of an older release. */
  readonly checkout: string | undefined;
  /** Overrides the scenario's seed. */
  readonly seed: number | undefined;
  readonly runtime: RuntimeChoice;
  readonly junitFile: string | undefined;
  readonly reportFile: string | undefined;
  readonly json: boolean;
}

/** What the command line asks for, with the loaded module list. */
export type ChaosRunOptions = ChaosOptions & LoadedChoice;

export type ParsedChaosOptions =
  | { readonly type: "help" }
  | { readonly type: "list"; readonly json: boolean }
  | { readonly type: "run"; readonly options: ChaosOptions };

const SEED_MAX = 2 ** 32 - 1;
const SOAK_MINUTES_MAX = 60;
/** More real processes than this overload one machine. */
const SOAK_VALIDATORS_MAX = 16;

export const CHAOS_OPTIONS = {
  list: { type: "boolean", about: "all scenarios by name, what each proves, and which drivers run it" },
  scenario: {
    type: "string",
    multiple: true,
    value: "NAME|FILE",
    about: "one of them, or a scenario file (simulator/scenario/README.md); more than once: one after the other",
  },
  soak: {
    type: "boolean",
    about:
      "one cluster for --minutes, and one fault after the other, drawn from the seed; with --scenario: theirs, over and over. Ctrl-C ends the faults, and the run is checked",
  },
  minutes: { type: "string", value: "T", about: "of a soak (30)" },
  validators: { type: "string", value: "N", about: "of a soak with drawn faults (4)" },
  driver: {
    type: "string",
    value: "process|simulated",
    about: "real validators on this machine (process), or the simulator, in simulated time and with all its checks",
  },
  ...MODULE_OPTIONS,
  from: { type: "string", value: "DIR", about: "for release_upgrade: a checkout of the older release, with its packages installed" },
  seed: { type: "string", value: "N", about: "another seed than the scenario's own" },
  runtime: { type: "string", value: "node|deno|mixed", about: "what runs real validators (the runtime of this command)" },
  report: { type: "string", value: "FILE.html", about: "write a page that explains the run to people" },
  junit: { type: "string", value: "FILE", about: "write the results as JUnit XML" },
  json: { type: "boolean", about: "events as JSON lines on stdout, the summary last; text for people on stderr" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

export const CHAOS_USAGE = helpOf(CHAOS_OPTIONS, {
  usage: "npm run chaos -- --scenario NAME|FILE [options]        (with Deno: deno task chaos …)",
  about: "Breaks a cluster by a scenario, heals it, and checks its invariants.",
  examples: [
    "npm run chaos -- --scenario all_killed",
    "npm run chaos -- --scenario halves --report run.html",
    "npm run chaos -- --scenario halves --application names.ts",
    "npm run chaos -- --soak --minutes 10 --seed 7",
  ],
  notes:
    "What real processes cannot do yet is named before anything starts, with exit code 1.\n\n" +
    "Exit codes: 0 all passed, 1 usage, 2 environment, 127 a validator crashed, 128 no progress, 129 validators disagree.",
});
type Values = OptionValues<typeof CHAOS_OPTIONS>;

/** Throws CommandFailure "usage". */
export function parseChaosOptions(args: readonly string[], ownRuntime: "node" | "deno"): ParsedChaosOptions {
  const values = readOptions(args, CHAOS_OPTIONS);
  if (values.help === true) return { type: "help" };
  const json = values.json === true;
  const { scenario: scenarios = [] } = values;
  if (values.list === true) {
    if (scenarios.length > 0) throw usage("--list and --scenario exclude each other");
    return { type: "list", json };
  }
  const soak = soakOf(values);
  if (scenarios.length === 0 && soak === undefined) throw usage("--scenario is needed: --list names them all, and a file does as well");
  const driver = choiceOf(values.driver, { name: "--driver", allowed: DRIVERS, fallback: "process" });
  if (driver === "simulated" && values.runtime !== undefined) throw usage("--runtime goes with --driver process");
  const runtime = choiceOf(values.runtime, { name: "--runtime", allowed: ["node", "deno", "mixed"], fallback: ownRuntime });
  if (values.from !== undefined && (values.application ?? values.module) !== undefined)
    throw usage("--application and --module do not go with --from: the older release cannot run them");
  const files = { ...moduleOptionsOf(values), junitFile: values.junit, reportFile: values.report };
  return { type: "run", options: { scenarios, soak, driver, checkout: values.from, seed: seedOf(values.seed), runtime, ...files, json } };
}

function soakOf({ soak, minutes, validators, scenario }: Values): ChaosOptions["soak"] {
  if (soak !== true) {
    for (const [name, value] of Object.entries({ minutes, validators })) if (value !== undefined) throw usage(`--${name} goes with --soak`);
    return undefined;
  }
  if (scenario !== undefined && validators !== undefined)
    throw usage("--validators goes with drawn faults: a scenario says how many there are");
  return {
    minutes: integerOf(minutes, { name: "--minutes", min: 1, max: SOAK_MINUTES_MAX, fallback: 30 }),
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
