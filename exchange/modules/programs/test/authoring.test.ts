/** `program new` and `build`, the guest library, and the listings, with the real compiler. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../../command/runtimes.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { blocksOf } from "../../../../scripts/docs/blocks.ts";
import { asciiBytes, concatBytes } from "../../../../types/bytes.ts";
import { BTC, COIN, order, SPOT, USD } from "../../margin/test/margin_fixture.ts";
import { readGuestSource } from "../commands/author.ts";
import { compileProgram, findCompiler } from "../commands/compiler.ts";
import { exampleCode, LISTINGS } from "../examples/index.ts";
import { callOf } from "../sim/operations.ts";
import { eventsOf, ProgramsFixture } from "./fixture.ts";
import { compileText, listingOf } from "./listing.ts";
import { accountOf, openProgram } from "./memory_host.ts";

const skip = findCompiler() === undefined && "assemblyscript is not installed";
const BLOCKS = blocksOf("exchange/docs/build/writing-programs.md");

function emptyFolder(t) {
  const cwd = mkdtempSync(join(tmpdir(), "sealstone-program-"));
  t.teardown(() => rmSync(cwd, { recursive: true, force: true }));
  const sealstone = (args, env = {}) =>
    spawnSync(process.execPath, scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, "scripts/sealstone.ts"), args.split(" ")), {
      cwd,
      env: { ...process.env, ...env },
      encoding: "utf8",
      timeout: 120_000,
    });
  return { sealstone, path: (name) => join(cwd, name) };
}

t.test("VM24: each listing is what the compiler makes of its source, and assembles to the same instructions", { skip }, async (t) => {
  for (const [name, listing] of Object.entries(LISTINGS)) {
    const advice = `${name} is current; else run exchange/modules/programs/test/regenerate_listings.ts`;
    t.ok(listingOf(await compileText(readGuestSource(name))) === listing.trim(), advice);
    t.ok(listingOf(exampleCode(name)) === listing.trim(), name);
  }
});

t.test("program new, build: the manual's commands make a counter, and its jar pays only its owner", { skip }, async (t) => {
  const { sealstone, path } = emptyFolder(t);
  const [commands, jar] = BLOCKS.map(({ text }) => text);
  for (const line of commands.trim().split("\n")) t.match(sealstone(line.replace("npx sealstone ", "")), { status: 0, stdout: /^Wrote / });
  const code = new Uint8Array(readFileSync(path("program.wasm")));
  const counter = openProgram(code);
  t.same(
    [1, 2].map(() => counter.call("add", { input: Uint8Array.of(4, 0, 0, 0) }).output[0]),
    [4, 8],
  );
  writeFileSync(path("program.ts"), `\ufeff${readGuestSource("counter").replaceAll("\n", "\r\n")}`, "utf16le");
  t.same(await compileProgram(path("program.ts")), code, "UTF-16 and CRLF give the same code");
  const fixture = openProgram(await compileText(jar));
  const input = new Uint8Array(20).with(4, 5);
  const calls = [["init"], ["tip", { from: accountOf(2), amount: 9n }], ["take", { from: accountOf(2), input }], ["take", { input }]];
  t.same(
    calls.map(([method, terms]) => fixture.call(method, terms).ok),
    [true, true, false, true],
  );
  t.same(fixture.state.paid, [{ to: accountOf(1), asset: 0, amount: 5n }]);
  writeFileSync(path("floats.ts"), 'import { now } from "./sealstone";\nexport function go(): void { store<f64>(8, f64(now()) / 3); }');
  t.match(sealstone("program build floats.ts"), { status: 1, stderr: /chain would refuse it: .*floating-point/ });
  t.notOk(existsSync(path("floats.wasm")));
  const wrong = "export function go(): void {\n  missing();\n}";
  await t.rejects(compileText(wrong), /must import the library/);
  await t.rejects(compileText(`import "./sealstone";\n${wrong}`), /Cannot find name 'missing'.*program.ts\(3,3\)/s);
});

t.test(
  "program new, build: no file is replaced, and a missing compiler is named",
  { skip: OWN_RUNTIME !== "node" && "its processes run on Node" },
  async (t) => {
    const { sealstone, path } = emptyFolder(t);
    t.match(sealstone("program new call --example capped-call", { NODE_PATH: "" }), {
      status: 0,
      stdout: /sealstone install assemblyscript/,
    });
    t.match(sealstone("program new call"), { status: 1, stderr: /already has program.ts and sealstone.ts/ });
    t.match(sealstone("program build call --out call/program.ts"), { status: 1, stderr: /must end in .wasm/ });
    t.match(sealstone("program build call", { NODE_PATH: "" }), { status: 2, stderr: /run "sealstone install assemblyscript/ });
    t.equal(readFileSync(path("call/program.ts"), "utf8"), readGuestSource("capped_call"));
  },
);

const LIBRARY_USER = `import * as s from "./sealstone";
const TEXTS = [${Array.from({ length: 100 }, (_, at) => `"text ${at}"`)}];
export function init(): void { s.payment(); }
export function text(): void { s.outputText(TEXTS[s.input().u8()]); }
export function verify(): void {
  const given = s.input();
  const signer = given.bytes32();
  const message = new s.Writer().copy(given, 3);
  s.check(s.ed25519Verify(signer, message, given), "forged");
}
export function carry(): void {
  const top = new s.U128(u64.MAX_VALUE, u64.MAX_VALUE);
  s.check(new s.U128(u64.MAX_VALUE) + new s.U128(1) == new s.U128(0, 1) && new s.U128(0, 1) - new s.U128(1) == new s.U128(u64.MAX_VALUE), "carry");
  s.output(new s.Writer().u128(top + s.input().u128()));
}
export function trade(): void {
  let codes = s.openSubaccount(0) | s.depositMargin(0, ${USD}, 50_000_000);
  codes |= s.placeOrder(0, ${BTC}, s.SELL | s.IMMEDIATE_OR_CANCEL, 10_000, 30, 1);
  codes |= s.openSubaccount(1) | s.depositGrains(1, ${USD}, 50_000_000) | s.placeOrder(1, ${SPOT}, s.POST_ONLY, 9_000, 50, 2);
  s.check(codes == 0, "refused");
}
export function undo(): void {
  const spot = s.market(${SPOT})!;
  const row = new s.Writer(128).i64(s.positionSize(0, ${BTC})).u64(s.freeGrains(1, ${USD})).u64(spot.base).u64(spot.lot).u64(spot.bid);
  const codes = s.cancelOrder(1, ${SPOT}, 2) | s.withdrawGrains(1, ${USD}, 50_000_000) | s.closeSubaccount(1);
  s.output(row.u64(codes));
}`;

t.test("VM24: the library's arithmetic, signatures and orders work, in a program of a hundred strings", { skip }, async (t) => {
  const code = await compileText(LIBRARY_USER);
  const { call } = openProgram(code);
  t.same(call("text", { input: Uint8Array.of(99) }).output, asciiBytes("text 99"));
  t.equal(call("text", { input: Uint8Array.of(100) }).message, "Index out of range");
  const [seed, message] = [new Uint8Array(32), asciiBytes("yes")];
  const signed = (text) => ({ input: concatBytes([ed25519PublicKeyOf(seed), asciiBytes(text), signEd25519(seed, message)]) });
  t.same([call("verify", signed("yes")).ok, call("verify", signed("no!")).message], [true, "forged"]);
  const addends = [new Uint8Array(16), new Uint8Array(16).with(0, 1), new Uint8Array(16).fill(255)];
  t.same(
    addends.map((input) => call("carry", { input }).message),
    [undefined, "a number is too large", "a number is too large"],
  );
  const fixture = new ProgramsFixture();
  fixture.deploy("trader", code, { asset: USD, amount: 200_000_000n });
  fixture.second();
  fixture.open("bob", 1_000).must(["bob", order("buy", 30, 10_000)]);
  const outcomes = ["trade", "undo"].map((method) => fixture.must(["bob", callOf("trader", { method, fuel: 2_000_000 })]));
  const { output } = eventsOf(outcomes[1]).at(-1);
  // The bid holds 45 USD and its fee.
  t.same([...new BigInt64Array(output.slice().buffer)].map(Number), [-30, 4_979_750, COIN, 10_000, 9_000, 0]);
});

t.test("VM24: memory that `sort` has freed is not used again, so a key and a cell hold only what was written", { skip }, async (t) => {
  const { call } = openProgram(
    await compileText(`import * as s from "./sealstone";
export function go(): void {
  const numbers = new Array<u64>();
  for (let at = 0; at < 64; at++) numbers.push(u64.MAX_VALUE - u64((at * 37) % 64));
  numbers.sort();
  const first = s.key("paid");
  s.output(new s.Writer(128).bytes32(first).zeros(64).u8(u8(numbers[0])).u8(u8(numbers[63])));
}
export function grow(): void { while (true) heap.free(heap.alloc(4096)); }`),
  );
  t.same(call("go").output, concatBytes([asciiBytes("paid"), new Uint8Array(92), Uint8Array.of(192, 255)]));
  t.equal(call("grow").message, "the call's memory is full");
});

/** Each method computes with two operands of one type, and BigInt is the model. */
const OPERATORS = {
  "x = x + y": (x, y) => x + y,
  "x -= y": (x, y) => x - y,
  "x *= y": (x, y) => x * y,
  "x = x ** y": (x, y) => (y < 0n ? undefined : x ** (y > 99n ? 98n + (y % 2n) : y)),
  "if (y != 0) x /= y": (x, y) => (y === 0n ? x : x / y),
  "x = abs(x)": (x) => (x < 0n ? -x : x),
  "x = -x": (x) => -x,
  "x++": (x) => x + 1n,
  "y = x--; x = y": (x, _, fits) => (fits(x - 1n) ? x : undefined),
  "x = --y": (_, y) => y - 1n,
  "x = unchecked(x + y)": (x, y, _, wrap) => wrap(x + y),
};

