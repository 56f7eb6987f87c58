/** What happens before new marks hold, so that no equity falls below 0 with them: top-ups (X52), accounts that pass to the funds (X45),
 *  and deleveraging (X46). The new prices are the contracts' `watched` ones, and all trades here are at the old marks. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { HELD_MAX, POSITION_WORK, TOP_UP_WORK } from "../limits.ts";
import { addCash, changePosition, payIn } from "./bookings.ts";
import { collateralValueOf } from "./collateral.ts";
import { emitClosed } from "./events.ts";
import { mulDivFloor, smallest } from "./numbers.ts";
import { takeDeleveraging } from "./passes.ts";
import { checkLossAt } from "./profits.ts";
import { type Account, type Contract, type Position, STATUS } from "./records.ts";
import { SLOTS, type SlotSet } from "./slot_set.ts";
import type { Store } from "./store.ts";
import { ageFund } from "./takeovers.ts";
import { equityOf, healthRankOf, positionValueOf, watchedEquityOf } from "./valuation.ts";

/** Ranks beyond h = ±1,024 are equal, which keeps a key exact. */
const RANK_MAX = 2 ** 20;
/** X163: returns count in steps of 2^-16, and those above 2,048 are equal, which keeps a key exact. */
const RETURN_SCALE = 2 ** 16;
const RETURN_MAX = 2 ** 27 - 1;

/** X131: the positions that deleveraging may cut in one contract, and those left to this block. Below 0 the marks wait. */
interface Cuts {
  readonly max: number;
  left: number;
}

/** Returns false if the rounds or the block (X131) did not suffice, so that the marks of these contracts have to wait. */
export function absorbLosses(store: Store, contracts: readonly Contract[]): boolean {
  const { watch, limits, context } = store;
  const { boundedTrading } = context.changes;
  watch.refresh();
  for (const account of dueOf(store, watch.topUps, limits.topUpsMax)) topUp(store, account);
  let left = boundedTrading ? limits.bankruptMax : Number.POSITIVE_INFINITY;
  const cutsMax = boundedTrading ? limits.deleveragedMax : Number.POSITIVE_INFINITY;
  const cuts = { max: cutsMax, left: cutsMax };
  for (let round = 0; round < store.limits.roundsMax; round++) {
    watch.refresh();
    for (const account of dueOf(store, watch.negative, Math.max(0, left) + 1)) {
      if (left <= 0) return false;
      left -= Math.max(1, account.positions.length + (account.collateral?.holdings.length ?? 0));
      if (topUpLate(store, account)) watch.refresh();
      if (watch.equityAt(account.slot) < 0) passToFunds(store, account);
    }
    let isStable = true;
    for (const contract of contracts) {
      const fund = store.fundOf(contract);
      if (fund.rules !== undefined) {
        if (deleveragePortfolio(store, fund, contract.floor, cuts)) isStable = false;
        continue;
      }
      const position = fund.positionIn(contract) as Position;
      if (position.size === 0 || fund.cash + positionValueOf(position, contract.watched) >= contract.floor) continue;
      deleverage(store, position, Math.max(0, equityOf(fund) - contract.floor), cuts);
      isStable = false;
    }
    if (isStable) return true;
    if (cuts.left < 0) return false;
  }
  return false;
}

/** X131: an account that had no turn among the top-ups gets it before anything is closed. Returns whether it has a limit for that. */
export function topUpLate(store: Store, account: Account): boolean {
  if (!store.context.changes.boundedTrading || account.topUpLimit === 0) return false;
  topUp(store, account);
  return true;
}

/** X131: the first `count` accounts of a set of the watch list, the lowest h first. Before that rule, all of them by slot. */
function dueOf(store: Store, set: SlotSet, count: number): Account[] {
  const { watch, context } = store;
  if (!context.changes.boundedTrading) return store.accountsAt(set.slots());
  const keys = Float64Array.from(set.slots(), (slot) => {
    const equity = watch.equityAt(slot);
    const rank = Math.sign(equity) * Math.min(RANK_MAX, healthRankOf(Math.abs(equity), Math.max(1, watch.maintenanceAt(slot))));
    return (RANK_MAX + rank) * SLOTS + slot;
  });
  return store.accountsAt(smallest(keys, count).map((key) => key % SLOTS));
}

