/** The command names of `npm run testnet`. Keep this file light: every run loads it first. */

import { suggestionFor } from "../../chaos/scenario/spelling.ts";
import { CommandFailure } from "../../command/failure.ts";
import { FAULT_COMMANDS, faultNameOf } from "./fault_commands.ts";

export const EXPORT = "export";
export const WORKLOADS = "workloads";

/** The commands for a running testnet that are no faults. */
export const NAMES = ["up", "status", "logs", "resume", "load", "down", "backup", "heal", "add", "twin", "admit", "remove"] as const;

export const isLiveCommand = (word = ""): boolean => NAMES.some((name) => name === word) || faultNameOf(word) !== undefined;

/** The options of `up` that a module reads. A bridge joins several clusters unasked. */
const MODULE_OPTIONS = /^--(workload|module|venue|custody|evm-port|clusters)(=|$)/;

/** Whether this is `up` without any module, or a command to a running testnet. */
export const namesNoModule = (args: readonly string[]): boolean =>
  isLiveCommand(args[0]) && !args.some((word) => MODULE_OPTIONS.test(word));

/** Throws CommandFailure "usage" if the first word is a near miss of a command. Other words are left to the option parser. */
export function refuseNearCommand(word = ""): void {
  if (word.startsWith("-")) return;
  const hint = suggestionFor(word, [...NAMES, ...Object.keys(FAULT_COMMANDS), EXPORT, WORKLOADS]);
  if (hint !== "") throw new CommandFailure("usage", `${JSON.stringify(word)} is no command${hint}; see --help`);
}
