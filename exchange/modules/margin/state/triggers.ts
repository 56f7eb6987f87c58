/** X70: stop and take-profit orders, which wait in the module until the mark reaches their price. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { type BestPrice, ORDER_FLAGS, SEND_TO_REST, type SendOrder } from "../../markets/state/service.ts";
import type { margin } from "../api.ts";
import { POSITION_UNITS_MIN, POSITION_WORK, PRICE_MAX, RETRIES_PER_UNIT } from "../limits.ts";
import { amendedPendingOf, hasOptions } from "../wire/trigger_options.ts";
import { addCash, endTrigger, shrinkTrigger } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import { payablePartOf } from "./credit.ts";
import { emitTriggerUpdated } from "./events.ts";
import { entryLotsOf, exitsOf, orderIdOf, reducibleBy, shownSizeOf } from "./exits.ts";
import { acceptedLots } from "./orders.ts";
import { mayHold } from "./products.ts";
import { type Account, type Contract, STATUS, type Trigger } from "./records.ts";
import type { Store } from "./store.ts";
import { equityOf, firesOnFall, reducibleOf, valuationWorkOf } from "./valuation.ts";

/** The ids below are those of liquidation orders, which take their market's number. */
const TRIGGER_ID_FIRST = 2 ** 32;
/** GW4: the search for an account with uncovered triggers, through one bit for each subaccount. */
const UNCOVERED_WORK = 256;
/** X236: of the margin check of a stop-limit that fires, for each unit of its account's valuation. */
const RESTING_WORK = 10;
const TRIGGERS_RANKED_PER_WORK = 2;
/** X580: how far from the mark a trigger may trade, however low the initial rate is. */
const TRIGGER_DISTANCE_PPM_MIN = 10_000;

type Placement = ValuesOf<typeof margin.operations.placeTriggerOrder>;
type Amendment = ValuesOf<typeof margin.operations.amendTrigger>;

export function placeTrigger(store: Store, account: Account, contract: Contract, { subaccount: _, ...placed }: Placement): Outcome {
  const { context, limits } = store;
  const { price, pool } = contract;
  const validity = validateTerms(store, account, contract, placed);
  if (validity !== "ok") return validity;
  // X425: a mixed account can still protect the positions that it has.
  if (!mayHold(store, account, contract) && !(placed.isReduceOnly && account.positionIn(contract))) return "otherProduct";
  if (isReached(placed, price.mark)) return "triggerReached";
  if (account.triggers.some(({ id }) => id === placed.id)) return "triggerExists";
  const exits = placed.isExit ? exitsOf(account, placed) : [];
  if (exits.some(({ kind, side }) => kind === placed.kind || side !== placed.side)) return "triggerExists";
  if (account.triggers.length >= limits.accountTriggersMax) return "tooManyTriggers";
  const isFull = context.tables.triggers.count >= limits.triggersMax;
  if (isFull) context.work.charge(UNCOVERED_WORK);
  const displaced = isFull ? firstUncovered(store) : undefined;
  if (isFull && displaced === undefined) return "noRoom";
  if (equityOf(account) < (account.triggers.length + 1) * POSITION_UNITS_MIN * pool.unit) return "marginTooLow";
  if (displaced !== undefined) endTrigger(store, displaced, "displaced");
  const clock = store.clock();
  context.tables.clock.put({}, { ...clock, sequence: clock.sequence + 1 });
  const numbered = { ...placed, sequence: clock.sequence + 1, slot: account.slot };
  const [sibling] = exits;
  if (sibling !== undefined) store.changeTrigger(sibling, { siblingSequence: numbered.sequence });
  const pendingSize = placed.isExit ? Math.min(placed.size, entryLotsOf(store, numbered)) : 0;
  const trigger = { ...numbered, firedSecond: 0, pendingSize, siblingSequence: sibling?.sequence ?? 0 };
  const event = { ...store.keyOf(account), ...store.addTrigger(account, trigger) };
  context.emit.triggerPlaced(event);
  if (hasOptions(event)) context.emit.triggerOptionsSet(event);
  emitTriggerUpdated(store, trigger, "placed");
  return "ok";
}

