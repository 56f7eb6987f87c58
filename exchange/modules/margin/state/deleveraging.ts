/** Auto-deleveraging (ADL), the last resort: if the new mark would take an insurance fund below its floor, its whole position is closed
 *  at the old mark against the most profitable holders of the other side. They share what the fund has above its floor (X46, X163). */

import { cutInProportion } from "../earlier/revision_0.ts";
import { POSITION_WORK } from "../limits.ts";
import { addCash, changePosition } from "./bookings.ts";
import { emitClosed } from "./events.ts";
import { mulDivFloor, smallest, sumOf } from "./numbers.ts";
import { endStaleOrders } from "./orders.ts";
import { takeDeleveraging } from "./passes.ts";
import type { Account, Contract, Position, SeriesRules } from "./records.ts";
import { SLOTS } from "./slot_set.ts";
import type { Store } from "./store.ts";
import { equityOf, positionValueOf, watchedEquityOf } from "./valuation.ts";

/** X163: returns count in steps of 2^-16, and those above 2,048 are equal, which keeps a key exact. */
const RETURN_SCALE = 2 ** 16;
const RETURN_MAX = 2 ** 27 - 1;

/** X131: the positions that deleveraging may cut in one contract, and those left to this block. Below 0 the marks wait. */
export interface Cuts {
  readonly max: number;
  left: number;
  /** X405: set in the later rounds. */
  sparesHedges?: boolean;
}

/** Returns whether the contract's fund had to be deleveraged. */
export function deleverageIfBelowFloor(store: Store, contract: Contract, cuts: Cuts): boolean {
  const fund = store.fundOf(contract);
  if (fund.isPortfolio)
    return (fund.rules as SeriesRules).deleverageFund(fund, contract.floor, (position, cut) => deleverage(store, position, cut, cuts));
  const position = fund.positionIn(contract) as Position;
  if (position.size === 0) return false;
  // Covered series pass through the fund while they settle.
  const equity = fund.isCovered ? watchedEquityOf(fund) : fund.cash + positionValueOf(position, contract.watched);
  if (equity >= contract.floor) return false;
  deleverage(store, position, { total: Math.abs(position.size), spare: Math.max(0, equityOf(fund) - contract.floor) }, cuts);
  return true;
}

/** Closes `total` lots of a fund against the other side, which shares `spare`. Some stay if `cuts.max` holders have too few lots (X131). */
function deleverage(
  store: Store,
  { account: fund, contract, size }: Position,
  { total, spare }: Readonly<Record<"total" | "spare", number>>,
  cuts: Cuts,
): void {
  if (cuts.left < 0) return;
  if (!takeDeleveraging(store, contract, cuts)) cuts.left = -1;
  if (cuts.left < 0) return;
  const { market, pool } = contract;
  const { mark } = contract.price;
  const sign = Math.sign(size);
  const held = sign * total;
  const choose = store.context.changes.rankedDeleveraging ? cutByRank : cutInProportion;
  const { holders, shares } = choose(store, contract, { held, countMax: cuts.max, sparesHedges: cuts.sparesHedges === true });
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
  for (const [index, account] of holders.entries()) endStaleOrders(store, account, contract, sign * (shares[index] as number));
}

/** `held` is the part of the fund's position that closes. */
type Cutting = { readonly held: number; readonly countMax: number; readonly sparesHedges?: boolean };
/** The lots that each holder closes. */
type Cut = { readonly holders: readonly Account[]; readonly shares: ArrayLike<number> & Iterable<number> };

/** X163: closes whole positions, the highest return on equity first, and of equal ones the lower slot. */
export function cutByRank(store: Store, contract: Contract, { held, countMax, sparesHedges }: Cutting): Cut {
  const keys: number[] = [];
  const lastKeys: number[] = [];
  for (const position of contract.holders) {
    if (position.size * held >= 0) continue;
    const isLast = sparesHedges && isNeededHedge(position, Math.abs(held));
    (isLast ? lastKeys : keys).push((RETURN_MAX - deleveragingScoreOf(position)) * SLOTS + position.account.slot);
  }
  const holders: Account[] = [];
  const shares: number[] = [];
  let missing = Math.abs(held);
  for (const key of [...smallest(keys, countMax), ...smallest(lastKeys, countMax)].slice(0, countMax)) {
    if (missing === 0) break;
    const account = store.accounts[key % SLOTS] as Account;
    const lots = Math.min(missing, Math.abs((account.positionIn(contract) as Position).size));
    holders.push(account);
    shares.push(lots);
    missing -= lots;
  }
  return { holders, shares };
}

/** X405: whether the account is bankrupt without what so many of these lots gain. Cutting them only passes the loss to another fund. */
function isNeededHedge(position: Position, lots: number): boolean {
  const { account, contract, size } = position;
  const gain = Math.max(0, positionValueOf(position, contract.watched) - positionValueOf(position, contract.price));
  return watchedEquityOf(account) < mulDivFloor(gain, Math.min(lots, Math.abs(size)), Math.abs(size));
}

/** Profit at the new mark over the account's equity, which is the rate of profit times the leverage. A trade with a friend can raise the
 *  cost, so the gain of this move is the least that counts. */
function deleveragingScoreOf({ account, contract: { price, watched }, size, cost }: Position): number {
  const profit = Math.max(0, size * watched.lotValue - Math.sign(size) * cost, size * (watched.lotValue - price.lotValue));
  return Math.min(RETURN_MAX, mulDivFloor(profit, RETURN_SCALE, Math.max(1, equityOf(account))));
}
