/** What the kernel and the earlier modules give the guards, and what all their parts share. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { MarginService } from "../../margin/state/service.ts";
import type { Framed, MarketsService } from "../../markets/state/service.ts";
import type { guards } from "../api.ts";
import type { KeyPins } from "./key_pins.ts";

export type Given = ModuleContext<typeof guards> & { readonly markets: MarketsService; readonly margin: MarginService };
export type GuardsContext = Given & {
  readonly keyPins: KeyPins;
  /** MK79: true only while a repair of custody's version 2 runs an operation as a debtor. */
  isCollecting: boolean;
};

/** What the parts that are notified of fills share. They reach tables, events and services only through `framed` (X120). */
export interface Step {
  readonly context: GuardsContext;
  framed: Framed;
}

export type Outcome = "ok" | keyof typeof guards.errors;
export type Input<K extends keyof typeof guards.operations> = ValuesOf<(typeof guards.operations)[K]>;
export type Row<K extends keyof typeof guards.tables> = ValuesOf<(typeof guards.tables)[K]["value"]>;

/** Below what each table holds, so that a fill never finds one full. */
export const ROWS_MAX = {
  tallies: 2 ** 25,
  markouts: 2 ** 23,
  limits: 2 ** 22,
  pauses: 2 ** 22,
  pausedSubaccounts: 2 ** 24 - 1,
  protections: 2 ** 22,
} as const;

/** For code that already runs in a handler or a callback. */
export const framedStep = (context: GuardsContext): Step => ({ context, framed: (body) => body() });

/** GW4: the work of removing or writing one row. */
export const ROW_WORK = 4;

const NO_TOTALS: Row<"counters"> = { paused: 0, resumed: 0, washPairs: 0, frontRuns: 0, rescues: 0 };

export const totalsOf = ({ tables }: GuardsContext): Row<"counters"> => tables.counters.get({}) ?? NO_TOTALS;

export function addToTotal(context: GuardsContext, name: keyof Row<"counters">): void {
  const totals = totalsOf(context);
  context.tables.counters.put({}, { ...totals, [name]: totals[name] + 1 });
}

/** The subaccount must be open. */
export function idAt({ markets }: GuardsContext, slot: number): { readonly owner: AccountId; readonly subaccount: number } {
  const { owner, number } = markets.subaccountAt(slot) as SubaccountId;
  return { owner, subaccount: number };
}
