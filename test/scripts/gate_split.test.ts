/** The quick gate and the long one, over the test files that there are. */

import { dirname } from "node:path";
import t from "tap";
import { listChecks } from "../../scripts/gate/checks.ts";
import { LONG_TESTS } from "../../scripts/gate/long_tests.ts";
import { filesOf, LONG_ON_DENO } from "../../scripts/gate/split.ts";
import { findTestFiles } from "../../scripts/gate/test_files.ts";

const all = findTestFiles([]);

const onDeno = all.filter((file) => !LONG_TESTS.includes(file) || LONG_ON_DENO.some((prefix) => file.startsWith(prefix)));

for (const [runtime, files] of Object.entries({ node: all, deno: onDeno })) {
  t.test(`filesOf: on ${runtime} the two gates run each of its files once, and the quick one a file of every folder`, async (t) => {
    const [quick, long] = ["quick", "long"].map((gate) => filesOf(gate, runtime, all));
    t.strictSame([...quick, ...long].sort(), files);
    t.strictSame(new Set(quick.map((file) => dirname(file))), new Set(all.map((file) => dirname(file))));
  });
}

t.test("LONG_TESTS: each is a file that exists", async (t) => {
  t.strictSame(
    LONG_TESTS.filter((file) => !all.includes(file)),
    [],
  );
});

t.test("LONG_ON_DENO: each prefix selects a long test", async (t) => {
  t.strictSame(
    LONG_ON_DENO.filter((prefix) => !LONG_TESTS.some((file) => file.startsWith(prefix))),
    [],
  );
});

t.test("listChecks: the quick gate has lint, house rules, types, seeds and a cluster of real processes", async (t) => {
  const quick = listChecks(undefined).filter(({ gate }) => gate === "quick");
  t.strictSame(new Set(quick.map(({ group }) => group)), new Set(["lint", "tidy", "types", "simulate"]));
  t.ok(quick.some(({ args }) => args.some((word) => word.endsWith("chaos.ts"))));
});
