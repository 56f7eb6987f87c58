/** The official WebAssembly tests on instrumented code. The pinned counts and fuel must hold on Node and on Deno. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import t from "tap";
import { findPeer } from "../../../../command/peers.ts";
import { vectorPath } from "../../../../test/support/vectors.ts";
import { FUEL_EXPORT, STACK_EXPORT } from "../vm/instrumenter.ts";
import { prepare, prepareUnder } from "../vm/prepare.ts";
import { SECTION } from "../wire/wasm/binary.ts";
import { VM_LIMITS } from "../wire/wasm/limits.ts";
import { readSections } from "../wire/wasm/module_reader.ts";

const DIRECTORY = vectorPath("programs/webassembly");
const FUEL = 2 ** 30;
// Deno does not search NODE_PATH, and this test must run there too.
const onNodePath = (process.env.NODE_PATH ?? "").split(delimiter).map((folder) => join(folder, "watr", "watr.js"));
const watr = findPeer("watr") ?? onNodePath.find((file) => existsSync(file));
const skip =
  (!existsSync(DIRECTORY) && "the WebAssembly tests are not beside this checkout") || (watr === undefined && "watr is not installed");

/** The lists of a script. Each has its source as `text`. */
function parseScript(source) {
  const open = [[]];
  for (const { 0: token, index } of source.matchAll(/;;.*|\(;[\s\S]*?;\)|"(?:\\.|[^"\\])*"|[()]|[^\s()";]+/g)) {
    if (token === "(") open.push(Object.assign([], { from: index }));
    else if (token === ")") {
      const list = open.pop();
      open.at(-1).push(Object.assign(list, { text: source.slice(list.from, index + 1) }));
    } else if (!/^(;;|\(;)/.test(token)) open.at(-1).push(token);
  }
  return open[0];
}

function createRunner(compile) {
  const values = new Map();
  const isNumber = ([head]) => /^[if](32|64)\.const$/.test(head);
  const isNan = ([, text]) => text.includes("nan");
  const numberOf = (constant) => {
    if (isNan(constant)) return Number.NaN;
    if (!values.has(constant.text)) {
      const code = compile(`(module (func (export "v") (result ${constant[0].slice(0, 3)}) ${constant.text}))`);
      values.set(constant.text, new WebAssembly.Instance(new WebAssembly.Module(code)).exports.v());
    }
    return values.get(constant.text);
  };
  const assembled = (module) => {
    try {
      return compile(module.text);
    } catch {
      return undefined;
    }
  };
  const runner = { fuel: 0, exports: undefined, execute };

  function instantiate(module) {
    const code = compile(module.text);
    const prepared = prepareUnder(code, { isLifted: true });
    runner.exports = undefined;
    if (!prepared.ok) return /instruction 0xfc0[c-e]/.test(prepared.reason) ? "module with instructions for tables" : "FAILED";
    // A start function runs before it can be given fuel.
    if (readSections(code).has(SECTION.start)) return "module with a start function";
    runner.exports = new WebAssembly.Instance(prepared.program.module, { spectest: { print_i32() {} } }).exports;
    return prepare(code).ok ? "module, also a program" : "module";
  }

  function invoke([, name, ...given]) {
    const [fuel, stack] = [runner.exports[FUEL_EXPORT], runner.exports[STACK_EXPORT]];
    [fuel.value, stack.value] = [FUEL, 0];
    try {
      const results = [runner.exports[JSON.parse(name)](...given.map(numberOf)) ?? []].flat();
      runner.fuel += FUEL - fuel.value;
      return { results, ending: stack.value === 0 && fuel.value >= 0 && fuel.value < FUEL ? "assert_return" : "bad counters" };
    } catch (error) {
      if (!(error instanceof WebAssembly.RuntimeError)) throw error;
      return {
        results: [],
        ending: fuel.value < 0 ? "no fuel" : stack.value > VM_LIMITS.stackWeight ? "assert_exhaustion" : "assert_trap",
      };
    }
  }

  /** Returns what to count the command as. */
  function execute(command) {
    const [kind, subject, ...rest] = command;
    if (kind === "module") return instantiate(command);
    if (kind === "assert_invalid" || kind === "assert_malformed") {
      if (subject[1] === "quote") return "skipped: text format";
      const code = assembled(subject);
      if (code === undefined) return "skipped: not assembled";
      return prepare(code).ok || prepareUnder(code, { isLifted: true }).ok ? "FAILED" : "refused";
    }
    const action = kind === "invoke" ? command : subject;
    const expected = kind === "assert_return" ? rest : [];
    if (runner.exports === undefined) return "skipped: module did not run";
    if (action[0] !== "invoke" || ![...action.slice(2), ...expected].every(isNumber)) return "skipped: other form";
    // JavaScript need not keep the bits of a NaN.
    if (kind !== "invoke" && action.slice(2).some(isNan)) return "skipped: NaN argument";
    const { results, ending } = invoke(action);
    if (kind === "invoke") return ending === "assert_return" ? kind : "FAILED";
    const isEqual = results.length === expected.length && expected.every((each, at) => Object.is(numberOf(each), results[at]));
    return ending === kind && isEqual ? kind : "FAILED";
  }
  return runner;
}

t.test("VM20: instrumented code means what the specification says, for the same fuel on every runtime", { skip }, async (t) => {
  const runner = createRunner((await import(pathToFileURL(watr).href)).compile);
  const [counts, failures] = [{}, []];
  for (const file of readdirSync(DIRECTORY).filter((name) => name.endsWith(".wast"))) {
    for (const command of parseScript(readFileSync(join(DIRECTORY, file), "utf8"))) {
      const result = runner.execute(command);
      if (result === "FAILED") failures.push(`${file}: ${command.text.slice(0, 200)}`);
      counts[result] = (counts[result] ?? 0) + 1;
    }
  }
  t.same(failures, []);
  t.same(counts, {
    module: 260,
    "module, also a program": 16,
    "module with a start function": 1,
    "module with instructions for tables": 5,
    invoke: 69,
    assert_return: 6_405,
    assert_trap: 435,
    assert_exhaustion: 5,
    refused: 1_210,
    "skipped: NaN argument": 1_223,
    "skipped: text format": 167,
    "skipped: not assembled": 50,
    "skipped: other form": 7,
    "skipped: module did not run": 39,
  });
  t.equal(runner.fuel, 11_169_188);
});
