/** VM25: which methods take a payment, which programs can pass money on, and which can notice a transfer. */

import type { ParsedModule } from "../wire/wasm/module_reader.ts";
import { OP } from "../wire/wasm/opcodes.ts";

/** Stands for every function that `call_indirect` can reach. */
const TABLE = -1;

/** The exports from which some path of calls leads to the host call `payment`. It takes time in proportion to the code. */
export function payableOf({ importedFunctions, bodies, elements, exports }: ParsedModule): readonly string[] {
  const callers = new Map<number, Set<number>>();
  const note = (caller: number, callee: number) => callers.set(callee, (callers.get(callee) ?? new Set<number>()).add(caller));
  for (const { items } of elements) for (const item of items) note(TABLE, item);
  for (const [at, { instructions }] of bodies.entries())
    for (const { opcode, argument } of instructions) {
      if (opcode.code === OP.call) note(importedFunctions.length + at, argument);
      if (opcode.immediate === "indirect") note(importedFunctions.length + at, TABLE);
    }
  const asking = new Set(importedFunctions.flatMap((name, index) => (name === "payment" ? [index] : [])));
  for (const callee of asking) for (const caller of callers.get(callee) ?? []) asking.add(caller);
  return exports.filter(({ index }) => asking.has(index)).map(({ name }) => name);
}

const SPENDING_CALLS: readonly string[] = ["transfer", "operate", "setTimer"];

/** Without one of these host calls, whatever reaches a program's account stays there. */
export const canSpend = ({ importedFunctions }: ParsedModule): boolean => importedFunctions.some((name) => SPENDING_CALLS.includes(name));

/** No method runs when a transfer arrives, so only code that reads its balance can use one. */
export const usesTransfers = (parsed: ParsedModule): boolean => canSpend(parsed) && parsed.importedFunctions.includes("balance");
