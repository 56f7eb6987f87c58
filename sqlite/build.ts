/** The one build of SQLite that runs (QL2): its file, the layout of its memory, and the part of its C interface that is used. */

import { sha256 } from "../crypto/application_hash.ts";
import { I32, I64, metered, TICKS_AT, unsigned } from "./metering.ts";

export const ENGINE_PACKAGE = "@sqlite.org/sqlite-wasm";
export const ENGINE_VERSION = "3.55.0-build1";
export const ENGINE_SHA256 = "179b9ead9276152427a51ff88a9e670fb35a13ff432713f9fdf0a4788ecdb3b5";

/** Byte addresses. Below `variables` lie constants. From `unused` to `lastVariables` lie two buffers that only the package's JavaScript
 *  uses. The stack grows down from `heap` to `stack`, and the word at `heapEndAt` says how far the heap has grown. */
export const LAYOUT = {
  variables: 92_080,
  unused: 106_336,
  lastVariables: 263_984,
  stack: 269_104,
  heap: 793_392,
  heapEndAt: 106_088,
} as const;

type Call = (...input: (number | bigint)[]) => number;

/** Numbers are the addresses and codes of https://sqlite.org/c3ref/funclist.html. */
export type Exports = Readonly<Record<`sqlite3_${FunctionName}` | "malloc" | "__wasm_call_ctors" | "_emscripten_stack_restore", Call>> & {
  readonly sqlite3_column_int64: (statement: number, column: number) => bigint;
  readonly __indirect_function_table: { grow(count: number): number; set(index: number, value: unknown): void };
};

type FunctionName =
  | `_wasm_${"config_i" | "config_ii" | "db_config_ip"}`
  | `bind_${"blob" | "double" | "int64" | "null" | "parameter_count" | "text"}`
  | `column_${"blob" | "bytes" | "count" | "double" | "name" | "type"}`
  | "changes"
  | "create_function"
  | "drop_modules"
  | "errmsg"
  | "finalize"
  | "initialize"
  | "limit"
  | "open_v2"
  | "prepare_v2"
  | "preupdate_hook"
  | "randomness"
  | "result_error"
  | "set_authorizer"
  | "step"
  | "stmt_readonly"
  | "vfs_register";

/** The project compiles without the types of a browser. */
declare const WebAssembly: {
  readonly Module: new (code: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Readonly<Record<string, unknown>> };
  readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
  readonly RuntimeError: new () => Error;
};

let file: Uint8Array | undefined;
let compiled: object | undefined;

export const hasEngine = (): boolean => file !== undefined;

/** Throws unless these are the bytes of the pinned build. `source` names them in the message. */
export function provideEngine(bytes: Uint8Array, source: string): void {
  if (sha256(bytes) !== ENGINE_SHA256)
    throw new Error(`${source} is not sqlite3.wasm of ${ENGINE_PACKAGE} ${ENGINE_VERSION}; install exactly that version`);
  file ??= bytes;
}

/** A new instance with so many bytes of memory, which never grows. `importOf` gives the function for each import. */
export function instantiate(memoryBytes: number, importOf: (name: string) => unknown): { exports: Exports; buffer: ArrayBuffer } {
  compiled ??= new WebAssembly.Module(metered(file as Uint8Array, LAYOUT.stack + STACK_MARGIN));
  const memory = new WebAssembly.Memory({ initial: memoryBytes / 65_536, maximum: memoryBytes / 65_536 });
  // The module's start function counts ticks too.
  new Uint32Array(memory.buffer)[TICKS_AT >>> 2] = 2 ** 30;
  const host = new Proxy({}, { get: (_, name: string) => (name === "memory" ? memory : importOf(name)) });
  const { exports } = new WebAssembly.Instance(compiled, { env: host, wasi_snapshot_preview1: host });
  return { exports: exports as Exports, buffer: memory.buffer };
}

/** A function that calls no other may use so much below the stack pointer without moving it. */
export const STACK_MARGIN = 1_024;

export const isTrap = (error: unknown): boolean => error instanceof WebAssembly.RuntimeError;

/** Its C signature has a letter for the result and each parameter: `v` for none, `i` for 32 bits, and `j` for 64. */
export type Callback = readonly [signature: string, run: (...input: never[]) => unknown];

/** Returns a function pointer for each. A table holds only WebAssembly functions, so a small module imports these and exports them again. */
export function pointersTo<Name extends string>(exports: Exports, callbacks: Readonly<Record<Name, Callback>>): Record<Name, number> {
  const entries = Object.entries<Callback>(callbacks);
  const list = (items: readonly number[][]): number[] => [...unsigned(items.length), ...items.flat()];
  const section = (id: number, items: readonly number[][]): number[] => [id, ...unsigned(list(items).length), ...list(items)];
  const text = (name: string): number[] => list(Array.from(name, (letter) => [letter.charCodeAt(0)]));
  const kinds = (letters: string): number[] => list(Array.from(letters.replace("v", ""), (letter) => [letter === "j" ? I64 : I32]));
  const types = entries.map(([, [signature]]) => [0x60, ...kinds(signature.slice(1)), ...kinds(signature.slice(0, 1))]);
  const imported = entries.map(([name], at) => [...text("host"), ...text(name), 0, at]);
  const exported = entries.map(([name], at) => [...text(name), 0, at]);
  const code = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0, ...section(1, types), ...section(2, imported), ...section(7, exported));
  const host = Object.fromEntries(entries.map(([name, [, run]]) => [name, run]));
  const wrapped = new WebAssembly.Instance(new WebAssembly.Module(code), { host }).exports;
  const first = exports.__indirect_function_table.grow(entries.length);
  for (const [at, [name]] of entries.entries()) exports.__indirect_function_table.set(first + at, wrapped[name]);
  return Object.fromEntries(entries.map(([name], at) => [name, first + at])) as Record<Name, number>;
}
