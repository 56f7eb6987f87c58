/** VM18, VM19: rewrites functions for a memory whose addresses are shifted and whose growth is only counted. Helpers, one global and the
 *  locals for stores go behind all that the original can name, so no index changes. */

import { findHostImport, type HostImportName } from "./abi.ts";
import { type Bytes, EMPTY_BLOCK, FUNCTION_TYPE, join, Reader, SECTION, signed, sized, unsigned, VALUE_TYPE, vector } from "./binary.ts";
import type { FunctionBody, FunctionType, Instruction } from "./function_reader.ts";
import type { MemoryLayout } from "./memory_layout.ts";
import { appendEntries, type ParsedModule } from "./module_reader.ts";
import { OP, PREFIX } from "./opcodes.ts";

/** The position of a parameter that is an address, and of the one with its length, unless that is fixed. */
type Pointer = readonly [at: number, lengthAt?: number];

const HOST_POINTERS: Readonly<Record<HostImportName, readonly Pointer[]>> = {
  input: [[0, 1]],
  output: [[0, 1]],
  abort: [[0, 1]],
  caller: [[0]],
  self: [[0]],
  payment: [[0]],
  now: [],
  emit: [[0, 1]],
  get: [[0], [1]],
  put: [[0], [1]],
  delete: [[0]],
  balance: [[1]],
  transfer: [[0], [2]],
  query: [
    [1, 2],
    [3, 4],
  ],
  operate: [[1, 2]],
  setTimer: [],
  sha256: [[0, 1], [2]],
  ed25519Verify: [[0], [1, 2], [3]],
  mulDiv: [[0], [1], [2], [3]],
  blackScholes: [],
};

const { i32, i64 } = VALUE_TYPE;
const BULK_TYPE = { parameters: [i32, i32, i32], results: [] };

const constant = (value: number): number[] => [OP.i32Const, ...signed(value | 0)];
const local = (index: number): number[] => [OP.localGet, ...unsigned(index)];
const call = (index: number): number[] => [OP.call, ...unsigned(index)];

export class FunctionRewriter {
  readonly #module: ParsedModule;
  readonly #layout: MemoryLayout;
  /** The index of the added global, which holds the memory's size. */
  readonly #pages: number[];
  readonly #helpers = new Map<string, { readonly index: number; readonly type: FunctionType; readonly code: Bytes }>();

  constructor(module: ParsedModule, layout: MemoryLayout) {
    this.#module = module;
    this.#layout = layout;
    this.#pages = unsigned(module.globalCount);
  }

