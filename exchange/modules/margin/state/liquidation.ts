/** Liquidation on the book (X43). An account's health h is its equity divided by its maintenance margin. As h falls, it meets:
 *
 *    h < 1.25                       a collateral call, and a top-up from its owner's funds       begin_block.ts, top_ups.ts
 *    h < 1                          its orders are cancelled, and each second a fifth of its     marks.ts
 *                                   largest position is sold for a fee, then of the others too   this file, fills.ts
 *    h < 2/3                        backstops or anybody take its positions at the marks         backstops.ts, takeovers.ts
 *    equity < 0 at the new marks    the insurance funds take the losing lots at the old marks    bankruptcy.ts
 *    a fund below its floor there   the fund's position is closed against the other side         deleveraging.ts
 *
 *  Top-ups and the last two stages come before new marks take effect (losses.ts), so no equity is ever negative. Accounts are selected
 *  for liquidation after the block's transactions, so a deposit can still save one. Their orders trade before all other takers. */

import { WEIGHT_WORK } from "../../markets/limits.ts";
import { type BestPrice, ORDER_FLAGS, type SendOrder } from "../../markets/state/service.ts";
import { LIQUIDATION_WORK, OVERDUE_SECONDS } from "../limits.ts";
import { Backstops } from "./backstops.ts";
import { emitLiquidating } from "./events.ts";
import { smallest } from "./numbers.ts";
import { type Account, type Contract, MODE, type Position } from "./records.ts";
import { SLOTS } from "./slot_set.ts";
import type { Store } from "./store.ts";
import { ageFund, fundDiscountOf } from "./takeovers.ts";
import { topUpLate } from "./top_ups.ts";
import {
  discountOf,
  equityOf,
  healthRankOf,
  isLarge,
  liquidationSizeOf,
  maintenanceMargin,
  maintenanceOf,
  positionsMaintenanceOf,
  valuationWorkOf,
} from "./valuation.ts";

const HEALTH_KEYS = 1_024 * SLOTS;
/** X299: longer waits count as equal. */
const TURN_SECONDS_MAX = 3_600;
/** X299: greater margins count as equal. */
const RANKED_UNITS_MAX = 2 ** 26;
const ACCOUNTS_RANKED_PER_WORK = 4;

/** By market: the slots of the accounts that get a liquidation order in this block. */
export type LiquidationQueues = ReadonlyMap<number, readonly number[]>;

/** Selects the funds that hold positions and then the accounts with h < 1, each at most once a second. Backstops take what they may, and
 *  what still has to be closed is queued for the book. Call `Store.updateActivity` first. */
export function selectForLiquidation(store: Store, bestOf: BestPrice): LiquidationQueues {
  const { work, changes } = store.context;
  const second = Math.floor(store.context.block.timeMs / 1_000);
  const queues = new Map<number, number[]>();
  const enqueue = ({ market }: Contract, account: Account): void => {
    // X250: an auction may search for a tighter limit, as for any reduce-only order.
    if (changes.screenedLiquidations) work.block.count(WEIGHT_WORK * (valuationWorkOf(account) - 1));
    if (!queues.has(market)) queues.set(market, []);
    queues.get(market)?.push(account.slot);
  };
  let backstops: Backstops | undefined;
  const select = (account: Account): Backstops => {
    store.sideTables.setSelectedSecond(account, second);
    backstops ??= new Backstops(store);
    return backstops;
  };
  for (const contract of store.contracts) {
    const fund = store.fundOf(contract);
    const isSelected = fund.selectedSecond !== second && fund.positions.some(isForSale);
    ageFund(store, fund, { isSelected });
    if (!isSelected) continue;
    for (const { contract: held } of fund.positions.filter(isForSale)) {
      select(fund).buyFromFund(held);
      enqueue(held, fund);
    }
  }
  for (const account of selectionOrder(store, second)) {
    // X131: the others can be selected in a later block of this second.
    if (!work.canStep) break;
    work.charge(LIQUIDATION_WORK + (account.rules === undefined ? 0 : account.positions.length * valuationWorkOf(account)));
    const isRepeated = second - account.selectedSecond <= OVERDUE_SECONDS;
    // X157: series often have no book, so backstops need not wait for h < 2/3 if a portfolio is selected again.
    const isOverdue = changes.overdueTakeovers && account.isPortfolio && isRepeated;
    const offers = select(account);
    topUpLate(store, account);
    offers.takeOverAccount({ account, isOverdue });
    if (!isBelowMaintenance(account)) continue;
    for (const contract of contractsToReduce(store, account, { isRepeated, bestOf })) enqueue(contract, account);
  }
  return queues;
}

