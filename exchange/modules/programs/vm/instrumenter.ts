/** VM3, VM4: rewrites a module so that it counts its own fuel and stack. The counters are two globals, and three locals of each function,
 *  behind all that the valid original can name (VM1). No index of the original changes. */

import { asciiBytes } from "../../../../types/bytes.ts";
import {
  type Bytes,
  EMPTY_BLOCK,
  EXTERNAL,
  FUNCTION_TYPE,
  join,
  SECTION,
  signed,
  sized,
  unsigned,
  VALUE_TYPE,
  vector,
  writeModule,
} from "../wire/wasm/binary.ts";
import type { FunctionBody, Instruction } from "../wire/wasm/function_reader.ts";
import { ENTRY_FUEL, FRAME_WEIGHT, INLINING_WEIGHT_MAX, VM_LIMITS } from "../wire/wasm/limits.ts";
import { appendEntries, type ParsedModule } from "../wire/wasm/module_reader.ts";
import { isBulk, OP } from "../wire/wasm/opcodes.ts";

/** No program can export these names. */
export const FUEL_EXPORT = "sealstone.fuel";
export const STACK_EXPORT = "sealstone.stack";

export function instrument(module: ParsedModule): Uint8Array {
  const sections = new Map<number, Bytes>(module.sections);
  const append = (id: number, entries: readonly Bytes[]): unknown => sections.set(id, appendEntries(module.sections, id, entries));
  const counter = [VALUE_TYPE.i32, 1, OP.i32Const, 0, OP.end];
  append(SECTION.global, [counter, counter]);
  const exportOf = (name: string, index: number): Bytes => join([sized(asciiBytes(name)), [EXTERNAL.global], unsigned(index)]);
  append(SECTION.export, [exportOf(FUEL_EXPORT, module.globalCount), exportOf(STACK_EXPORT, module.globalCount + 1)]);
  // A block with several results (VM20) needs a type of its own.
  const addedTypes: Bytes[] = [];
  const blockTypeOf = (results: readonly number[]): number[] =>
    results.length > 1
      ? signed(module.types.length + addedTypes.push(join([[FUNCTION_TYPE, 0], sized(results)])) - 1)
      : [results[0] ?? EMPTY_BLOCK];
  sections.set(SECTION.code, vector(module.bodies.map((body) => sized(instrumentFunction(body, blockTypeOf(body.type.results), module)))));
  append(SECTION.type, addedTypes);
  return writeModule(sections);
}

/** The chunks of code that one function gets. It keeps the fuel in a local, which the engine holds in a register, and stores it in the
 *  global around calls and when it returns. */
function chunksFor(body: FunctionBody, { globalCount }: ParsedModule) {
  const [fuelGlobal, stackGlobal] = [unsigned(globalCount), unsigned(globalCount + 1)];
  const [fuel, length, stack] = [unsigned(body.localCount), unsigned(body.localCount + 1), unsigned(body.localCount + 2)];
  const constant = (value: number): number[] => [OP.i32Const, ...signed(value)];
  const calls = body.instructions.filter(({ opcode }) => isCall(opcode.code)).length;
  const forInlining = calls === 0 ? 0 : Math.min(INLINING_WEIGHT_MAX, body.bytes.length + 8 * (calls + body.branchPoints));
  const weight = FRAME_WEIGHT + body.localCount + body.instructions.length + forInlining;
  // Only a callee reads the weight of the stack.
  const ifCaller = (code: number[]): number[] => (calls > 0 ? code : []);
  const load = [OP.globalGet, ...fuelGlobal, OP.localSet, ...fuel];
  const store = [OP.localGet, ...fuel, OP.globalSet, ...fuelGlobal];
  const testStack = [
    OP.globalGet,
    ...stackGlobal,
    OP.localTee,
    ...stack,
    ...constant(VM_LIMITS.stackWeight - weight),
    OP.i32GtS,
    OP.brIf,
    0,
  ];
  const subtract = (amount: number[]): number[] => [OP.localGet, ...fuel, ...amount, OP.i32Sub];
  const keepAndTest = (depth: number): number[] => [OP.localTee, ...fuel, ...constant(0), OP.i32LtS, OP.brIf, ...unsigned(depth + 1)];
  return {
    load,
    store,
    enter: [...load, ...testStack, ...ifCaller([OP.localGet, ...stack, ...constant(weight), OP.i32Add, OP.globalSet, ...stackGlobal])],
    leave: [...store, ...ifCaller([OP.localGet, ...stack, OP.globalSet, ...stackGlobal]), OP.return],
    // The globals tell the runner which limit was reached: the stack's, unless the fuel is below 0.
    trap: [...store, ...constant(VM_LIMITS.stackWeight + 1), OP.globalSet, ...stackGlobal, OP.unreachable],
    charge: (cost: number): number[] => (cost === 0 ? [] : [...subtract(constant(cost)), OP.localSet, ...fuel]),
    /** `depth` counts the original's blocks around this place. */
    chargeAndTest: (cost: number, depth: number): number[] => [...subtract(constant(cost)), ...keepAndTest(depth)],
    chargeLength: (depth: number): number[] => [
      OP.localTee,
      ...length,
      ...subtract([OP.localGet, ...length, ...constant(3), OP.i32ShrU]),
      ...keepAndTest(depth),
    ],
  };
}

