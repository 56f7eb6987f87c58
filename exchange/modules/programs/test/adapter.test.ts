/** Adapting a compiler's output. The reference is the original itself, on the runtime's engine with its own memory. */

import * as fc from "fast-check";
import t from "tap";
import { codeHashOf } from "../crypto/program_ids.ts";
import { exampleCode, LISTINGS } from "../examples/index.ts";
import { assemble } from "../vm/assembler.ts";
import { HOST_IMPORTS, prepare } from "../vm/index.ts";
import { adaptCode } from "../wire/wasm/adapter.ts";
import { join, SECTION, sized } from "../wire/wasm/binary.ts";
import { OPCODES } from "../wire/wasm/opcodes.ts";
import { BASE, LINKED_COUNTER, linked } from "./linked.ts";
import { openProgram } from "./memory_host.ts";

const push = (...values) => values.map((value) => (typeof value === "bigint" ? `i64.const ${value}` : `i32.const ${value}`)).join(";");
const method = (body) => `func go export; ${body}; end_func`;
const open = (original, host) => openProgram(adaptCode(original).code, host);
const wordsOf = ({ output }) => [...new Int32Array(output.slice().buffer)];
/** Returns the i32 that each chunk of code leaves. */
const returning = (...pieces) =>
  `import output; ${method(`${pieces.map((code, at) => `${push(BASE + 4 * at)}; ${code}; i32.store`).join(";")};
   ${push(BASE, 4 * pieces.length)}; call output`)}`;

t.test("VM17: code that the chain accepts stays as it is, with its custom sections", async (t) => {
  for (const name of Object.keys(LISTINGS)) {
    const code = join([exampleCode(name), [SECTION.custom], sized([1, 97, 7])]);
    t.ok(adaptCode(code).code === code && !adaptCode(code).isAdapted, name);
  }
});

t.test("VM17: a linker's default module counts, under a hash that releases keep", async (t) => {
  t.notOk(prepare(LINKED_COUNTER).ok);
  const { call, program } = open(LINKED_COUNTER);
  t.same(program.methods, ["init", "add"]);
  t.same([call("add").output[0], call("add").output[0]], [1, 2]);
  t.equal(codeHashOf(adaptCode(LINKED_COUNTER).code), "85f0f6aec8f7dc7ff2b9797ce38f0e18d5c52d261a83b6dcdda4f083c3cb7c6f");
});

t.test("VM17: the start function runs before the original's _start, in every call", async (t) => {
  const times = (factor, addend) => `global.get n; ${push(factor)}; i32.mul; ${push(addend)}; i32.add; global.set n`;
  const text = `global n i32 mut 1; func first; ${times(2, 1)}; end_func; ${returning("global.get n")}`;
  t.same(wordsOf(open(linked(text, { start: 1 })).call("go")), [3]);
  const { call } = open(linked(`${text}; func _start export; ${times(10, 0)}; end_func`, { start: 1 }));
  t.same([call("go"), call("go")].flatMap(wordsOf), [30, 30]);
});

t.test("VM18: loads, stores, copies and fills around the end of the stack leave what the original leaves", async (t) => {
  const FROM = BASE - 64;
  const address = fc.integer({ min: FROM, max: BASE + 32 });
  const names = (word) => fc.constantFrom(...[...OPCODES.values()].map(({ name }) => name).filter((name) => name.includes(word)));
  // A compiler splits an address in any way: a pointer and a field's offset, or an index and a table's address.
  const offset = fc.constantFrom(0, 8, 786_431, 786_432, FROM);
  const move = fc.tuple(names("load"), address, offset, names("store"), address, offset).map(([load, from, a, store, to, b]) => {
    const cast = load[1] === store[1] ? "nop" : load[1] === "3" ? "i64.extend_i32_s" : "i32.wrap_i64";
    return `${push(to - b, from - a)}; ${load} ${a}; ${cast}; ${store} ${b}`;
  });
  const bulk = fc.tuple(address, address, fc.nat(24), fc.constantFrom("copy", "fill"));
  const step = fc.oneof(
    move,
    move,
    bulk.map(([to, from, length, name]) => `${push(to, from, length)}; memory.${name}`),
  );
  const data = Array.from({ length: 64 }, (_, at) => (at * 37 + 130) % 256).join(" ");
  const property = fc.property(fc.array(step, { minLength: 20, maxLength: 20 }), (steps) => {
    const original = linked(`import output; data ${BASE} ${data}; ${method(`${steps.join(";")}; ${push(FROM, 128)}; call output`)}`);
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(original), { env: { output() {} } });
    exports.go();
    return open(original).call("go").output.join() === new Uint8Array(exports.memory.buffer, FROM, 128).join();
  });
  await t.resolves(fc.assert(property, { seed: 18, numRuns: 30 }));
});

