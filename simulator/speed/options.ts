/** The options of `simulate --search` and `simulate --strategies`. */

import { CommandFailure } from "../../command/failure.ts";
import { integerOf } from "../../command/options.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { PROFIT_RUNS_DEFAULT } from "../profit/options.ts";
import type { Setup } from "./setup.ts";

export interface SpeedOptions extends Pick<Setup, "validators" | "hasSealing" | "hasBuilders" | "revision"> {
  readonly mode: "search" | "strategies";
  readonly topologies: (typeof TOPOLOGIES)[number];
  /** Undefined if only processor time limits the search. */
  readonly runs: number | undefined;
}

const TOPOLOGIES = ["all", "near", "distant"] as const;
const RUNS_DEFAULT = 100;
const RUNS_MAX = 1_000_000;
const VALIDATORS_MAX = 16;

export const SPEED_OPTIONS = {
  search: { type: "boolean", about: "search for the attack that slows the chain most, and print it as a scenario file" },
  strategies: { type: "boolean", about: "measure how much each strategy of one faulty validator or client slows the chain" },
  runs: {
    type: "string",
    value: "N",
    about: `the budget of --search (${RUNS_DEFAULT}), or of each seed and goal of --profit (${PROFIT_RUNS_DEFAULT}); --minutes gives it in processor time`,
  },
  validators: { type: "string", value: "N", about: `of the chain of --search or --strategies, 4 to ${VALIDATORS_MAX} (4)` },
  revision: { type: "string", value: "N", about: `of the chain of --search, --strategies, --costs or --profit (${LATEST_REVISION})` },
  topologies: {
    type: "string",
    value: "all|near|distant",
    about: "of --search: links of 5 to 15 ms, round trips of up to 300 ms, or both (all)",
  },
  sealing: { type: "boolean", about: "the chain of --search has the encrypted mempool" },
  builders: { type: "boolean", about: "the chain of --search has two builders, and the encrypted mempool" },
} as const;

const OF_SETUP = ["validators", "revision", "sealing", "builders", "topologies"];
const OF_SWEEPS = ["seeds", "story", "epochs", "attacks", "shrink", "keep", "keep-going", "allow-inconclusive", "report", "junit", "cores"];

type Values = Readonly<Record<string, unknown>> & Readonly<Partial<Record<"runs" | "validators" | "revision", string | undefined>>>;

/** Undefined if neither mode is asked for. Throws CommandFailure "usage". */
export function speedOptionsOf(values: Values): SpeedOptions | undefined {
  const isGiven = (name: string): boolean => values[name] !== undefined;
  function refuse(names: readonly string[], why: string): void {
    const name = names.find(isGiven);
    if (name !== undefined) throw new CommandFailure("usage", `--${name} ${why}\n(--help lists the options)`);
  }
  const mode = (["search", "strategies"] as const).find(isGiven);
  if (mode === undefined) refuse(["revision"], "goes with --search, --strategies, --costs or --profit");
  if (mode === undefined) return void refuse([...OF_SETUP, "runs"], "goes with --search");
  refuse(OF_SWEEPS, `does not go with --${mode}`);
  if (mode === "search") refuse(["strategies"], "does not go with --search");
  else
    refuse(
      ["scenario", "runs", "minutes", "finality", "sealing", "builders", "topologies"],
      "does not go with --strategies, which chooses its own runs",
    );
  if (isGiven("scenario")) refuse(OF_SETUP, "does not go with --scenario, whose file describes the chain");
  const runs = integerOf(values.runs, { name: "--runs", min: 1, max: RUNS_MAX, fallback: RUNS_DEFAULT });
  const revision = integerOf(values.revision, { name: "--revision", min: 0, max: LATEST_REVISION, fallback: LATEST_REVISION });
  const topologies = TOPOLOGIES.find((name) => name === (values.topologies ?? "all"));
  if (topologies === undefined) throw new CommandFailure("usage", `--topologies takes all, near or distant, not "${values.topologies}"`);
  return {
    mode,
    topologies,
    runs: isGiven("minutes") && !isGiven("runs") ? undefined : runs,
    validators: integerOf(values.validators, { name: "--validators", min: 4, max: VALIDATORS_MAX, fallback: 4 }),
    revision: isGiven("revision") ? revision : undefined,
    hasSealing: isGiven("sealing"),
    hasBuilders: isGiven("builders"),
  };
}