/** The body goes into two blocks. Every return leaves the inner one, and reaching a limit leaves the outer one. */
function instrumentFunction(body: FunctionBody, blockType: readonly number[], module: ParsedModule): number[] {
  const pieces = chunksFor(body, module);
  const locals = [...body.locals, { count: 3, type: VALUE_TYPE.i32 }].filter(({ count }) => count > 0);
  const code = [...unsigned(locals.length), ...locals.flatMap(({ count, type }) => [...unsigned(count), type])];
  code.push(OP.block, EMPTY_BLOCK, ...pieces.enter, OP.block, ...blockType);
  let depth = 0;
  for (const { instructions, fuel, isTested } of basicBlocksOf(body)) {
    code.push(...(isTested ? pieces.chargeAndTest(fuel, depth) : pieces.charge(fuel)));
    for (const { opcode, from, to } of instructions) {
      if (opcode.immediate === "block") depth++;
      if (opcode.code === OP.end) depth--;
      if (isBulk(opcode.code)) code.push(...pieces.chargeLength(depth));
      if (isCall(opcode.code)) code.push(...pieces.store);
      if (opcode.code === OP.return) code.push(OP.br, ...unsigned(depth));
      else if (opcode.code === OP.memoryGrow && !module.isLifted) code.push(OP.drop, OP.i32Const, ...signed(-1));
      else for (let at = from; at < to; at++) code.push(body.bytes[at] as number);
      if (isCall(opcode.code)) code.push(...pieces.load);
    }
  }
  code.push(...pieces.leave, OP.end, ...pieces.trap, OP.end);
  return code;
}

interface BasicBlock {
  readonly instructions: Instruction[];
  fuel: number;
  /** It starts a function or a loop. Every cycle passes such a block. */
  readonly isTested: boolean;
}

const ENDS_BASIC_BLOCK: ReadonlySet<number> = new Set([
  OP.unreachable,
  OP.loop,
  OP.if,
  OP.else,
  OP.end,
  OP.br,
  OP.brIf,
  OP.brTable,
  OP.return,
]);

function basicBlocksOf(body: FunctionBody): BasicBlock[] {
  let block: BasicBlock = { instructions: [], fuel: ENTRY_FUEL + body.localCount, isTested: true };
  const blocks = [block];
  for (const instruction of body.instructions) {
    const { code, fuel } = instruction.opcode;
    block.instructions.push(instruction);
    block.fuel += fuel;
    if (!ENDS_BASIC_BLOCK.has(code)) continue;
    block = { instructions: [], fuel: 0, isTested: code === OP.loop };
    blocks.push(block);
  }
  return blocks;
}

const isCall = (code: number): boolean => code === OP.call || code === OP.callIndirect;
