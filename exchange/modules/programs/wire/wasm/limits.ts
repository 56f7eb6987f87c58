/** VM2 to VM5: the limits of code and of a call. Every number here decides results, so a change needs a new version of each module that
 *  runs programs. */

export const VM_LIMITS = {
  codeBytes: 65_536,
  types: 512,
  functions: 512,
  tableEntries: 512,
  globals: 128,
  branchPoints: 4_096,
  imports: 64,
  exports: 64,
  segments: 64,
  nameBytes: 32,
  functionBytes: 16_384,
  functionBranchPoints: 1_024,
  parameters: 16,
  locals: 128,
  operands: 64,
  nestedBlocks: 64,
  stackWeight: 32_768,
  memoryPages: 16,
  fuel: 10_000_000,
  inputBytes: 4_096,
  outputBytes: 4_096,
  /** Of an event, the message of an abort, and the input of `query` and `operate`. */
  messageBytes: 256,
} as const;

export const MEMORY_BYTES = VM_LIMITS.memoryPages * 65_536;
export const SLOT_KEY_BYTES = 32;
export const SLOT_VALUE_BYTES = 64;

/** VM3: the fuel for entering a function, besides 1 for each local and argument. */
export const ENTRY_FUEL = 10;
/** VM4: the weight of a frame, besides 1 for each local, argument and instruction. */
export const FRAME_WEIGHT = 32;
/** VM4: the most that a frame weighs for the callees that an engine may inline into it. */
export const INLINING_WEIGHT_MAX = 512;
/** VM5: the fuel for an instance, besides 1 for each byte of code. */
export const INSTANCE_FUEL = { least: 20_000, base: 12_000, import: 300, export: 500, function: 60, tableEntry: 200 } as const;
