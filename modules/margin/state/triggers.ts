/** X70: stop and take-profit orders, which wait in the module until the mark reaches their price. */

import type { ValuesOf } from "../../../ledger/modules/interface.ts";
import { ORDER_FLAGS, SEND_TO_REST, type SendOrder } from "../../markets/state/service.ts";
import type { margin } from "../api.ts";
import { POSITION_UNITS_MIN, PRICE_MAX } from "../limits.ts";
import { hasOptions } from "../wire/trigger_options.ts";
import { endTrigger } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import { acceptedLots } from "./orders.ts";
import { type Account, type Contract, STATUS, type Trigger } from "./records.ts";
import type { Store } from "./store.ts";
import { equityOf, firesOnFall, reducibleOf, valuationWorkOf } from "./valuation.ts";

/** The ids below are those of liquidation orders, which take their market's number. */
const TRIGGER_ID_FIRST = 2 ** 32;
/** GW4: the search for an account with uncovered triggers, through one bit for each subaccount. */
const UNCOVERED_WORK = 256;
/** X236: of the margin check of a stop-limit that fires, for each unit of its account's valuation. */
const RESTING_WORK = 10;

type Placement = ValuesOf<typeof margin.operations.placeTriggerOrder>;

export function placeTrigger(store: Store, account: Account, contract: Contract, { subaccount: _, ...placed }: Placement): Outcome {
  const { context, limits } = store;
  const { price, pool } = contract;
  if (price.mark === 0 || contract.status === STATUS.settling) return "contractNotActive";
  if (placed.rests && !context.changes.restingTriggers) return "badTrigger";
  if (!isPrice(placed.triggerPrice) || !isPrice(placed.limit) || placed.size === 0) return "badTrigger";
  if (!placed.isReduceOnly && placed.size * price.lotValue < context.markets.parameters.orderUnitsMin * pool.unit) return "badTrigger";
  // The limit on one order (X54) spares reduce-only triggers, since a position may be larger than the orders that built it.
  const valueMax = context.markets.orderUnitsMaxOf(account.slot) * pool.unit || Number.POSITIVE_INFINITY;
  if (!placed.isReduceOnly && placed.size * placed.triggerPrice * contract.listing.tickValue > valueMax) return "badTrigger";
  if (isReached(placed, price.mark)) return "triggerReached";
  if (account.triggers.some(({ id }) => id === placed.id)) return "triggerExists";
  if (account.triggers.length >= limits.accountTriggersMax) return "tooManyTriggers";
  const isFull = context.tables.triggers.count >= limits.triggersMax;
  if (isFull) context.work.charge(UNCOVERED_WORK);
  const displaced = isFull ? firstUncovered(store) : undefined;
  if (isFull && displaced === undefined) return "noRoom";
  if (equityOf(account) < (account.triggers.length + 1) * POSITION_UNITS_MIN * pool.unit) return "marginTooLow";
  if (displaced !== undefined) endTrigger(store, displaced, "displaced");
  const clock = store.clock();
  context.tables.clock.put({}, { ...clock, sequence: clock.sequence + 1 });
  const trigger = { ...placed, sequence: clock.sequence + 1, slot: account.slot };
  const event = { ...store.keyOf(account), ...store.addTrigger(account, trigger) };
  context.emit.triggerPlaced(event);
  if (hasOptions(event)) context.emit.triggerOptionsSet(event);
  return "ok";
}

/** The trigger that gives way in a full table. The stops of an account's positions go last. */
function firstUncovered(store: Store): Trigger | undefined {
  store.watch.refresh();
  const [account] = store.accountsAt(store.watch.uncovered.slots(1));
  if (account === undefined) return undefined;
  const protects = ({ kind, side, market, isReduceOnly }: Trigger): boolean =>
    kind === "stop" && isReduceOnly && reducibleOf(account.positionIn(store.contract(market) as Contract)?.size ?? 0, side === "sell") > 0;
  const newest = account.triggers.toSorted((left, right) => right.sequence - left.sequence);
  return newest.find((trigger) => !protects(trigger)) ?? newest[0];
}

/** By market, the triggers that fire in this block. Call `Store.updateActivity` first. */
export function selectTriggers(store: Store): ReadonlyMap<number, readonly Trigger[]> {
  const reached = store.contracts.flatMap((contract) => (contract.isActive ? reachedIn(contract) : []));
  return Map.groupBy(oldestOf(reached, store.limits.firedMax), ({ market }) => market);
}

export function fireTrigger(store: Store, { slot, sequence }: Trigger, send: SendOrder): void {
  // It may have ended with its position, and a rollback replaces the object.
  const trigger = store.accounts[slot]?.triggers.find((other) => other.sequence === sequence);
  if (trigger === undefined) return;
  endTrigger(store, trigger, "fired");
  const flags = (trigger.side === "sell" ? ORDER_FLAGS.sell : 0) | (trigger.isReduceOnly ? ORDER_FLAGS.reduceOnly : 0);
  const { limit, rests } = trigger;
  const lots = rests ? restingLotsOf(store, trigger, flags) : 0;
  send(slot, lots > 0 ? flags | SEND_TO_REST : flags, limit, lots > 0 ? lots : trigger.size, TRIGGER_ID_FIRST + sequence);
}

/** X236: the lots with which X35 would accept the trigger as a new order, or 0. */
function restingLotsOf(store: Store, { slot, market, size, isReduceOnly }: Trigger, flags: number): number {
  const account = store.accounts[slot] as Account;
  store.context.work.block.count(RESTING_WORK * valuationWorkOf(account));
  const lots = Math.max(0, acceptedLots(store, account, store.contract(market) as Contract, flags, size, 0));
  return isReduceOnly || lots === size ? lots : 0;
}

export const oldestOf = (triggers: Trigger[], count: number): Trigger[] =>
  triggers.sort((left, right) => left.sequence - right.sequence).slice(0, count);

/** Looks through the contract's triggers only if the mark has left the range in which none fires, and then narrows that range again. */
function reachedIn(contract: Contract): Trigger[] {
  const { mark } = contract.price;
  if (mark > contract.quietAbove && mark < contract.quietBelow) return [];
  const reached: Trigger[] = [];
  contract.quietAbove = 0;
  contract.quietBelow = PRICE_MAX;
  for (const trigger of contract.triggers) {
    if (isReached(trigger, mark)) reached.push(trigger);
    if (firesOnFall(trigger)) contract.quietAbove = Math.max(contract.quietAbove, trigger.triggerPrice);
    else contract.quietBelow = Math.min(contract.quietBelow, trigger.triggerPrice);
  }
  return reached;
}

const isPrice = (price: number): boolean => price >= 1 && price < PRICE_MAX;

const isReached = (trigger: Pick<Trigger, "kind" | "side" | "triggerPrice">, mark: number): boolean =>
  firesOnFall(trigger) ? mark <= trigger.triggerPrice : mark >= trigger.triggerPrice;
