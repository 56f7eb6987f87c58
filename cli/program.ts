/** The small commands of `sealstone`: an account's keys, payments, questions to a node, and the commands of modules. */

import tab from "@bomb.sh/tab/commander";
import { Command, CommanderError, Help, Option } from "commander";
import { MODULES } from "../modules/index.ts";
import { type Ending, loadCommands, type ModuleCommands } from "../node/cli/commands.ts";
import { findNode } from "../node/cli/node_option.ts";
import { EXIT_CODES } from "../node/command/failure.ts";
import { HELP_GROUPS } from "../node/command/help_groups.ts";
import { type OptionTable, TEXT_OPTION, withOptions, withoutPasswords } from "../node/command/options.ts";
import { manualPath } from "../node/command/paths.ts";
import { chooseFormat } from "../node/command/result.ts";
import { softwareVersion } from "../node/rpc/software.ts";
import { addBalance } from "./balance.ts";
import { addCheckpoint } from "./checkpoint.ts";
import { EXAMPLES } from "./examples.ts";
import { addFaucet } from "./faucet.ts";
import { addFix } from "./fix.ts";
import { addInit } from "./init.ts";
import { addInstall } from "./install.ts";
import { addKeys } from "./keys.ts";
import { LARGE_COMMANDS } from "./large_commands.ts";
import { addModule } from "./module.ts";
import { addNetwork } from "./network.ts";
import { addPay } from "./pay.ts";
import { addQuery } from "./query.ts";
import { addStore } from "./store.ts";
import { addUpgrade } from "./upgrade.ts";
import { addWatch } from "./watch.ts";
import { addWhy } from "./why.ts";

export async function runProgram(args: readonly string[]): Promise<number> {
  const ending: Ending = { exitCode: EXIT_CODES.ok };
  // Only shell completion needs these options, and loading them is slow.
  const options = args[0] === "complete" ? await Promise.all(LARGE_COMMANDS.map((command) => command.options())) : [];
  try {
    await createProgram(ending, options, await loadCommands(MODULES))
      .hook("preAction", (_, command) => chooseFormat(command.opts()))
      .hook("preAction", (_, command) => findNode(command))
      .parseAsync(args.length === 0 ? ["--help"] : [...args], { from: "user" });
  } catch (error) {
    // Commander has already printed the error, or the requested output.
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_CODES.ok : EXIT_CODES.usage;
    throw error;
  }
  return ending.exitCode;
}

/** `options` are those of the large commands, in their order. */
export function createProgram(ending: Ending, options: readonly OptionTable[], modules: readonly ModuleCommands[]): Command {
  const program = new Command("sealstone")
    .description("A BFT consensus cluster for trading venues. Every command has --help.")
    .version(softwareVersion(), "-V, --version", "print the version")
    .helpOption("-h, --help", "show this help")
    .exitOverride()
    .showHelpAfterError("--help shows what is allowed.");
  // It comes first in its group, because it is the way in.
  addNetwork(program);
  // Never run from here: `scripts/sealstone.ts` hands over first. They are named for help, suggestions and completion.
  for (const [index, { name, purpose, group }] of LARGE_COMMANDS.entries())
    withOptions(program.command(name).description(purpose).helpGroup(group), options[index] ?? {});
  program.commandsGroup(HELP_GROUPS.accounts);
  for (const add of [
    addInit,
    addFaucet,
    addKeys,
    addPay,
    addBalance,
    addQuery,
    addWatch,
    addWhy,
    addCheckpoint,
    addModule,
    addUpgrade,
    addStore,
    addInstall,
  ])
    add(program, ending);
  // The default for the commands of modules.
  program.commandsGroup(HELP_GROUPS.trading);
  for (const { add } of modules) add?.(program, ending);
  addFix(program, ending);
  program.commandsGroup(HELP_GROUPS.other).helpCommand("help [command]", "show the help of a command");
  addWhatAllHave(program, Object.assign({}, EXAMPLES, ...modules.map(({ examples }) => examples)));
  program.addHelpText("after", `\nThe manual: ${manualPath("index.md")}.`);
  // In a shell's start file: source <(sealstone complete bash).
  tab(program);
  program.commands.at(-1)?.description("print a completion script for bash, zsh, fish or powershell");
  for (const command of program.commands) command.exitOverride();
  hidePasswords(program);
  return program.configureHelp({ groupItems: groupInOrder, subcommandTerm: (command) => command.name() });
}

/** Commander orders groups by their first command. */
function groupInOrder<Item extends Command | Option>(all: Item[], visible: Item[], groupOf: (item: Item) => string): Map<string, Item[]> {
  const order: readonly string[] = Object.values(HELP_GROUPS);
  return new Map([...new Help().groupItems(all, visible, groupOf)].sort(([a], [b]) => order.indexOf(a) - order.indexOf(b)));
}

function hidePasswords(command: Command): void {
  command.configureOutput({ outputError: (text, write) => write(withoutPasswords(text)) });
  for (const each of command.commands) hidePasswords(each);
}

/** Beside those with `--raw`, these print something else in a pipe than on a terminal. */
const SWITCHING = ["checkpoint", "keys", "pay", "query", "store", "upgrade", "why"];

/** The other commands always print text. They take the option too, without listing it. */
function addTextOption(command: Command): void {
  const isListed = command.options.some(({ long }) => long === "--raw") || SWITCHING.includes(topOf(command).name());
  command.addOption(new Option("--text", TEXT_OPTION.about).conflicts("raw").hideHelp(!isListed));
}

const topOf = (command: Command): Command => (command.parent?.parent == null ? command : topOf(command.parent));

/** Adds `--json` and `--text` to every command, and its examples. */
function addWhatAllHave(command: Command, byName: typeof EXAMPLES): void {
  if (LARGE_COMMANDS.some(({ name }) => name === command.name()) && command.parent?.parent === null) return;
  const examples = byName[`${command.parent?.name()} ${command.name()}`] ?? byName[command.name()];
  if (examples !== undefined) command.addHelpText("after", `\nExamples:\n${examples.map((line) => `  sealstone ${line}`).join("\n")}`);
  const lacksJson = command.commands.length === 0 && !command.options.some(({ long }) => long === "--json");
  if (lacksJson) command.option("--json", "print JSON");
  // `module` reads it itself, because a module's field may have that name.
  if (command.commands.length === 0 && topOf(command).name() !== "module") addTextOption(command);
  for (const each of command.commands) addWhatAllHave(each, byName);
}
