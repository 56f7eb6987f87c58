/** What all small commands of `sealstone` have in common. Lines are read by the real program, whose actions are replaced. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { Command } from "commander";
import t from "tap";
import { loadListed } from "../../cli/commands.ts";
import { LARGE_COMMANDS } from "../../cli/large_commands.ts";
import { createProgram, VERDICT_COMMANDS } from "../../cli/program.ts";
import { HELP_GROUPS } from "../../command/help_groups.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { addTable } from "../../command/sdk/commands.ts";
import { checkHelpTexts } from "../../scripts/docs/help_texts.ts";
import { isShipped } from "../../scripts/package/links.ts";
import { loadedFrom } from "../support/loaded_files.ts";
import { MODULES } from "../support/modules.ts";
import { runTraced } from "../support/traced_run.ts";

t.setTimeout(240_000);

const LOADED = await loadListed();
const NOT_OURS = [...LARGE_COMMANDS.map(({ name }) => name), "complete"];

const leavesOf = (command: Command): readonly Command[] =>
  command.commands.length === 0 ? [command] : command.commands.filter((each) => !NOT_OURS.includes(each.name())).flatMap(leavesOf);

function helpOf(command: Command): string {
  let help = "";
  command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
  return help;
}

function examplesOf(command: Command): readonly string[] {
  return (
    helpOf(command)
      .replace(/ \\\n +/g, " ")
      .split("\nExamples:\n")[1]
      ?.match(/(?<=^ {2}sealstone ).*/gm) ?? []
  );
}

/** Returns a function that names the command that a line would run. commander resets the options before each line. */
function createReader(): (line: string) => string | undefined {
  const program = createProgram({ exitCode: 0 }, [], LOADED);
  const ran: string[] = [];
  for (const leaf of leavesOf(program)) leaf.action(() => void ran.push(leaf.name()));
  return (line) => {
    const words = Array.from(line.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word);
    program.parse(words, { from: "user" });
    return ran.splice(0)[0];
  };
}

t.test("sealstone: an option that is given twice is used twice, refused for a verdict, or else warned about", async (t) => {
  const read = createReader();
  const written = t.capture(process.stderr, "write");
  t.throws(() => read("statement reconcile --with a.csv --with b.csv"), { code: "usage", message: /^--with is given twice/ });
  t.equal(read("statement reconcile --with c.csv"), "reconcile", "an earlier line does not count");
  t.equal(read("rollup verify 1 --also-node http://a.example --also-node http://b.example"), "verify");
  t.equal(read("pay 1 --to 1 --to 2"), "pay");
  t.same(written.args(), [["warning: --to is given twice; only the last counts\n"]]);
  const names = leavesOf(createProgram({ exitCode: 0 }, [], LOADED)).map((leaf) => `${leaf.parent?.name()} ${leaf.name()}`);
  for (const name of VERDICT_COMMANDS) t.ok(names.includes(name) || names.includes(`sealstone ${name}`), name);
});

t.test("sealstone: each command has examples, which it takes as they are and with --json", async (t) => {
  const leaves = leavesOf(createProgram({ exitCode: 0 }, [], LOADED));
  const read = createReader();
  t.ok(leaves.length >= 18);
  for (const leaf of leaves) {
    const lines = examplesOf(leaf).flatMap((line) => [line, `${line} --json`]);
    t.same(new Set(lines.map(read)), new Set([leaf.name()]), leaf.name());
  }
});

t.test("sealstone --help: names every command under the headings in their order, and gives about 15 a line", async (t) => {
  const program = createProgram({ exitCode: 0 }, [], LOADED);
  const help = program.helpInformation();
  t.same(help.match(/^\S.*:$/gm), Object.values(HELP_GROUPS));
  for (const command of program.commands) t.match(help, new RegExp(`(^ +|also: +|, )${command.name()}( |,|$)`, "m"), command.name());
  t.ok(program.commands.filter((command) => command.summary() !== "").length <= 16);
});

