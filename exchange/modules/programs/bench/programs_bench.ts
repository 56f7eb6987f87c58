/** Programs on the real ledger, in CPU time with the hashing of the state: calls of the vault, and the time of a unit of fuel in programs
 *  that do nothing but one host call. Run: node exchange/modules/programs/bench/programs_bench.ts */

import process from "node:process";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../../scripts/bench/ledger_bench.ts";
import { assert } from "../../../../types/assert.ts";
import { DOLLAR, idOf, MarginFixture, type Plan, USD } from "../../margin/sim/fixture.ts";
import { programs } from "../api.ts";
import { exampleCode } from "../examples/index.ts";
import { type CallTerms, callOf, creationOf, installOf, uploadsOf } from "../sim/operations.ts";
import { state } from "../state/index.ts";
import { assemble } from "../vm/assembler.ts";

export interface ProgramsBenchReport {
  readonly vaultDeposit: Figures;
  readonly hostCalls: Readonly<Record<string, Figures>>;
}

type Figures = { readonly callUs: number; readonly fuel: number; readonly nsPerFuel: number };

const [ROUNDS, WARM_ROUNDS] = [5, 2];
const PARAMETERS = { deposit: 1n, byteDeposit: 1n, cellDeposit: 1n, isOpen: true, deployers: new Uint8Array(0) };
const push = (...values: readonly number[]): string => values.map((value) => `i32.const ${value}`).join("; ");
/** The key at 0 depends on the call's input and the turn. A value stands at 64, an amount at 128, a slot that opens a subaccount at 256, and a deposit of margin at 320. */
const NEXT_KEY = `${push(0)}; local.get 0; ${push(1_664_525)}; i32.mul; i32.store`;
const PAYEE = idOf("bob").replace(/../g, "\\$&");
const SETUP = `data 64 "\\01"; data 128 "\\01"; data 160 "${PAYEE}"; data 192 "BTC/USD"; data 256 "\\20"; data 324 "\\01\\00\\00\\00\\01"`;

/** By name: the host calls, what one turn runs, and the turns of a call. */
const LOOPS: Readonly<Record<string, readonly [string, string, number]>> = {
  emptyCall: ["now", "nop", 1],
  get: ["get", `${NEXT_KEY}; ${push(0, 512)}; call get`, 200],
  storedCell: ["get put", `local.get 0; i32.eqz; if; ${push(64, 64)}; call put; end; ${push(64, 512)}; call get`, 200],
  newCell: ["put", `${NEXT_KEY}; ${push(0, 64)}; call put`, 200],
  sameCell: ["put", `${push(64, 64)}; call put`, 200],
  newAndDeleted: ["put", `${NEXT_KEY}; ${push(0, 64)}; call put; ${push(0, 512)}; call put`, 100],
  balance: ["balance", `${push(USD, 512)}; call balance`, 200],
  transfer: ["transfer", `${push(160, USD, 128)}; call transfer; drop`, 200],
  emit: ["emit", `${push(0, 0)}; call emit`, 16],
  setTimer: ["setTimer", `i64.const 9000000000000; ${push(30_000)}; call setTimer; drop`, 200],
  price: ["query", `${push(1, 192, 7, 512, 64)}; call query; drop`, 200],
  health: ["query", `${push(2, 600, 2, 512, 64)}; call query; drop`, 200],
  marginDeposit: ["operate", `${push(0, 256, 64)}; call operate; drop; ${push(1_792, 320, 16)}; call operate; drop`, 20],
};

const codeOf = ([names, turn, turns]: (typeof LOOPS)[string]): Uint8Array =>
  assemble(`import input; import payment; import ${names.replaceAll(" ", "; import ")}; ${SETUP}; func onTimer export; end_func
    func fund export; ${push(0)}; call payment; drop; end_func
    func run export local i32; ${push(4, 4)}; call input; drop
    loop; ${turn}; local.get 0; ${push(1)}; i32.add; local.tee 0; ${push(turns)}; i32.lt_u; br_if 0; end; end_func`);

function measure(
  fixture: MarginFixture,
  name: string,
  code: Uint8Array,
  { calls, ...terms }: CallTerms & { readonly calls: number },
): Figures {
  const funding = callOf(name, { method: "fund", fuel: 1e7, asset: USD, amount: BigInt(1_000 * DOLLAR), ...terms });
  fixture.run([], 1_000);
  fixture.must(...[...uploadsOf(code), installOf(code), creationOf(name, code), funding].map((slots): Plan => ["alice", slots]));
  let [number, fuel] = [0, 0];
  const samples = Array.from({ length: WARM_ROUNDS + ROUNDS }, () => {
    const plans = Array.from({ length: calls }, (): Plan => {
      const input = new Uint8Array(Uint32Array.of(++number).buffer);
      return ["alice", callOf(name, { fuel: 1e7, input, ...terms })];
    });
    const block = fixture.block(plans, 1_000);
    const before = process.threadCpuUsage();
    const { moduleEvents = [] } = fixture.ledger.execute(block);
    const { user, system } = process.threadCpuUsage(before);
    const called = moduleEvents.filter(({ module, event }) => module === programs.id && event === programs.events.called.number);
    assert(called.length === calls, `every call of ${name} succeeds`);
    fuel = programs.events.called.decode(called.at(-1)?.payload ?? new Uint8Array(0), 0)?.fuelUsed ?? 0;
    return (user + system) / calls;
  });
  const callUs = medianOf(samples.slice(WARM_ROUNDS));
  return { callUs, fuel, nsPerFuel: (1_000 * callUs) / fuel };
}

export async function benchPrograms(): Promise<ProgramsBenchReport> {
  const fixture = new MarginFixture({
    revision: 0,
    isAudited: false,
    later: [{ state, parameters: PARAMETERS }],
    hasher: await loadHasher(),
  });
  const deposit = { method: "deposit", asset: USD, amount: 5n, calls: 500 };
  const vaultDeposit = measure(fixture, "vault", exampleCode("vault"), deposit);
  const hostCalls = Object.entries(LOOPS).map(([name, loop]) => [
    name,
    measure(fixture, name.toLowerCase(), codeOf(loop), { calls: name === "emptyCall" ? 500 : 15 }),
  ]);
  return { vaultDeposit, hostCalls: Object.fromEntries(hostCalls) };
}

if (import.meta.main) {
  const rounded = (_: string, value: unknown): unknown => (typeof value === "number" ? Number(value.toPrecision(3)) : value);
  process.stdout.write(`${JSON.stringify(await benchPrograms(), rounded, 2)}\n`);
}