/** The holders of lots in a contract that `isMeant` accepts, by slot. */
export function holdersOf(contract: Contract, isMeant: (position: Position) => boolean): Uint32Array {
  const slots: number[] = [];
  for (const position of contract.holders) if (position.size !== 0 && isMeant(position)) slots.push(position.account.slot);
  return Uint32Array.from(slots).sort();
}

/** X52. */
function topUp(store: Store, account: Account): void {
  const { watch, context } = store;
  const { pool, slot, topUpSource } = account;
  context.work.charge(TOP_UP_WORK);
  const key = store.keyOf(account);
  const source = context.markets.subaccountOf(key.owner, topUpSource);
  if (source === 0) return;
  const wanted = 2 * watch.maintenanceAt(slot) - watch.equityAt(slot);
  const grains = Math.min(wanted, account.topUpLimit, context.markets.free(source, pool.asset), HELD_MAX - 1 - pool.held);
  if (grains <= 0 || !context.markets.takeFree(source, pool.asset, grains)) return;
  payIn(store, account, grains);
  account.topUpLimit -= grains;
  context.emit.toppedUp({ ...key, source: topUpSource, grains });
}

/** X45. */
function passToFunds(store: Store, account: Account): void {
  const { pool, slot } = account;
  const deficit = -store.watch.equityAt(slot);
  endOrders(store, account);
  const positions = account.positions.filter(({ size }) => size !== 0);
  store.context.work.charge(POSITION_WORK * (positions.length + (account.collateral?.holdings.length ?? 0)));
  const losses = positions.map(lossOf);
  const loss = sumOf(losses);
  passToLenders(account, loss);
  checkLossAt(store, account, 0);
  if (positions.length === 0) return;
  // X154: the fund may have sold since its aged notional was last lowered.
  for (const { contract } of positions) ageFund(store, store.fundOf(contract), { isSelected: false });
  const equity = equityOf(account);
  const parts = losses.map((each) => (loss === 0 ? 0 : mulDivFloor(equity, each, loss)));
  const largest = losses.indexOf(Math.max(...losses));
  parts[largest] = (parts[largest] as number) + equity - sumOf(parts);
  for (const [index, { contract, size }] of positions.entries()) {
    const fund = store.fundOf(contract);
    const grains = parts[index] as number;
    const { mark } = contract.price;
    changePosition(store, account, contract, -size, mark);
    changePosition(store, fund, contract, size, mark);
    addCash(store, account, -grains);
    addCash(store, fund, grains);
    emitClosed(store, account, { why: "bankrupt", market: contract.market, lots: -size, price: mark, grains });
  }
  store.editPool(pool);
  pool.bankrupt++;
  pool.fundPaid += deficit;
}

/** X112: the lenders get the collateral, and a part of the equity in proportion to its loss beside that of the positions. */
function passToLenders(account: Account, positionsLoss: number): void {
  const { collateral } = account;
  if (collateral === undefined) return;
  const value = collateralValueOf(collateral, "lotValue");
  const loss = Math.max(0, value - collateralValueOf(collateral, "watched"));
  const part = loss === 0 ? 0 : mulDivFloor(equityOf(account), loss, loss + positionsLoss);
  collateral.rules.seize(account.slot, value - part);
}

/** The markets call the clearing for each order, in a scope of its own. */
export function endOrders(store: Store, { slot }: Account): void {
  const { markets } = store.context;
  if (markets.openOrderCount(slot) === 0) return;
  store.flush();
  markets.endOrders(slot, ALL_MARKETS, GONE_REASONS.money);
}

const lossOf = (position: Position): number =>
  Math.max(0, positionValueOf(position, position.contract.price) - positionValueOf(position, position.contract.watched));

/** X99: X46 for a fund that holds series. Returns whether it had anything to close. */
function deleveragePortfolio(store: Store, fund: Account, floor: number, cuts: Cuts): boolean {
  if (watchedEquityOf(fund) >= floor) return false;
  const positions = fund.positions.filter(({ size, contract }) => size !== 0 && contract.status !== STATUS.settling);
  const losses = positions.map(lossOf);
  const loss = sumOf(losses);
  const spare = Math.max(0, equityOf(fund) - floor);
  for (const [index, position] of positions.entries()) {
    deleverage(store, position, loss === 0 ? 0 : mulDivFloor(spare, losses[index] as number, loss), cuts);
  }
  return positions.length > 0;
}

