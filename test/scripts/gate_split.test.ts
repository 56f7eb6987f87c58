/** The quick gate and the long one, over the test files that there are. */

import { dirname } from "node:path";
import t from "tap";
import { listChecks } from "../../scripts/gate/checks.ts";
import { LONG_TESTS } from "../../scripts/gate/long_tests.ts";
import { filesOf, ON_DENO } from "../../scripts/gate/split.ts";
import { findTestFiles } from "../../scripts/gate/test_files.ts";

const all = findTestFiles([]);

const filesOn = (runtime) => ["quick", "long"].map((gate) => filesOf(gate, runtime, all));

t.test("filesOf: on Node the two gates run every file once", async (t) => {
  t.strictSame(filesOn("node").flat().sort(), all);
});

t.test("filesOf: on Deno they run every listed file once", async (t) => {
  const isListed = (file) => ON_DENO.some((prefix) => file.startsWith(prefix));
  t.strictSame(filesOn("deno").flat().filter(isListed).sort(), all.filter(isListed));
});

for (const runtime of ["node", "deno"]) {
  t.test(`filesOf: on ${runtime} the quick gate runs a file of every folder`, async (t) => {
    const [quick] = filesOn(runtime);
    t.strictSame(new Set(quick.map((file) => dirname(file))), new Set(all.map((file) => dirname(file))));
  });
}

t.test("LONG_TESTS: each is a file that exists", async (t) => {
  t.strictSame(
    LONG_TESTS.filter((file) => !all.includes(file)),
    [],
  );
});

t.test("ON_DENO: each prefix selects a file", async (t) => {
  t.strictSame(
    ON_DENO.filter((prefix) => !all.some((file) => file.startsWith(prefix))),
    [],
  );
});

t.test("listChecks: the quick gate has lint, house rules, types, seeds and a cluster of real processes", async (t) => {
  const quick = listChecks(undefined).filter(({ gate }) => gate === "quick");
  t.strictSame(new Set(quick.map(({ group }) => group)), new Set(["lint", "tidy", "types", "simulate"]));
  t.ok(quick.some(({ args }) => args.some((word) => word.endsWith("chaos.ts"))));
});
