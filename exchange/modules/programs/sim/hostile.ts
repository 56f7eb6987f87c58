/** Hostile programs within VM2's limits, for tests and the benchmark. Each has the one method `go`. */

import { assert } from "../../../../types/assert.ts";
import { assemble } from "../vm/assembler.ts";
import { engine } from "../vm/engine.ts";
import { instrument } from "../vm/instrumenter.ts";
import { type Prepared, prepare } from "../vm/prepare.ts";
import { SECTION, writeModule } from "../wire/wasm/binary.ts";
import { readModule, readSections } from "../wire/wasm/module_reader.ts";

const times = (count: number, text: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => text(index)).join(";");

const LOCALS = 128;
const bump = (index: number): string =>
  `local.get ${(index + 1) % LOCALS}; local.get ${index % LOCALS}; i32.add; local.set ${index % LOCALS}`;
/** Locals that the compiler cannot know, and that are all needed at the end. */
const LOAD_ALL = times(LOCALS, (index) => `i32.const 0; i32.load ${index}; local.set ${index}`);
const STORE_ALL = times(LOCALS, (index) => `i32.const 0; local.get ${index}; i32.store ${index}`);

/** Four functions near the limits of size or branch points, each of which `go` calls for ever. */
function bomb(body: string): string {
  const functions = times(4, (index) => `func f${index} local ${"i32 ".repeat(LOCALS)}; ${LOAD_ALL}; ${body}; ${STORE_ALL}; end_func`);
  const calls = times(4, (index) => `call f${index}`);
  return `table 0 leaf; func leaf; end_func; ${functions}; func go export; loop; ${calls}; br 0; end; end_func`;
}

/** Code that is slow to compile. */
export const BOMBS: Readonly<Record<string, () => string>> = {
  nestedLoops: () =>
    bomb(times(7, () => `${times(63, () => "loop")}; ${times(LOCALS, bump)}; ${times(63, () => "local.get 0; br_if 0; end")}`)),
  manyLoops: () => bomb(times(510, (index) => `loop; ${times(3, (step) => bump(3 * index + step))}; local.get 0; br_if 0; end`)),
  manyBranches: () => bomb(times(1_020, (index) => `local.get ${index % LOCALS}; if; ${bump(index + 7)}; end`)),
  oneMerge: () => bomb(`block; ${times(1_020, (index) => `${bump(index)}; local.get ${index % LOCALS}; br_if 0`)}; end`),
  backEdges: () => bomb(`loop; ${times(1_020, (index) => `${bump(index)}; local.get ${index % LOCALS}; br_if 0`)}; end`),
  tables: () =>
    bomb(
      times(
        8,
        () =>
          `${times(60, () => "block")}; local.get 0; br_table ${times(60, String).replaceAll(";", " ")}; ${times(60, (index) => `end; ${bump(index)}`)}`,
      ),
    ),
  divisions: () =>
    bomb(`local.get 0; ${times(2_400, (index) => `local.get ${index % LOCALS}; i32.const 1; i32.or; i32.rem_s`)}; local.set 0`),
  loadsAndStores: () =>
    bomb(times(1_400, (index) => `local.get ${index % LOCALS}; local.get ${(index * 7) % LOCALS}; i32.load; i32.store`)),
  calls: () => bomb(times(7_000, () => "call leaf")),
  indirectCalls: () => bomb(times(2_800, (index) => `local.get ${index % LOCALS}; call_indirect`)),
  bulk: () => bomb(times(1_020, (index) => `local.get 0; local.get 1; local.get ${index % LOCALS}; memory.copy`)),
  selects: () =>
    bomb(`local.get 0; ${times(2_800, (index) => `local.get ${index % LOCALS}; local.get ${(index * 5) % LOCALS}; select`)}; local.set 0`),
  inlining: () =>
    `func f0; end_func; ${times(510, (index) => `func f${index + 1}; ${times(40, () => `call ${index}`)}; end_func`)}
     func go export; loop; call f3; call f510; br 0; end; end_func`,
};

const endless = (body: string, before = "nop", definitions = ""): string =>
  `${definitions}; func go export local i32 i64; ${before}; loop; ${times(8, () => body)}; br 0; end; end_func`;
const push = (...values: readonly number[]): string => values.map((value) => `i32.const ${value}`).join(";");
/** Leaves pseudo-random high bits on the stack, which the processor cannot predict. */
const random = (bits: number): string =>
  `local.get 0; ${push(1_664_525)}; i32.mul; ${push(1_013_904_223)}; i32.add; local.tee 0; ${push(32 - bits)}; i32.shr_u`;
const hostCall = (name: string, args: string, before = "nop"): string =>
  endless(`block; ${args}; call ${name}; br 0; end`, before, `import ${name}`);
/** Links all lines of the cache that the memory has into one cycle. */
const LINKS = `loop; local.get 0; local.get 0; ${push(1_664_525)}; i32.mul; ${push(64 * 12_345)}; i32.add; ${push(0xfffc0)}; i32.and
  local.tee 0; i32.store; local.get 0; br_if 0; end`;
