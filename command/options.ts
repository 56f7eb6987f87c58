/** Parses command lines and generates their help from one table of options. Each mistake is a CommandFailure "usage" that says what is
 *  allowed and what may have been meant. */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { Command, CommanderError, Help, Option } from "commander";
import { meantHint } from "../types/near.ts";
import { CommandFailure } from "./failure.ts";

export type OptionTable = Readonly<Record<string, OptionSpec>>;

interface OptionSpec {
  readonly type: "string" | "boolean";
  readonly short?: string;
  readonly multiple?: boolean;
  /** The placeholder for the value in the help: "N", "FILE". */
  readonly value?: string;
  /** The description in the help. An option without one is hidden. */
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

export const JSON_OPTION = { type: "boolean", about: "print JSON" } as const;
export const TEXT_OPTION = { type: "boolean", about: "print text as on a terminal, also into a pipe" } as const;

/** A help flag wins over everything else on the line, including the command. */
export const asksForHelp = (args: readonly string[]): boolean => args.includes("--help") || args.includes("-h");

interface Reading {
  /** The command's exit code says whether something passed. So does that of any command with `--check`. */
  readonly hasVerdict?: boolean;
}

/** Parses options only: any other word, such as an unknown command, is an error. `commands` lists the known commands. */
export function readOptions<const Table extends OptionTable>(
  args: readonly string[],
  table: Table,
  { commands = [], ...reading }: Reading & { readonly commands?: readonly string[] } = {},
): OptionValues<Table> {
  const { values, words } = readOptionsAndWords(args, table, reading);
  const [word] = words;
  if (word === undefined) return values;
  const meant = meantHint(word, commands);
  throw usage(`${JSON.stringify(word)} is no command or option of this program${meant}; see --help.${npmHint(table)}`);
}

/** Also accepts positional arguments, such as names of files or tests. */
export function readOptionsAndWords<const Table extends OptionTable>(
  args: readonly string[],
  table: Table,
  { hasVerdict = false }: Reading = {},
): { readonly values: OptionValues<Table>; readonly words: readonly string[] } {
  const program = commandOf(table);
  requireValues(args, program);
  watchRepeats(program, { hasVerdict: hasVerdict || args.includes("--check") });
  try {
    program.parse(args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const text = error.message.replace(/^error: /, "").replaceAll("\n", " ");
    throw usage(`${text}; --help lists the options`, error);
  }
  const all = program.opts<Readonly<Record<string, unknown>>>();
  // `--x` and `--no-x` share one value, and the later one wins.
  const given = program.options.filter(
    (option) => program.getOptionValueSource(option.attributeName()) === "cli" && option.negate === (all[option.attributeName()] === false),
  );
  const values = given.map((option) => [nameOf(option), option.negate ? true : all[option.attributeName()]]);
  return { values: Object.fromEntries(values) as OptionValues<Table>, words: program.args };
}

/** No option is dropped in silence. One that cannot be used twice is refused if the command has a verdict, which could otherwise pass
 *  without half of its input. Other commands warn and take the last, as scripts may expect. Call it after the options are added. */
export function watchRepeats(command: Command, { hasVerdict }: Required<Reading>): void {
  for (const option of command.options.filter(({ required, optional }) => required || optional)) {
    const name = option.attributeName();
    const event = `option:${option.name()}`;
    let earlier: { readonly text: unknown; readonly value: unknown } | undefined;
    // A command may parse several lines.
    (command as unknown as EventEmitter).prependListener(event, () => {
      if (command.getOptionValueSource(name) !== "cli") earlier = undefined;
    });
    command.on(event, (text: unknown) => {
      const before = earlier;
      const value: unknown = command.getOptionValue(name);
      // Commander extends the list of a variadic option in place.
      earlier = { text, value: Array.isArray(value) ? [...value] : value };
      if (before === undefined || before.text === text || isExtension(value, before.value)) return;
      if (hasVerdict) throw usage(`${option.long} is given twice, and takes one value; remove one, or run the command once for each`);
      process.stderr.write(`warning: ${option.long} is given twice; only the last counts\n`);
    });
  }
}

const isExtension = (list: unknown, start: unknown): boolean =>
  Array.isArray(list) && Array.isArray(start) && list.length > start.length && start.every((item, at) => item === list[at]);

/** Keeps an option with a missing value from consuming the next option. */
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
    /** The usage line: "sealstone testnet [options]". */
    readonly usage: string;
    readonly about: string;
    /** Example shell commands. */
    readonly examples: readonly string[];
    /** Text printed after the options, such as exit codes. */
    readonly notes?: string;
  },
): string {
  const { usage: line, about, examples, notes } = text;
  const command = commandOf(table)
    .description(about)
    .configureHelp({ helpWidth: helpWidthOf(process.stdout), commandUsage: () => line });
  const shown = examples.length === 0 ? [] : [examplesText(examples)];
  return [wrapped(command.helpInformation().trim()), ...shown, ...(notes === undefined ? [] : [wrapped(notes)])].join("\n\n");
}

