/** Reads the margin module's tables and events from a ledger, as any client can. */

import type { Ledger } from "../../../ledger/ledger.ts";
import type { ActiveModule, TableReader, ValuesOf } from "../../../ledger/modules/interface.ts";
import type { ExecutionResult } from "../../../types/application.ts";
import type { Values } from "../../../types/modules/declaration.ts";
import { margin } from "../api.ts";

type Tables = typeof margin.tables;
type Events = typeof margin.events;

export type Row<Name extends keyof Tables> = ValuesOf<Tables[Name]["key"]> & ValuesOf<Tables[Name]["value"]>;
export type MarginEvent = { [Name in keyof Events]: { readonly name: Name } & ValuesOf<Events[Name]> }[keyof Events];

const EVENTS = Object.values(margin.events);

/** Undefined until a plan has activated the module. */
export const marginOf = (ledger: Ledger): ActiveModule | undefined => ledger.modules.active.find(({ api }) => api.id === margin.id);

export function readTable<Name extends keyof Tables>({ tables }: ActiveModule, name: Name): Row<Name>[] {
  const rows: Values[] = [];
  let cursor: string | undefined;
  do {
    const page = (tables[name] as TableReader).list({ limit: 1_000, cursor });
    for (const { key, value } of page.entries) rows.push(Object.assign(value, key));
    cursor = page.cursor;
  } while (cursor !== undefined);
  return rows as Row<Name>[];
}

export function readRow<Name extends keyof Tables>(
  { tables }: ActiveModule,
  name: Name,
  key: ValuesOf<Tables[Name]["key"]>,
): Row<Name> | undefined {
  const value = tables[name]?.get(key);
  return value && (Object.assign(value, key) as Row<Name>);
}

export function eventsOf({ moduleEvents = [] }: Pick<ExecutionResult, "moduleEvents">): MarginEvent[] {
  return moduleEvents
    .filter(({ module }) => module === margin.id)
    .map(({ event, payload }) => ({ name: EVENTS[event]?.name, ...EVENTS[event]?.decode(payload, 0) }) as MarginEvent);
}

/** JSON that can hold BigInts. */
export const show = (value: unknown): string =>
  JSON.stringify(value, (_name, each: unknown) => (typeof each === "bigint" ? String(each) : each))?.replaceAll('"', "") ?? "nothing";
