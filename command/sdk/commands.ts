/** How a module adds commands to the command line. */

import type { Command } from "commander";
import type { PlanDefaults } from "../../node/config/plan_defaults.ts";
import type { PlanNames } from "../../node/config/plan_names.ts";
import type { PlanForm } from "../../node/config/plan_values.ts";
import type { ListedEntry, NodeModuleEntry } from "../../node/modules/entry.ts";
import type { NodeChoice } from "./node_option.ts";

/** A command's action sets its exit code here. */
export interface Ending {
  exitCode: number;
}

/** Takes the arguments from the subcommand's name on. Returns the exit code, or throws CommandFailure. */
export type Subcommand = (args: readonly string[]) => Promise<number>;

export interface CommandHelp {
  readonly about: string;
  /** The end of `--help`, each without `sealstone`. A command needs at least one; a noun needs none. */
  readonly examples?: readonly string[];
  /** It runs when its noun is given without a command. */
  readonly isDefault?: true;
}

/** A noun, or a command as `command_table.ts` makes it. */
export interface CommandEntry extends CommandHelp {
  /** Adds arguments, options and the action. */
  readonly define?: (command: Command, ending: Ending) => void;
}

/** Entries by their full names, such as "spot buy", in the order of help. A noun stands before its commands. */
export type CommandTable = Readonly<Record<string, CommandEntry>>;

/** What a module's `commands` part exports as `commands`. */
export interface ModuleCommands {
  /** The module's noun, and all its commands. */
  readonly table?: CommandTable;
  /** More entries of `table`, for commands that execute stored blocks and so need the list of all modules. */
  readonly tableWith?: (modules: readonly NodeModuleEntry[]) => CommandTable;
  /** Adds commands by hand, after those of the table. */
  readonly add?: (program: Command, ending: Ending) => void;
  /** The examples at the end of `--help`, by the full name of each command that `add` adds, such as "spot buy". */
  readonly examples?: Readonly<Record<string, readonly string[]>>;
  /** Subcommands of `sealstone validator`, by name. */
  readonly validator?: Readonly<Record<string, Subcommand>>;
  /** Subcommands of `sealstone builder`, by name. */
  readonly builder?: Readonly<Record<string, Subcommand>>;
  /** For a module whose plan gives parameters as a genesis does (UP9): encodes the "parameters" of a plan file, or names their mistakes. */
  readonly planParameters?:
    | ((json: unknown) => Uint8Array | readonly { readonly path: readonly PropertyKey[]; readonly message: string }[])
    | undefined;
  /** UP16: turns the parameters that a node lists into those that `planParameters` reads. */
  readonly planPresent?: ((listed: Readonly<Record<string, unknown>>) => object) | undefined;
  /** UP13: readable forms of the parameters, and the checks that need no chain. */
  readonly planForm?: PlanForm | undefined;
  /** The "parameters" that `upgrade plan` writes. Null stands for a value that the operators must fill in. */
  readonly planDraft?: ((choice: NodeChoice) => Promise<unknown>) | undefined;
  /** For the module that has price feeds: all that a plan can name. Undefined if they are not known. Throws CommandFailure. */
  readonly planFeeds?: ((choice: NodeChoice) => Promise<PlanNames["feeds"]>) | undefined;
  /** The same for the module that has markets. */
  readonly planMarkets?: ((choice: NodeChoice) => Promise<PlanNames["markets"]>) | undefined;
  /** Values for the parameters that the draft would leave null. */
  readonly planDefaults?: PlanDefaults | undefined;
}

/** What the command line needs of one entry of the module list. */
export interface CommandsEntry extends NodeModuleEntry {
  readonly commands?: () => Promise<{ readonly commands: ModuleCommands }>;
  /** The program that its `commands` have subcommands for. */
  readonly addsTo?: "validator" | "builder";
}

export function addTable(program: Command, table: CommandTable, ending: Ending): void {
  const added = new Map([["", program]]);
  for (const [fullName, { about, isDefault, define }] of Object.entries(table)) {
    const words = fullName.split(" ");
    const parent = added.get(words.slice(0, -1).join(" "));
    if (parent === undefined) throw new Error(`the table of commands has "${fullName}" before its noun`);
    const command = parent.command(words.at(-1) ?? "", { isDefault: isDefault === true }).description(about);
    define?.(command, ending);
    added.set(fullName, command);
  }
}

/** The examples of a module's commands, by their full names. */
export function examplesOf({ table = {}, examples }: ModuleCommands): Readonly<Record<string, readonly string[]>> {
  const inTable = Object.entries(table).flatMap(([name, entry]) => (entry.examples === undefined ? [] : [[name, entry.examples]]));
  return { ...Object.fromEntries(inTable), ...examples };
}

/** Finds the module subcommand called `name`. Arguments that begin with an option run a node, which loads no commands. */
export async function findSubcommand(
  modules: readonly ListedEntry<CommandsEntry>[],
  { program, name }: { readonly program: "validator" | "builder"; readonly name: string | undefined },
): Promise<Subcommand | undefined> {
  if (name === undefined || name.startsWith("-")) return undefined;
  const loaded = await Promise.all(modules.flatMap(({ commands, addsTo }) => (addsTo === program ? (commands?.() ?? []) : [])));
  const all = loaded.flatMap(({ commands }) => Object.entries(commands[program] ?? {}));
  return new Map(all).get(name);
}
