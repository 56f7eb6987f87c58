/** Reads a module's tables, queries and events from a ledger in the same process, with the types of its declaration. */

import type { Ledger } from "../../ledger/ledger.ts";
import type { ActiveModule, TableReader, ValuesOf } from "../../ledger/modules/interface.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../types/modules/event.ts";
import type { InferShape } from "../../types/schema/index.ts";

export type RowOf<A extends ModuleApi, Name extends keyof A["tables"]> = ValuesOf<A["tables"][Name]["key"]> &
  ValuesOf<A["tables"][Name]["value"]>;
export type OutputOf<A extends ModuleApi, Name extends keyof A["queries"]> = InferShape<A["queries"][Name]["output"]>;
export type EventOf<A extends ModuleApi> = {
  [Name in keyof A["events"]]: { readonly name: Name } & ValuesOf<A["events"][Name]>;
}[keyof A["events"]];
/** `transaction` is undefined for an event of a hook. */
export type SourcedEventOf<A extends ModuleApi> = EventOf<A> & { readonly transaction: string | undefined };

type Modules = Pick<Ledger, "modules">;

const PAGE_ROWS = 1_000;

/** Undefined until a plan has activated the module. */
export const activeOf = ({ modules }: Modules, { name }: Pick<ModuleApi, "name">): ActiveModule | undefined =>
  modules.active.find(({ api }) => api.name === name);

/** All rows of a table, each with its key and value in one object. There are none while the module is not active. */
export const rowsOf = <A extends ModuleApi, Name extends keyof A["tables"] & string>(ledger: Modules, api: A, table: Name) =>
  rowsIn(activeOf(ledger, api)?.tables[table]) as RowOf<A, Name>[];

export function rowsIn<Key extends object, Value extends object>(table: TableReader<Key, Value> | undefined): (Key & Value)[] {
  const rows: (Key & Value)[] = [];
  let cursor: string | undefined;
  do {
    const page = table?.list({ limit: PAGE_ROWS, cursor });
    // A page's objects are new, and copying them would slow down the long comparisons with models.
    for (const { key, value } of page?.entries ?? []) rows.push(Object.assign(value, key));
    cursor = page?.cursor;
  } while (cursor !== undefined);
  return rows;
}

/** Undefined if the module is not active or finds nothing. Throws if the query's handler fails. */
export function query<A extends ModuleApi, Name extends keyof A["queries"] & string>(
  ledger: Modules,
  api: A,
  name: Name,
  input: Values,
): OutputOf<A, Name> | undefined {
  const result = activeOf(ledger, api)?.query(name, input);
  if (result?.ok === false) throw new Error(`${api.name}.${name} failed: ${result.message}`);
  return result?.output as OutputOf<A, Name> | undefined;
}

/** The module's events among those of a block, decoded and in order. */
export function eventsOf<A extends ModuleApi>(api: A, events: readonly ModuleEvent[] | undefined): EventOf<A>[] {
  const layouts: readonly Layout[] = Object.values(api.events);
  return (events ?? []).flatMap(({ module, event, payload }) => {
    const layout = module === api.id ? layouts[event] : undefined;
    return layout === undefined ? [] : [{ name: layout.name, ...layout.decode(payload, 0) } as EventOf<A>];
  });
}

export const sourcedEventsOf = <A extends ModuleApi>(api: A, events: readonly ModuleEvent[] | undefined): SourcedEventOf<A>[] =>
  (events ?? []).flatMap((event) => eventsOf(api, [event]).map((decoded) => ({ transaction: event.transaction, ...decoded })));
