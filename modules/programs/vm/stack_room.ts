/** VM4: tests that the runtime's stack has room for the deepest call of a program. */

import { assert } from "../../../types/assert.ts";
import { IMPORT_MODULE } from "./abi.ts";
import { assemble } from "./assembler.ts";
import { type Counter, engine } from "./engine.ts";
import { FUEL_EXPORT, STACK_EXPORT } from "./instrumenter.ts";
import { VM_LIMITS } from "./limits.ts";
import { prepare } from "./prepare.ts";

/** What the node's own frames and another compiler tier may need is covered by asking for twice the limit. */
const ROOM_FACTOR = 2;

/** Whether a program could use so many times its limit of stack from here. The probe's frames hold nothing but 64-bit locals, which take
 *  the most bytes for their weight. */
export function hasStackRoom(factor: number): boolean {
  const prepared = prepare(assemble(`func dive export local ${"i64 ".repeat(VM_LIMITS.locals)}; call dive; end_func`));
  assert(prepared.ok, "the probe is a valid program");
  const { exports } = new engine.Instance(prepared.program.module, { [IMPORT_MODULE]: {} });
  (exports[FUEL_EXPORT] as Counter).value = VM_LIMITS.fuel;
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
