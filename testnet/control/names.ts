/** The command names of `npm run testnet`. Keep this file light: every run loads it first. */

import { CommandFailure } from "../../node/command/failure.ts";
import { meantHint } from "../../types/near.ts";

export const EXPORT = "export";

const NAMES: ReadonlySet<string | undefined> = new Set([
  ...["up", "status", "logs", "stop", "kill", "restart", "pause", "resume", "load", "down"],
  ...["backup", "wipe", "rollback", "damage"],
  ...["partition", "cut", "delay", "drop", "duplicate", "reorder", "bandwidth", "stall", "heal"],
  ...["byzantine", "clock", "disk"],
  ...["reset", "half-open", "freeze"],
  ...["add", "twin"],
]);

export const isLiveCommand = (word: string | undefined): boolean => NAMES.has(word);

/** Throws CommandFailure "usage" if the first word is a near miss of a command. Other words are left to the option parser. */
export function refuseNearCommand(word = ""): void {
  if (word.startsWith("-")) return;
  const hint = meantHint(word, [...NAMES].flatMap((name) => name ?? []).concat(EXPORT));
  if (hint !== "") throw new CommandFailure("usage", `${JSON.stringify(word)} is no command${hint}; see "up --help"`);
}
