/** The module against its model, which was written from the rules alone. `npm run margin` runs as long as one likes. */

import t from "tap";
import { margin } from "../api.ts";
import { compareMargin } from "../sim/comparison.ts";
import { BRANCHES } from "../sim/model/branches.ts";

const reached = new Set<string>();

for (const [seed, what] of [
  [1, "small amounts"],
  [2, "amounts near the bounds"],
  [3, "narrow limits"],
] as const) {
  t.test(
    `X29 to X32, X35 to X37, X41 to X46, MC1, MC4, MC5: compareMargin, ${what}: codes, events and tables equal the model's`,
    async (t) => {
      const run = compareMargin({ seed, operations: 9_000 });
      t.equal(run.difference, undefined);
      for (const name of run.reached.keys()) reached.add(name);
    },
  );
}

t.test("X50, X52, X55, X65, X70, X90, X91: compareMargin: these seeds reach every branch, operation and error", async (t) => {
  const results = [...reached].map((name) => name.split(": ")[1]);
  const missed = [
    ...BRANCHES.filter((branch) => !reached.has(branch)),
    ...Object.keys(margin.operations).filter((name) => !reached.has(`${name}: ok`)),
    ...Object.keys(margin.errors).filter((name) => !results.includes(name)),
  ];
  t.same(missed, []);
});
