/** The proof of a table entry that may just have changed. The certified state is a block or more behind the executed one, and a client knows
 *  only of its own writes. */

import type { TableApi } from "../../types/modules/declaration.ts";
import type { TableClient } from "./interface.ts";

/** If the node has executed another value than the certified one, this waits for a certified state that includes the change. The value
 *  always comes from a proof. A node that lies can hide the change, or make the read fail as "behind", but cannot forge a value. */
export async function proveLatestEntry<T extends TableApi>(
  table: TableClient<T>,
  key: Parameters<TableClient<T>["prove"]>[0],
  signal?: AbortSignal,
): ReturnType<TableClient<T>["prove"]> {
  const [proven, executed] = await Promise.all([table.prove(key, { signal }), table.get(key, { signal })]);
  if (!executed.ok) return proven;
  const agrees = proven.ok
    ? textOf(proven.value) === textOf(executed.value)
    : proven.reason === "absenceUnprovable" && executed.value === undefined;
  return agrees ? proven : table.prove(key, { signal, minHeight: executed.height });
}

const textOf = (value: object | undefined): string => JSON.stringify(value === undefined ? null : Object.values(value).map(String));