/** The liquidatable accounts, the least healthy first. Large accounts are costly to value, so they get the first half of the work and
 *  then what the others leave. Among them, the one whose last selection is longest ago leads (X155). */
function* selectionOrder(store: Store, second: number): Generator<Account> {
  const { watch, limits, accounts } = store;
  const { work, changes } = store.context;
  const isWaiting = (slot: number): boolean => watch.selectedSecondAt(slot) !== second;
  if (!changes.liquidationTurns) return yield* leastHealthyOf(store, limits.forcedMax, isWaiting).accounts;
  const large: Account[] = [];
  const keys = healthKeysOf(store, (slot) => {
    if (!isWaiting(slot)) return false;
    const account = accounts[slot] as Account;
    if (!isLarge(account)) return true;
    if (watch.hasActiveLots(slot)) large.push(account);
    return false;
  });
  const isCrowded = changes.everyAccountLiquidates && keys.length > limits.forcedMax;
  const small = accountsOf(store, isCrowded ? withTurns(store, keys, second) : smallest(keys, limits.forcedMax));
  const largest = isCrowded ? withMostMargin(store, keys, small) : [];
  const rankAt = ({ slot }: Account): number => healthRankOf(watch.equityAt(slot), watch.maintenanceAt(slot));
  large.sort((left, right) => left.selectedSecond - right.selectedSecond || rankAt(left) - rankAt(right) || left.slot - right.slot);
  large.splice(limits.forcedMax);
  const half = Math.floor(work.left / 2);
  let served = 0;
  while (served < large.length && work.left >= half) yield large[served++] as Account;
  yield* small;
  yield* large.slice(served);
  yield* largest;
}

/** X299: of the accounts that are not chosen yet, those with the most maintenance margin in whole units. A delay costs them the most. */
function withMostMargin(store: Store, healthKeys: Float64Array, chosen: readonly Account[]): Account[] {
  const taken = new Set(chosen.map(({ slot }) => slot));
  const { watch, limits, accounts, context } = store;
  const unitsAt = (slot: number): number => Math.floor(watch.maintenanceAt(slot) / (accounts[slot] as Account).pool.unit);
  const keys = new Float64Array(healthKeys.length);
  let count = 0;
  for (let index = 0; index < healthKeys.length; index++) {
    const slot = (healthKeys[index] as number) % SLOTS;
    if (!taken.has(slot)) keys[count++] = Math.max(0, RANKED_UNITS_MAX - unitsAt(slot)) * SLOTS + slot;
  }
  context.work.block.count(Math.floor(count / ACCOUNTS_RANKED_PER_WORK));
  return accountsOf(store, smallest(keys.subarray(0, count), limits.largeForcedMax));
}

/** Of the accounts below maintenance margin that have lots in an active contract and that `isIncluded` accepts: how many there are, and the
 *  first `count` by health and slot. */
export function leastHealthyOf(store: Store, count: number, isIncluded: (slot: number) => boolean): { total: number; accounts: Account[] } {
  const keys = healthKeysOf(store, isIncluded);
  return { total: keys.length, accounts: accountsOf(store, smallest(keys, count)) };
}

/** X299: half of the places go by health, and the others to the accounts that have waited longest. Otherwise enough weak accounts
 *  without buyers would take all places in every second. */
function withTurns({ watch, limits }: Store, keys: Float64Array, second: number): Float64Array {
  const weakest = smallest(keys, Math.floor(limits.forcedMax / 2));
  const last = weakest.at(-1) ?? 0;
  const recencyOf = (key: number): number => Math.max(0, watch.selectedSecondAt(key % SLOTS) - second + TURN_SECONDS_MAX);
  const turns = new Float64Array(keys.length - weakest.length);
  let count = 0;
  for (const key of keys) if (key > last) turns[count++] = recencyOf(key) * HEALTH_KEYS + key;
  return Float64Array.of(...weakest, ...smallest(turns, limits.forcedMax - weakest.length));
}

