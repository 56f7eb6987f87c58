/** Typed reads of the modules that the index knows. An application may have taken the id of one, so the name must match too. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { ActiveModule } from "../../../../ledger/modules/reader.ts";
import type { LedgerReader } from "../../../../node/modules/service.ts";
import { assert } from "../../../../types/assert.ts";
import type { ModuleApi, Values } from "../../../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { margin } from "../../../modules/margin/api.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";

export type EventOf<Api extends ModuleApi> = {
  [Name in keyof Api["events"]]: { readonly name: Name; readonly transaction: string | null } & ValuesOf<Api["events"][Name]>;
}[keyof Api["events"]];

export type MarginEvent = EventOf<typeof margin>;
export type MarginOutput<Name extends keyof typeof margin.queries> = InferShape<(typeof margin.queries)[Name]["output"]>;

export const activeOf = ({ modules }: LedgerReader, { id, name }: ModuleApi): ActiveModule | undefined =>
  modules.active.find(({ api }) => api.id === id && api.name === name);

export const marketsOf = (ledger: LedgerReader) => ledger.service("markets") as MarketsReader | undefined;

export function eventsOf<Api extends ModuleApi>(ledger: LedgerReader, api: Api, events: readonly ModuleEvent[]): readonly EventOf<Api>[] {
  const own = events.filter(({ module }) => module === api.id);
  if (own.length === 0 || activeOf(ledger, api) === undefined) return [];
  const layouts = Object.values(api.events);
  return own.map(({ event, payload, transaction = null }) => {
    const layout = layouts.find(({ number }) => number === event);
    const fields = layout?.decode(payload, 0);
    assert(fields !== undefined, "a module's latest declaration decodes the events of all its versions");
    return { ...fields, name: layout?.name, transaction } as EventOf<Api>;
  });
}

/** Undefined if margin is not active, or the query finds nothing. */
export function queryMargin<Name extends keyof typeof margin.queries>(ledger: LedgerReader, name: Name, input: Values = {}) {
  const result = activeOf(ledger, margin)?.query(name, input);
  assert(result?.ok !== false, `the query ${name} of margin succeeds`);
  return result?.output as MarginOutput<Name> | undefined;
}