/** X46: closes a fund's position against the other side, which shares `spare`. X131: or as much of it as so many holders have. */
function deleverage(store: Store, { account: fund, contract, size: held }: Position, spare: number, cuts: Cuts): void {
  if (cuts.left < 0) return;
  if (!takeDeleveraging(store, contract, cuts)) cuts.left = -1;
  if (cuts.left < 0) return;
  const { market, pool } = contract;
  const { mark } = contract.price;
  const sign = Math.sign(held);
  const total = Math.abs(held);
  const choose = store.context.changes.rankedDeleveraging ? cutByRank : cutInProportion;
  const { holders, shares } = choose(store, contract, { held, countMax: cuts.max });
  const closed = sumOf(shares);
  cuts.left -= holders.length + (closed < total ? 1 : 0);
  store.context.work.charge(POSITION_WORK * holders.length);
  let paid = 0;
  store.editPool(pool);
  for (let index = 0; index < holders.length; index++) {
    const account = holders[index] as Account;
    const lots = shares[index] as number;
    if (lots === 0) continue;
    const grains = mulDivFloor(spare, lots, total);
    changePosition(store, account, contract, sign * lots, mark);
    addCash(store, account, grains);
    emitClosed(store, account, { why: "deleveraged", market, lots: sign * lots, price: mark, grains });
    paid += grains;
    pool.deleveraged++;
  }
  changePosition(store, fund, contract, -sign * closed, mark);
  addCash(store, fund, -paid);
  store.journal.credit(fund, -paid);
}

/** `held` is the fund's position. */
type Cutting = { readonly held: number; readonly countMax: number };
/** The lots that each holder closes. */
type Cut = { readonly holders: readonly Account[]; readonly shares: ArrayLike<number> & Iterable<number> };

/** X163: whole positions, the highest return on equity first, and of equal ones the lower slot. */
function cutByRank(store: Store, contract: Contract, { held, countMax }: Cutting): Cut {
  const keys: number[] = [];
  for (const position of contract.holders)
    if (position.size * held < 0) keys.push((RETURN_MAX - deleveragingScoreOf(position)) * SLOTS + position.account.slot);
  const [holders, shares]: [Account[], number[]] = [[], []];
  let missing = Math.abs(held);
  for (const key of smallest(keys, countMax)) {
    if (missing === 0) break;
    const account = store.accounts[key % SLOTS] as Account;
    const lots = Math.min(missing, Math.abs((account.positionIn(contract) as Position).size));
    holders.push(account);
    shares.push(lots);
    missing -= lots;
  }
  return { holders, shares };
}

/** Profit at the new mark over the account's equity, which is the rate of profit times the leverage. A trade with a friend can raise the
 *  cost, so the gain of this move is the least that counts. */
function deleveragingScoreOf({ account, contract: { price, watched }, size, cost }: Position): number {
  const profit = Math.max(0, size * watched.lotValue - Math.sign(size) * cost, size * (watched.lotValue - price.lotValue));
  return Math.min(RETURN_MAX, mulDivFloor(profit, RETURN_SCALE, Math.max(1, equityOf(account))));
}

/** X46 in revision 0. */
function cutInProportion(store: Store, contract: Contract, { held }: Cutting): Cut {
  const holders = store.accountsAt(holdersOf(contract, ({ size }) => size * held < 0));
  const sizes = Float64Array.from(holders, (account) => Math.abs((account.positionIn(contract) as Position).size));
  return { holders, shares: sharesOf(sizes, Math.abs(held)) };
}

/** Divides `total` in proportion to the sizes. The odd lots go to the largest, and of equal ones to the first. */
export function sharesOf(sizes: Float64Array, total: number): Float64Array {
  const sum = sumOf(sizes);
  const shares = sizes.map((size) => mulDivFloor(size, total, sum));
  const odd = total - sumOf(shares);
  if (odd === 0) return shares;
  const least = sizes.toSorted()[sizes.length - odd] as number;
  let forEqual = odd - sizes.filter((size) => size > least).length;
  return shares.map((share, index) => {
    const size = sizes[index] as number;
    return size > least || (size === least && forEqual-- > 0) ? share + 1 : share;
  });
}

function sumOf(amounts: Iterable<number>): number {
  let sum = 0;
  for (const amount of amounts) sum += amount;
  return sum;
}
