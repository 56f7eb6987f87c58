/** The clearing that the markets call for contract markets (X84). Each call begins by reading again what a rollback has taken back. */

import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { type Clearing, ORDER_FLAGS } from "../../markets/state/service.ts";
import { NEW_POSITION_WORK, OPEN_LOTS_WORK, TAKER_WORK } from "../limits.ts";
import { POSITIONS_MAX } from "../wire/contracts.ts";
import { Fills } from "./fills.ts";
import { type LiquidationQueues, selectForLiquidation, sendLiquidationOrder } from "./liquidation.ts";
import { closeMixedAccounts, type MixedQueues, offerPosition } from "./mixed_accounts.ts";
import { mayAddOrder } from "./order_count.ts";
import { acceptedLots, addOpen, refusalOf } from "./orders.ts";
import { type Account, type Contract, STATUS, type Trigger } from "./records.ts";
import type { Store } from "./store.ts";
import { fireTrigger, selectTriggers } from "./triggers.ts";
import { bandPpmOf, capLotsOf, equityOf, initialPpmAt, valuationWorkOf } from "./valuation.ts";

export function createClearing(store: Store): Clearing {
  const fills = new Fills(store);
  /** Undefined for a market that was settled, about which the markets may still ask. */
  const listed = (market: number): Contract | undefined => {
    store.sync();
    return store.cleared(market);
  };
  const contractOf = (market: number): Contract => listed(market) as Contract;
  const accountAt = (slot: number): Account => store.accounts[slot] as Account;
  const changeOpen = (slot: number, market: number, flags: number, lots: number, orders: number): void => {
    const contract = contractOf(market);
    const account = accountAt(slot);
    const before = account.positions.length;
    const position = store.openPosition(account, contract);
    // X250: the work of a removal includes this.
    const isRemoval = orders < 0 && store.context.changes.prepaidRemovals && store.context.markets.isMatching;
    if (!isRemoval) store.context.work.block.count(OPEN_LOTS_WORK + NEW_POSITION_WORK * (account.positions.length - before));
    addOpen(position, flags, lots, orders);
    store.removeIfEmpty(position);
    store.flush();
  };
  return {
    accept(slot, market, flags, price, size, replaced) {
      const contract = contractOf(market);
      chargeLargeAccount(store, accountAt(slot), flags);
      const refusal = refusalOf(accountAt(slot), contract, flags, price);
      if (refusal !== 0) return -refusal;
      const lots = acceptedLots(store, accountAt(slot), contract, flags, size, replaced);
      return lots <= 0 || replaced > 0 || mayAddOrder(store, accountAt(slot), contract, flags) ? lots : -MARKET_CODES.tooManyOrders;
    },
    reserve: (slot, market, flags, size, isNew) => changeOpen(slot, market, flags, size, isNew ? 1 : 0),
    release: (slot, market, flags, size, isLast) => changeOpen(slot, market, flags, -size, isLast ? -1 : 0),
    mayFill(trade) {
      store.sync();
      return fills.mayFill(trade);
    },
    fill(trade) {
      store.sync();
      // The step is one undo scope, and its `check` flushes. So contract, pool and fund are written once for all its fills.
      fills.fill(trade);
    },
    covered(slot, market, flags, price, size) {
      const contract = contractOf(market);
      return fills.covered(accountAt(slot), contract, flags, price, size);
    },
    weightOf(slot) {
      store.sync();
      return valuationWorkOf(accountAt(slot));
    },
    reference: (market) => listed(market)?.price.mark ?? 0,
    bandPpm: (market) => (listed(market) === undefined ? 0 : bandPpmOf(contractOf(market))),
    isTrading: (market) => listed(market)?.status !== STATUS.grace,
    isPerpetual: (market) => contractOf(market).rules === undefined,
    isNearCap: (market, lots) => isNearCap(contractOf(market), lots),
    check: (market) => listed(market) === undefined || isSound(store, [contractOf(market)]),
    countsVolume: () => fills.tiers.length > 0,
    ...createSenders(store, fills),
  };
}

/** X258: a series keeps its single price, since its mark is only a model's estimate. */
function isNearCap(contract: Contract, lots: number): boolean {
  if (contract.rules !== undefined) return false;
  const longs = contract.longs + lots;
  return longs > capLotsOf(contract) || initialPpmAt(contract, longs) > contract.listing.initialPpm;
}

const TAKER_VALUATIONS = 10;
/** An order in another contract adds a position, and a client keeps the figure for some seconds. */
const POSITIONS_AHEAD = 16;

/** X132: the most that `chargeLargeAccount` will soon charge for one order. */
export const orderWorkOf = (account: Account): number =>
  TAKER_VALUATIONS * (valuationWorkOf(account, Math.min(POSITIONS_MAX, account.positions.length + POSITIONS_AHEAD)) - 1);

/** X132: an order computes the account's margin when it is accepted, and a taker's trade computes that of both sides again. Its one gas covers that only for a
 *  small account. */
function chargeLargeAccount({ context }: Store, account: Account, flags: number): void {
  const isMaker = (flags & (ORDER_FLAGS.postOnly | ORDER_FLAGS.quote)) !== 0;
  // X250: an auction may search for a tighter limit, which takes as long as a trade.
  const maySearch = (flags & ORDER_FLAGS.reduceOnly) !== 0 && context.changes.prepaidRemovals;
  const work = (isMaker && !maySearch ? 2 : TAKER_VALUATIONS) * (valuationWorkOf(account) - 1);
  if (work > 0 && context.changes.boundedTrading && !context.markets.takeFreeWork(work)) context.work.charge(work);
  else context.work.block.count(work);
  if (!isMaker) context.work.block.count(TAKER_WORK);
}

/** Ends a step outside the markets' own. It throws, so that a failure reaches the node's log (MK8). */
export function checkStep(store: Store, step: string): true {
  if (!isSound(store, store.contracts) || !store.isBalanced(store.series.all))
    throw new Error(`MC1, MC4, MC5: a check failed after ${step}`);
  return true;
}

/** MC1, MC4 and MC5 for what has changed since the last check. Flushes the store. */
function isSound(store: Store, contracts: readonly Contract[]): boolean {
  store.watch.refresh();
  return store.isBalanced(contracts) && store.watch.negative.size === 0 && contracts.every((each) => equityOf(store.fundOf(each)) >= 0);
}

/** The part of the clearing that sends orders. */
function createSenders(store: Store, fills: Fills): Pick<Clearing, "beforeTrading" | "forcedOrders" | "triggeredOrders"> {
  let forced: LiquidationQueues = new Map();
  let fired: ReadonlyMap<number, readonly Trigger[]> = new Map();
  let mixed: MixedQueues = new Map();
  return {
    beforeTrading(best) {
      fills.tiers = store.sideTables.feeTiers();
      forced = new Map();
      fired = new Map();
      mixed = new Map();
      store.sync();
      store.updateActivity();
      const chosen = selectForLiquidation(store, best);
      const offered = closeMixedAccounts(store);
      checkStep(store, "the takeovers of backstops");
      forced = chosen;
      mixed = offered;
      fired = selectTriggers(store, best);
    },
    forcedOrders(market, send) {
      fills.begunLots.clear();
      for (const slot of forced.get(market) ?? []) {
        store.sync();
        sendLiquidationOrder(store, store.cleared(market) as Contract, slot, send);
      }
    },
    triggeredOrders(market, send) {
      store.sync();
      for (const trigger of fired.get(market) ?? []) fireTrigger(store, trigger, send);
      for (const slot of mixed.get(market) ?? []) offerPosition(store, store.contract(market) as Contract, slot, send);
    },
  };
}
