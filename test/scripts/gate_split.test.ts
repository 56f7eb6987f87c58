/** The quick gate and the long one, over the test files that there are. */

import { dirname } from "node:path";
import t from "tap";
import { listChecks } from "../../scripts/gate/checks.ts";
import { LONG_TESTS } from "../../scripts/gate/long_tests.ts";
import { filesOf } from "../../scripts/gate/split.ts";
import { findTestFiles } from "../../scripts/gate/test_files.ts";

const all = findTestFiles([]);

for (const runtime of ["node", "deno"]) {
  t.test(`filesOf: on ${runtime} the two gates run every file once, and the quick one a file of every folder`, async (t) => {
    const [quick, long] = ["quick", "long"].map((gate) => filesOf(gate, runtime, all));
    t.strictSame([...quick, ...long].sort(), all);
    t.strictSame(new Set(quick.map((file) => dirname(file))), new Set(all.map((file) => dirname(file))));
  });
}

t.test("LONG_TESTS: each is a file that exists", async (t) => {
  t.strictSame(
    LONG_TESTS.filter((file) => !all.includes(file)),
    [],
  );
});

t.test("listChecks: the quick gate has lint, house rules, types, seeds and a cluster of real processes", async (t) => {
  const quick = listChecks(undefined).filter(({ gate }) => gate === "quick");
  t.strictSame(new Set(quick.map(({ group }) => group)), new Set(["lint", "tidy", "types", "simulate"]));
  t.ok(quick.some(({ args }) => args.some((word) => word.endsWith("chaos.ts"))));
});
