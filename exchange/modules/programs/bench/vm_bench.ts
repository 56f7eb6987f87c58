/** The WebAssembly VM in CPU time: metered against plain code, the time of a unit of fuel in hostile loops, and the time that hostile code
 *  takes to compile. Deno counts a thread's time in steps of 10 ms. Run: node exchange/modules/programs/bench/vm_bench.ts */

import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { assert } from "../../../../types/assert.ts";
import { exampleCode } from "../examples/index.ts";
import { BOMBS, ENDLESS, inliningRecursion, mustPrepare, mutantOf, unmetered, WIDE } from "../sim/hostile.ts";
import { assemble } from "../vm/assembler.ts";
import { type Host, type Outcome, type Prepared, prepare, run, VM_LIMITS } from "../vm/index.ts";
import { hasStackRoom } from "../vm/stack_room.ts";

type Figures = Readonly<Record<string, number>>;

export interface VmBenchReport {
  readonly meteredOverPlain: Figures;
  readonly vaultDeposit: { readonly callUs: number; readonly fuel: number };
  /** The slower of the first call, in code of the baseline compiler, and of later ones. */
  readonly nsPerFuel: Figures;
  readonly bombs: Readonly<Record<string, Figures>>;
  /** To refuse a mutant, or to prepare it and call it with all fuel. */
  readonly worstMutantMs: number;
  /** How many times its limit of stack a program could use. */
  readonly stackRoom: Figures;
}

const countTo = (end: number, local = 0): string =>
  `local.get ${local}; i32.const 1; i32.add; local.tee ${local}; i32.const ${end}; i32.lt_u; br_if 0`;

/** Short basic blocks and small functions, where metering costs most. */
const KERNELS = {
  fibonacci: `func fib param i32 result i32; local.get 0; i32.const 2; i32.lt_u; if; local.get 0; return; end
    local.get 0; i32.const 1; i32.sub; call fib; local.get 0; i32.const 2; i32.sub; call fib; i32.add; end_func
    func go export; i32.const 0; i32.const 25; call fib; i32.store; end_func`,
  sieve: `func go export local i32 i32; i32.const 2; local.set 0; loop; local.get 0; i32.load8_u; i32.eqz; if
    local.get 0; local.get 0; i32.mul; local.set 1; loop; local.get 1; i32.const 1; i32.store8; local.get 1; local.get 0; i32.add
    local.tee 1; i32.const 200000; i32.lt_u; br_if 0; end; end; ${countTo(447)}; end; end_func`,
  collatz: `func go export local i32 i64; loop; local.get 0; i64.extend_i32_u; local.set 1; block; loop; local.get 1; i64.const 2; i64.lt_u
    br_if 1; local.get 1; i32.wrap_i64; i32.const 1; i32.and; if i64; local.get 1; i64.const 3; i64.mul; i64.const 1; i64.add; else
    local.get 1; i64.const 1; i64.shr_u; end; local.set 1; br 0; end; end; ${countTo(4_000)}; end; end_func`,
};

const NOTHING = (): undefined => undefined;
const HOST: Host = {
  verifyEd25519,
  get: NOTHING,
  put: NOTHING,
  delete: NOTHING,
  balance: () => 500n,
  transfer: () => 0,
  emit: NOTHING,
  query: NOTHING,
  operate: () => 0,
  setTimer: () => 0,
};
const ACCOUNT = new Uint8Array(32);
const CONTEXT = { input: new Uint8Array(0), caller: ACCOUNT, self: ACCOUNT, payment: { asset: 0, amount: 500n }, nowMs: 1, host: HOST };

const call = (program: Prepared, method = "go", fuel: number = VM_LIMITS.fuel): Outcome => run({ ...CONTEXT, program, method, fuel });

/** The engine optimises on other threads. Reading the process's time first brings the thread's up to date between two ticks of the kernel. */
function cpuMs(): { readonly own: number; readonly background: number } {
  const [all, own] = [process.cpuUsage(), process.threadCpuUsage()].map(({ user, system }) => (user + system) / 1_000) as [number, number];
  return { own, background: all - own };
}