t.test("VM18: every host call, also through the table, does at shifted addresses what it does at plain ones", async (t) => {
  const argumentsAt = (a, b = a + 64, c = a + 128, d = a + 192) => ({
    input: [a, 3],
    output: [a, 5],
    abort: [a, 5],
    caller: [a],
    self: [a],
    payment: [a],
    now: [],
    emit: [a, 5],
    get: [a, b],
    put: [a, b],
    delete: [a],
    balance: [3, a],
    transfer: [a, 3, b],
    query: [2, a, 5, b, 2],
    operate: [2, a, 5],
    setTimer: [5n, 7],
    sha256: [a, 5, b],
    ed25519Verify: [a, b, 5, c],
    mulDiv: [a, b, c, d],
    blackScholes: [1, 90n, 99n, 9, 5n],
  });
  const data = Array.from({ length: 256 }, (_, at) => (at % 64 < 5 ? 1 + (at % 61) : 0)).join(" ");
  const observe = (name, base, isIndirect, build) => {
    const [parameters, result] = HOST_IMPORTS[name].signature.split("->");
    const invoke = isIndirect ? `i32.const 0; call_indirect param ${parameters} result ${result}` : `call ${name}`;
    const show = name === "output" ? "" : `${push(base, 256)}; call output`;
    const body = `${push(...argumentsAt(base)[name])}; ${invoke}; ${result === "" ? "" : "drop"}; ${show}`;
    const seen = [];
    const results = { get: new Uint8Array(64).fill(6), balance: 77n, query: Uint8Array.of(8, 9, 10) };
    const record =
      (key) =>
      (...given) =>
        seen.push(given.filter((each) => typeof each !== "function")) && (results[key] ?? 0);
    const keys = ["get", "put", "delete", "balance", "transfer", "emit", "query", "operate", "setTimer", "verifyEd25519"];
    const code = build(`import ${name}; import output; table 0 ${name}; data ${base} ${data}; ${method(body)}`);
    const { call } = openProgram(code, Object.fromEntries(keys.map((key) => [key, record(key)])));
    const { ok, output, message } = call("go", { input: Uint8Array.of(9, 8, 7, 6), amount: 12n });
    return { ok, output, message, seen };
  };
  for (const name of Object.keys(HOST_IMPORTS)) {
    const expected = observe(name, 1_024, false, assemble);
    const found = [false, true].map((isIndirect) => observe(name, BASE, isIndirect, (text) => adaptCode(linked(text)).code));
    t.same([expected.ok, ...found], [name !== "abort", expected, expected], name);
  }
});

t.test("VM18: an empty slice may point anywhere, and the stack ends after 256 KiB", async (t) => {
  const run = (body) => open(linked(`import output; ${method(body)}`)).call("go");
  t.ok(run(`${push(1, 4, 0)}; memory.copy; ${push(1, 0, 0)}; memory.fill; ${push(1, 0)}; call output`).ok);
  const below = (bytes) => run(`global.get stack; ${push(bytes)}; i32.sub; ${push(1)}; i32.store8`).ok;
  t.same([below(262_144), below(262_145), below(BASE)], [true, false, false]);
});

t.test("VM19: the memory grows until the call's 16 pages are used, or to its own maximum", async (t) => {
  const grow = (pages) => `${push(pages)}; memory.grow`;
  const last = `${push(28 * 65_536 - 4)}; i32.load`;
  const { call } = open(linked(returning("memory.size", grow(12), grow(-1), grow(10), grow(1), grow(1), grow(0), last)));
  t.same([call("go"), call("go")].map(wordsOf), Array(2).fill([17, -1, -1, 17, 27, -1, 28, 0]));
  t.same(wordsOf(open(linked(returning(grow(2), grow(1)), { limits: [1, 17, 18] })).call("go")), [-1, 17]);
  const small = returning(grow(15), grow(14), "memory.size").replaceAll(/1048(\d{3})/g, "$1");
  t.same(wordsOf(open(linked(small, { limits: [0, 2], stackEnd: 65_536 })).call("go")), [-1, 2, 16]);
});

t.test("VM17: what cannot be adapted is refused, with what to change", async (t) => {
  const touch = "memory.size; drop";
  const renamed = (from, to) => Buffer.from(Buffer.from(LINKED_COUNTER).toString("latin1").replace(from, to), "latin1");
  const cases = [
    [linked(method(touch), { limits: [0, 29] }), /take 1088 KiB, and a call has 1024; make static arrays smaller/],
    [linked(method(touch), { stackEnd: 0 }), /-zstack-size/],
    [linked(method(touch), { limits: [3, 17, 17] }), /shared.*without further target features/],
    [linked(`func go export local f64; ${touch}; end_func`), /floating-point.*f32 and f64/],
    [linked(`func go export param i32; ${touch}; end_func`), /export go must be.*host call input/],
    [linked(`data ${BASE} "${"a".repeat(70_000)}"`), /bytes of code.*opt-level/],
    [renamed("\x03env\x03get", "\x04wasi\x02fd"), /wasi\.fd; build for the target wasm32-unknown-unknown/],
    [renamed("\x03get", "\x03got"), /env\.got; only the host calls/],
    [LINKED_COUNTER.subarray(0, 100), /cut off/],
  ];
  for (const [code, reason] of cases) t.match(adaptCode(code), { ok: false, reason });
});

t.test("VM17: a module with any one byte changed is adapted or refused, and nothing throws", async (t) => {
  const code = LINKED_COUNTER.subarray(0, -70_016);
  t.ok(adaptCode(code).isAdapted);
  const results = [...code].flatMap((byte, at) => [byte ^ 1, 255].map((other) => adaptCode(code.with(at, other)).ok));
  t.same(new Set(results), new Set([false, true]));
});
