/** The commands of `npm run testnet` by name. Light: every run loads this first. */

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

/** Throws CommandFailure "usage" for a first word that is nearly a command, whatever follows it; any other is a matter of the options. */
export function refuseNearCommand(word = ""): void {
  if (word.startsWith("-")) return;
  const hint = meantHint(word, [...NAMES].flatMap((name) => name ?? []).concat(EXPORT));
  if (hint !== "") throw new CommandFailure("usage", `${JSON.stringify(word)} is no command${hint}; see "up --help"`);
}