t.test("VM24: an integer of any type either has the exact result, or fails the call", { skip }, async (t) => {
  const types = ["u8", "i16", "u32", "i64", "u64"];
  const methods = types.flatMap((type) =>
    Object.keys(OPERATORS).map(
      (text, at) => `export function ${type}_${at}(): void {
  const given = s.input(); let x = ${type}(given.u64()); let y = ${type}(given.u64()); ${text}; s.output(new s.Writer().u64(u64(x))); }`,
    ),
  );
  const owed = "export function owed(): void { s.output(new s.Writer().u128(new s.U128(s.input().i64()))); }";
  const { call } = openProgram(await compileText(['import * as s from "./sealstone";', ...methods, owed].join("\n")));
  const inputOf = (...values) => ({ input: new Uint8Array(BigInt64Array.from(values).buffer) });
  for (const type of types) {
    const bits = Number(type.slice(1));
    const wrap = (value) => (type[0] === "i" ? BigInt.asIntN(bits, value) : BigInt.asUintN(bits, value));
    const fits = (value) => wrap(value) === value;
    const [half, root] = [2n ** BigInt(bits - 1), 2n ** BigInt(bits / 2)];
    const values = [0n, 1n, 2n, 3n, -1n, -2n, BigInt(bits - 1), root - 1n, root, half - 1n, half].map(wrap);
    for (const [at, [text, model]] of Object.entries(OPERATORS).entries()) {
      const pairs = values.flatMap((x) => values.map((y) => [x, y]));
      const results = pairs.map((pair) => call(`${type}_${at}`, inputOf(...pair)));
      const exact = pairs.map(([x, y]) => model(x, y, fits, wrap));
      t.strictSame(
        results.map(({ ok, output, message }) => (ok ? wrap(new BigInt64Array(output.slice().buffer)[0]) : message)),
        exact.map((value) => (value !== undefined && fits(value) ? value : "an integer does not fit its type")),
        `${type}: ${text}`,
      );
    }
  }
  t.same([call("owed", inputOf(5n)).ok, call("owed", inputOf(-5n)).ok], [true, false], "a negative number becomes no amount");
  const changing = (text) =>
    compileText(`import { input } from "./sealstone"; export function go(): void { const a = [1, 2]; let i = input().u8(); ${text}; }`);
  for (const text of ["a[input().u8()] += 1", "a[i++]--"]) await t.rejects(changing(text), /would be evaluated twice/, text);
  await t.resolves(changing("a[i32(i) * (i + 1)] += 1"));
});
