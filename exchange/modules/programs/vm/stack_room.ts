/** VM4: tests that the runtime's stack has room for the deepest call of a program. */

import { assert } from "../../../../types/assert.ts";
import { IMPORT_MODULE } from "../wire/wasm/abi.ts";
import { VM_LIMITS } from "../wire/wasm/limits.ts";
import { assemble } from "./assembler.ts";
import { type Counter, engine } from "./engine.ts";
import { FUEL_EXPORT, STACK_EXPORT } from "./instrumenter.ts";
import { type Prepared, prepare } from "./prepare.ts";

/** What the node's own frames and another compiler tier may need is covered by asking for twice the limit. */
const ROOM_FACTOR = 2;

/** Its frames hold nothing but 64-bit locals, which take the most bytes for their weight in code that is not optimised. */
function prepareProbe(): Prepared {
  const prepared = prepare(assemble(`func dive export local ${"i64 ".repeat(VM_LIMITS.locals)}; call dive; end_func`));
  assert(prepared.ok, "the probe is a valid program");
  return prepared.program;
}

/** Whether the endless recursion `dive` of a program without imports can use so many times its limit of stack from here. */
export function hasStackRoom(factor: number, probe = prepareProbe()): boolean {
  const { exports } = new engine.Instance(probe.module, { [IMPORT_MODULE]: {} });
  (exports[FUEL_EXPORT] as Counter).value = 2 ** 30;
  const stack = exports[STACK_EXPORT] as Counter;
  stack.value = Math.floor((1 - factor) * VM_LIMITS.stackWeight);
  try {
    (exports.dive as () => void)();
  } catch (error) {
    if (!(error instanceof engine.RuntimeError || error instanceof RangeError)) throw error;
  }
  return stack.value > VM_LIMITS.stackWeight;
}

let isRoomKnown = false;

/** Halts a node whose stack is too small, before a program can. Only the first call on a thread does any work. */
export function checkStackRoom(): void {
  isRoomKnown ||= hasStackRoom(ROOM_FACTOR);
  assert(isRoomKnown, "the stack has room for programs: start the runtime without a smaller --stack-size");
}
