/** What the kernel and the earlier modules give the bridges module, and the records that all its handlers read. */

import type { ModuleContext, TableReader, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { RemoteAccess } from "../../../../ledger/modules/remote.ts";
import type { Writable } from "../../../../types/writable.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { BridgeRecord, bridges } from "../api.ts";
import { bridgeStateOf } from "../wire/terms.ts";

export type BridgesContext = ModuleContext<typeof bridges> & {
  readonly markets: MarketsService;
  readonly venue: VenueService;
  readonly remote: RemoteAccess;
};

export type BridgeError = keyof typeof bridges.errors;
export type Outcome = "ok" | BridgeError;
export type Input<K extends keyof typeof bridges.operations> = ValuesOf<(typeof bridges.operations)[K]>;
export type Clock = ValuesOf<typeof bridges.tables.clock.value>;

/** This chain's end of a bridge. A handler changes `record` in place, and then saves it. */
export interface End {
  readonly context: BridgesContext;
  readonly bridge: string;
  record: Writable<BridgeRecord>;
}

export const AMOUNT_LIMIT = 2n ** 128n;

export function endOf(context: BridgesContext, bridge: string): End | undefined {
  const record = context.tables.bridges.get({ bridge });
  return record && { context, bridge, record };
}

export const saveEnd = ({ context, bridge, record }: End): void => context.tables.bridges.put({ bridge }, record);

/** BR8: paused, frozen or expired. */
export function isStopped({ context, record }: Pick<End, "context" | "record">): boolean {
  const state = bridgeStateOf(record, context.block.timeMs, context.markets.deadlineTimeMs());
  return state !== "open" && state !== "unproven";
}

/** An end that is not stopped. */
export function runningEndOf(context: BridgesContext, bridge: string): End | "bridgeNotFound" | "bridgeFrozen" {
  const end = endOf(context, bridge);
  if (end === undefined) return "bridgeNotFound";
  return isStopped(end) ? "bridgeFrozen" : end;
}

/** The clock begins with the first bridge. */
export const clockOf = ({ tables, block }: BridgesContext): Clock =>
  tables.clock.get({}) ?? { disputeMs: 0, timeMs: block.timeMs, callGas: 0 };

/** Up to `limit` entries of one bridge, from a key on, in a table that is ordered by bridge first. */
export function entriesOf<K extends { readonly bridge: string }, V>(table: TableReader<K, V>, from: NoInfer<K>, limit: number) {
  return table.list({ limit, from }).entries.filter(({ key }) => key.bridge === from.bridge);
}