/** X340: the trigger keeps its id, its sequence number, its bracket and the lots that it covers. */
export function amendTrigger(store: Store, old: Trigger, amendment: Amendment): Outcome {
  const { openSize, coveredMin, triggerPrice, limit, rests, persists, followsPosition } = amendment;
  const account = store.accounts[old.slot] as Account;
  const contract = store.contract(old.market) as Contract;
  if (openSize !== 0 && openSize !== shownSizeOf(account, old)) return "openSizeDiffers";
  const size = amendment.size || shownSizeOf(account, old);
  const pendingSize = old.isExit ? amendedPendingOf(old, { size, coveredMin }, entryLotsOf(store, old)) : 0;
  const amended = { ...old, triggerPrice, limit, size, pendingSize, rests, persists, followsPosition };
  const validity = validateTerms(store, account, contract, amended);
  if (validity !== "ok") return validity;
  if (old.firedSecond > 0 && !persists) return "badTrigger";
  const keepsPrice = triggerPrice === old.triggerPrice;
  if (isReached(amended, contract.price.mark) && !(keepsPrice && old.isReduceOnly)) return "triggerReached";
  // Removing it first also deletes a row of options that it no longer needs.
  store.removeTrigger(account, old);
  emitTriggerUpdated(store, store.addTrigger(account, amended), "amended");
  const isOrderValid = keepsPrice && limit === old.limit && firedLotsOf(account, amended) >= firedLotsOf(account, old);
  if (old.firedSecond > 0 && !isOrderValid) store.context.markets.cancelOrder(old.slot, old.market, orderIdOf(old));
  return "ok";
}

function validateTerms({ context }: Store, account: Account, contract: Contract, placed: Omit<Placement, "subaccount">): Outcome {
  const { price, pool } = contract;
  if (price.mark === 0 || contract.status === STATUS.settling) return "contractNotActive";
  if (placed.rests && !context.changes.restingTriggers) return "badTrigger";
  if (!areOptionsValid(placed)) return "badTrigger";
  if (!isPrice(placed.triggerPrice) || !isPrice(placed.limit) || placed.size === 0) return "badTrigger";
  if (!placed.isReduceOnly && placed.size * price.lotValue < context.markets.parameters.orderUnitsMin * pool.unit) return "badTrigger";
  // The limit on one order (X54) spares reduce-only triggers, since a position may be larger than the orders that built it.
  const valueMax = context.markets.orderUnitsMaxOf(account.slot) * pool.unit || Number.POSITIVE_INFINITY;
  if (!placed.isReduceOnly && placed.size * placed.triggerPrice * contract.listing.tickValue > valueMax) return "badTrigger";
  return "ok";
}

function areOptionsValid({ isReduceOnly, rests, persists, followsPosition, isExit, entryId }: Omit<Placement, "subaccount">): boolean {
  if (!isReduceOnly && (persists || followsPosition || isExit)) return false;
  return !(persists && rests) && (isExit ? !followsPosition && entryId < ORDER_ID_MAX : entryId === 0);
}

