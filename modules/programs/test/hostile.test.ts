/** Hostile code gets a refusal or a trap. The pinned figures must hold on Node and on Deno; scripts/bench/vm_bench.ts has the times. */

import { isDeepStrictEqual } from "node:util";
import t from "tap";
import { exampleCode } from "../examples/index.ts";
import { BOMBS, ENDLESS, mutantOf, unmetered } from "../sim/hostile.ts";
import { prepare } from "../vm/index.ts";
import { openProgram } from "./memory_host.ts";

t.test("VM2, VM3: compile bombs and endless loops are programs, and a call of each ends", async (t) => {
  const texts = [...Object.entries(BOMBS).map(([name, make]) => [name, make()]), ...Object.entries(ENDLESS)];
  for (const [name, text] of texts) {
    t.equal(openProgram(text).call("go", { fuel: 1_000_000 }).reason, name === "recursion" ? "stack" : "outOfFuel", name);
  }
});

t.test("VM1, VM5: the vault with one bit flipped is refused, traps, or does what its plain form does", async (t) => {
  const code = exampleCode("vault");
  const counts = { refused: 0, trapped: 0, returned: 0, fuel: 0 };
  const deposit = (program) => {
    const world = openProgram(program);
    return { outcome: world.call("deposit", { amount: 500n, fuel: 200_000 }), state: world.state };
  };
  for (let number = 0; number < 1_000; number++) {
    const mutant = mutantOf(code, number);
    const prepared = prepare(mutant);
    const { outcome, state } = prepared.ok ? deposit(prepared.program) : {};
    counts[outcome === undefined ? "refused" : outcome.ok ? "returned" : "trapped"]++;
    if (!outcome?.ok) continue;
    counts.fuel += outcome.fuelUsed;
    const plain = deposit(unmetered(mutant));
    if (!isDeepStrictEqual([plain.outcome.output, plain.state], [outcome.output, state])) t.fail(`mutant ${number} differs`);
  }
  t.same(counts, { refused: 442, trapped: 28, returned: 530, fuel: 23_359_512 });
});