// The manual's check does the same for the large commands, which need a process each.
t.test("checkHelpTexts: the first screen has at most 40 lines, and no help is wider than 100 columns", async (t) => {
  const textsOf = (command: Command, words: readonly string[]): { words: readonly string[]; text: string }[] => [
    { words, text: helpOf(command).trim() },
    ...command.commands.flatMap((each) => textsOf(each, [...words, each.name()])),
  ];
  t.same(checkHelpTexts(textsOf(createProgram({ exitCode: 0 }, [], LOADED), [])), []);
  t.match(checkHelpTexts([{ words: [], text: `${"\n".repeat(40)}${"x".repeat(101)}` }]), [/41 lines/, /more than 100 columns/]);
});

t.test("COMMANDS: an entry adds the command of its name alone, and the noun of every module is listed", async (t) => {
  function nounsOf({ table = {}, add }) {
    const program = new Command();
    addTable(program, table, { exitCode: 0 });
    add?.(program, { exitCode: 0 });
    return program.commands.map((command) => command.name());
  }
  for (const [name, commands] of LOADED) t.same(nounsOf(commands), [name]);
  for (const { commands } of await Promise.all(MODULES.flatMap((entry) => entry.commands?.() ?? [])))
    for (const noun of nounsOf(commands)) t.ok(LOADED.has(noun), noun);
});

t.test("sealstone --help: the cluster's commands fit the first 24 lines, and need none of them loaded", async (t) => {
  const help = createProgram({ exitCode: 0 }, [], new Map()).helpInformation();
  t.equal(help, createProgram({ exitCode: 0 }, [], LOADED).helpInformation());
  const [ofCluster = ""] = help.split(`\n\n${HELP_GROUPS.exchange}`);
  t.ok(ofCluster.split("\n").length <= 24 && ofCluster.includes(HELP_GROUPS.application));
});

t.test("sealstone: a command loads only itself", async (t) => {
  const run = (...words: string[]) => runTraced(t, "scripts/sealstone.ts", words);
  const heavy = (files: readonly string[], pattern: RegExp) => files.filter((file) => pattern.test(file));
  const help = run("--help");
  t.ok(help.status === 0 && help.files.includes("cli/program.ts"));
  t.same(heavy(help.files, /^(client|exchange|modules|ledger|consensus)\//), []);
  t.match(run("spott"), { status: 1, stderr: /Did you mean spot\?/ });
  for (const [words, usage] of [
    [["help", "tx"], "pay|tx"],
    [["account", "balance", "--help"], "account balance"],
  ] as const) {
    const { stdout, files } = run(...words);
    t.match(stdout, `Usage: sealstone ${usage} `);
    t.same(heavy(files, /^(client\/index|modules\/(index|list)|cli\/upgrade)\.ts|^exchange\/modules\/\w+\/(api|client)/), [], usage);
  }
});

t.test("sealstone: help and messages cite no page that the package lacks", async (t) => {
  const { files } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")) as { readonly files: readonly string[] };
  const sources = [...loadedFrom("scripts/sealstone.ts")];
  t.ok(sources.includes("storage/errors.ts") && sources.includes("testnet/options/options.ts"), "imports are followed");
  const cited = sources.flatMap((source) => {
    const code = readFileSync(join(PROJECT_ROOT, source), "utf8").replace(/^\s*(\/\*\*|\*|\/\/).*$/gm, "");
    return (code.match(/[\w./-]+\/[\w-]+\.md\b/g) ?? []).map((page) => {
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
  for (const help of referring) t.match(help, /node_modules\/sealstone\/(exchange\/)?docs\//, help.split("\n")[0]);
});

t.test("sealstone --version: all manifests agree, and it is not the 0.1.0 that both earlier releases print", async (t) => {
  const version = createProgram({ exitCode: 0 }, [], LOADED).version();
  t.not(version, "0.1.0");
  for (const file of ["package.json", "package-lock.json", "deno.json"])
    t.match(JSON.parse(readFileSync(join(PROJECT_ROOT, file), "utf8")), { version }, file);
});
