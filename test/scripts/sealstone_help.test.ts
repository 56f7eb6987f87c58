/** What all small commands of `sealstone` have in common. Lines are read by the real program, whose actions are replaced. */

import type { Command } from "commander";
import t from "tap";
import { loadCommands } from "../../node/cli/commands.ts";
import { LARGE_COMMANDS } from "../../scripts/sealstone/large_commands.ts";
import { createProgram } from "../../scripts/sealstone/program.ts";
import { MODULES } from "../support/modules.ts";

const OF_MODULES = await loadCommands(MODULES);
const NOT_OURS = [...LARGE_COMMANDS.map(({ name }) => name), "complete"];

const leavesOf = (command: Command): readonly Command[] =>
  command.commands.length === 0 ? [command] : command.commands.filter((each) => !NOT_OURS.includes(each.name())).flatMap(leavesOf);

function examplesOf(command: Command): readonly string[] {
  let help = "";
  command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
  return help.split("\nExamples:\n")[1]?.match(/(?<=^ {2}sealstone ).*/gm) ?? [];
}

/** The name of the command that would run. */
function read(line: string): string | undefined {
  const program = createProgram({ exitCode: 0 }, [], OF_MODULES);
  const ran: string[] = [];
  for (const leaf of leavesOf(program)) leaf.action(() => void ran.push(leaf.name()));
  program.parse(line.split(" "), { from: "user" });
  return ran[0];
}

t.test("sealstone: each command has examples, which it takes as they are and with --json", async (t) => {
  const leaves = leavesOf(createProgram({ exitCode: 0 }, [], OF_MODULES));
  t.ok(leaves.length >= 18);
  for (const leaf of leaves) {
    const lines = examplesOf(leaf).flatMap((line) => [line, `${line} --json`]);
    t.same(new Set(lines.map(read)), new Set([leaf.name()]), leaf.name());
  }
});
