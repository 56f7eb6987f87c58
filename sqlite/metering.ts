/** Rewrites the engine's WebAssembly so that it counts what it does (QL5), and bounds its stacks (QL7). The added code keeps its counters
 *  in unused low memory, and traps at a bound. It reads only the pinned build, so it validates nothing. */

/** Byte addresses of the counters: the ticks that are left (64 bits), the depth of calls in levels, and the lowest stack pointer so far. */
export const TICKS_AT = 512;
export const DEPTH_AT = 520;
export const STACK_LOW_AT = 524;
/** Above what SQLite's own 1,000 levels of JSON take, so that a stored value can be read from any statement. */
export const DEPTH_MAX = 2_400;
/** A long function has a large frame on the runtime's stack, so its call counts one more level for so many bytes of its code. */
const CODE_BYTES_PER_LEVEL = 4_096;
const CALL_LEVELS_MAX = 6;

/** A call or a round of a loop counts its instructions, up to this many. A longer body has branches, and runs only a part of them. */
const WEIGHT_MAX = 63;

const SECTION = { type: 1, function: 3, code: 10 } as const;
// biome-ignore format: a table
const OP = {
  unreachable: 0x00, block: 0x02, loop: 0x03, if: 0x04, end: 0x0b, br: 0x0c, brIf: 0x0d, brTable: 0x0e, return: 0x0f, call: 0x10,
  callIndirect: 0x11, localGet: 0x20, localTee: 0x22, globalGet: 0x23, globalSet: 0x24, i32Load: 0x28, i64Load: 0x29, i32Store: 0x36,
  i64Store: 0x37, lastStore: 0x3e, memorySize: 0x3f, i32Const: 0x41, i64Const: 0x42, f32Const: 0x43, f64Const: 0x44, i32LtU: 0x49, i32GtU: 0x4b,
  i64LtS: 0x53, i32Add: 0x6a, i32Sub: 0x6b, i64Sub: 0x7d, i64ExtendU: 0xad, lastNumeric: 0xc4, prefix: 0xfc,
} as const;
const MEMORY_COPY = 10;
const MEMORY_FILL = 11;
const NO_RESULT = 0x40;
export const I32 = 0x7f;
export const I64 = 0x7e;

interface Signature {
  readonly parameters: number;
  readonly result: number;
}

/** `stackFloor` is the lowest address of the C stack, whose pointer is the module's first global. */
export function metered(wasm: Uint8Array, stackFloor: number): Uint8Array {
  const input = new Reader(wasm);
  const output: Uint8Array[] = [input.take(8)];
  let signatures: readonly Signature[] = [];
  let functions: readonly Signature[] = [];
  while (input.at < wasm.length) {
    const id = input.byte();
    let content = input.take(input.number());
    const section = new Reader(content);
    if (id === SECTION.type) signatures = section.list(() => readSignature(section));
    if (id === SECTION.function) functions = section.list(() => signatures[section.number()] as Signature);
    if (id === SECTION.code) {
      const bodies = section.list((at) => meteredBody(section.take(section.number()), functions[at] as Signature, stackFloor));
      content = joined([unsigned(bodies.length), ...bodies.flatMap((body) => [unsigned(body.length), body])]);
    }
    output.push(Uint8Array.of(id, ...unsigned(content.length)), content);
  }
  return joined(output);
}

function readSignature(input: Reader): Signature {
  input.byte();
  const parameters = input.take(input.number()).length;
  return { parameters, result: input.take(input.number())[0] ?? NO_RESULT };
}

/** The body runs inside a block, and `return` leaves that block. So every way out passes the code that lowers the depth. */
function meteredBody(body: Uint8Array, { parameters, result }: Signature, stackFloor: number): Uint8Array {
  const input = new Reader(body);
  const groups = input.list(() => ({ count: input.number(), type: input.byte() }));
  const ticks = unsigned(groups.reduce((sum, { count }) => sum + count, parameters));
  const length = unsigned(groups.reduce((sum, { count }) => sum + count, parameters + 1));
  const locals = [...unsigned(groups.length + 2), ...groups.flatMap(({ count, type }) => [...unsigned(count), type]), 1, I64, 1, I32];
  const code: number[] = [];
  /** For each open block, the position in `code` of the weight that its instructions add to. */
  const weights: number[] = [];
  const openWeight = (): void => {
    weights.push(code.length + BEFORE_AMOUNT.length + 1);
    code.push(...spending([OP.i64Const, 0], ticks));
  };
  openWeight();
  code.push(OP.block, result);
  let isLeaf = true;
  while (weights.length > 0) {
    const [start, weight] = [input.at, weights.at(-1) as number];
    const op = input.byte();
    const detail = skipOperands(input, op);
    code[weight] = Math.min(WEIGHT_MAX, (code[weight] as number) + 1);
    // Each byte that is copied or filled counts one tick.
    if (op === OP.prefix && detail >= MEMORY_COPY)
      code.push(OP.localTee, ...length, ...spending([OP.localGet, ...length, OP.i64ExtendU], ticks));
    // The allocator then asks the host whenever its heap grows.
    if (op === OP.memorySize) code.push(...ZERO);
    else if (op === OP.return) code.push(OP.br, ...unsigned(weights.length - 1));
    else for (let at = start; at < input.at; at++) code.push(body[at] as number);
    if (op === OP.loop) openWeight();
    else if (op === OP.block || op === OP.if) weights.push(weight);
    else if (op === OP.end) weights.pop();
    else if (op === OP.call || op === OP.callIndirect) isLeaf = false;
    else if (op === OP.globalSet && detail === 0) code.push(...notingStack(stackFloor));
  }
  const levels = Math.min(CALL_LEVELS_MAX, 1 + Math.floor(body.length / CODE_BYTES_PER_LEVEL));
  return joined(isLeaf ? [locals, code, [OP.end]] : [locals, entering(levels), code, leaving(levels), [OP.end]]);
}

