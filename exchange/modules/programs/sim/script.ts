/** A program that makes the host calls that its input lists, and can also misbehave. Its timer runs two steps that it keeps in storage
 *  slots. */

import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import { t } from "../../../../types/schema/index.ts";
import { assemble } from "../vm/assembler.ts";

const [STEP_BYTES, DATA_AT, RESULT_BYTES, RESULTS_AT, KEY_AT, PAYMENT_AT] = [128, 16, 80, 8_192, 16_384, 16_448];
/** The most bytes that a step passes to the host. */
export const STEP_DATA_BYTES_MAX = STEP_BYTES - DATA_AT;
/** The first byte of the keys of the four storage slots that hold the timer's steps. */
const TIMER_KEY = 200;

const [NUMBER, LENGTH] = ["local.get 0; i32.load 4", "local.get 0; i32.load 8"];
const data = (offset = 0): string => `local.get 0; i32.const ${DATA_AT + offset}; i32.add`;
const RESULT = "local.get 1; i32.const 8; i32.add";
const returning = (call: string): string => `local.get 1; ${call}; i32.store`;

/** What each kind of step runs. Local 0 points to the step, and local 1 to its result. */
const BODIES = {
  put: `${data()}; ${data(32)}; call put`,
  get: `${data()}; ${RESULT}; call get`,
  transfer: returning(`${data()}; ${NUMBER}; ${data(32)}; call transfer`),
  balance: `${NUMBER}; ${RESULT}; call balance`,
  emit: `${data()}; ${LENGTH}; call emit`,
  query: returning(`${NUMBER}; ${data()}; ${LENGTH}; ${RESULT}; i32.const 64; call query`),
  operate: returning(`${NUMBER}; ${data()}; ${LENGTH}; call operate`),
  setTimer: returning(`call now; ${data()}; i64.load; i64.add; ${NUMBER}; call setTimer`),
  abort: `${data()}; ${LENGTH}; call abort`,
  spin: "loop; br 0; end",
  recurse: "call dive",
  stray: "i32.const -4; i32.load; drop",
} as const;
const KINDS = Object.keys(BODIES);

const TEXT = `
${["input", "output", "abort", "payment", "now", "emit", "get", "put", "balance", "transfer", "query", "operate", "setTimer"].map((name) => `import ${name}`).join("\n")}
func dive; call dive; end_func
func step param i32 i32
${Object.values(BODIES)
  .map((body, at) => `local.get 0; i32.load; i32.const ${at + 1}; i32.eq; if; ${body}; end`)
  .join("\n")}
end_func
func steps param i32 local i32
  block; loop
    local.get 1; local.get 0; i32.ge_u; br_if 1
    local.get 1; i32.const ${STEP_BYTES}; i32.mul; local.get 1; i32.const ${RESULT_BYTES}; i32.mul; i32.const ${RESULTS_AT}; i32.add; call step
    local.get 1; i32.const 1; i32.add; local.set 1; br 0
  end; end
  i32.const ${RESULTS_AT}; local.get 0; i32.const ${RESULT_BYTES}; i32.mul; call output
end_func
func run export; i32.const ${PAYMENT_AT}; call payment; drop
  i32.const 0; i32.const 4096; call input; i32.const ${STEP_BYTES}; i32.div_u; call steps; end_func
func init export; call run; end_func
func onTimer export
${[0, 1, 2, 3].map((at) => `i32.const ${KEY_AT}; i32.const ${TIMER_KEY + at}; i32.store; i32.const ${KEY_AT}; i32.const ${64 * at}; call get`).join("\n")}
  i32.const 2; call steps
end_func`;

/** Its methods are `run`, `init` and `onTimer`. Another `variant` gives the same program under another hash, with so many more bytes. */
export const scriptCode = (variant = 0): Uint8Array => assemble(variant === 0 ? TEXT : `${TEXT}\ndata 32768 "${"x".repeat(variant)}"`);

function step(kind: keyof typeof BODIES, number = 0, bytes: Uint8Array = new Uint8Array(0)): Uint8Array {
  const encoded = new Uint8Array(STEP_BYTES);
  for (const [at, value] of [KINDS.indexOf(kind) + 1, number, bytes.length].entries()) t.u32.encode(value, encoded, 4 * at);
  encoded.set(bytes, DATA_AT);
  return encoded;
}

function amountBytes(amount: bigint): Uint8Array {
  const bytes = new Uint8Array(t.u128.bytes);
  t.u128.encode(BigInt.asUintN(128, amount), bytes, 0);
  return bytes;
}

const keyOf = (key: number): Uint8Array => new Uint8Array(32).with(0, key);
const put = (key: number, value: Uint8Array): Uint8Array => step("put", 0, concatBytes([keyOf(key), value]));

/** An input is up to 32 of these, one after the other. A key is its first byte, and a value of 0 deletes the storage slot. */
export const steps = {
  put: (key: number, value: number) => put(key, Uint8Array.of(value)),
  get: (key: number) => step("get", 0, keyOf(key)),
  transfer: (to: string, asset: number, amount: bigint) => step("transfer", asset, concatBytes([fromHex(to), amountBytes(amount)])),
  balance: (asset: number) => step("balance", asset),
  emit: (bytes: Uint8Array) => step("emit", 0, bytes),
  query: (topic: number, input: Uint8Array) => step("query", topic, input),
  operate: (kind: number, input: Uint8Array) => step("operate", kind, input),
  setTimer: (afterMs: number, fuel: number) => step("setTimer", fuel, amountBytes(BigInt(afterMs))),
  abort: (message: Uint8Array = new Uint8Array(0)) => step("abort", 0, message),
  spin: () => step("spin"),
  recurse: () => step("recurse"),
  stray: () => step("stray"),
  /** Four steps, which store what the timer does. */
  onTimer(...given: readonly Uint8Array[]): Uint8Array {
    const both = concatBytes([...given, new Uint8Array(2 * STEP_BYTES)]);
    return concatBytes([0, 1, 2, 3].map((at) => put(TIMER_KEY + at, both.subarray(64 * at, 64 * (at + 1)))));
  },
};

/** For each step: what its host call returned, and the integers that it wrote. */
export function resultsOf(output: Uint8Array): readonly { readonly code: number; readonly row: readonly number[] }[] {
  const view = new DataView(output.buffer, output.byteOffset, output.byteLength);
  return Array.from({ length: Math.floor(output.length / RESULT_BYTES) }, (_, at) => ({
    code: view.getInt32(RESULT_BYTES * at, true),
    row: Array.from({ length: 8 }, (_, field) => Number(view.getBigInt64(RESULT_BYTES * at + 8 * (field + 1), true))),
  }));
}