/** A valid point and a small scalar, so that the verifier does all its work: the base point, and 1. */
const SIGNATURE = `data 0 "X${"f".repeat(31)}X${"f".repeat(31)}" 1`;

/** Code that never ends, and is slow for its fuel. */
export const ENDLESS: Readonly<Record<string, string>> = {
  empty: "func go export; loop; br 0; end; end_func",
  recursion: `func go export local ${"i64 ".repeat(LOCALS)}; call go; end_func`,
  pointers: endless(`local.get 0; ${times(16, () => "i32.load")}; local.set 0`, LINKS),
  splitStores: endless(`${push(4_093)}; ${push(4_094)}; i64.load; i64.store`),
  divisions: endless("i64.const -1; local.get 1; i64.const 3; i64.or; i64.rem_u; local.set 1"),
  multiplications: endless("local.get 1; local.get 1; i64.mul; i64.popcnt; local.set 1"),
  branches: endless(`${random(1)}; if; ${push(0, 0)}; i32.store; end`),
  tables: endless(
    `${times(4, () => "block")}; ${random(2)}; br_table 0 1 2 3; ${times(4, (index) => `end; ${push(index, 0)}; i32.store8`)}`,
  ),
  calls: endless("call leaf", "nop", "func leaf; end_func"),
  indirectCalls: endless(`${random(2)}; call_indirect`, "nop", `table 0 f0 f1 f2 f3; ${times(4, (index) => `func f${index}; end_func`)}`),
  smallCopies: endless(`${push(4_093, 4_090, 7)}; memory.copy`),
  largeCopies: endless(`${push(1, 0, 1_048_575)}; memory.copy`),
  input: hostCall("input", push(0, 4_096)),
  output: hostCall("output", push(0, 65)),
  largeOutput: hostCall("output", push(0, 4_096)),
  caller: hostCall("caller", push(0)),
  payment: hostCall("payment", push(0)),
  now: hostCall("now", "nop"),
  sha256: hostCall("sha256", push(0, 56, 0)),
  largeSha256: hostCall("sha256", push(0, 65_536, 0)),
  ed25519Verify: `${SIGNATURE}; ${hostCall("ed25519Verify", push(0, 0, 32, 32))}`,
  mulDiv: hostCall("mulDiv", push(0, 0, 1, 64), `${push(0, 251, 17)}; memory.fill`),
  blackScholes: hostCall(
    "blackScholes",
    `${push(0)}; i64.const 9000000000000; i64.const 9100000000000; ${push(600_000)}; i64.const 86400000`,
  ),
};

/** Code whose instance is slow to make. Its method traps at once. */
export const WIDE: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries({
    instance: "",
    imports: times(63, () => "import now"),
    exports: times(63, (index) => `func f${index} export; end_func`),
    tableOfImports: `import now; table 0 ${"now ".repeat(512)}`,
    manyFunctions: `${times(511, (index) => `func f${index}; end_func`)}; table 512`,
  }).map(([name, text]) => [name, `${text}; func go export; unreachable; end_func`]),
);

/** VM4: a recursion into which an optimiser inlines callees that keep many values alive. `go` ends, and `dive` does not. */
export function inliningRecursion({ callees, padding }: { readonly callees: number; readonly padding: number }): string {
  const callee = (index: number): string =>
    `func f${index} result i64; ${times(62, (global) => `global.get ${global}`)}; call f${callees}; drop; call f${index + 1}
     ${times(62, (step) => (step % 2 === 0 ? "i64.mul" : "i64.xor"))}; end_func`;
  return `${times(62, (index) => `global g${index} i64 mut ${index}`)}; ${times(callees, callee)}
    func f${callees} result i64; ${times(600, () => "nop")}; i64.const 1; end_func
    func level param i32; call f0; global.set 0; local.get 0; if; local.get 0; i32.const 1; i32.sub; call level; end; return
      ${times(padding, () => "call go")}; end_func
    func go export; i32.const 20; call level; end_func; func dive export; i32.const -1; call level; end_func`;
}

export function mustPrepare(code: Uint8Array | string): Prepared {
  const result = prepare(typeof code === "string" ? assemble(code) : code);
  assert(result.ok, result.ok ? "" : result.reason);
  return result.program;
}

/** The program with its functions as they were written, for comparison. Nothing stops it but its host calls. */
export function unmetered(code: Uint8Array): Prepared {
  const parsed = readModule(code, { isLifted: false });
  const sections = new Map(readSections(instrument(parsed))).set(SECTION.code, parsed.sections.get(SECTION.code) ?? Uint8Array.of(0));
  return { ...mustPrepare(code), module: new engine.Module(writeModule(sections)) };
}

/** The code with one bit flipped. Consecutive numbers spread over all of it. */
export function mutantOf(code: Uint8Array, number: number): Uint8Array {
  const bit = (number * 1_000_003) % (8 * code.length);
  return code.with(bit >> 3, (code[bit >> 3] as number) ^ (1 << (bit & 7)));
}
