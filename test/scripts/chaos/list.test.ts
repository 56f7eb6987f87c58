/** `chaos --list`, and the descriptions that it shows. */

import t from "tap";
import { purposeIn } from "../../../chaos/scenario/library.ts";
import { MODULES } from "../../../modules/index.ts";
import { describeList, listScenarios } from "../../../scripts/chaos/list.ts";
import { loadProcessScenarios } from "../../../testnet/scenarios/process_scenarios/all.ts";
import { modules } from "../../support/simulator.ts";

const scenarios = listScenarios(modules, await loadProcessScenarios(MODULES));
const namesIn = (text: string): readonly string[] => [...text.matchAll(/^ {2}(\w+) /gm)].map(([, name = ""]) => name);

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
