/** The options of `simulate --profit`. */

import { CommandFailure } from "../../command/failure.ts";
import { integerOf } from "../../command/options.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";

export interface ProfitOptions {
  /** Undefined: the latest, or that of the file to replay. */
  readonly revision: number | undefined;
  /** Undefined: all. */
  readonly goals: readonly string[] | undefined;
  readonly runsMax: number;
  readonly replayFile: string | undefined;
}

export const PROFIT_RUNS_DEFAULT = 600;
const RUNS_MAX = 1_000_000;

export const PROFIT_OPTIONS = {
  profit: { type: "boolean", about: "search for trades that gain at others' cost or shut them out, or for an application's highest score" },
  goal: {
    type: "string",
    value: "NAME[,NAME]",
    about:
      "with --profit: gain, jump, margin, deposit, order, withdrawal, funding, budget, auction, exit, liquidation, premium, close, harm, collapse, portfolio, segregated, hosts, watched, unwatched or guards (all)",
  },
  replay: { type: "string", value: "FILE", about: "with --profit: run the steps that a search has written" },
} as const;

const OF_SEARCH = ["goal", "seed", "seeds", "minutes", "runs", "keep-going"];
const OF_BOTH = ["profit", "replay", "revision", "application", "json"];

type Values = Readonly<Record<string, unknown>> & Readonly<Partial<Record<"runs" | "revision" | "goal" | "replay", string | undefined>>>;

/** Undefined without `--profit`. Throws CommandFailure "usage". */
export function profitOptionsOf(values: Values): ProfitOptions | undefined {
  function refuse(isRefused: (name: string) => boolean, why: string): void {
    const name = Object.keys(values).find(isRefused);
    if (name !== undefined) throw new CommandFailure("usage", `--${name} ${why}\n(--help lists the options)`);
  }
  if (values.profit !== true) return void refuse((name) => name === "goal" || name === "replay", "goes with --profit");
  refuse((name) => ![...OF_SEARCH, ...OF_BOTH].includes(name), "does not go with --profit");
  if (values.replay !== undefined) refuse((name) => OF_SEARCH.includes(name), "does not go with --replay, which searches nothing");
  if (values.application !== undefined) refuse((name) => name === "revision", "does not go with --profit --application");
  const revision = integerOf(values.revision, { name: "--revision", min: 0, max: LATEST_REVISION, fallback: LATEST_REVISION });
  return {
    revision: values.revision === undefined ? undefined : revision,
    goals: values.goal?.split(","),
    runsMax: integerOf(values.runs, { name: "--runs", min: 1, max: RUNS_MAX, fallback: PROFIT_RUNS_DEFAULT }),
    replayFile: values.replay,
  };
}
