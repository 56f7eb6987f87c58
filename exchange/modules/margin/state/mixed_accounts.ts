/** X426: from the last day of a switch to segregated margin on, closes the positions of accounts that also have collateral. Each round
 *  first offers them to the book, and then closes the rest at the mark against the other side. No insurance fund pays for any of it. */

import { ORDER_FLAGS, type SendOrder } from "../../markets/state/service.ts";
import { LIQUIDATION_WORK, MIXED_MATCH_SECONDS, MIXED_OFFER_SECONDS, POSITION_WORK } from "../limits.ts";
import { changePosition, endTrigger } from "./bookings.ts";
import { cutByRank } from "./deleveraging.ts";
import { emitClosed } from "./events.ts";
import { sumOf } from "./numbers.ts";
import { endOrders, endStaleOrders } from "./orders.ts";
import { scanningWorkOf, takeDeleveraging } from "./passes.ts";
import { mixedAccountsOf } from "./products.ts";
import type { Account, Contract, Position } from "./records.ts";
import type { Store } from "./store.ts";
import { discountOf, valuationWorkOf } from "./valuation.ts";

/** Added to the market's number. Liquidation orders have the number itself as their id, and triggers begin at 2^32. */
const ORDER_ID_FIRST = 2 ** 31;

/** By market: the slots of the accounts whose position is offered to the book in this block. */
export type MixedQueues = ReadonlyMap<number, readonly number[]>;

/** Acts in the block that has brought a contract its new mark, and so once a second. Call `Store.updateActivity` first. */
export function closeMixedAccounts(store: Store): MixedQueues {
  const queues = new Map<number, readonly number[]>();
  // A venue that began with segregated margin has never had a mixed account.
  if (store.lastDayMs === 0 || !store.isPastLastDay) return queues;
  const { block } = store.context;
  const marked = store.contracts.filter(({ validMs }) => validMs === block.timeMs);
  if (marked.length === 0) return queues;
  const due = takeTurns(store, new Set(marked.filter(({ isActive }) => isActive)));
  const cuts = { max: store.limits.deleveragedMax, left: store.limits.deleveragedMax };
  for (const [contract, positions] of Map.groupBy(due, (position) => position.contract)) {
    const slots = positions.map(({ account }) => account.slot);
    // The breaker's auctions follow every outage, so the book always gets its turn after one.
    if (secondOfRound(store) < MIXED_OFFER_SECONDS || contract.breakerUntilMs !== 0) queues.set(contract.market, slots);
    else closeAtMark(store, contract, positions, cuts);
  }
  return queues;
}

/** Offers the whole position, at a limit that moves from the mark to the discount of a liquidation while the round lasts. It pays the
 *  ordinary fee, and passes the tests of its owner's own closing order. */
export function offerPosition(store: Store, contract: Contract, slot: number, send: SendOrder): void {
  const size = store.accounts[slot]?.positionIn(contract)?.size ?? 0;
  if (size === 0) return;
  const seconds = Math.min(MIXED_OFFER_SECONDS, secondOfRound(store) + 1);
  const limit = contract.price.mark - Math.sign(size) * Math.floor((discountOf(contract) * seconds) / MIXED_OFFER_SECONDS);
  const id = ORDER_ID_FIRST + contract.market;
  send(slot, ORDER_FLAGS.reduceOnly | (size > 0 ? ORDER_FLAGS.sell : 0), limit, Math.abs(size), id, id);
}

const secondsPastOf = ({ context, lastDayMs = 0 }: Store): number => Math.floor((context.block.timeMs - lastDayMs) / 1_000);
const secondOfRound = (store: Store): number => secondsPastOf(store) % (MIXED_OFFER_SECONDS + MIXED_MATCH_SECONDS);

/** The positions in these contracts of this second's accounts. An account without lots loses its orders and triggers instead. */
function takeTurns(store: Store, contracts: ReadonlySet<Contract>): Position[] {
  const { work } = store.context;
  work.block.count(scanningWorkOf(store));
  // A perpetual may hedge a series, so it stays until that is settled.
  const accounts = mixedAccountsOf(store).filter(({ isPortfolio }) => !isPortfolio);
  const first = (secondsPastOf(store) * store.limits.mixedMax) % accounts.length;
  const due: Position[] = [];
  for (const account of [...accounts.slice(first), ...accounts.slice(0, first)].slice(0, store.limits.mixedMax)) {
    if (!work.canStep) break;
    const held = account.positions.filter(({ size }) => size !== 0);
    const closing = held.filter(({ contract }) => contracts.has(contract));
    work.charge(valuationWorkOf(account) * (1 + LIQUIDATION_WORK * closing.length));
    if (held.length === 0) endOrdersAndTriggers(store, account);
    due.push(...closing);
  }
  return due;
}

function endOrdersAndTriggers(store: Store, account: Account): void {
  store.context.work.charge(POSITION_WORK * (1 + account.triggers.length));
  for (const trigger of account.triggers) endTrigger(store, trigger, "settled");
  endOrders(store, account);
}

/** Longs and shorts among these positions close against each other, and the rest against the holders that deleveraging would choose
 *  (X163). Nobody's equity changes. */
function closeAtMark(store: Store, contract: Contract, positions: readonly Position[], cuts: { readonly max: number; left: number }): void {
  const net = sumOf(positions.map(({ size }) => size));
  const sign = net < 0 ? -1 : 1;
  const closed: { readonly account: Account; readonly lots: number }[] = [];
  const close = (account: Account, lots: number, why: "settled" | "deleveraged"): void => {
    changePosition(store, account, contract, lots, contract.price.mark);
    emitClosed(store, account, { why, market: contract.market, lots, price: contract.price.mark, grains: 0 });
    closed.push({ account, lots });
  };
  for (const { account, size } of positions) if (size * sign < 0) close(account, -size, "settled");
  if (net !== 0 && cuts.left > 0 && takeDeleveraging(store, contract, cuts)) {
    const { holders, shares } = cutByRank(store, contract, { held: net, countMax: cuts.left });
    for (const [index, account] of holders.entries()) close(account, sign * (shares[index] as number), "deleveraged");
    store.context.work.charge(POSITION_WORK * holders.length);
    store.editPool(contract.pool);
    contract.pool.deleveraged += holders.length;
    cuts.left -= holders.length;
  }
  let matched = Math.abs(sumOf(closed.map(({ lots }) => lots)));
  for (const { account, size } of positions) {
    const lots = Math.min(matched, size * sign);
    if (lots > 0) close(account, -sign * lots, "settled");
    matched -= Math.max(0, lots);
  }
  for (const { account, lots } of closed) endStaleOrders(store, account, contract, lots);
}
