/** Reads a fault from a command line, such as `delay 0-3 200ms` or `kill 2 unsynced=torn`. It only assigns words to fields; the reader of
 *  scenario files validates their values. */

import type { FaultInput } from "../../chaos/faults/index.ts";
import { CommandFailure } from "../../command/failure.ts";
import { HONEST, strategiesOf } from "../byzantine/names.ts";
import { liveCommandOf } from "../faults/live_command.ts";
import { type LiveCommand, noSuchValidator } from "./commands.ts";
import { FAULT_COMMANDS, type FaultCommandName, LINK_HELP } from "./fault_commands.ts";

type Fields = Readonly<Record<string, unknown>>;

interface FaultOptions {
  readonly validators: number;
  /** The values of `--kind`. */
  readonly kinds: readonly string[];
}

/** `words` begin with the name as it was typed. Throws CommandFailure "usage". */
export function faultCommandOf(type: FaultCommandName, words: readonly string[], { validators, kinds }: FaultOptions): LiveCommand {
  const given = words.slice(1);
  const fields = fieldsOf(type, kinds.length === 0 ? given : [...given, `kinds=${kinds}`], validators);
  let command: LiveCommand;
  try {
    command = liveCommandOf({ ...fields, type } as FaultInput, validators);
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    throw usage(`${error.message}. Example: ${exampleOf(type)}`);
  }
  if (!("label" in command) || type === "byzantine") return command;
  // `status` shows a fault as it was typed.
  return { ...command, label: [...words, ...(kinds.length === 0 ? [] : [`(${kinds.join(", ")})`])].join(" ") };
}

const exampleOf = (type: FaultCommandName): string => `${type} ${FAULT_COMMANDS[type].example}`;

/** The fields that these words after the command's name stand for. */
export function fieldsOf(type: FaultCommandName, words: readonly string[], validators: number): Fields {
  const named = words.filter((word) => word.includes("=")).map((word) => word.split(/=(.*)/, 2) as [string, string]);
  const isNamed = (field: string): boolean => named.some(([key]) => key === (field === "links" ? "from" : field));
  const open = FAULT_COMMANDS[type].words.filter((field) => !isNamed(field));
  const plain = words.filter((word) => !word.includes("="));
  if (type === "byzantine" && plain.length > open.length && open.includes("strategy")) plain.push(plain.splice(open.length - 1).join(","));
  if (plain.length !== open.length) throw usage(syntaxError(type, { given: plain.length, wanted: open.length }));
  const texts = [...open.map((field, at): [string, string] => [field, plain[at] ?? ""]), ...named];
  const all = texts.flatMap(([field, text]) => Object.entries(readField(field, text, validators)));
  const repeated = all.find(([key], at) => all.findIndex(([other]) => other === key) < at);
  if (repeated !== undefined) throw usage(`${repeated[0]} is given twice. Example: ${exampleOf(type)}`);
  return Object.fromEntries(all);
}

function syntaxError(type: FaultCommandName, { given, wanted }: { readonly given: number; readonly wanted: number }): string {
  const error = wordCountError(type, { given, wanted, example: exampleOf(type) });
  if (FAULT_COMMANDS[type].words[0] !== "links") return error;
  // The shell took an unquoted "0>3" as a redirection, which leaves only the value.
  return `${error}${given > 0 && given < wanted ? " (a shell takes a bare > for itself: write 0:3, or quote it)" : ""}; ${LINK_HELP}`;
}

export function wordCountError(
  name: string,
  { given, wanted, example }: { readonly given: number; readonly wanted: number; readonly example: string },
): string {
  const wordsOf = (count: number, more: string): string => (count === 1 ? `one ${more}word` : `${count} ${more}words`);
  const found =
    given < wanted ? `needs ${wordsOf(wanted - given, "more ")}` : `takes ${wanted === 0 ? "nothing" : wordsOf(wanted, "")} after it`;
  return `${name} ${found}: ${example}`;
}

function readField(field: string, text: string, validators: number): Fields {
  switch (field) {
    case "links":
      return linksOf(text, validators);
    case "groups": {
      const groups = text.split("/").map((group) => listOf(group, validators));
      if (groups.length > 1 || groups[0]?.length === validators) return { groups };
      throw usage(`partition needs two groups or more, such as ${exampleOf("partition")}`);
    }
    case "from":
    case "to":
      return { [field]: endOf(text, validators) };
    case "validator":
      return { validator: validatorOf(text, validators) };
    case "strategy": {
      const strategies = strategiesOf(text);
      return { strategy: strategies.length === 0 ? HONEST : strategies };
    }
    case "kinds":
      return { kinds: text.split(",") };
    case "views":
      return { views: text.split(",").map(scalarOf) };
    case "chance":
      if (text === "1") throw usage('a chance of "1" is ambiguous: write 1% or 100%');
      return { chance: scalarOf(text) };
    case "type":
      throw usage("the first word is the type of the fault; type= cannot change it");
    default:
      return { [field]: scalarOf(text) };
  }
}

function scalarOf(text: string): string | number | boolean {
  if (text === "true" || text === "false") return text === "true";
  return /^\d{1,15}(\.\d{1,9})?$/.test(text) ? Number(text) : text;
}

function linksOf(text: string, validators: number): Fields {
  if (text === "all") return { from: "all", to: "all" };
  const [, left, sign, right] = /^([\d,]+|all)([-:>])([\d,]+|all)$/.exec(text) ?? [];
  if (left === undefined || right === undefined) throw usage(`${JSON.stringify(text)} is no link: ${LINK_HELP}`);
  const [from, to] = [endOf(left, validators), endOf(right, validators)];
  const shared = from === "all" || to === "all" ? undefined : from.find((validator) => to.includes(validator));
  if (shared !== undefined) throw usage(`${text} names validator ${shared} on both sides: a validator has no link to itself`);
  return { from, to, ...(sign === "-" && { bothWays: true }) };
}

const endOf = (text: string, validators: number): "all" | readonly number[] => (text === "all" ? text : listOf(text, validators));

function listOf(text: string, validators: number): readonly number[] {
  const list = text.split(",").map((part) => validatorOf(part, validators));
  if (new Set(list).size !== list.length) throw usage(`${text} names a validator twice`);
  return list;
}

export function validatorOf(text: string, validators: number): number {
  const validator = /^\d{1,4}$/.test(text) ? Number(text) : Number.NaN;
  if (validator < validators) return validator;
  throw usage(noSuchValidator(JSON.stringify(text), validators));
}

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
