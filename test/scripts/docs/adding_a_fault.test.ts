/** "Adding a fault" shows the code of `diskError` as it is. The manual's runner runs the page's scenario. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../../node/command/paths.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";

const SOURCES = [
  "chaos/faults/disk_error.ts",
  "simulator/cluster/fault_table.ts",
  "testnet/faults/kinds/inside.ts",
  "simulator/mutants/patches/faults.patch",
];

const unindented = (text: string): string => text.replaceAll("\r\n", "\n").replace(/^ +/gm, "");

t.test("Adding a fault: each excerpt stands in its source file", async (t) => {
  const excerpts = blocksOf("docs/contributing/faults.md").filter(({ markers }) => markers["tested-by"] !== undefined);
  t.equal(excerpts.length, SOURCES.length);
  for (const [index, file] of SOURCES.entries())
    t.ok(unindented(readFileSync(join(PROJECT_ROOT, file), "utf8")).includes(unindented(excerpts[index].text)), file);
});
