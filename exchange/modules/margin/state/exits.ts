/** What fills do to the triggers that close a position: persistent ones (X262, X263), and the exits of a bracket (X264, X265). */

import { TRIGGERED_ORDER_ID_FIRST } from "../../../types/markets/history_routes.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { POSITION_WORK } from "../limits.ts";
import { shrinkTrigger } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import { emitTriggerUpdated } from "./events.ts";
import type { Account, Contract, Trigger } from "./records.ts";
import type { Store } from "./store.ts";
import { reducibleOf } from "./valuation.ts";

/** The block's work for looking up the entry of an exit, and for writing a trigger that a fill has changed. */
const ENTRY_LOOKUP_WORK = 0.25;
const CHANGED_TRIGGER_WORK = 8;

interface OrderFill {
  readonly account: Account;
  readonly contract: Contract;
  readonly orderId: number;
  readonly size: number;
}

type Bracket = Pick<Trigger, "market" | "entryId">;

export const oldestOf = (triggers: Trigger[], count: number): Trigger[] =>
  triggers.sort((left, right) => left.sequence - right.sequence).slice(0, count);

export const orderIdOf = ({ sequence }: Trigger): number => TRIGGERED_ORDER_ID_FIRST + sequence;

/** The lots of the account's position that the trigger's side can reduce. */
export const reducibleBy = ({ positions }: Account, { market, side }: Trigger): number =>
  reducibleOf(positions.find(({ contract }) => contract.market === market)?.size ?? 0, side === "sell");

/** The size that queries show, and that an amendment names (X263, X340). */
export const shownSizeOf = (account: Account, trigger: Trigger): number =>
  (trigger.followsPosition && reducibleBy(account, trigger)) || trigger.size;

export const exitsOf = ({ triggers }: Account, { market, entryId }: Bracket): Trigger[] =>
  triggers.filter((each) => each.isExit && each.entryId === entryId && each.market === market);

/** The open lots of an exit's entry, which is an order on the other side. */
export const entryLotsOf = ({ context }: Store, { slot, market, side, entryId }: Bracket & Pick<Trigger, "slot" | "side">): number =>
  reducibleOf(context.markets.openLotsOf(slot, market, entryId), side === "sell");

/** Takes the fill of a trigger's order from that trigger and from its sibling. Call it before the position changes. */
export function bookTriggerFill(store: Store, { account, orderId, size }: OrderFill): void {
  const sequence = orderId - TRIGGERED_ORDER_ID_FIRST;
  for (const trigger of account.triggers) {
    if (trigger.sequence !== sequence && trigger.siblingSequence !== sequence) continue;
    const closes = size >= reducibleBy(account, trigger);
    if (trigger.followsPosition && !closes) continue;
    const left = Math.max(trigger.pendingSize, closes ? 0 : trigger.size - size);
    store.context.work.block.count(CHANGED_TRIGGER_WORK);
    shrinkTrigger(store, trigger, { size: left }, trigger.sequence === sequence ? "fired" : closes ? "positionClosed" : "cancelled");
  }
}

/** Lets an order's exits cover what it has filled. Lots that closed an opposite position need no exit. Call it after the change. */
export function bookEntryFill(store: Store, { account, contract: { market }, orderId, size }: OrderFill): void {
  for (const exit of exitsOf(account, { market, entryId: orderId })) {
    if (exit.pendingSize === 0) continue;
    const opened = Math.min(size, exit.pendingSize, reducibleBy(account, exit));
    const pendingSize = Math.min(exit.pendingSize - opened, Math.max(0, entryLotsOf(store, exit) - size));
    store.context.work.block.count(CHANGED_TRIGGER_WORK);
    shrinkTrigger(store, exit, { size: exit.size - exit.pendingSize + opened + pendingSize, pendingSize }, "cancelled");
  }
}

/** Cuts exits to what their ended entries have filled. It waits for the end of the block, so that an entry can be replaced. */
export function cutExitsOfEndedEntries(store: Store): void {
  store.sync();
  const pending = store.contracts.flatMap(({ pendingExits }) => [...pendingExits]);
  const orphans = pending.filter((exit) => entryLotsOf(store, exit) === 0);
  const cut = oldestOf(orphans, store.limits.firedMax);
  for (const exit of cut) shrinkTrigger(store, exit, { size: exit.size - exit.pendingSize, pendingSize: 0 }, "cancelled");
  store.context.work.block.count(ENTRY_LOOKUP_WORK * pending.length + POSITION_WORK * cut.length);
}

export function moveExits(
  store: Store,
  account: Account,
  { market, entryId, newEntryId }: Bracket & { readonly newEntryId: number },
): Outcome {
  if (newEntryId >= ORDER_ID_MAX) return "badTrigger";
  const exits = exitsOf(account, { market, entryId });
  if (exits.length > 0 && newEntryId !== entryId && exitsOf(account, { market, entryId: newEntryId }).length > 0) return "triggerExists";
  for (const exit of exits) emitTriggerUpdated(store, store.changeTrigger(exit, { entryId: newEntryId }), "relinked");
  return "ok";
}
