/** What is typed into the dashboard's console. It takes the words and flags of `sealstone testnet` in a terminal. */

import { usageFailure } from "../../command/failure.ts";
import { readOptionsAndWords } from "../../command/options.ts";
import { commandHelpOf, commandRowOf } from "../help/commands.ts";
import { section } from "../help/layout.ts";
import type { LiveCommand } from "./commands.ts";
import { FAULT_COMMANDS, type FaultCommandName } from "./fault_commands.ts";
import { isLiveCommand, NAMES } from "./names.ts";
import { COMMAND_OPTIONS, typedCommandOf } from "./words.ts";

const IN_TERMINAL: readonly string[] = ["up", "down", "logs"];
const HELP_WORDS: readonly string[] = ["help", "--help", "-h"];

/** Throws CommandFailure "usage". */
export function consoleCommandOf(text: string, validators: number): LiveCommand | { readonly type: "help"; readonly text: string } {
  const typed = text.split(/\s+/).filter((word) => word !== "");
  const [name = ""] = typed.filter((word) => !HELP_WORDS.includes(word));
  if (typed.some((word) => HELP_WORDS.includes(word))) return { type: "help", text: helpOf(name) };
  if (IN_TERMINAL.includes(name)) throw usageFailure(`${name} works only in a terminal: npx sealstone testnet ${name}`);
  const { values, words } = readOptionsAndWords(typed, COMMAND_OPTIONS);
  return typedCommandOf(words, values, validators);
}

function helpOf(name: string): string {
  if (isLiveCommand(name)) return commandHelpOf(name, { showsAll: false });
  const names = [...NAMES.filter((each) => !IN_TERMINAL.includes(each)), ...(Object.keys(FAULT_COMMANDS) as FaultCommandName[])];
  return `${section("Commands:", names.map(commandRowOf))}\n\n"help delay" explains one of them.`;
}