function msOf(work: () => unknown, repeats = 1): number {
  const start = cpuMs().own;
  for (let count = 0; count < repeats; count++) work();
  return (cpuMs().own - start) / repeats;
}

async function ratioOf(code: Uint8Array, method: string, repeats: number): Promise<number> {
  const [metered, plain] = [mustPrepare(code), unmetered(code)];
  assert(call(metered, method).ok, "the kernel ends");
  const round = (): number => msOf(() => call(metered, method), repeats) / msOf(() => call(plain, method), repeats);
  round();
  await setTimeout(200);
  return medianOf(Array.from({ length: 7 }, round));
}

function nsPerFuelOf(text: string, name: string): number {
  const program = mustPrepare(text);
  // Recursion ends at the limit of the stack, for which this much fuel is enough.
  if (name === "recursion") return (1e6 * msOf(() => call(program, "go", 50_000), 200)) / 50_000;
  // Warms up the host's side on a module with other bytes.
  call(mustPrepare(`${text}; data 0`));
  const [first = 0, ...later] = Array.from({ length: 4 }, () => msOf(() => call(program)));
  return (1e6 * Math.max(first, medianOf(later))) / VM_LIMITS.fuel;
}

function instanceNsPerFuelOf(text: string): number {
  const program = mustPrepare(text);
  return (1e6 * msOf(() => call(program, "go", program.fuelMin), 2_000)) / program.fuelMin;
}

const mapValues = <T, U>(record: Readonly<Record<string, T>>, map: (value: T, name: string) => U): Record<string, U> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value, name)]));

/** The engine compiles a function at its first call, and optimises it on another thread once it has run for a while. */
async function measureBomb(text: string): Promise<Figures> {
  const code = assemble(text);
  const prepareMs = msOf(() => prepare(code));
  const program = mustPrepare(code);
  const firstCallMs = msOf(() => call(program));
  const before = cpuMs().background;
  msOf(() => call(program), 20);
  for (let seen = -Infinity; cpuMs().background - seen > 5; await setTimeout(100)) seen = cpuMs().background;
  return { prepareMs, firstCallMs, optimiseMs: cpuMs().background - before };
}

function stackRoomOf(probe: Prepared | undefined): number {
  let room = 0;
  while (hasStackRoom(room + 0.25, probe)) room += 0.25;
  return room;
}

async function inlinedStackRoom(): Promise<number> {
  const probes = [1, 4].flatMap((callees) => [12, 15, 18].map((padding) => mustPrepare(inliningRecursion({ callees, padding }))));
  for (const probe of probes) msOf(() => call(probe), 5_000);
  await setTimeout(300);
  return Math.min(...probes.map(stackRoomOf));
}

export async function benchVm(): Promise<VmBenchReport> {
  const code = exampleCode("vault");
  const meteredOverPlain: Record<string, number> = { vaultDeposit: await ratioOf(code, "deposit", 500) };
  for (const [name, text] of Object.entries(KERNELS)) meteredOverPlain[name] = await ratioOf(assemble(text), "go", 40);
  const vault = mustPrepare(code);
  const mutantMs = Array.from({ length: 500 }, (_, number) =>
    msOf(() => {
      const prepared = prepare(mutantOf(code, number));
      if (prepared.ok) call(prepared.program, "deposit");
    }),
  );
  const bombs: Record<string, Figures> = {};
  for (const [name, make] of Object.entries(BOMBS)) bombs[name] = await measureBomb(make());
  return {
    meteredOverPlain,
    vaultDeposit: { callUs: 1_000 * msOf(() => call(vault, "deposit"), 2_000), fuel: call(vault, "deposit").fuelUsed },
    nsPerFuel: {
      ...mapValues(WIDE, instanceNsPerFuelOf),
      ...mapValues(ENDLESS, nsPerFuelOf),
    },
    worstMutantMs: Math.max(...mutantMs),
    stackRoom: { locals: stackRoomOf(undefined), inlined: await inlinedStackRoom() },
    bombs,
  };
}

if (import.meta.main) {
  const rounded = (_: string, value: unknown): unknown => (typeof value === "number" ? Number(value.toPrecision(3)) : value);
  process.stdout.write(`${JSON.stringify(await benchVm(), rounded, 2)}\n`);
}
