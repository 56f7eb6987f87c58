/** Reads command lines and explains them: named options, each mistake a CommandFailure "usage" that says what is allowed and what may have been meant.
 *  One table is both what a command takes and its help. */

import process from "node:process";
import { Command, CommanderError, Option } from "commander";
import { meantHint } from "../../types/near.ts";
import { CommandFailure } from "./failure.ts";

export type OptionTable = Readonly<Record<string, OptionSpec>>;

interface OptionSpec {
  readonly type: "string" | "boolean";
  readonly short?: string;
  readonly multiple?: boolean;
  /** What stands for its value in the help: "N", "FILE". */
  readonly value?: string;
  /** For the help; left out: it is not in it. */
  readonly about?: string;
}

/** Undefined where an option was not given. */
export type OptionValues<Table extends OptionTable> = {
  readonly [Name in keyof Table]?: Table[Name]["type"] extends "boolean"
    ? boolean
    : Table[Name] extends { readonly multiple: true }
      ? readonly string[]
      : string;
};

/** Whoever asks for help gets it, whatever else stands on the line and whichever command comes first. */
export const asksForHelp = (args: readonly string[]): boolean => args.includes("--help") || args.includes("-h");

/** Options only: any other word is a mistake, such as a command that there is not. `commands`: those that there are. */
export function readOptions<const Table extends OptionTable>(
  args: readonly string[],
  table: Table,
  commands: readonly string[] = [],
): OptionValues<Table> {
  const { values, words } = readOptionsAndWords(args, table);
  const [word] = words;
  if (word === undefined) return values;
  const meant = meantHint(word, commands);
  throw usage(`${JSON.stringify(word)} is no command or option of this program${meant}; see --help.${npmHint(table)}`);
}

/** Words that are no options are names: of files, of tests. */
export function readOptionsAndWords<const Table extends OptionTable>(
  args: readonly string[],
  table: Table,
): { readonly values: OptionValues<Table>; readonly words: readonly string[] } {
  const program = commandOf(table);
  requireValues(args, program);
  try {
    program.parse(args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const text = error.message.replace(/^error: /, "").replaceAll("\n", " ");
    throw usage(`${text}; --help lists the options`, error);
  }
  const all = program.opts<Readonly<Record<string, unknown>>>();
  // `--x` and `--no-x` share one value, and the later of them counts.
  const given = program.options.filter(
    (option) => program.getOptionValueSource(option.attributeName()) === "cli" && option.negate === (all[option.attributeName()] === false),
  );
  const values = given.map((option) => [nameOf(option), option.negate ? true : all[option.attributeName()]]);
  return { values: Object.fromEntries(values) as OptionValues<Table>, words: program.args };
}

/** An option that lacks its value does not take the next option for it. */
function requireValues(args: readonly string[], program: Command): void {
  for (let at = 0; at < args.length && args[at] !== "--"; at++) {
    const option = program.options.find(({ long, short }) => args[at] === long || args[at] === short);
    if (option?.required !== true) continue;
    const value = args[++at];
    if (value === undefined || !/^-./.test(value)) continue;
    throw usage(`${option.long} needs a value, not ${JSON.stringify(value)}; one that begins with "-" is written ${option.long}=${value}`);
  }
}

/** The text for `--help`. */
export function helpOf(
  table: OptionTable,
  text: {
    /** How it is called, up to its options: "npm run testnet -- [options]". */
    readonly usage: string;
    readonly about: string;
    /** Lines for a shell. */
    readonly examples: readonly string[];
    /** Behind the options: exit codes, and what else there is to know. */
    readonly notes?: string;
  },
): string {
  const { usage: line, about, examples, notes } = text;
  const command = commandOf(table)
    .description(about)
    .configureHelp({ helpWidth: HELP_COLUMNS, commandUsage: () => line });
  const shown = examples.length === 0 ? [] : [`Examples:\n${examples.map((example) => `  ${example}`).join("\n")}`];
  return [command.helpInformation().trim(), ...shown, ...(notes === undefined ? [] : [notes])].join("\n\n");
}

const HELP_COLUMNS = 140;

/** Commander does the reading; what it would print and where it would end the process is ours. */
function commandOf(table: OptionTable): Command {
  const command = new Command()
    .helpOption(false)
    .exitOverride()
    .configureOutput({ writeOut: () => undefined, writeErr: () => undefined })
    .allowExcessArguments();
  return withOptions(command, table);
}

/** Commander's own form of a table, for help and completion. */
export function withOptions(command: Command, table: OptionTable): Command {
  for (const [name, { type, short, multiple, value = "VALUE", about }] of Object.entries(table)) {
    const flags = `${short === undefined ? "" : `-${short}, `}--${name}${type === "string" ? ` <${value}>` : ""}`;
    const option = new Option(flags, about).hideHelp(about === undefined);
    if (multiple === true) option.argParser((text, before: readonly string[] | undefined) => [...(before ?? []), text]);
    command.addOption(option);
  }
  return command;
}

/** As the table has it: commander takes `--no-x` for the opposite of `--x`. */
const nameOf = (option: Option): string => option.long?.slice(2) ?? "";

/** Npm takes options that do not stand behind " -- " for settings of its own, and hands on only their values. */
function npmHint(table: OptionTable): string {
  const taken = Object.keys(table).find((name) => process.env[`npm_config_${name.replaceAll("-", "_")}`] !== undefined);
  return taken === undefined ? "" : ` Npm took --${taken} for itself: put " -- " in front of the options.`;
}

/** An option that the command cannot do without. */
export function required(text: string | undefined, name: string): string {
  if (text === undefined || text === "") throw usage(`${name} is needed; see --help`);
  return text;
}

export function integerOf(
  text: string | undefined,
  range: { readonly name: string; readonly min: number; readonly max: number; readonly fallback: number },
): number {
  const { name, min, max, fallback } = range;
  if (text === undefined) return fallback;
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw usage(`${name} must be a whole number from ${min} to ${max}, not ${JSON.stringify(text)}`);
}

export function choiceOf<Choice extends string>(
  text: string | undefined,
  among: { readonly name: string; readonly allowed: readonly Choice[]; readonly fallback: Choice },
): Choice {
  const { name, allowed, fallback } = among;
  if (text === undefined) return fallback;
  const found = allowed.find((value) => value === text);
  if (found !== undefined) return found;
  throw usage(`${name} must be one of ${allowed.join(", ")}, not ${JSON.stringify(text)}`);
}

/** Results of a command, as JSON for people and scripts. Amounts are strings of digits, as everywhere in JSON. */
export function printResult(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? each.toString() : each), 2)}\n`);
}

/** An error repeats the word that was wrong, which may be an address with `user:password@`. */
export const withoutPasswords = (message: string): string => message.replace(/([a-z]+:\/\/)?[^\s"'=:]*:\S*@/gi, "$1");

function usage(message: string, cause?: unknown): CommandFailure {
  return new CommandFailure("usage", withoutPasswords(message), cause === undefined ? {} : { cause });
}