/** No line of help is wider, even on a wider terminal. */
export const HELP_COLUMNS_MAX = 100;

export const helpWidthOf = (stream: { readonly isTTY?: boolean; readonly columns?: number }): number =>
  Math.min((stream.isTTY === true && stream.columns) || HELP_COLUMNS_MAX, HELP_COLUMNS_MAX);

/** Wraps the lines that are too wide for help. The rest of a usage line or of a list's entry is indented past its label. */
export const wrapped = (text: string): string =>
  text.replace(/^(Usage: | +\S{1,30}: | +\S.{0,40}? {2,}| *)(.*)$/gm, (line, label: string, rest: string) => {
    if (line.length <= HELP_COLUMNS_MAX) return line;
    return label + new Help().boxWrap(rest, HELP_COLUMNS_MAX - label.length).replaceAll("\n", `\n${" ".repeat(label.length)}`);
  });

/** The examples at the end of a help text. A long one continues on the next line before an option, as a shell reads it. */
export const examplesText = (examples: readonly string[]): string =>
  ["Examples:", ...examples.map((example) => continued(`  ${example}`))].join("\n");

function continued(line: string): string {
  const at = line.lastIndexOf(" --", HELP_COLUMNS_MAX - " \\".length);
  if (line.length <= HELP_COLUMNS_MAX || line.slice(0, Math.max(at, 0)).trim() === "") return line;
  return `${line.slice(0, at)} \\\n${continued(`   ${line.slice(at)}`)}`;
}

/** Commander only parses. We print its errors and end the process ourselves. */
function commandOf(table: OptionTable): Command {
  const command = new Command()
    .helpOption(false)
    .exitOverride()
    .configureOutput({ writeOut: () => undefined, writeErr: () => undefined })
    .allowExcessArguments();
  return withOptions(command, table);
}

/** Adds a table's options to a Commander command, for help and completion. */
export function withOptions(command: Command, table: OptionTable): Command {
  for (const [name, { type, short, multiple, value = "VALUE", about }] of Object.entries(table)) {
    const flags = `${short === undefined ? "" : `-${short}, `}--${name}${type === "string" ? ` <${value}>` : ""}`;
    const option = new Option(flags, about).hideHelp(about === undefined);
    if (multiple === true) option.argParser((text, before: readonly string[] | undefined) => [...(before ?? []), text]);
    command.addOption(option);
  }
  return command;
}

/** The option's name in the table. Commander itself treats `--no-x` as the negation of `--x`. */
const nameOf = (option: Option): string => option.long?.slice(2) ?? "";

/** npm treats options that do not follow " -- " as its own settings, and passes on only their values. */
function npmHint(table: OptionTable): string {
  const taken = Object.keys(table).find((name) => process.env[`npm_config_${name.replaceAll("-", "_")}`] !== undefined);
  return taken === undefined ? "" : ` Npm took --${taken} for itself: put " -- " in front of the options.`;
}

/** Breaks a text of help into lines, for a command that lays out its help itself. */
export const wrapText = (text: string, columns: number): string => new Help().boxWrap(text, columns);

/** Returns the value of a required option. */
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
  const value = /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : Number.NaN;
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

/** An error message quotes the bad argument, which may be an address with `user:password@`. */
export const withoutPasswords = (message: string): string => message.replace(/([a-z]+:\/\/)?[^\s"'=:]*:\S*@/gi, "$1");

function usage(message: string, cause?: unknown): CommandFailure {
  return new CommandFailure("usage", withoutPasswords(message), cause === undefined ? {} : { cause });
}
