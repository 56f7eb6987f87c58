/** "Adding a fault" shows the code of `diskError` as it is. The manual's runner runs the page's scenario. */

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/paths.ts";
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

t.test("Adding a fault: the page names each source file that knows of its example", async (t) => {
  const read = (file: string): string => readFileSync(join(PROJECT_ROOT, file), "utf8");
  const page = read("docs/contributing/faults.md");
  const knowing = ["chaos", "simulator", "testnet"]
    .flatMap((folder) => readdirSync(join(PROJECT_ROOT, folder), { recursive: true }).map((file) => join(folder, file)))
    .filter((file) => file.endsWith(".ts") && /diskError/i.test(read(file)));
  t.ok(knowing.length > SOURCES.length);
  t.same(
    knowing.filter((file) => !page.includes(basename(file))),
    [],
  );
});
