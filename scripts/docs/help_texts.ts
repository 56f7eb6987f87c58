/** Collects the `--help` of every command and subcommand, from the real command line. */

import { join } from "node:path";
import process from "node:process";
import type { Command } from "commander";
import { loadListed } from "../../cli/commands.ts";
import { LARGE_COMMANDS } from "../../cli/large_commands.ts";
import { createProgram } from "../../cli/program.ts";
import { CommandFailure } from "../../command/failure.ts";
import { HELP_COLUMNS_MAX } from "../../command/options.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../gate/environment.ts";
import { runBounded, runProcess } from "../gate/processes.ts";

export interface HelpText {
  /** The words after `sealstone`. Empty for the program itself. */
  readonly words: readonly string[];
  /** The heading under which `sealstone --help` lists the first word. */
  readonly group: string;
  readonly text: string;
}

const DEADLINE_MS = 120_000;
const FIRST_SCREEN_LINES_MAX = 40;

/** A command comes before its subcommands. Subcommands that share one help text appear once. */
export async function collectHelpTexts(): Promise<HelpText[]> {
  const program = createProgram({ exitCode: 0 }, [], await loadListed());
  const jobs = program.commands.map((command) => async (): Promise<HelpText[]> => {
    const isLarge = LARGE_COMMANDS.some(({ name }) => name === command.name());
    const found = isLarge ? await ofScript(command.name()) : ofCommander(command, [command.name()]);
    return found.map((each) => ({ ...each, group: command.helpGroup() }));
  });
  return [{ words: [], group: "", text: helpOf(program) }, ...(await runBounded(jobs, 2)).flat()];
}

/** Returns a message for each line that is too wide, and for a `sealstone --help` that does not fit one screen. */
export function checkHelpTexts(helpTexts: readonly Pick<HelpText, "words" | "text">[]): string[] {
  return helpTexts.flatMap(({ words, text }) => {
    const [name, lines] = [["sealstone", ...words, "--help"].join(" "), text.split("\n")];
    const wide = lines.filter((line) => line.length > HELP_COLUMNS_MAX);
    const isTooLong = words.length === 0 && lines.length > FIRST_SCREEN_LINES_MAX;
    return [
      ...(isTooLong ? [`${name} has ${lines.length} lines, more than ${FIRST_SCREEN_LINES_MAX}`] : []),
      ...wide.map((line) => `${name} has a line of more than ${HELP_COLUMNS_MAX} columns: ${line.trim()}`),
    ];
  });
}

function ofCommander(command: Command, words: readonly string[]): Omit<HelpText, "group">[] {
  return [{ words, text: helpOf(command) }, ...command.commands.flatMap((each) => ofCommander(each, [...words, each.name()]))];
}

function helpOf(command: Command): string {
  let text = "";
  const writeOut = (part: string): void => {
    text += part;
  };
  command.configureOutput({ writeOut, getOutHelpWidth: () => HELP_COLUMNS_MAX, getOutHasColors: () => false }).outputHelp();
  return text.trim();
}

/** A script has no tree of commands to ask, so this asks each `sealstone NAME SUBCOMMAND` that its help mentions. */
async function ofScript(name: string): Promise<Omit<HelpText, "group">[]> {
  const found = [{ words: [name], text: await printedBy([name, "--help"]) }];
  const asked = new Set<string>();
  for (const { text: mentioning } of found) {
    for (const [, word = ""] of mentioning.matchAll(new RegExp(`\\bsealstone\\s${name}\\s([a-z][a-z-]*)`, "g"))) {
      if (asked.has(word)) continue;
      asked.add(word);
      const text = await printedBy([name, word, "--help"]);
      if (found.every((each) => each.text !== text)) found.push({ words: [name, word], text });
    }
  }
  return found;
}

async function printedBy(words: readonly string[]): Promise<string> {
  const args = scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, "scripts", "sealstone.ts"), words);
  const result = await runProcess({ command: process.execPath, args, cwd: PROJECT_ROOT, env: GATE_ENVIRONMENT, deadlineMs: DEADLINE_MS });
  const cause = result.isOverdue ? `it did not end within ${DEADLINE_MS / 1_000} s` : result.stderr;
  if (result.exitCode !== 0) throw new CommandFailure("crash", `sealstone ${words.join(" ")} failed: ${cause}`);
  // The reference also has the options that a short help leaves out.
  const isShort = words.at(-1) === "--help" && result.stdout.includes("--help-all");
  return isShort ? printedBy([...words.slice(0, -1), "--help-all"]) : result.stdout.trim();
}
