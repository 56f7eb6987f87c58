/** Reads the margin module's tables and events from a ledger, as any client can. */

import * as reading from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import { margin } from "../api.ts";

type Tables = typeof margin.tables;

export type Row<Name extends keyof Tables> = reading.RowOf<typeof margin, Name>;
export type MarginEvent = reading.EventOf<typeof margin>;

/** Undefined until a plan has activated the module. */
export const marginOf = (ledger: Ledger): ActiveModule | undefined => reading.activeOf(ledger, margin);

export const readTable = <Name extends keyof Tables>({ tables }: ActiveModule, name: Name) => reading.rowsIn(tables[name]) as Row<Name>[];

export function readRow<Name extends keyof Tables>(
  { tables }: ActiveModule,
  name: Name,
  key: ValuesOf<Tables[Name]["key"]>,
): Row<Name> | undefined {
  const value = tables[name]?.get(key);
  return value && (Object.assign(value, key) as Row<Name>);
}

export const eventsOf = ({ moduleEvents }: Pick<ExecutionResult, "moduleEvents">): MarginEvent[] => reading.eventsOf(margin, moduleEvents);

/** JSON that can hold BigInts. */
export const show = (value: unknown): string =>
  JSON.stringify(value, (_name, each: unknown) => (typeof each === "bigint" ? String(each) : each))?.replaceAll('"', "") ?? "nothing";
