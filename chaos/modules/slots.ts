/** An operation of a declared module as the slots of a transaction. */

import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation, type LongOperation } from "../../types/modules/long_operation.ts";
import type { Operation } from "../../types/transactions/transaction.ts";

export function slotsOf<A extends ModuleApi, K extends keyof A["operations"] & string>(
  api: A,
  name: K,
  input: Values<A["operations"][K]["fields"]>,
): readonly Operation[] {
  return encodeLongOperation(longOperationOf(api, name, input));
}

export function longOperationOf(api: ModuleApi, name: string, input: Values): LongOperation {
  const layout = api.operations[name] as Layout;
  return { module: api.id, operation: layout.number, payload: encodePayload(layout, input) };
}
