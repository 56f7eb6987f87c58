/** The small commands of `sealstone`: an account's keys, payments, questions to a node, and the commands of modules. */

import process from "node:process";
import tab from "@bomb.sh/tab/commander";
import { Command, CommanderError, type Help, Option } from "commander";
import { EXIT_CODES } from "../command/failure.ts";
import { HELP_GROUPS } from "../command/help_groups.ts";
import {
  examplesText,
  HELP_COLUMNS_MAX,
  helpWidthOf,
  type OptionTable,
  TEXT_OPTION,
  watchRepeats,
  withOptions,
  withoutPasswords,
} from "../command/options.ts";
import { manualPath } from "../command/paths.ts";
import { chooseFormat } from "../command/result.ts";
import { addTable, type Ending, examplesOf } from "../command/sdk/commands.ts";
import { softwareVersion } from "../node/rpc/software.ts";
import { COMMANDS, type ListedCommand, type LoadedCommands, loadListed } from "./commands.ts";
import { EXAMPLES } from "./examples.ts";
import { LARGE_COMMANDS } from "./large_commands.ts";

export async function runProgram(args: readonly string[]): Promise<number> {
  const ending: Ending = { exitCode: EXIT_CODES.ok };
  // Only shell completion needs these options, and loading them is slow.
  const options = args[0] === "complete" ? await Promise.all(LARGE_COMMANDS.map((command) => command.options())) : [];
  try {
    const program = createProgram(ending, options, await loadListed(commandsNamedBy(args)));
    await program
      .hook("preAction", (_, command) => chooseFormat(command.opts()))
      .hook("preAction", async (_, command) => (await import("../command/sdk/node_option.ts")).findNode(command))
      .parseAsync(lineOf(args, program), { from: "user" });
  } catch (error) {
    // Commander has already printed the error, or the requested output.
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_CODES.ok : EXIT_CODES.usage;
    throw error;
  }
  return ending.exitCode;
}

function commandsNamedBy(args: readonly string[]): readonly ListedCommand[] {
  const [first, second] = args.filter((word) => !word.startsWith("-"));
  if (first === "complete") return COMMANDS;
  const word = first === "help" ? second : first;
  return COMMANDS.filter(({ name, alias = name }) => word === name || word === alias);
}

/** `options` are those of the large commands, in their order. A command that is not in `loaded` is only named, for help and suggestions. */
export function createProgram(ending: Ending, options: readonly OptionTable[], loaded: LoadedCommands): Command {
  const program = new Command("sealstone")
    .description("A BFT consensus cluster, and an exchange that is built on it. Every command has --help.")
    .version(softwareVersion(), "-V, --version", "print the version")
    .helpOption("-h, --help", "show this help")
    .exitOverride()
    .showHelpAfterError("--help shows what is allowed.");
  // Never run from here: `scripts/sealstone.ts` hands over first. They are named for help, suggestions and completion.
  for (const [index, { name, purpose, group, listing }] of LARGE_COMMANDS.entries()) {
    const command = withOptions(program.command(name).description(purpose).helpGroup(group), options[index] ?? {});
    if (listing === "line") command.summary(purpose);
  }
  for (const { name, alias, group, summary = "" } of COMMANDS) {
    const { table = {}, add } = loaded.get(name) ?? { table: { [name]: { about: summary } } };
    addTable(program, table, ending);
    add?.(program, ending);
    const command = program.commands.at(-1)?.helpGroup(group).summary(summary);
    if (alias !== undefined) command?.alias(alias);
  }
  program.commandsGroup(HELP_GROUPS.application).helpCommand("help [command]", "show the help of a command");
  addWhatAllHave(program, Object.assign({}, EXAMPLES, ...[...loaded.values()].map(examplesOf)));
  program.addHelpText("after", `\nThe manual: ${manualPath("docs/index.md")}.`);
  // In a shell's start file: source <(sealstone complete bash).
  tab(program);
  program.commands.at(-1)?.description("print a completion script for bash, zsh, fish or powershell");
  for (const command of program.commands) command.exitOverride();
  configureOutput(program);
  return program.configureHelp({ formatHelp: formatFirstScreen });
}

