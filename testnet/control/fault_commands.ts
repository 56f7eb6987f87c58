/** The commands that inject a fault. Keep this file light: every testnet command loads it first. */

import { camelCase } from "../../chaos/scenario/spelling.ts";

interface FaultSyntax {
  /** The fields of the fault that the words after its name stand for. `links` is `from`, `to` and `bothWays` in one word. */
  readonly fields: readonly string[];
  readonly example: string;
  readonly about: string;
}

const syntax = (fields: string, example: string, about: string): FaultSyntax => ({ fields: fields.split(" "), example, about });

export const FAULT_COMMANDS = {
  partition: syntax("groups", "0,1/2,3", "only validators in the same group reach each other"),
  cut: syntax("links", "0-3", "all messages are lost"),
  delay: syntax("links by", "0-3 200ms", "messages take longer; 100ms..300ms is a range"),
  drop: syntax("links chance", "0:3 30%", "some messages are lost"),
  duplicate: syntax("links chance", "0:3 10%", "some messages arrive twice"),
  reorder: syntax("links chance by", "0-3 20% 100ms", "some messages are delayed, so that later ones overtake them"),
  bandwidth: syntax("links bytesPerSecond", "0-3 100kB", "limit the bytes per second"),
  stall: syntax("links", "0:3", "messages wait until the fault ends"),
  reset: syntax("links", "0-3", "the TCP connections break"),
  halfOpen: syntax("links", "0:3", "one side loses its connections, and the other does not notice"),
  freeze: syntax("links", "0:3", "the connections stay open, and nothing flows"),
  kill: syntax("validator", "2", "kill the process; unsynced=torn leaves half a write on disk"),
  stop: syntax("validator", "2", "shut the validator down cleanly"),
  restart: syntax("validator", "2", "start the validator again; add --resume-signing after wipe or rollback"),
  pause: syntax("validator", "1", 'suspend the process until "resume 1"'),
  byzantine: syntax("validator strategy", "3 doubleVote", 'the validator misbehaves until "byzantine 3 honest"'),
  clockSkew: syntax("validator by", "2 5s", "the clock of the validator is ahead; by=-5s sets it behind"),
  slowDisk: syntax("validator by", "1 200ms", "each durable write takes this long"),
  diskFull: syntax("validator", "1", "the disk of the validator has no free space"),
  wipe: syntax("validator", "2", "delete the store of a stopped validator"),
  bitFlip: syntax("validator", "2", "flip one bit in the store of a stopped validator"),
  truncate: syntax("validator", "2", "cut the end off the store of a stopped validator"),
  rollback: syntax("validator", "2", 'restore the copy that "backup 2" made; saves=20 removes the last 20 writes instead'),
} as const;
export type FaultName = keyof typeof FAULT_COMMANDS;

/** Commands of earlier releases that combine several faults. fault_words.ts translates them. */
const FORMER_COMMANDS = ["clock", "disk", "damage"] as const;
/** Names from scenario files of earlier releases. */
const ALIASES: ReadonlyMap<string, FaultName> = new Map([
  ["crash", "kill"],
  ["link", "delay"],
]);

/** The fault command that this word names in any spelling. */
export function faultNameOf(word: string): FaultName | (typeof FORMER_COMMANDS)[number] | undefined {
  const name = camelCase(word);
  return Object.hasOwn(FAULT_COMMANDS, name) ? (name as FaultName) : (ALIASES.get(name) ?? FORMER_COMMANDS.find((each) => each === name));
}

export const LINK_HELP = "a link is 0-3 (both ways), 0:3 or '0>3' (only from 0 to 3), with lists such as 0,1-2,3 or 3-all, or all";