/** The order of a persistent trigger may be waiting for an auction. */
export function cancelTrigger(store: Store, trigger: Trigger): void {
  endTrigger(store, trigger, "cancelled");
  if (trigger.firedSecond !== 0) store.context.markets.cancelOrder(trigger.slot, trigger.market, orderIdOf(trigger));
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
export function selectTriggers(store: Store, bestOf: BestPrice): ReadonlyMap<number, readonly Trigger[]> {
  const reached = store.contracts.flatMap((contract) => (contract.isActive ? reachedIn(contract) : []));
  const due = reached.filter(
    (trigger) => trigger.size > trigger.pendingSize && (trigger.firedSecond === 0 || mayRetry(store, trigger, bestOf)),
  );
  // X262: retries go last and take turns, so triggers that never fill keep no other from firing.
  due.sort((left, right) => left.firedSecond - right.firedSecond || left.sequence - right.sequence);
  // Retries keep up to half of the places, or a stream of new triggers could hold them off for ever.
  const firsts = due.filter(({ firedSecond }) => firedSecond === 0).length;
  const firstsMax = store.limits.firedMax - Math.min(due.length - firsts, store.limits.firedMax >> 1);
  const waiting = due.splice(firstsMax, Math.max(0, firsts - firstsMax)).concat(due.splice(store.limits.firedMax));
  const largest = store.context.changes.placesForLargeStops ? largestOf(store, waiting) : [];
  return Map.groupBy([...due, ...largest], ({ market }) => market);
}

/** X317: the waiting triggers that close the most value. Of equal ones, those further ahead in the queue. */
function largestOf(store: Store, waiting: readonly Trigger[]): Trigger[] {
  const { largeFiredMax } = store.limits;
  if (waiting.length === 0) return [];
  store.context.work.block.count(Math.floor(waiting.length / TRIGGERS_RANKED_PER_WORK));
  const values = Float64Array.from(waiting, (trigger) => closedUnitsOf(store, trigger));
  const least = values.toSorted()[Math.max(0, values.length - largeFiredMax)] ?? Number.POSITIVE_INFINITY;
  const above = waiting.filter((_, at) => (values[at] as number) > least);
  const equal = least === 0 ? [] : waiting.filter((_, at) => values[at] === least);
  const chosen = new Set(above.concat(equal).slice(0, largeFiredMax));
  return waiting.filter((trigger) => chosen.has(trigger));
}

function closedUnitsOf(store: Store, trigger: Trigger): number {
  const account = store.accounts[trigger.slot] as Account;
  const lots = Math.min(firedLotsOf(account, trigger), reducibleBy(account, trigger));
  return Math.floor((lots * (store.contract(trigger.market) as Contract).price.lotValue) / account.pool.unit);
}

/** X262: once in a second, if an order rests or arrives within its limit and its own last order has ended. */
function mayRetry(store: Store, trigger: Trigger, bestOf: BestPrice): boolean {
  const { markets } = store.context;
  const { slot, market, side, firedSecond } = trigger;
  const limit = limitOf(store, trigger);
  if (firedSecond >= secondOf(store)) return false;
  const best = bestOf(market, side === "buy");
  return best !== 0 && (side === "sell" ? best >= limit : best <= limit) && markets.openLotsOf(slot, market, orderIdOf(trigger)) === 0;
}

/** X580: the limit of the order that a trigger sends now. One that has a single try to reduce a position keeps its own. */
function limitOf(store: Store, trigger: Trigger): number {
  const { slot, market, side, limit, rests, persists, isReduceOnly } = trigger;
  const { changes, markets } = store.context;
  if (!changes.triggersStayNearMark || rests || markets.isInAuction(market)) return limit;
  if (!persists && (isReduceOnly || reducibleBy(store.accounts[slot] as Account, trigger) > 0)) return limit;
  const { price, listing } = store.contract(market) as Contract;
  const width = Math.max(1, Math.floor((price.mark * Math.max(listing.initialPpm >>> 2, TRIGGER_DISTANCE_PPM_MIN)) / 1_000_000));
  return side === "sell" ? Math.max(limit, price.mark - width) : Math.min(limit, price.mark + width);
}

const secondOf = ({ context }: Store): number => Math.max(1, Math.floor(context.block.timeMs / 1_000));

export function fireTrigger(store: Store, { slot, sequence }: Trigger, send: SendOrder): void {
  // It may have ended with its position, and a rollback replaces the object.
  const trigger = store.accounts[slot]?.triggers.find((other) => other.sequence === sequence);
  if (trigger === undefined) return;
  const size = firedLotsOf(store.accounts[slot] as Account, trigger);
  if (size === 0) return shrinkTrigger(store, trigger, { size: trigger.pendingSize }, "positionClosed");
  if (trigger.firedSecond > 0) chargeRetry(store, trigger);
  if (trigger.persists) store.changeTrigger(trigger, { firedSecond: secondOf(store) });
  else endTrigger(store, trigger, "fired");
  if (trigger.persists && trigger.firedSecond === 0) emitTriggerUpdated(store, { ...trigger, firedSecond: secondOf(store) }, "fired");
  const flags = (trigger.side === "sell" ? ORDER_FLAGS.sell : 0) | (trigger.isReduceOnly ? ORDER_FLAGS.reduceOnly : 0);
  const { rests, siblingSequence } = trigger;
  const limit = limitOf(store, trigger);
  const lots = rests ? restingLotsOf(store, { ...trigger, size }, flags) : 0;
  const replacedId = siblingSequence === 0 ? undefined : TRIGGER_ID_FIRST + siblingSequence;
  send(slot, lots > 0 ? flags | SEND_TO_REST : flags, limit, lots > 0 ? lots : size, TRIGGER_ID_FIRST + sequence, replacedId);
}

/** X262: the gas of a trigger has paid for one order. Equity never falls below 0 for the fee of a further one. */
function chargeRetry(store: Store, { slot, market, id }: Trigger): void {
  const account = store.accounts[slot] as Account;
  const grains = payablePartOf(store, account, Math.min(Math.ceil(account.pool.unit / RETRIES_PER_UNIT), equityOf(account)));
  addCash(store, account, -grains);
  addCash(store, store.fundOf(store.contract(market) as Contract), grains);
  store.context.work.block.count(POSITION_WORK);
  store.context.emit.triggerRetried({ ...store.keyOf(account), market, id, grains });
}

function firedLotsOf(account: Account, trigger: Trigger): number {
  if (trigger.followsPosition) return reducibleBy(account, trigger);
  const lots = trigger.size - trigger.pendingSize;
  return trigger.persists ? Math.min(lots, reducibleBy(account, trigger)) : lots;
}

/** X236: the lots with which X35 would accept the trigger as a new order, or 0. */
function restingLotsOf(store: Store, { slot, market, size, isReduceOnly }: Trigger, flags: number): number {
  const account = store.accounts[slot] as Account;
  store.context.work.block.count(RESTING_WORK * valuationWorkOf(account));
  const lots = Math.max(0, acceptedLots(store, account, store.contract(market) as Contract, flags, size, 0));
  return isReduceOnly || lots === size ? lots : 0;
}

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
