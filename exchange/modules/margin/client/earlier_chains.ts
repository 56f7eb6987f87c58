/** What the planner does for chains before version 3 of margin (AM4). Version 2 cannot amend a trigger. Version 1 also has no
 *  persistent triggers and no brackets, so clients keep a bracket together by its ids (X235). It is pure. */

import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { AMENDING_VERSION, TRIGGER_OPTIONS_VERSION } from "../versions.ts";
import type { Entry, Placed, StoredTrigger, Terms } from "./order_terms.ts";
import { BRACKET_ID_FIRST, bracketIdsOf } from "./terms.ts";

/** Options of `moduleVersion`. Only the change of a trigger is worth a request to learn of version 3 at once. */
export const FOR_PLACING = { sufficient: TRIGGER_OPTIONS_VERSION };
export const FOR_AMENDING = { sufficient: AMENDING_VERSION };

/** Whether a trigger may belong to a bracket that the chain does not know. Such a trigger outlives an upgrade. */
export const mayBeUnlinkedExit = ({ id, isExit, isReduceOnly, followsPosition }: StoredTrigger): boolean =>
  id >= BRACKET_ID_FIRST && isReduceOnly && !isExit && !followsPosition;

export const isUnlinkedExitOf = ({ id, market, side }: Omit<Entry, "size">, trigger: StoredTrigger): boolean =>
  mayBeUnlinkedExit(trigger) &&
  id < ORDER_ID_MAX &&
  bracketIdsOf(id)[trigger.kind] === trigger.id &&
  trigger.market === market &&
  trigger.side !== side;

/** The lots of an unlinked exit that stand for the open lots of its entry. */
export const unlinkedPendingOf = (exit: StoredTrigger, entry: Entry): number => (exit.size >= entry.size ? entry.size : 0);

/** The exits that the client must cancel if the entry ends with `entry.size` unfilled. A larger exit also protects earlier fills. */
export const unusedExitsOf = (entry: Entry, triggers: readonly StoredTrigger[]): readonly StoredTrigger[] =>
  triggers.filter((each) => isUnlinkedExitOf(entry, each) && each.size === entry.size);

/** Whether `unusedExitsOf` could take this changed trigger for one that protects nothing, now or after a fill. It needs another id then. */
export function mayLookUnused(old: Placed, next: StoredTrigger, orders: readonly Entry[]): boolean {
  const isChanged = old.size !== next.size || old.entryId !== undefined;
  return isChanged && orders.some((entry) => isUnlinkedExitOf(entry, next) && next.size <= entry.size);
}

/** An exit that is placed anew covers only size − its entry's open lots (X264). It leaves its bracket if it would lose cover that way. */
export function withCoverKept(exit: Terms, covered: number, orders: readonly Entry[]): Terms {
  const { size, market, entryId } = exit;
  const entryLots = orders.find((each) => each.id === entryId && each.market === market)?.size ?? 0;
  return Math.max(0, size - entryLots) < Math.min(size, covered) ? { ...exit, entryId: undefined } : exit;
}