  /** The function to call in place of this one: for a host call that takes addresses, a helper that shifts them. */
  calleeOf(index: number): number {
    const [name = "", type] = [this.#module.importedFunctions[index], this.#module.functionTypes[index]];
    const pointers = findHostImport(name) === undefined ? [] : HOST_POINTERS[name as HostImportName];
    return type === undefined || pointers.length === 0 || this.#layout.shift === 0 ? index : this.#shifting(type, pointers, call(index));
  }

  /** Adds a function that calls these in order, and returns its index. */
  addSequence(indexes: readonly number[]): number {
    return this.#helper({ parameters: [], results: [] }, indexes.flatMap(call));
  }

  /** The contents of the sections that change, by id. Call it last. */
  finish(): ReadonlyMap<number, Bytes> {
    const { bodies, types, sections } = this.#module;
    const rewritten = bodies.map((body) => this.#rewrite(body));
    const helpers = [...this.#helpers.values()];
    const added: readonly (readonly [number, readonly Bytes[]])[] = [
      [SECTION.type, helpers.map(({ type }) => join([[FUNCTION_TYPE], sized(type.parameters), sized(type.results)]))],
      [SECTION.function, helpers.map((_, at) => unsigned(types.length + at))],
      [SECTION.global, [[i32, 1, ...constant(this.#layout.pages), OP.end]]],
    ];
    const code = vector([...rewritten, ...helpers.map(({ code }) => join([[0], code, [OP.end]]))].map(sized));
    return new Map([...added.map(([id, entries]) => [id, appendEntries(sections, id, entries)] as const), [SECTION.code, code]]);
  }

  #rewrite(body: FunctionBody): Bytes {
    const added: number[] = [];
    const spareOf = (type: number): number => body.localCount + (added.includes(type) ? added.indexOf(type) : added.push(type) - 1);
    const code = body.instructions.flatMap((instruction) => [...this.#replace(instruction, body.bytes, spareOf)]);
    const locals = [...body.locals, ...added.map((type) => ({ count: 1, type }))];
    return join([vector(locals.map(({ count, type }) => [...unsigned(count), type])), code]);
  }

  /** The linker pads indexes and addresses to five bytes. Writing them short makes up for the added instructions. */
  #replace(instruction: Instruction, body: Uint8Array, spareOf: (type: number) => number): Bytes {
    const { opcode, from, to, argument } = instruction;
    const { code, immediate } = opcode;
    const bytes = body.subarray(from, to);
    const isShifted = this.#layout.shift > 0;
    if (opcode.isLifted) return bytes;
    if (immediate === "access") return this.#access(instruction, new Reader(bytes.subarray(1)).unsigned(), spareOf);
    if (code === OP.call) return call(this.calleeOf(argument));
    if (immediate === "index") return [code, ...unsigned(argument)];
    if (immediate === "integer") return [code, ...signed(new Reader(bytes.subarray(1)).signed())];
    if (code === OP.memorySize) return [OP.globalGet, ...this.#pages];
    if (code === OP.memoryGrow) return call(this.#growing());
    if (code === OP.memoryFill && isShifted) return call(this.#shifting(BULK_TYPE, [[0, 2]], [PREFIX, code & 255, 0]));
    if (code === OP.memoryCopy && isShifted)
      return call(
        this.#shifting(
          BULK_TYPE,
          [
            [0, 2],
            [1, 2],
          ],
          [PREFIX, code & 255, 0, 0],
        ),
      );
    return bytes;
  }

  /** The engine adds the offset without wrapping around, so it must become part of the sum unless it is at least the shift. */
  #access({ opcode: { code, name }, argument: offset }: Instruction, alignment: number, spareOf: (type: number) => number): Bytes {
    const rest = offset - this.#layout.shift;
    if (rest >= 0) return [code, alignment, ...unsigned(rest)];
    const shift = [...constant(rest), OP.i32Add];
    if (name.includes("load")) return [...shift, code, alignment, 0];
    const spare = spareOf(name.startsWith("i64") ? i64 : i32);
    return [OP.localSet, ...unsigned(spare), ...shift, ...local(spare), code, alignment, 0];
  }

  /** An empty slice of Rust has an address such as 1, which lies in the pages that are left out. So a length of 0 gives the address 0. */
  #shifting(type: FunctionType, pointers: readonly Pointer[], instruction: readonly number[]): number {
    const operands = type.parameters.flatMap((_, index) => {
      const pointer = pointers.find(([at]) => at === index);
      if (pointer === undefined) return local(index);
      const shifted = [...local(index), ...constant(this.#layout.shift), OP.i32Sub];
      return pointer[1] === undefined ? shifted : [...shifted, ...constant(0), ...local(pointer[1]), OP.select];
    });
    return this.#helper(type, [...operands, ...instruction]);
  }

  /** VM19: returns the old size, or −1 if the pages are more than are left. */
  #growing(): number {
    const pages = [OP.globalGet, ...this.#pages];
    const isTooMuch = [...local(0), ...constant(this.#layout.pagesMax), ...pages, OP.i32Sub, OP.i32GtU];
    const fail = [OP.if, EMPTY_BLOCK, ...constant(-1), OP.return, OP.end];
    const grow = [...pages, ...pages, ...local(0), OP.i32Add, OP.globalSet, ...this.#pages];
    return this.#helper({ parameters: [i32], results: [i32] }, [...isTooMuch, ...fail, ...grow]);
  }

  /** Equal helpers are added once. */
  #helper(type: FunctionType, code: readonly number[]): number {
    const helper = this.#helpers.get(code.join()) ?? { index: this.#module.functionTypes.length + this.#helpers.size, type, code };
    this.#helpers.set(code.join(), helper);
    return helper.index;
  }
}
