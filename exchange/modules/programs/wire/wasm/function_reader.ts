/** VM1, VM2: reads the body of one function. It checks opcodes and limits, and leaves types to the engine. */

import { EMPTY_BLOCK, type Reader, refuse, VALUE_TYPE } from "./binary.ts";
import { VM_LIMITS } from "./limits.ts";
import { isBulk, OP, OPCODES, type Opcode, PREFIX } from "./opcodes.ts";

export interface FunctionType {
  readonly parameters: readonly number[];
  readonly results: readonly number[];
}

export interface Instruction {
  readonly opcode: Opcode;
  /** Its bytes in the body, with the immediates. */
  readonly from: number;
  readonly to: number;
  /** The index that it names, the first byte of a block's type, or the number of a table's targets. */
  readonly argument: number;
}

export interface FunctionBody {
  readonly type: FunctionType;
  readonly bytes: Uint8Array;
  /** Runs of one type, without the parameters. */
  readonly locals: readonly { readonly count: number; readonly type: number }[];
  /** With the parameters. */
  readonly localCount: number;
  /** The last one is the function's `end`. */
  readonly instructions: readonly Instruction[];
  readonly branchPoints: number;
}

export interface Rules {
  /** VM20: for the specification's tests, and for reading code before it is adapted (VM17). Never on a chain. */
  readonly isLifted: boolean;
}

export interface Signatures extends Rules {
  readonly types: readonly FunctionType[];
  /** Imported functions first. */
  readonly functionTypes: readonly FunctionType[];
}

const REFERENCE_TYPES = [0x6f, 0x70];
const NO_FLOATS = "programs cannot use floating-point numbers: use integers in fixed point";

export function checkLimit({ isLifted }: Rules, count: number, limit: number, what: string): void {
  if (count > limit && !isLifted) refuse(`${count} ${what} are more than the limit of ${limit}`);
}

export function checkValueType({ isLifted }: Rules, type: number): number {
  if (type === VALUE_TYPE.i32 || type === VALUE_TYPE.i64) return type;
  if (type === VALUE_TYPE.f32 || type === VALUE_TYPE.f64) return isLifted ? type : refuse(NO_FLOATS);
  return isLifted && REFERENCE_TYPES.includes(type) ? type : refuse("values must be i32 or i64");
}

export function readFunction(reader: Reader, type: FunctionType, module: Signatures): FunctionBody {
  checkLimit(module, reader.bytes.length, VM_LIMITS.functionBytes, "bytes in one function");
  const locals = reader.vector(() => ({ count: reader.unsigned(), type: checkValueType(module, reader.byte()) }));
  const declared = locals.reduce((sum, { count }) => sum + count, 0);
  checkLimit(module, declared, VM_LIMITS.locals, "locals in one function");
  const instructions: Instruction[] = [];
  while (!reader.isAtEnd) instructions.push(readInstruction(reader, module));
  const branchPoints = instructions.reduce((sum, instruction) => sum + branchPointsOf(instruction), 0);
  checkLimit(module, branchPoints, VM_LIMITS.functionBranchPoints, "branch points in one function");
  if (!module.isLifted) checkHeights(instructions, module);
  return { type, bytes: reader.bytes, locals, localCount: type.parameters.length + declared, instructions, branchPoints };
}

function readInstruction(reader: Reader, rules: Rules): Instruction {
  const from = reader.at;
  const first = reader.byte();
  const code = first === PREFIX ? PREFIX * 256 + reader.unsigned() : first;
  const opcode = OPCODES.get(code) ?? refuse(`programs cannot use the instruction 0x${code.toString(16)}`);
  if (opcode.isLifted && !rules.isLifted) refuse(opcode.name === "float" ? NO_FLOATS : `programs cannot use ${opcode.name}`);
  const argument = readImmediate(reader, opcode, rules);
  return { opcode, from, to: reader.at, argument };
}

function readImmediate(reader: Reader, { immediate }: Opcode, rules: Rules): number {
  switch (immediate) {
    case "none":
      return 0;
    case "block":
      return readBlockType(reader, rules);
    case "index":
      return reader.unsigned();
    case "targets": {
      const targets = reader.vector(() => reader.unsigned());
      reader.unsigned();
      return targets.length + 1;
    }
    case "indirect": {
      const type = reader.unsigned();
      // Linkers pad the index of the table.
      return reader.unsigned() === 0 || rules.isLifted ? type : refuse("programs have one table");
    }
    case "segment": {
      const index = reader.unsigned();
      return index + readZero(reader);
    }
    case "access":
      // Larger values select another memory in newer engines.
      if (reader.unsigned() > 3) refuse("an alignment is more than 8 bytes");
      return reader.unsigned();
    case "zero":
      return readZero(reader);
    case "zeros":
      return readZero(reader) + readZero(reader);
    case "integer":
      reader.signed();
      return 0;
    case "types":
      return reader.sized().length;
    case "f32":
      return reader.take(4).length;
    case "f64":
      return reader.take(8).length;
  }
}

/** Exactly one byte, as in WebAssembly 1.0. */
const readZero = (reader: Reader): 0 => (reader.byte() === 0 ? 0 : refuse("programs have one memory"));

function readBlockType(reader: Reader, rules: Rules): number {
  const first = reader.byte();
  if (first === EMPTY_BLOCK) return first;
  if (first > EMPTY_BLOCK && first < 128) return checkValueType(rules, first);
  if (!rules.isLifted) refuse("a block may have one result and no parameters");
  reader.at--;
  reader.unsigned();
  return first;
}

function branchPointsOf({ opcode: { code }, argument }: Instruction): number {
  if (code === OP.brTable) return 1 + argument;
  const isControl = code >= OP.block && code <= OP.return && code !== OP.end;
  return isControl || isBulk(code) ? 1 : 0;
}

/** Code behind a jump may take operands that it does not have, so the count never falls below that at the start of its block. */
function checkHeights(instructions: readonly Instruction[], module: Signatures): void {
  const blocks = [{ base: 0, results: 0 }];
  let height = 0;
  for (const { opcode, argument } of instructions) {
    const { code } = opcode;
    const block = blocks.at(-1) ?? refuse("a function goes on behind its end");
    height = Math.max(block.base, height + opcode.growth);
    if (opcode.immediate === "block") blocks.push({ base: height, results: argument === EMPTY_BLOCK ? 0 : 1 });
    else if (code === OP.end) {
      height = block.base + block.results;
      blocks.pop();
    } else if (code === OP.call || code === OP.callIndirect) {
      const callee = (code === OP.call ? module.functionTypes : module.types)[argument] ?? refuse("a call names no function");
      height = Math.max(block.base, height - callee.parameters.length) + callee.results.length;
    } else if (code === OP.else || code === OP.br || code === OP.brTable || code === OP.return || code === OP.unreachable) {
      height = block.base;
    }
    checkLimit(module, height, VM_LIMITS.operands, "operands at once");
    checkLimit(module, blocks.length - 1, VM_LIMITS.nestedBlocks, "nested blocks");
  }
}
