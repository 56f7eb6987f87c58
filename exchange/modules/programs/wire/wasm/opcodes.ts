/** VM1, VM3: the instructions that programs may use, with their names in the text format and their fuel. */

/** What follows an opcode. `zero` is the index of the one memory. */
export type Immediate =
  "none" | "block" | "index" | "targets" | "indirect" | "access" | "zero" | "zeros" | "integer" | "f32" | "f64" | "segment" | "types";

export interface Opcode {
  /** One byte, or 0xfc00 and the number that follows the prefix 0xfc. */
  readonly code: number;
  readonly name: string;
  readonly immediate: Immediate;
  readonly fuel: number;
  /** How it changes the number of operands, besides what calls and blocks take and give by their types. */
  readonly growth: number;
  /** VM20: only the specification's tests may use it. */
  readonly isLifted: boolean;
}

export const PREFIX = 0xfc;

export const OP = {
  unreachable: 0x00,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  brTable: 0x0e,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  drop: 0x1a,
  select: 0x1b,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  memorySize: 0x3f,
  memoryGrow: 0x40,
  i32Const: 0x41,
  i64Const: 0x42,
  i32LtS: 0x48,
  i32GtS: 0x4a,
  i32GtU: 0x4b,
  i32Add: 0x6a,
  i32Sub: 0x6b,
  i32ShrU: 0x76,
  memoryInit: 0xfc08,
  memoryCopy: 0xfc0a,
  memoryFill: 0xfc0b,
} as const;

type Row = readonly [first: number, names: string, immediate: Immediate, fuel: number, growth: number];

const COMPARISONS = "eq ne lt_s lt_u gt_s gt_u le_s le_u ge_s ge_u";
const typed = (type: string, names: string): string => names.replace(/\w+/g, `${type}.$&`);

const arithmetic = (type: string, first: number): Row[] => [
  [first, typed(type, "clz ctz popcnt"), "none", 1, 0],
  [first + 3, typed(type, "add sub mul"), "none", 1, -1],
  [first + 6, typed(type, "div_s div_u rem_s rem_u"), "none", 16, -1],
  [first + 10, typed(type, "and or xor shl shr_s shr_u rotl rotr"), "none", 1, -1],
];

/** The names of a row have consecutive opcodes. `else` and `end` only delimit, so they cost nothing. */
const ROWS: readonly Row[] = [
  [0x00, "unreachable nop", "none", 1, 0],
  [0x02, "block loop", "block", 1, 0],
  [0x04, "if", "block", 4, -1],
  [0x05, "else", "none", 0, 0],
  [0x0b, "end", "none", 0, 0],
  [0x0c, "br", "index", 1, 0],
  [0x0d, "br_if", "index", 4, -1],
  [0x0e, "br_table", "targets", 16, -1],
  [0x0f, "return", "none", 1, 0],
  [0x10, "call", "index", 4, 0],
  [0x11, "call_indirect", "indirect", 20, -1],
  [0x1a, "drop", "none", 1, -1],
  [0x1b, "select", "none", 1, -2],
  [0x20, "local.get", "index", 1, 1],
  [0x21, "local.set", "index", 1, -1],
  [0x22, "local.tee", "index", 1, 0],
  [0x23, "global.get", "index", 1, 1],
  [0x24, "global.set", "index", 1, -1],
  [0x28, "i32.load i64.load", "access", 6, 0],
  [0x2c, typed("i32", "load8_s load8_u load16_s load16_u"), "access", 6, 0],
  [0x30, typed("i64", "load8_s load8_u load16_s load16_u load32_s load32_u"), "access", 6, 0],
  [0x36, "i32.store i64.store", "access", 6, -2],
  [0x3a, "i32.store8 i32.store16 i64.store8 i64.store16 i64.store32", "access", 6, -2],
  [0x3f, "memory.size", "zero", 1, 1],
  [0x40, "memory.grow", "zero", 1, 0],
  [0x41, "i32.const i64.const", "integer", 1, 1],
  [0x45, "i32.eqz", "none", 1, 0],
  [0x46, typed("i32", COMPARISONS), "none", 1, -1],
  [0x50, "i64.eqz", "none", 1, 0],
  [0x51, typed("i64", COMPARISONS), "none", 1, -1],
  ...arithmetic("i32", 0x67),
  ...arithmetic("i64", 0x79),
  [0xa7, "i32.wrap_i64", "none", 1, 0],
  [0xac, "i64.extend_i32_s i64.extend_i32_u", "none", 1, 0],
  [0xc0, "i32.extend8_s i32.extend16_s i64.extend8_s i64.extend16_s i64.extend32_s", "none", 1, 0],
  [0xfc0a, "memory.copy", "zeros", 40, -3],
  [0xfc0b, "memory.fill", "zero", 40, -3],
];

const floats = (count: number): string => Array.from({ length: count }, () => "float").join(" ");

/** No limit counts the operands of these, so their growth is left at 0. */
const LIFTED_ROWS: readonly Row[] = [
  [0x1c, "select_typed", "types", 1, 0],
  [0x2a, floats(2), "access", 6, 0],
  [0x38, floats(2), "access", 6, 0],
  [0x43, floats(1), "f32", 1, 0],
  [0x44, floats(1), "f64", 1, 0],
  [0x5b, floats(12), "none", 1, 0],
  [0x8b, floats(28), "none", 1, 0],
  [0xa8, floats(4), "none", 1, 0],
  [0xae, floats(18), "none", 1, 0],
  [0xd0, "ref.null", "index", 1, 0],
  [0xd1, "ref.is_null", "none", 1, 0],
  [0xfc00, floats(8), "none", 1, 0],
  [0xfc08, "memory.init", "segment", 40, 0],
  [0xfc09, "data.drop", "index", 1, 0],
];

const expand = (rows: readonly Row[], { isLifted }: { readonly isLifted: boolean }): Opcode[] =>
  rows.flatMap(([first, names, immediate, fuel, growth]) =>
    names.split(" ").map((name, index) => ({ code: first + index, name, immediate, fuel, growth, isLifted })),
  );

export const OPCODES: ReadonlyMap<number, Opcode> = new Map(
  [...expand(ROWS, { isLifted: false }), ...expand(LIFTED_ROWS, { isLifted: true })].map((opcode) => [opcode.code, opcode]),
);

export const isBulk = (code: number): boolean => code === OP.memoryCopy || code === OP.memoryFill || code === OP.memoryInit;
