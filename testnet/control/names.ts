/** The command names of `npm run testnet`. Keep this file light: every run loads it first. */

import { CommandFailure } from "../../node/command/failure.ts";
import { suggestionFor } from "../../simulator/scenario/spelling.ts";
import { FAULT_COMMANDS, faultNameOf } from "./fault_commands.ts";

export const EXPORT = "export";

const NAMES: readonly string[] = ["up", "status", "logs", "resume", "load", "down", "backup", "heal", "add", "twin"];

export const isLiveCommand = (word = ""): boolean => NAMES.includes(word) || faultNameOf(word) !== undefined;

/** Throws CommandFailure "usage" if the first word is a near miss of a command. Other words are left to the option parser. */
export function refuseNearCommand(word = ""): void {
  if (word.startsWith("-")) return;
  const hint = suggestionFor(word, [...NAMES, ...Object.keys(FAULT_COMMANDS), EXPORT]);
  if (hint !== "") throw new CommandFailure("usage", `${JSON.stringify(word)} is no command${hint}; see "up --help"`);
}
