/** The command line of Twins. Every usage error says what is allowed; nothing is guessed. */

import { CommandFailure } from "../../command/failure.ts";
import { helpOf, integerOf, type OptionValues, readOptions } from "../../command/options.ts";
import type { TwinsMode } from "./scenario.ts";
import { INSTANCES_MAX, type SpaceShape } from "./space.ts";

/** sample: so many scenarios in an order that the seed decides, each at most once. exhaustive: all of them. index: the one of this
 *  number. */
export type TwinsPlan =
  | { readonly type: "sample"; readonly scenarios: number; readonly seed: number }
  | { readonly type: "exhaustive" }
  | { readonly type: "index"; readonly index: bigint };

export type TwinsOptions = { readonly json: boolean } & (
  | { readonly type: "space"; readonly shape: SpaceShape; readonly plan: TwinsPlan }
  | { readonly type: "file"; readonly path: string }
);

export type ParsedTwinsOptions = { readonly type: "help" } | { readonly type: "run"; readonly options: TwinsOptions };

const VALIDATORS_MAX = 8;
const ROUNDS_MAX = 16;
const SCENARIOS_MAX = 1_000_000_000;
const SEED_MAX = 2 ** 32 - 1;
const DEFAULTS = { validators: 4, twins: 1, rounds: 4, phases: 2, scenarios: 10_000, seed: 1 } as const;