/** Returns the first operand of an instruction that names a global or has a prefix, and otherwise 0. */
function skipOperands(input: Reader, op: number): number {
  if (op === OP.globalSet) return input.number();
  if (op === OP.prefix) {
    const kind = input.number();
    if (kind > 7 && kind !== MEMORY_COPY && kind !== MEMORY_FILL) throw new RangeError(`the instruction ${op} ${kind} is not known`);
    input.at += kind === MEMORY_COPY ? 2 : kind === MEMORY_FILL ? 1 : 0;
    return kind;
  }
  if (op > OP.lastNumeric) throw new RangeError(`the instruction ${op} is not known`);
  if (op === OP.f32Const || op === OP.f64Const) input.at += op === OP.f32Const ? 4 : 8;
  const hasTwo = op === OP.callIndirect || (op >= OP.i32Load && op <= OP.lastStore);
  const hasOne =
    (op >= OP.block && op <= OP.if) || op === OP.br || op === OP.brIf || op === OP.call || (op >= OP.localGet && op <= OP.i64Const);
  const count = op === OP.brTable ? input.number() + 1 : hasTwo ? 2 : Number(hasOne);
  for (let left = count; left > 0; left--) input.number();
  return 0;
}

const ZERO = [OP.i32Const, 0];
const TRAP_IF = [OP.if, NO_RESULT, OP.unreachable, OP.end];
const load = (address: number): number[] => [...ZERO, OP.i32Load, 2, ...unsigned(address)];
const store = (address: number, value: readonly number[]): number[] => [...ZERO, ...value, OP.i32Store, 2, ...unsigned(address)];

const BEFORE_AMOUNT = [...ZERO, ...ZERO, OP.i64Load, 3, ...unsigned(TICKS_AT)];
const STORE_TICKS = [OP.i64Store, 3, ...unsigned(TICKS_AT)];

/** `ticks -= amount`, and a trap below 0. */
function spending(amount: readonly number[], local: readonly number[]): number[] {
  const isNegative = [OP.localGet, ...local, OP.i64Const, 0, OP.i64LtS];
  return [...BEFORE_AMOUNT, ...amount, OP.i64Sub, OP.localTee, ...local, ...STORE_TICKS, ...isNegative, ...TRAP_IF];
}

const entering = (levels: number): number[] => [
  ...store(DEPTH_AT, [...load(DEPTH_AT), OP.i32Const, levels, OP.i32Add]),
  ...load(DEPTH_AT),
  ...constant(DEPTH_MAX),
  OP.i32GtU,
  ...TRAP_IF,
];
const leaving = (levels: number): number[] => store(DEPTH_AT, [...load(DEPTH_AT), OP.i32Const, levels, OP.i32Sub]);

function notingStack(floor: number): number[] {
  const pointer = [OP.globalGet, 0];
  const noted = [...store(STACK_LOW_AT, pointer), ...pointer, ...constant(floor), OP.i32LtU, ...TRAP_IF];
  return [...pointer, ...load(STACK_LOW_AT), OP.i32LtU, OP.if, NO_RESULT, ...noted, OP.end];
}

/** A constant is signed, so a last byte of 0 keeps it positive. */
function constant(value: number): number[] {
  return [OP.i32Const, ...unsigned(value).map((byte) => byte | 0x80), 0];
}

/** The LEB128 encoding of a number. */
export function unsigned(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...unsigned(value >>> 7)];
}

function joined(parts: readonly ArrayLike<number>[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

class Reader {
  at = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  byte(): number {
    return this.#bytes[this.at++] as number;
  }

  /** LEB128. The value of a signed or long one is not used. */
  number(): number {
    let value = 0;
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      byte = this.byte();
      value |= (byte & 0x7f) << shift;
    }
    return value;
  }

  take(length: number): Uint8Array {
    this.at += length;
    return this.#bytes.subarray(this.at - length, this.at);
  }

  list<Item>(read: (index: number) => Item): Item[] {
    return Array.from({ length: this.number() }, (_, index) => read(index));
  }
}
