/** Gives the planner a request that places or amends an order, with what the store knows of its bracket (OM5, OM11, OM12). */

import { assert } from "../../../types/assert.ts";
import { notSent } from "../../client/markets/orders.ts";
import { storedTriggerOf } from "../../modules/margin/client/order_terms.ts";
import { type Account, EMPTY_ACCOUNT, planChange, planPlacement } from "../../modules/margin/client/planner.ts";
import { chainIdOfSerial } from "./ids.ts";
import { type Order, openLotsOf } from "./order.ts";
import type { Orders } from "./orders.ts";
import { isWaitingTrigger, type Operations, type Placement, type Terms } from "./terms.ts";

export interface Plan {
  readonly placement: Placement;
  readonly operations: Operations;
  readonly isInPlace: boolean;
}

interface Planning {
  readonly known: Pick<Orders<unknown>, "get" | "ofChainId">;
  readonly canShrink: boolean;
  readonly marginVersion: number;
  /** The counter of ids, which is stored with the signed bytes. */
  nextId(): number;
}

/** The orders are a single one, or a new entry and its exits. Throws ClientError "notSent". */
export function plansOf(orders: readonly Order<unknown>[], terms: readonly (Terms | undefined)[], planning: Planning): readonly Plan[] {
  // The chain links one exit of each kind.
  const isLinked = terms[1]?.trigger?.kind !== terms[2]?.trigger?.kind;
  const plans: Plan[] = [];
  for (const [at, order] of orders.entries()) {
    const own = terms[at];
    assert(own !== undefined, "a request has terms, or the manager has `prepare`");
    // OM11: a gateway's trigger persists wherever it can.
    const plan = planOf(order, { ...own, persists: true, entryId: isLinked ? plans[0]?.placement.id : undefined }, planning);
    const siblingLots = order.siblingId === undefined ? 0 : (planning.known.get(order.siblingId)?.filledLots ?? 0);
    plans.push(siblingLots === 0 ? plan : { ...plan, placement: { ...plan.placement, siblingLots } });
  }
  return plans;
}

function planOf(order: Order<unknown>, terms: Terms, planning: Planning): Plan {
  const { placement: accepted, filledLots } = order;
  const next = { ...terms, size: terms.size - filledLots };
  if (next.size <= 0) throw notSent("other", "The size must exceed what is filled.");
  const old = accepted && { ...accepted, size: accepted.size - filledLots };
  // OM5: the events would show only the cancel.
  if (old !== undefined && terms.trigger !== undefined && !isWaitingTrigger(old))
    throw notSent("unsupported", "An order in the book cannot become a trigger, and stays open. Cancel it, and place the trigger.");
  const rules = { shrinking: planning.canShrink, marginVersion: planning.marginVersion };
  const newId = (): number => chainIdOfSerial(planning.nextId(), { isTrigger: terms.trigger !== undefined });
  const { operations, after, isInPlace } =
    old === undefined
      ? planPlacement({ ...next, id: newId() }, rules)
      : planChange(isWaitingTrigger(old) ? accountOfTrigger(old, planning) : accountOfEntry(order, planning), { old, next }, rules, {
          newId,
        });
  return { placement: { ...(isInPlace && accepted), ...after, size: terms.size }, operations, isInPlace };
}

function accountOfEntry({ placement: entry, exitIds = [] }: Order<unknown>, { known }: Planning): Account {
  const exits = exitIds
    .flatMap((id) => known.get(id) ?? [])
    .flatMap(({ placement, request }) => placement ?? request?.signed?.placement ?? []);
  const linked = exits.filter(({ entryId }) => entryId !== undefined);
  return { ...EMPTY_ACCOUNT, triggers: linked.map((exit) => storedTriggerOf({ ...exit, entryId: entry?.id })) };
}

/** The position of a bracket is what its entry has filled, less what its exits have. */
function accountOfTrigger(old: Placement, { known }: Planning): Account {
  const trigger = { ...storedTriggerOf(old), hasFired: old.hasFired === true };
  const entry = old.entryId === undefined ? undefined : known.ofChainId(old.entryId);
  if (old.entryId === undefined || entry?.placement === undefined) return { ...EMPTY_ACCOUNT, triggers: [trigger] };
  const knownLots = (entry.exitIds ?? []).reduce((left, id) => left - (known.get(id)?.filledLots ?? 0), entry.filledLots);
  // OM14: the chain has covered the missing fills too.
  const lots = entry.mayLackFills ? Math.max(knownLots, old.size - openLotsOf(entry)) : knownLots;
  return {
    orders: [{ ...entry.placement, id: old.entryId, size: openLotsOf(entry) }],
    triggers: [{ ...trigger, pendingSize: Math.max(0, old.size - lots) }],
    positions: [{ market: old.market, size: old.side === "sell" ? lots : -lots }],
  };
}