/** Returns the line to parse. Commander's `help` reads only one word, so `help spot buy` becomes `spot buy --help`. */
function lineOf(args: readonly string[], program: Command): readonly string[] {
  if (args.length === 0) return ["--help"];
  if (args[0] !== "help") return args;
  const words = args.slice(1);
  const isNoun = program.commands.some((command) => command.name() === words[0] && command.commands.length > 0);
  return isNoun ? [...words, "--help"] : args;
}

const NAME_COLUMNS = 11;

/** `sealstone --help`. A command with a summary gets a line, and the others of its group share one. */
function formatFirstScreen(program: Command, help: Help): string {
  const rowOf = (name: string, text: string): string => `  ${name.padEnd(NAME_COLUMNS)}${text}`;
  const sections = Object.values(HELP_GROUPS).flatMap((heading) => {
    const commands = program.commands.filter((command) => command.helpGroup() === heading);
    const rows = commands.filter((command) => command.summary() !== "").map((command) => rowOf(command.name(), command.summary()));
    const others = commands.flatMap((command) => (command.summary() === "" ? command.name() : [])).join(", ");
    const lines = others === "" ? [] : help.boxWrap(others, HELP_COLUMNS_MAX - rowOf("", "").length).split("\n");
    const also = lines.map((line, index) => (rows.length === 0 ? `  ${line}` : rowOf(index === 0 ? "also:" : "", line)));
    return commands.length === 0 ? [] : [heading, ...rows, ...also].join("\n");
  });
  return `${["Usage: sealstone [--version] [--help] <command>", program.description(), ...sections].join("\n\n")}\n`;
}

function configureOutput(command: Command): void {
  command.configureOutput({
    outputError: (text, write) => write(withoutPasswords(text)),
    getOutHelpWidth: () => helpWidthOf(process.stdout),
    getErrHelpWidth: () => helpWidthOf(process.stderr),
  });
  for (const each of command.commands) configureOutput(each);
}

/** Beside those with `--raw`, these print something else in a pipe than on a terminal. */
const SWITCHING = ["account create", "checkpoint", "pay", "query", "store", "upgrade", "why"];

/** The other commands always print text. They take the option too, without listing it. */
function addTextOption(command: Command): void {
  const isListed = command.options.some(({ long }) => long === "--raw") || SWITCHING.some((name) => isWithin(command, name));
  command.addOption(new Option("--text", TEXT_OPTION.about).conflicts("raw").hideHelp(!isListed));
}

/** The words after `sealstone`, such as "spot buy". */
const fullNameOf = (command: Command): string => (command.parent === null ? "" : `${fullNameOf(command.parent)} ${command.name()}`.trim());

const isWithin = (command: Command, name: string): boolean => `${fullNameOf(command)} `.startsWith(`${name} `);

/** Their exit code says whether something passed. */
export const VERDICT_COMMANDS = ["why", "store check", "index check", "custody status", "statement reconcile"];

/** Adds `--json` and `--text` to every command, its examples, and the check for an option that is given twice. */
function addWhatAllHave(command: Command, byName: typeof EXAMPLES): void {
  if (LARGE_COMMANDS.some(({ name }) => name === fullNameOf(command))) return;
  const examples = byName[fullNameOf(command)];
  if (examples !== undefined) command.addHelpText("after", `\n${examplesText(examples.map((line) => `sealstone ${line}`))}`);
  const lacksJson = command.commands.length === 0 && !command.options.some(({ long }) => long === "--json");
  if (lacksJson) command.option("--json", "print JSON");
  // `module` reads it itself, because a module's field may have that name.
  if (command.commands.length === 0 && !isWithin(command, "module")) addTextOption(command);
  watchRepeats(command, { hasVerdict: VERDICT_COMMANDS.includes(fullNameOf(command)) });
  for (const each of command.commands) addWhatAllHave(each, byName);
}
