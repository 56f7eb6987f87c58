/** What all small commands of `sealstone` have in common. Lines are read by the real program, whose actions are replaced. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import t from "tap";
import { LARGE_COMMANDS } from "../../cli/large_commands.ts";
import { createProgram } from "../../cli/program.ts";
import { loadCommands } from "../../node/cli/commands.ts";
import { HELP_GROUPS } from "../../node/command/help_groups.ts";
import { PROJECT_ROOT } from "../../node/command/paths.ts";
import { isShipped } from "../../scripts/package/links.ts";
import { loadedFrom } from "../support/loaded_files.ts";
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

/** Returns a function that names the command that a line would run. commander resets the options before each line. */
function createReader(): (line: string) => string | undefined {
  const program = createProgram({ exitCode: 0 }, [], OF_MODULES);
  const ran: string[] = [];
  for (const leaf of leavesOf(program)) leaf.action(() => void ran.push(leaf.name()));
  return (line) => {
    const words = Array.from(line.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word);
    program.parse(words, { from: "user" });
    return ran.splice(0)[0];
  };
}

t.test("sealstone: each command has examples, which it takes as they are and with --json", async (t) => {
  const leaves = leavesOf(createProgram({ exitCode: 0 }, [], OF_MODULES));
  const read = createReader();
  t.ok(leaves.length >= 18);
  for (const leaf of leaves) {
    const lines = examplesOf(leaf).flatMap((line) => [line, `${line} --json`]);
    t.same(new Set(lines.map(read)), new Set([leaf.name()]), leaf.name());
  }
});

t.test("sealstone --help: every command is in a group, and the groups are in their order", async (t) => {
  const program = createProgram({ exitCode: 0 }, [], OF_MODULES);
  t.same(program.helpInformation().match(/^\S.*:$/gm), ["Options:", ...Object.values(HELP_GROUPS)]);
  const others = program.commands.filter((command) => command.helpGroup() === HELP_GROUPS.other);
  t.same(
    others.map((command) => command.name()),
    ["complete"],
  );
});

t.test("sealstone: help and messages cite no page that the package lacks", async (t) => {
  const { files } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")) as { readonly files: readonly string[] };
  const sources = [...loadedFrom("scripts/sealstone.ts")];
  t.ok(sources.includes("storage/errors.ts") && sources.includes("testnet/options.ts"), "imports are followed");
  const cited = sources.flatMap((source) => {
    const code = readFileSync(join(PROJECT_ROOT, source), "utf8").replace(/^\s*(\/\*\*|\*|\/\/).*$/gm, "");
    return (code.replaceAll('manualPath("', "docs/").match(/[\w./-]+\/[\w-]+\.md\b/g) ?? []).map((page) => {
      return { source, page: page.replace("node_modules/sealstone/", "") };
    });
  });
  t.same(
    cited.filter(({ page }) => !isShipped(page, files) || !existsSync(join(PROJECT_ROOT, page))),
    [],
  );
});

t.test("sealstone: help that refers to the manual says where it is", async (t) => {
  const helps = readFileSync(join(PROJECT_ROOT, "docs/reference/commands.md"), "utf8").split(/^### /m).slice(1);
  const referring = helps.filter((help) => /\bthe\s+manual\b/i.test(help));
  t.ok(referring.length > 0);
  for (const help of referring) t.match(help, "node_modules/sealstone/docs/", help.split("\n")[0]);
});

t.test("sealstone --version: all manifests agree, and it is not the 0.1.0 that both earlier releases print", async (t) => {
  const version = createProgram({ exitCode: 0 }, [], OF_MODULES).version();
  t.not(version, "0.1.0");
  for (const file of ["package.json", "package-lock.json", "deno.json"])
    t.match(JSON.parse(readFileSync(join(PROJECT_ROOT, file), "utf8")), { version }, file);
});