const accountsOf = (store: Store, keys: Float64Array): Account[] => store.accountsAt(keys.map((key) => key % SLOTS));

/** For each account of `leastHealthyOf`, a number below HEALTH_KEYS that sorts by health and slot. */
function healthKeysOf(store: Store, isIncluded: (slot: number) => boolean): Float64Array {
  const { watch } = store;
  watch.refresh();
  const slots = watch.belowMaintenance.slots();
  const keys = new Float64Array(slots.length);
  let total = 0;
  for (let index = 0; index < slots.length; index++) {
    const slot = slots[index] as number;
    if (isIncluded(slot) && watch.hasActiveLots(slot))
      keys[total++] = healthRankOf(watch.equityAt(slot), watch.maintenanceAt(slot)) * SLOTS + slot;
  }
  return keys.subarray(0, total);
}

/** Sends a reduce-only, immediate-or-cancel order, unless the account has recovered. Its limit is the discount from the mark, but never
 *  beyond the bankruptcy price, at which closing the whole position would use up the equity, or take a fund to its floor. */
export function sendLiquidationOrder(store: Store, contract: Contract, slot: number, send: SendOrder): void {
  const account = store.accounts[slot] as Account;
  const held = account.positionIn(contract)?.size ?? 0;
  const isFund = account.mode === MODE.fund;
  if (held === 0 || !(isFund || isBelowMaintenance(account))) return;
  const { market, price, listing } = contract;
  const lots = Math.abs(held);
  const size = liquidationSizeOf(contract, lots);
  const spare = Math.max(0, equityOf(account) - (isFund ? contract.perpetual.floor : 0));
  const discount = isFund ? fundDiscountOf(store, contract) : discountOf(contract);
  const limit = price.mark - Math.sign(held) * Math.min(discount, Math.floor(spare / (lots * listing.tickValue)));
  emitLiquidating(store, account, { market, lots: -Math.sign(held) * size, limit });
  send(slot, ORDER_FLAGS.reduceOnly | (held > 0 ? ORDER_FLAGS.sell : 0), limit, size, market);
}

/** The contracts in which an account gets an order. The first is the one with the greatest weight. That one may have no buyers, so an
 *  account that is selected again also gets an order in each other one whose book has a price within the discount (X271). */
function contractsToReduce(
  { context }: Store,
  account: Account,
  { isRepeated, bestOf }: { readonly isRepeated: boolean; readonly bestOf: BestPrice },
): Contract[] {
  const [first, ...others] = weightedPositionsOf(account).sort((left, right) => right.weight - left.weight);
  if (first === undefined) return [];
  if (!isRepeated || !context.changes.everyPositionLiquidates) return [first.contract];
  const tradable = others.filter(({ contract, size }) => {
    const best = bestOf(contract.market, size < 0);
    return best !== 0 && Math.sign(size) * (contract.price.mark - best) <= discountOf(contract);
  });
  context.work.charge(others.length + tradable.length * (LIQUIDATION_WORK + 2 * valuationWorkOf(account)));
  return [first, ...tradable].map(({ contract }) => contract);
}

/** The active perpetuals and futures with a weight above 0. That is a position's maintenance margin, or in a portfolio what its
 *  liquidation order would take off the whole margin (X98). */
function weightedPositionsOf(account: Account): { contract: Contract; size: number; weight: number }[] {
  const whole = positionsMaintenanceOf(account);
  return account.positions.flatMap((position) => {
    const { contract, size } = position;
    if (size === 0 || !contract.isActive || contract.isOption) return [];
    const weight = account.rules ? whole - account.rules.maintenanceAfterLiquidation(position) : maintenanceMargin(contract, size);
    return weight > 0 ? { contract, size, weight } : [];
  });
}

const isForSale = ({ size, contract }: Position): boolean => size !== 0 && contract.canFundTrade;

const isBelowMaintenance = (account: Account): boolean => equityOf(account) < maintenanceOf(account);
