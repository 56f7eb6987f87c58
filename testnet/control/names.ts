/** The command names of `npm run testnet`. Keep this file light: every run loads it first. */

import { suggestionFor } from "../../chaos/scenario/spelling.ts";
import { CommandFailure } from "../../command/failure.ts";
import { FAULT_COMMANDS, faultNameOf } from "./fault_commands.ts";

export const EXPORT = "export";
export const WORKLOADS = "workloads";

/** The commands for a running testnet that are no faults. */
export const NAMES = ["up", "status", "logs", "resume", "load", "down", "backup", "heal", "add", "twin"] as const;

export const isLiveCommand = (word = ""): boolean => NAMES.some((name) => name === word) || faultNameOf(word) !== undefined;

/** Throws CommandFailure "usage" if the first word is a near miss of a command. Other words are left to the option parser. */
export function refuseNearCommand(word = ""): void {
  if (word.startsWith("-")) return;
  const hint = suggestionFor(word, [...NAMES, ...Object.keys(FAULT_COMMANDS), EXPORT, WORKLOADS]);
  if (hint !== "") throw new CommandFailure("usage", `${JSON.stringify(word)} is no command${hint}; see --help`);
}
