/** `chaos --list`, and the descriptions that it shows. */

import { spawnSync } from "node:child_process";
import t from "tap";
import { purposeIn } from "../../../chaos/scenario/library.ts";
import { describeList, readList } from "../../../cli/chaos/list.ts";
import { listScenarios } from "../../../cli/chaos/list_scenarios.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../command/runtimes.ts";
import { MODULES } from "../../../modules/index.ts";
import { loadProcessScenarios } from "../../../testnet/scenarios/process_scenarios/all.ts";
import { modules } from "../../support/simulator.ts";

const scenarios = listScenarios(modules, await loadProcessScenarios(MODULES));
const namesIn = (text: string): readonly string[] => [...text.matchAll(/^ {2}(\w+) /gm)].map(([, name = ""]) => name);

t.test("list.jsonl: it is what reading and planning every built-in scenario gives", async (t) => {
  t.strictSame(readList(), scenarios, "if not: node cli/chaos/write_list.ts");
});

/** Runs the command under a hook that refuses the files which take most of a run's start. */
function runWithoutModules(words) {
  const hook = `import { registerHooks } from "node:module";
    registerHooks({ load(url, context, next) {
      if (/\\/(modules\\/index|simulator\\/run|package\\/prebuild)\\.ts$/.test(url)) throw new Error("loaded " + url);
      return next(url, context);
    } });`;
  const { command, args, env } = commandLineOf("node", "scripts/chaos.ts", words);
  const preload = ["--import", `data:text/javascript,${encodeURIComponent(hook)}`];
  return spawnSync(command, [...preload, ...args], { encoding: "utf8", env: { ...process.env, ...env } });
}

t.test("chaos: the list and a wrong field need no module, driver or prebuild", { skip: OWN_RUNTIME !== "node" }, async (t) => {
  t.hasStrict(runWithoutModules(["--list"]), { status: 0, stdout: `${describeList(scenarios, { all: true })}\n` });
  const file = `${t.testdir({ "wrong.yaml": "version: 1\nvalidatros: 4\n" })}/wrong.yaml`;
  t.match(runWithoutModules(["--scenario", file]), { status: 1, stderr: /wrong\.yaml is no scenario:\n.*validatros/ });
  t.match(runWithoutModules(["--scenario", "halves"]), { stderr: /loaded .*prebuild\.ts/ }, "the hook stops a run");
});

t.test("describeList: ten scenarios for both drivers, or all of them, and no rule numbers", async (t) => {
  const short = describeList(scenarios, { all: false });
  t.equal(namesIn(short).length, 10);
  t.match(short, new RegExp(`^Both drivers:\n(  .*\n){10}\n.*--all shows ${scenarios.length - 10} more\\.$`));
  const all = describeList(scenarios, { all: true });
  t.same(namesIn(all).toSorted(), scenarios.map(({ name }) => name).toSorted());
  t.same(all.match(/\b[A-Z]{1,3}\d+\b|failure \d|\$schema/g), null, 'rules belong in a line "# Covers: R1"');
});

t.test("purposeIn: the opening comment of a file without the line for editors, however the file was saved", async (t) => {
  const text = "# yaml-language-server: $schema=scenario.schema.json\n\n# It shows\n# this.\nversion: 1\n# Not this.\n";
  const files = {
    "plain.yaml": text,
    "windows.yaml": `\uFEFF${text.replaceAll("\n", "\r\n")}`,
    "wide.yaml": Buffer.from(`\uFEFF${text}`, "utf16le"),
  };
  const directory = t.testdir(files);
  for (const file of Object.keys(files)) t.equal(purposeIn(`${directory}/${file}`, modules), "It shows this.", file);
});
