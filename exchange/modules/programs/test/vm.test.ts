/** The VM's rules, on small programs. */

import { createHash } from "node:crypto";
import t from "tap";
import { ed25519PublicKeyOf, signEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { asciiBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { assemble } from "../vm/assembler.ts";
import { engine } from "../vm/engine.ts";
import { checkStackRoom, HOST_IMPORTS, prepare, trap } from "../vm/index.ts";
import { hasStackRoom } from "../vm/stack_room.ts";
import { decodeResult, encodeArguments, parseMethods } from "../wire/arguments.ts";
import { join, PREAMBLE, SECTION, sized, vector, writeModule } from "../wire/wasm/binary.ts";
import { readModule } from "../wire/wasm/module_reader.ts";
import { accountOf, openProgram } from "./memory_host.ts";

const method = (body, header = "") => `func go export ${header}; ${body}; end_func`;
const times = (count, text) => Array.from({ length: count }, (_, at) => (typeof text === "string" ? text : text(at))).join(";");
const push = (...values) => values.map((value) => (typeof value === "bigint" ? `i64.const ${value}` : `i32.const ${value}`)).join(";");
const call = (name, ...values) => `${push(...values)}; call ${name}`;
const reasonOf = (code) => prepare(typeof code === "string" ? assemble(code) : code).reason;
const name = (text) => sized(asciiBytes(text));
/** An empty method, with one section replaced. */
const withSection = (id, ...entries) =>
  writeModule(new Map([...readModule(assemble(method("nop")), { isLifted: false }).sections, [id, vector(entries.map(join))]]));
const withBody = (...bytes) => withSection(SECTION.code, [sized([0, ...bytes, 0x0b])]);
const u128 = (value) => fromHex(value.toString(16).padStart(32, "0")).reverse();

/** Copies the input to address 0, and returns so many bytes from there after the body. */
const echoAfter = (imports, body, length) =>
  `import input; import output; ${imports.map((each) => `import ${each}`).join(";")};
   ${method(`${call("input", 0, 4096)}; drop; ${body}; ${call("output", 0, length)}`)}`;

t.test("VM1: what programs may not use is refused, with its reason", async (t) => {
  const cases = [
    [new Uint8Array(0), /not a WebAssembly module/],
    [asciiBytes("(module)"), /not a WebAssembly module/],
    [assemble(method("nop")).subarray(0, -1), /cut off/],
    [method("nop", "local f64"), /floating-point/],
    [withBody(0x43, 0, 0, 0, 0, 0x1a), /floating-point/],
    [withBody(0xfd, 0x0c, ...new Uint8Array(16), 0x1a), /instruction 0xfd/],
    [withBody(0x12, 0), /instruction 0x12/],
    [withBody(0x06, 0x40, 0x0b), /instruction 0x6/],
    [withBody(0x02, 0, 0x0b), /one result/],
    [withBody(0xfc, 9, 0), /data.drop/],
    [withSection(SECTION.start), /start function/],
    [withSection(SECTION.memory, [[0, 1]]), /import their memory/],
    [withSection(SECTION.import, [name("env"), name("random"), [0, 0]]), /cannot import env.random/],
    [withSection(SECTION.import, [name("env"), name("constructor"), [0, 0]]), /cannot import/],
    [withSection(SECTION.import, [name("wasi"), name("now"), [0, 0]]), /cannot import wasi.now/],
    [withSection(SECTION.import, [name("env"), name("now"), [0, 0]]), /must have the type -> i64/],
    [withSection(SECTION.import, [name("env"), name("memory"), [2, 0, 17]]), /allow 16 pages/],
    [withSection(SECTION.import, [name("env"), name("memory"), [2, 1, 1, 15]]), /allow 16 pages/],
    [withSection(SECTION.import, [name("env"), name("memory"), [2, 3, 1, 16]]), /shared/],
    [withSection(SECTION.import, ...[1, 2].map(() => [name("env"), name("memory"), [2, 0, 1]])), /one memory/],
    [withSection(SECTION.export, [name("sealstone.fuel"), [0, 0]]), /only letters/],
    [withSection(SECTION.global, [[0x7f, 0, 0x41, 1, 0x41, 1, 0x6a, 0x0b]]), /one integer constant/],
    [withSection(SECTION.element, [[0, 0x41, 0, 0x0b, 1, 0]]), /does not fit/],
    [method("drop", "param i32"), /without parameters/],
    ['data 1048575 "ab"', /does not fit/],
    ['data -1 ""', /does not fit/],
    [method("i32.add"), /not valid/],
  ];
  for (const [code, reason] of cases) t.match(reasonOf(code), reason);
});

t.test("VM1: code that names the counters is refused, and custom sections change only the size", async (t) => {
  for (const body of ["global.set 0", "global.set 1", "local.set 0", "br 1"])
    t.match(reasonOf(method(`i32.const 9; ${body}`)), /not valid/);
  const code = assemble(method("nop"));
  const commented = join([PREAMBLE, [0], sized(name("note")), code.subarray(PREAMBLE.length)]);
  t.equal(openProgram(commented).call("go").fuelUsed, openProgram(code).call("go").fuelUsed + 7);
});

t.test("VM2: each limit is accepted, and one more is refused", async (t) => {
  const cases = [
    ["functions", 512, (count) => times(count, (at) => `func f${at}; end_func`)],
    ["exports", 64, (count) => times(count, (at) => `func f${at} export; end_func`)],
    ["imports", 64, (count) => times(count, "import now")],
    ["globals", 128, (count) => times(count, (at) => `global g${at} i32 0`)],
    ["segments", 64, (count) => times(count, 'data 0 "a"')],
    ["types", 512, (count) => withSection(SECTION.type, ...Array.from({ length: count }, () => [[0x60, 0, 0]]))],
    ["entries of the table", 512, (count) => `table ${count}`],
    ["entries of the table", 512, (count) => `table 0 go; table 0 ${"go ".repeat(count - 1)}; ${method("nop")}`],
    ["bytes in a name", 32, (count) => `func ${"a".repeat(count)} export; end_func`],
    ["parameters", 16, (count) => `func f param ${"i32 ".repeat(count)}; end_func`],
    ["locals", 128, (count) => method("nop", `local ${"i64 ".repeat(count)}`)],
    ["operands", 64, (count) => method(`${times(count, "i32.const 0")}; ${times(count, "drop")}`)],
    ["operands", 64, (count) => `import now; ${method(`${times(count, "call now")}; return`)}`],
    ["nested blocks", 64, (count) => method(`${times(count, "block")}; ${times(count, "end")}`)],
    ["branch points in one", 1_024, (count) => method(`i32.const 0; br_table ${"0 ".repeat(count - 1)}`)],
    ["branch points", 4_096, (count) => times(5, (at) => `func f${at}; ${times(at < 4 ? 1_000 : count - 4_000, "return")}; end_func`)],
    ["bytes in one function", 16_384, (count) => withBody(...new Uint8Array(count - 2).fill(1))],
    ["bytes of code", 65_536, (count) => join([PREAMBLE, [0], sized(new Uint8Array(count - 12))])],
  ];
  for (const [what, limit, make] of cases) {
    t.equal(reasonOf(make(limit)), undefined, what);
    t.match(reasonOf(make(limit + 1)), new RegExp(`^${limit + 1} ${what}`));
  }
});

t.test("VM3: a call pays for the blocks that it enters, and needs exactly that fuel", async (t) => {
  const cases = [
    ["nop", 1],
    [`${push(0)}; i32.load; drop`, 8],
    [`${push(6, 3)}; i32.div_u; drop`, 19],
    [`${push(0)}; if; nop; nop; else; nop; end`, 6],
    [`${push(1)}; if; nop; nop; else; nop; end`, 7],
    [`block; ${push(1)}; br_if 0; nop; end; return; nop`, 7],
    [`${push(0)}; br_table 0 0`, 17],
    [`${push(0, 0, 807)}; memory.fill`, 143],
    [`${push(0, 8, 16)}; memory.copy`, 45],
    [`${push(7)}; call other`, 5 + 13],
    [`${push(7, 0)}; call_indirect param i32`, 22 + 13],
    [`loop; local.get 0; ${push(1)}; i32.add; local.tee 0; ${push(5)}; i32.lt_u; br_if 0; end`, 1 + 5 * 10],
    ["call now; drop", 5 + HOST_IMPORTS.now.fuel],
  ];
  for (const [body, cost] of cases) {
    const code = assemble(`import now; table 0 other; func other param i32 local i64 i64; end_func; ${method(body, "local i32")}`);
    const fuel = 20_000 + code.length + 11 + cost;
    const program = openProgram(code);
    t.match(program.call("go"), { ok: true, fuelUsed: fuel }, body);
    t.equal(program.call("go", { fuel }).ok, true);
    t.match(program.call("go", { fuel: fuel - 1 }), { reason: "outOfFuel", fuelUsed: fuel - 1 });
  }
});

// If this fails, the next test would never end.
t.test("VM3: a loop is stopped before its fuel wraps around", { bail: true }, async (t) => {
  const count = `local.get 0; ${push(1)}; i32.add; local.tee 0; ${push(2 ** 22)}; i32.lt_u; br_if 0`;
  t.equal(openProgram(method(`loop; ${times(1_014, "nop")}; ${count}; end`, "local i32")).call("go").reason, "outOfFuel");
});

t.test("VM3: endless code runs out of fuel, and no host call works on credit", async (t) => {
  const bodies = [
    "loop; br 0; end",
    `loop; ${push(1)}; br_if 0; end`,
    `loop; ${push(3)}; br_table 0 0; end`,
    `loop; ${push(0, 1, 1_048_576)}; memory.fill; br 0; end`,
    `${push(0, 0, -1)}; memory.copy`,
    `loop; ${call("sha256", 0, 1_048_576, 0)}; br 0; end`,
  ];
  for (const body of bodies) t.equal(openProgram(`import sha256; ${method(body)}`).call("go").reason, "outOfFuel", body);
  const tree = times(40, (at) => `func f${at}; call ${at + 1}; call ${at + 1}; end_func`);
  t.equal(openProgram(`${tree}; func leaf; end_func; ${method("call f0")}`).call("go").reason, "outOfFuel");
  let deleted = 0;
  const program = openProgram(`import delete; ${method(call("delete", 0))}`, { delete: () => deleted++ });
  t.equal(program.call("go", { fuel: program.program.fuelMin + 15 + HOST_IMPORTS.delete.fuel - 1 }).reason, "outOfFuel");
  t.equal(deleted, 0);
});

t.test("VM4: recursion traps at its weight, and every way out of a function frees its frame", async (t) => {
  const dive = `func dive param i32; local.get 0; if; local.get 0; ${push(1)}; i32.sub; call dive; end; end_func`;
  // The method has 3 instructions in 7 bytes, and a call. Each level has a parameter, 8 instructions in 14 bytes, a call and an `if`.
  const levels = Math.floor((32_768 - (32 + 3 + 7 + 8)) / (32 + 1 + 8 + 14 + 2 * 8));
  t.equal(openProgram(`${dive}; ${method(call("dive", levels - 1))}`).call("go").ok, true);
  t.equal(openProgram(`${dive}; ${method(call("dive", levels))}`).call("go").reason, "stack");
  t.equal(openProgram(`table 0 go; ${method(`${push(0)}; call_indirect`)}`).call("go").reason, "stack");
  for (const exit of ["nop", "block; loop; return; end; end", "br 0", `${push(1)}; br_if 0`, `${push(0)}; br_table 0`]) {
    const loop = `loop; call f; local.get 0; ${push(1)}; i32.add; local.tee 0; ${push(2_000)}; i32.lt_u; br_if 0; end`;
    t.equal(openProgram(`func g; end_func; func f; call g; ${exit}; end_func; ${method(loop, "local i32")}`).call("go").ok, true, exit);
  }
  t.doesNotThrow(checkStackRoom);
  t.equal(hasStackRoom(20), false);
});

t.test("VM5: a call sees nothing of the one before, runs _start first, and cannot grow the memory", async (t) => {
  const program = openProgram(`import output; global count i32 mut 1; data 1048572 "\\01"
    func _start export; global.get count; ${push(10)}; i32.mul; global.set count; end_func
    ${method(`${push(1_048_572, 1_048_572)}; i32.load8_u; global.get count; i32.add; i32.store8
      ${push(1_048_573, 1)}; memory.grow; i32.store8; ${push(1_048_574)}; memory.size; i32.store8
      ${push(1_048_575, 1_048_575)}; i32.load8_u; ${push(1)}; i32.add; i32.store8; ${call("output", 1_048_572, 4)}`)}`);
  for (const _ of [1, 2]) t.same([...program.call("go").output], [11, 255, 16, 1]);
  for (const other of ["_start", "sealstone.fuel", "toString"]) t.equal(program.call(other).reason, "noMethod");
});

t.test("VM5: an instance costs more once it has many imports, exports, functions or entries in its table", async (t) => {
  const { fuelMin, codeBytes } = openProgram(`${times(10, "import now")}; table 0 ${"go ".repeat(100)}; ${method("nop")}`).program;
  t.equal(fuelMin, 12_000 + 10 * 300 + 500 + 60 + 100 * 200 + codeBytes);
});

t.test("VM5: the program's faults are traps, and the host's pass through", async (t) => {
  const faults = ["unreachable", `${push(1, 0)}; i32.div_u; drop`, `${push(1_048_573)}; i32.load; drop`, `${push(5)}; call_indirect`];
  for (const body of faults) t.match(openProgram(`table 1; ${method(body)}`).call("go"), { reason: "trap", fuelUsed: 10_000_000 });
  const code = `import delete; ${method(call("delete", 0))}`;
  t.match(openProgram(code, { delete: () => trap("no room") }).call("go"), { reason: "trap", message: "no room" });
  for (const error of [new engine.RuntimeError(), new RangeError("stack"), "abort"]) {
    const fail = () => {
      throw error;
    };
    t.equal(await (async () => openProgram(code, { delete: fail }).call("go"))().catch((thrown) => thrown), error);
  }
  t.throws(() => openProgram(code, { delete: () => openProgram(code).call("go") }).call("go"), /does not run a program/);
  t.equal(openProgram(code).call("go").ok, true);
});

t.test("VM21: host calls pass the context, storage slots and money, and zeros delete a storage slot", async (t) => {
  const body = `${call("caller", 0)}; ${call("self", 32)}; ${push(80)}; ${call("payment", 64)}; i32.store; ${push(84)}; call now; i64.store
    ${call("balance", 7, 92)}; ${call("put", 0, 0)}; ${call("put", 32, 0)}; ${call("put", 32, 500)}; ${call("get", 0, 108)}
    ${call("transfer", 0, 7, 64)}; drop; ${call("transfer", 0, 7, 500)}; drop; ${call("emit", 0, 2)}; ${call("setTimer", 5n, 9)}; drop`;
  const program = openProgram(
    echoAfter(["caller", "self", "payment", "now", "balance", "put", "get", "transfer", "emit", "setTimer"], body, 172),
  );
  const amount = 2n ** 127n + 5n;
  const [ids, paid] = [accountOf(1) + accountOf(9), toHex(u128(amount))];
  t.equal(toHex(program.call("go", { asset: 7, amount }).output), `${ids}${paid}07000000e803000000000000${paid}${ids}`);
  t.same([...program.state.cells.keys()], [accountOf(1)]);
  t.match(program.state, { paid: [{ to: accountOf(1), asset: 7, amount }], events: [Uint8Array.of(1, 1)], timer: 5 });
  t.equal(program.state.paid.length, 1);
  const query = (kind, input, charge) => {
    charge(1_000 * input[0]);
    return Uint8Array.of(kind, 8, 8);
  };
  const asking = openProgram(echoAfter(["query"], `${push(3)}; ${call("query", 6, 0, 1, 0, 2)}; i32.store8`, 4), { query });
  const [cheap, costly] = [1, 3].map((count) => asking.call("go", { input: Uint8Array.of(count) }));
  t.same([...cheap.output, costly.fuelUsed - cheap.fuelUsed], [6, 8, 0, 3, 2_000]);
});

t.test("VM21: a pointer or length out of range traps, whichever argument it is", async (t) => {
  const pointers = {
    input: [0, 1],
    output: [0, 1],
    abort: [0, 1],
    caller: [0],
    self: [0],
    payment: [0],
    emit: [0, 1],
    get: [0, 1],
    put: [0, 1],
  };
  Object.assign(pointers, { delete: [0], balance: [1], transfer: [0, 2], query: [1, 2, 3, 4], operate: [1, 2], setTimer: [0, 1] });
  Object.assign(pointers, { sha256: [0, 2], ed25519Verify: [0, 1, 3], mulDiv: [0, 1, 2, 3] });
  for (const [each, positions] of Object.entries(pointers)) {
    const types = HOST_IMPORTS[each].signature.split(" ->")[0].split(" ");
    const outcomeOf = (position, value) => {
      const body = types.map((type, at) => `${type}.const ${at === position ? value : 1}`).join(";");
      return openProgram(`import ${each}; ${method(`${body}; call ${each}; return`)}`, { query: () => undefined, operate: () => 0 }).call(
        "go",
      );
    };
    t.not(outcomeOf(-1).reason, "trap", each);
    const values = each === "setTimer" ? [-1] : [-1, -(2 ** 31), 1_048_576];
    t.same(new Set(positions.flatMap((position) => values.map((value) => outcomeOf(position, value).reason))), new Set(["trap"]), each);
  }
  t.match(openProgram(`import abort; data 0 "no\\1b"; ${method(call("abort", 0, 3))}`).call("go"), { reason: "aborted", message: "no?" });
});

t.test("VM22: the precompiles agree with independent results", async (t) => {
  const output = (code, ...parts) => openProgram(code).call("go", { input: join(parts) }).output;
  const message = new Uint8Array(300).fill(7);
  t.equal(toHex(output(echoAfter(["sha256"], call("sha256", 0, 300, 0), 32), message)), createHash("sha256").update(message).digest("hex"));
  const seed = new Uint8Array(32).fill(3);
  const verify = echoAfter(["ed25519Verify"], `${push(0)}; ${call("ed25519Verify", 0, 96, 300, 32)}; i32.store`, 1);
  t.equal(output(verify, ed25519PublicKeyOf(seed), signEd25519(seed, message), message)[0], 1);
  t.equal(output(verify, ed25519PublicKeyOf(seed), signEd25519(seed, message), message.with(299, 8))[0], 0);
  const mulDiv = (...values) =>
    output(echoAfter(["mulDiv"], `${push(16)}; ${call("mulDiv", 0, 16, 32, 0)}; i32.store`, 17), ...values.map(u128));
  const top = 2n ** 128n - 1n;
  t.same(mulDiv(top, top - 1n, top), join([u128(top - 1n), [1]]));
  t.same(mulDiv(7n, 3n, 2n), join([u128(10n), [1]]));
  t.same([mulDiv(2n ** 127n, 2n, 1n)[16], mulDiv(1n, 1n, 0n)[16]], [0, 0]);
  const black = (...values) => output(echoAfter(["blackScholes"], `${push(0)}; ${call("blackScholes", ...values)}; i64.store`, 8));
  const priceOf = (...values) => new DataView(black(...values).buffer).getBigUint64(0, true);
  // At the money the price is F · (2 N(σ√T / 2) − 1), and N(0.1) is 0.539827837.
  t.equal(priceOf(0, 100_000_000n, 100_000_000n, 200_000, 31_536_000_000n), 7_965_567n);
  t.same([priceOf(1, 90n, 100n, 200_000, 0n), priceOf(0, 90n, 100n, 0, 9n)], [10n, 0n]);
  const most = 2n ** 53n - 1n;
  t.same([priceOf(0, most, 1n, -1, most), priceOf(1, 1n, most, 1, 1n)], [most, most - 1n]);
  t.same([black(0, 0n, 1n, 1, 1n), black(0, 1n, most + 1n, 1, 1n), black(0, 1n, 1n, 1, -1n)], [undefined, undefined, undefined]);
});

t.test("VM23: arguments and results go between text and bytes, and a mistake names its argument", async (t) => {
  const assets = [{ id: 3, symbol: "USD", decimals: 6 }];
  const methods = parseMethods(
    "bad(x: f64)\ntwice(a: u8, a: u8)\n f(a: amount,b:decimal2, c: bool, d: symbol, e: account)->(t: time)\r\nnone()",
  );
  t.same([...methods.keys()], ["f", "none"]);
  const { input, output } = methods.get("f");
  const values = { a: "12.5 USD", b: "2.56", c: "true", d: "BTC/USD", e: accountOf(0xab) };
  const bytes = encodeArguments(input, values, assets);
  t.same(bytes.subarray(0, 30), join([[3, 0, 0, 0], u128(12_500_000n), [0, 1, 0, 0, 0, 0, 0, 0, 1, 66]]));
  t.same(decodeResult(input, bytes, assets), values);
  t.same(encodeArguments(input, { ...values, a: " 12.50  usd", c: "TRUE", e: values.e.toUpperCase() }, assets), bytes);
  const mistakes = [
    { a: "12.5" },
    { a: "1 EUR" },
    { a: "0.0000001 USD" },
    { b: "-1" },
    { b: "1".repeat(20) },
    { c: "1" },
    { d: "" },
    { e: "ab" },
  ];
  for (const each of mistakes)
    t.throws(() => encodeArguments(input, { ...values, ...each }, assets), new RegExp(`^${Object.keys(each)}: `));
  t.throws(() => encodeArguments(output, {}, assets), /t is missing: it takes t: time/);
  t.throws(() => encodeArguments([], { x: "1" }, assets), /no argument x/);
  t.throws(() => decodeResult(output, bytes, assets), /returned 93 bytes/);
  const timeOf = (text) => decodeResult(output, encodeArguments(output, { t: text }, assets), assets).t;
  for (const text of ["1970-01-01", "2028-02-29T23:59:59.007Z", "2100-03-01T00:30+01:00", "2400-12-31T20:00:01.5-03:30", "9999-12-31"]) {
    t.same([timeOf(text), timeOf(String(Date.parse(text)))], new Array(2).fill(new Date(text).toISOString()));
  }
  for (const text of ["2100-02-29", "2030-13-01", "2030-01-01T10:00", "1969-12-31", "soon"]) t.throws(() => timeOf(text), /give a time/);
});