const OPTIONS = {
  validators: {
    type: "string",
    value: "N",
    about: `validators of equal weight, 1 to ${VALIDATORS_MAX} (${DEFAULTS.validators}); with the twins at most ${INSTANCES_MAX} instances`,
  },
  twins: {
    type: "string",
    value: "K",
    about: `how many of them run twice, 0 to the number of validators (${DEFAULTS.twins}); from a third on agreement must break`,
  },
  rounds: { type: "string", value: "R", about: `rounds before the network heals, 1 to ${ROUNDS_MAX} (${DEFAULTS.rounds})` },
  phases: {
    type: "string",
    value: "1|2",
    about: `partitions per round: 2 gives commit votes and timeouts their own (${DEFAULTS.phases})`,
  },
  boundary: {
    type: "string",
    value: "H",
    about: `the epoch ends at this height or soon after, 1 to ${ROUNDS_MAX}, and a newcomer takes the last validator's place (none)`,
  },
  finality: { type: "string", value: "standard|fast", about: "fast: blocks have a transaction, and get fast votes and keeps (standard)" },
  silent: { type: "boolean", about: "the twins stay cut off when the network heals" },
  sealed: { type: "boolean", about: "blocks are final before their commit votes are checked, and the release of shares is checked" },
  picked: {
    type: "boolean",
    about: "rounds from a short list that is made for --boundary, with 4 validators and 1 twin, or else for --finality fast",
  },
  scenarios: {
    type: "string",
    value: "N",
    about: `so many scenarios, drawn uniformly without repetition, 1 to ${SCENARIOS_MAX} (${DEFAULTS.scenarios})`,
  },
  seed: { type: "string", value: "S", about: `decides which, 0 to ${SEED_MAX} (${DEFAULTS.seed})` },
  exhaustive: { type: "boolean", about: "all scenarios" },
  index: { type: "string", value: "I", about: "only the scenario of this number, 0 to their number less one" },
  scenario: { type: "string", value: "FILE", about: "only the scenario of this JSON or YAML file" },
  json: { type: "boolean", about: "a summary as one JSON line on stdout, last; text for people on stderr" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

export const TWINS_USAGE = helpOf(OPTIONS, {
  usage: "npm run twins -- [options]        (with Deno: deno task twins [options])",
  about:
    "Runs validators of which some run twice under one key, through every way to split the network and to choose leaders, one per round; then heals the network.",
  examples: [
    "npm run twins -- --rounds 4 --scenarios 5000",
    "npm run twins -- --rounds 2 --phases 1 --exhaustive",
    "npm run twins -- --boundary 1 --picked               # from one validator set to the next",
    "npm run twins -- --finality fast --picked --silent   # fast votes and keeps",
    "npm run twins -- --index 8151                        # one scenario again",
  ],
  notes: "Exit codes: 0 ok, 1 usage, 2 environment, 127 an instance crashed, 128 no progress after the heal, 129 a safety violation.",
});

/** Reads the arguments after the script's name. Throws CommandFailure "usage". */
export function parseTwinsOptions(args: readonly string[]): ParsedTwinsOptions {
  const values = readOptions(args, OPTIONS, { hasVerdict: true });
  if (values.help === true) return { type: "help" };
  const json = values.json === true;
  if (values.scenario !== undefined) {
    if (values.scenario === "") throw new CommandFailure("usage", "--scenario needs the name of a file");
    refuseOthers("--scenario", values, ["scenario", "json"]);
    return { type: "run", options: { type: "file", path: values.scenario, json } };
  }
  const options: TwinsOptions = { type: "space", shape: { ...modeOf(values), ...shapeOf(values) }, plan: planOf(values), json };
  return { type: "run", options };
}

function modeOf({ finality = "standard", silent, sealed }: Values): TwinsMode {
  if (finality !== "standard" && finality !== "fast")
    throw new CommandFailure("usage", `--finality must be standard or fast, not ${JSON.stringify(finality)}`);
  return { ...(finality === "fast" && { finality }), ...(silent === true && { silent }), ...(sealed === true && { sealed }) };
}

function shapeOf(values: Values): SpaceShape {
  const validators = integerOf(values.validators, { name: "--validators", min: 1, max: VALIDATORS_MAX, fallback: DEFAULTS.validators });
  const twins = integerOf(values.twins, { name: "--twins", min: 0, max: validators, fallback: DEFAULTS.twins });
  const rounds = integerOf(values.rounds, { name: "--rounds", min: 1, max: ROUNDS_MAX, fallback: DEFAULTS.rounds });
  const phases = integerOf(values.phases, { name: "--phases", min: 1, max: 2, fallback: DEFAULTS.phases }) === 1 ? 1 : 2;
  if (values.silent === true && 3 * twins >= validators)
    throw new CommandFailure("usage", "--silent needs a quorum of validators that run once; lower --twins");
  if (values.picked === true && values.boundary === undefined) {
    if (values.finality !== "fast" || values.phases !== undefined)
      throw new CommandFailure("usage", "--picked needs --boundary or --finality fast, and leaves nothing to choose for --phases");
    return { validators, twins, rounds, phases, isPicked: true };
  }
  if (validators + twins > INSTANCES_MAX) {
    const asked = `--validators ${validators} with --twins ${twins}`;
    throw new CommandFailure("usage", `${asked} are ${validators + twins} instances; at most ${INSTANCES_MAX} can be enumerated`);
  }
  if (values.picked === true && (values.validators ?? values.twins ?? values.phases) !== undefined)
    throw new CommandFailure("usage", "--picked with --boundary leaves nothing to choose for --validators, --twins and --phases");
  if (values.boundary === undefined) return { validators, twins, rounds, phases };
  const boundary = integerOf(values.boundary, { name: "--boundary", min: 1, max: ROUNDS_MAX, fallback: 1 });
  if (twins === validators)
    throw new CommandFailure("usage", "--boundary needs a validator that runs once, to leave the set; lower --twins");
  if (validators + twins === INSTANCES_MAX)
    throw new CommandFailure(
      "usage",
      `--boundary adds a newcomer to ${INSTANCES_MAX} instances; at most ${INSTANCES_MAX} can be enumerated`,
    );
  return { validators, twins, rounds, phases, boundary, ...(values.picked === true ? { isPicked: true } : {}) };
}

const SHAPE_OPTIONS = ["validators", "twins", "rounds", "phases", "boundary", "picked", "finality", "silent", "sealed"] as const;

function planOf(values: Values): TwinsPlan {
  if (values.exhaustive === true) {
    refuseOthers("--exhaustive", values, ["exhaustive", ...SHAPE_OPTIONS, "json"]);
    return { type: "exhaustive" };
  }
  if (values.index !== undefined) {
    refuseOthers("--index", values, ["index", ...SHAPE_OPTIONS, "json"]);
    if (!/^\d{1,60}$/.test(values.index)) {
      throw new CommandFailure("usage", `--index must be a whole number, not ${JSON.stringify(values.index)}`);
    }
    return { type: "index", index: BigInt(values.index) };
  }
  return {
    type: "sample",
    scenarios: integerOf(values.scenarios, { name: "--scenarios", min: 1, max: SCENARIOS_MAX, fallback: DEFAULTS.scenarios }),
    seed: integerOf(values.seed, { name: "--seed", min: 0, max: SEED_MAX, fallback: DEFAULTS.seed }),
  };
}

type Values = OptionValues<typeof OPTIONS>;

function refuseOthers(name: string, values: Values, allowed: readonly (keyof Values)[]): void {
  const others = (Object.keys(values) as (keyof Values)[]).filter((key) => !allowed.includes(key));
  if (others.length === 0) return;
  throw new CommandFailure("usage", `${name} leaves nothing to choose for --${others.sort().join(", --")}; leave one or the other out`);
}
