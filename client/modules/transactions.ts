/** Turns operations of modules into the slots of one transaction. */

import { GAS_KIND } from "../../types/fees/work.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { meantHint } from "../../types/near.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../types/transactions/transaction.ts";
import { type Failure, fail } from "./failures.ts";
import type { ModuleOperation } from "./interface.ts";

export interface EncodedOperations {
  readonly ok: true;
  readonly slots: readonly Operation[];
  /** For each operation that was given: its first slot, and its module, name and declared gas unless it is the kernel's. */
  readonly parts: readonly {
    readonly first: number;
    readonly api: ModuleApi | undefined;
    readonly name?: string;
    readonly gas?: number | undefined;
  }[];
}

/** `isAtomic` links each operation to the next, so that all succeed or none does. */
export function encodeOperations(
  operations: readonly (ModuleOperation | Operation)[],
  { isAtomic }: { readonly isAtomic: boolean },
): EncodedOperations | Failure {
  const isList = Array.isArray(operations as unknown) && operations.every((each) => typeof each === "object" && each !== null);
  if (!isList) return fail("badInput", "Give a list of operations, such as [transfer({ to, asset, amount })].");
  const slots: Operation[] = [];
  const parts: EncodedOperations["parts"][number][] = [];
  for (const [index, operation] of operations.entries()) {
    const own = "api" in operation ? slotsOf(operation) : [operation];
    if (!Array.isArray(own)) return own;
    const first = slots.length;
    parts.push(
      "api" in operation
        ? { first, api: operation.api, name: operation.name, gas: operation.api.costs?.gas[operation.name] }
        : { first, api: undefined },
    );
    const next = operations[index + 1];
    // GW3: an operation that must be alone cannot be linked to its gas slot.
    const isLinked = isAtomic && next !== undefined && ("api" in next || next.kind !== GAS_KIND || index < operations.length - 2);
    slots.push(
      ...own.map((slot, at) => (isLinked && at === own.length - 1 ? { ...slot, flags: slot.flags | OPERATION_FLAG_LINKED } : slot)),
    );
  }
  return { ok: true, slots, parts };
}

function slotsOf({ api, name, input }: ModuleOperation): Operation[] | Failure {
  const layout = api.operations[name];
  if (layout === undefined) return fail("badInput", `The module "${api.name}" has no operation "${name}".`);
  const failure = checkInput(layout, input);
  if (failure !== undefined) return failure;
  const payload = encodePayload(layout, input as Values);
  return encodeLongOperation({ module: api.id, operation: layout.number, payload });
}

/** Undefined if `input` has a valid value for each field. */
export function checkInput({ name, fields, check }: Pick<Layout, "name" | "fields" | "check">, input: unknown): Failure | undefined {
  const error = check(input);
  if (error === undefined) return undefined;
  const unknown = Object.keys(Object(input) as object).find((key) => !Object.hasOwn(fields, key));
  const hint = unknown === undefined ? "" : `; there is no field "${unknown}"${meantHint(unknown, Object.keys(fields))}`;
  return fail("badInput", `${name}: ${error}${hint}`);
}
