/** Reads the hidden module of a ledger in the caller's process. */

import type { Ledger } from "../../../ledger/ledger.ts";
import type { ActiveModule, TableReader, ValuesOf } from "../../../ledger/modules/interface.ts";
import type { ExecutionResult } from "../../../types/application.ts";
import type { Layout, Values } from "../../../types/modules/declaration.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import { hidden } from "../api.ts";

type Api = typeof hidden;
export type Output<Name extends keyof Api["queries"]> = InferShape<Api["queries"][Name]["output"]>;
export type PoolView = Output<"poolOf">;
export type MemberView = PoolView["members"][number];
export type HiddenEvent = {
  [Name in keyof Api["events"]]: { readonly name: Name; readonly transaction: string | undefined } & ValuesOf<Api["events"][Name]>;
}[keyof Api["events"]];
export type Tables = {
  readonly [Name in keyof Api["tables"]]: TableReader<ValuesOf<Api["tables"][Name]["key"]>, ValuesOf<Api["tables"][Name]["value"]>>;
};

export const activeOf = ({ modules }: Pick<Ledger, "modules">): ActiveModule | undefined =>
  modules.active.find(({ api }) => api.id === hidden.id);

export const tablesOf = (ledger: Pick<Ledger, "modules">): Tables | undefined => activeOf(ledger)?.tables as Tables | undefined;

/** Undefined if the module is not active, or has no such pool. */
export function query<Name extends keyof Api["queries"]>(
  ledger: Pick<Ledger, "modules">,
  name: Name,
  input: Values,
): Output<Name> | undefined {
  const result = activeOf(ledger)?.query(name, input);
  if (result?.ok === false) throw new Error(`hidden.${name} failed: ${result.message}`);
  return result?.output as Output<Name> | undefined;
}

export function eventsOf({ moduleEvents = [] }: ExecutionResult): HiddenEvent[] {
  const layouts: readonly Layout[] = Object.values(hidden.events);
  return moduleEvents
    .filter(({ module }) => module === hidden.id)
    .map(
      ({ event, payload, transaction }) =>
        ({ name: layouts[event]?.name, transaction, ...layouts[event]?.decode(payload, 0) }) as HiddenEvent,
    );
}
