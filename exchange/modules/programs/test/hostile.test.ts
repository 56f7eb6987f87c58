/** Hostile code gets a refusal or a trap. The pinned figures must hold on Node and on Deno; exchange/modules/programs/bench/vm_bench.ts has the times. */

import { isDeepStrictEqual } from "node:util";
import t from "tap";
import { exampleCode } from "../examples/index.ts";
import { BOMBS, ENDLESS, mutantOf, unmetered } from "../sim/hostile.ts";
import { HOST_IMPORTS, prepare } from "../vm/index.ts";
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
    const fixture = openProgram(program);
    return { outcome: fixture.call("deposit", { amount: 500n, fuel: 200_000 }), state: fixture.state };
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
  t.same(counts, { refused: 434, trapped: 32, returned: 534, fuel: 32_130_180 });
});

t.test("VM21: each host call takes the fuel that the benchmarks have set for it", async (t) => {
  // The fuel with lengths of 0, and where the program chooses a length, the fuel for 64 more bytes.
  const prices = {
    input: [150, 8],
    output: [400, 64],
    caller: [100],
    self: [100],
    payment: [150],
    now: [100],
    emit: [12_000, 256],
    get: [1_500],
    put: [8_000],
    delete: [8_000],
    balance: [5_000],
    transfer: [7_000],
    query: [5_000],
    operate: [20_000],
    setTimer: [16_000],
    sha256: [800, 512],
    ed25519Verify: [50_000, 128],
    mulDiv: [400],
    blackScholes: [400],
  };
  t.same([...Object.keys(prices), "abort"].sort(), Object.keys(HOST_IMPORTS).sort());
  for (const [name, [fixed, perBytes = 0]] of Object.entries(prices)) {
    const types = HOST_IMPORTS[name].signature.split("->")[0].split(" ").filter(Boolean);
    const fuelOf = (length) => {
      const values = types.map((type) => (type === "i64" ? "i64.const 1" : `i32.const ${length}`));
      const text = `import ${name}; func go export; ${[...values, `call ${name}`].join("; ")}; return; end_func`;
      const { program, call } = openProgram(text, { query: () => undefined, operate: () => 0 });
      // Entering the function, the call and the return cost 15.
      return call("go", { input: new Uint8Array(length) }).fuelUsed - program.fuelMin - types.length - 15;
    };
    t.same([fuelOf(0), fuelOf(64)], [fixed, fixed + perBytes], name);
  }
});
