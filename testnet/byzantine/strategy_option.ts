/** `testnet up --strategy FILE`. TN54 Validators load only the strategy files that their testnet was started with. A command chooses among
 *  them by name, so neither the control socket nor the dashboard can make a validator load any other file. */

import { resolve } from "node:path";
import { isStrategyFile, type StrategyFile, strategyNameOf } from "../../chaos/scenario/strategies.ts";
import { usageFailure } from "../../command/failure.ts";
import type { FaultCommand } from "../control/commands.ts";

export interface StrategiesChoice {
  /** Absolute, and with different names. */
  readonly strategyFiles?: readonly StrategyFile[] | undefined;
}

export const STRATEGY_OPTION = {
  strategy: {
    type: "string",
    multiple: true,
    value: "FILE",
    about: "your own Byzantine strategy, which the command byzantine and the dashboard then know by its file's name; repeat it to add more",
  },
} as const;

/** Throws CommandFailure "usage". */
export function strategiesChoiceOf({ strategy: given }: { readonly strategy?: readonly string[] | undefined }): StrategiesChoice {
  if (given === undefined) return {};
  const strategyFiles = [...new Set(given.map((file) => resolve(file)))].map((file) => {
    if (!isStrategyFile(file)) throw usageFailure(`--strategy takes a file that ends in .ts, .mts, .js or .mjs, not ${file}`);
    if (/[\s,=]/.test(strategyNameOf(file))) throw usageFailure(`--strategy ${file}: commands cannot name a file with a space, "," or "="`);
    return file;
  });
  const repeated = strategyFiles.map(strategyNameOf).find((name, at, names) => names.indexOf(name) < at);
  if (repeated !== undefined) throw usageFailure(`--strategy has two files named ${repeated}; rename one`);
  return { strategyFiles };
}

/** Throws CommandFailure "usage". A mistake in a file is reported here, since it would end the validator that loads it. */
export async function requireLoadable(files: readonly StrategyFile[]): Promise<void> {
  for (const file of files) await (await import("../../chaos/byzantine/strategy_files.ts")).loadStrategyFile(file);
}

export const strategyFilesIn = ({ actions }: FaultCommand): readonly StrategyFile[] =>
  actions.flatMap((action) => (action.type === "byzantine" && isStrategyFile(action.strategy) ? action.strategy : []));

/** Replaces each strategy file of the command by the testnet's own file of that name. Throws CommandFailure "usage" if there is none. */
export function withKnownStrategies(command: FaultCommand, known: readonly StrategyFile[] = []): FaultCommand {
  const actions = command.actions.map((action) => {
    if (action.type !== "byzantine" || !isStrategyFile(action.strategy)) return action;
    const name = strategyNameOf(action.strategy);
    const strategy = known.find((file) => strategyNameOf(file) === name);
    if (strategy !== undefined) return { ...action, strategy };
    const own = known.length === 0 ? "" : `, and this one has ${known.map(strategyNameOf).join(", ")}`;
    throw usageFailure(`a testnet loads only the strategy files that it was started with${own}; start it with --strategy ${name}`);
  });
  return { ...command, actions };
}
