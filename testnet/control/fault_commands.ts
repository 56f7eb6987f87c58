/** The commands that inject a fault. Keep this file light: every testnet command loads it first. */

import { BYZANTINE_COMMAND } from "../../chaos/faults/byzantine.ts";
import type { CommandHelp } from "../../chaos/faults/define.ts";
import { type Fields, links } from "../../chaos/faults/fields.ts";
import { FAULTS, type FaultInput } from "../../chaos/faults/index.ts";
import { camelCase } from "../../chaos/scenario/spelling.ts";

export type FaultCommandName = FaultInput["type"];

interface FaultSyntax extends CommandHelp {
  /** The fields that the words after the name stand for. `links` is `from`, `to` and `bothWays` in one word. */
  readonly words: readonly string[];
  readonly fields: Fields;
  readonly about: string;
}

/** A command takes the required fields as plain words, in their order. */
export function wordsOf(fields: Fields): readonly string[] {
  const required = Object.keys(fields).filter((key) => fields[key]?.presence === "required");
  return [...new Set(required.map((key) => (key in links ? "links" : key)))];
}

export const FAULT_COMMANDS = Object.fromEntries([
  ...FAULTS.flatMap(({ name, about, fields, command }) => (command ? [[name, { ...command, about, fields, words: wordsOf(fields) }]] : [])),
  ["byzantine", { ...BYZANTINE_COMMAND, fields: {} }],
]) as Readonly<Record<FaultCommandName, FaultSyntax>>;

/** The commands that `--kind` goes with. */
export const COMMANDS_WITH_KINDS: readonly string[] = Object.entries(FAULT_COMMANDS).flatMap(([name, { fields }]) =>
  "kinds" in fields ? name : [],
);

/** The fault command that this word names in any spelling. */
export function faultNameOf(word: string): FaultCommandName | undefined {
  const name = camelCase(word);
  return Object.hasOwn(FAULT_COMMANDS, name) ? (name as FaultCommandName) : undefined;
}

export const LINK_HELP = "a link is 0-3 (both ways), 0:3 or '0>3' (only from 0 to 3), with lists such as 0,1-2,3 or 3-all, or all";
