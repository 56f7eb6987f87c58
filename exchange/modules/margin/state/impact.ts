/** X162: the premium from the orders that have rested and could trade. One reading serves all contracts of a second, and bounds their work. */

import { ExpiryQueue } from "../../../../ledger/bank/expiry_queue.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import type { RestingOrder } from "../../markets/state/service.ts";
import { IMPACT_CHECK_WORK } from "../limits.ts";
import { Fills } from "./fills.ts";
import type { Account, Contract } from "./records.ts";
import type { Store } from "./store.ts";
import { valuationWorkOf } from "./valuation.ts";

/** Of one side of a book. */
interface Walk {
  readonly contract: Contract;
  readonly beyond: (price: number) => number;
  /** By account, the lots that count so far. */
  readonly counted: Map<number, number>;
  /** The accounts with an order that could not trade, and those whose orders end if the work runs out. */
  readonly refused: Set<number>;
  readonly failed: Set<number>;
  missing: number;
  ticks: bigint;
  work: number;
}

export class ImpactReading {
  readonly #store: Store;
  #fills: Fills | undefined;
  /** The work that is left of what all contracts share. */
  #left: number;
  #hasRunOut = false;
  /** By side, the accounts whose orders had rested and did not count. */
  readonly #failed: { readonly market: number; readonly slots: ReadonlySet<number> }[] = [];

  constructor(store: Store) {
    this.#store = store;
    this.#left = store.limits.impactSharedWork;
  }

  /** The sum of the ticks by which the best `lots` of a side that count lie beyond the mark. */
  ticksBeyond(contract: Contract, side: { readonly isSell: boolean; readonly mark: number; readonly lots: number }): bigint {
    const { context, limits } = this.#store;
    const { isSell, mark } = side;
    const beyond = (price: number): number => (isSell ? mark - price : price - mark);
    const best = context.markets.best(contract.market, isSell);
    if (best === 0 || beyond(best) <= 0) return 0n;
    const work = this.#left + limits.impactOwnWork;
    const walk: Walk = { contract, beyond, counted: new Map(), refused: new Set(), failed: new Set(), missing: side.lots, ticks: 0n, work };
    this.#failed.push({ market: contract.market, slots: walk.failed });
    for (const { order, isChecked } of stepsOf(context.markets.restingOrders(contract.market, isSell), beyond)) {
      if (walk.work <= 0) {
        this.#hasRunOut = true;
        break;
      }
      if (isChecked) this.#check(walk, order);
      else walk.work--;
      if (walk.missing === 0) break;
    }
    // The rate is part of the new marks, so this work cannot wait and is only counted (X143).
    context.work.block.count(work - walk.work);
    this.#left = Math.max(0, Math.min(this.#left, walk.work));
    return walk.ticks;
  }

  /** Counts the rested lots of an order that could trade at its present price. Under X256 the markets may report none. */
  #check(walk: Walk, order: RestingOrder): void {
    const { contract, counted, refused, failed } = walk;
    const { subaccount, flags, price, rested } = order;
    const least = this.#store.context.markets.parameters.orderUnitsMin * contract.pool.unit;
    if (order.size * price * contract.listing.tickValue < least || refused.has(subaccount)) return void failed.add(subaccount);
    const account = this.#store.accounts[subaccount] as Account;
    walk.work -= IMPACT_CHECK_WORK + valuationWorkOf(account);
    const before = counted.get(subaccount) ?? 0;
    const wanted = before + Math.min(walk.missing, rested.size);
    this.#fills ??= new Fills(this.#store);
    const covered = this.#fills.covered(account, contract, flags, price, wanted);
    const lots = covered > before && order.isAllowed(covered) ? covered - before : 0;
    if (before + lots < wanted) for (const set of [refused, failed]) set.add(subaccount);
    counted.set(subaccount, before + lots);
    walk.missing -= lots;
    walk.ticks += BigInt(lots) * BigInt(walk.beyond(rested.price));
  }

  /** Runs if a side has run out of work. So the same orders, in whichever contract, cannot use up that of the next second. */
  endFailedOrders(): void {
    if (!this.#hasRunOut) return;
    this.#store.flush();
    for (const { market, slots } of this.#failed)
      for (const slot of slots) this.#store.context.markets.endOrders(slot, market, GONE_REASONS.money);
  }
}

/** Each order beyond the mark as it is looked at, and again when it is to be checked. X156: orders are checked by their rested price, the best
 *  first. Otherwise one that moves to the front at the last moment would count its old price in place of the makers'. */
function* stepsOf(book: Iterable<RestingOrder>, beyond: Walk["beyond"]): Generator<{ order: RestingOrder; isChecked: boolean }> {
  const waiting: RestingOrder[] = [];
  // Its slots are positions in `waiting`, from 1, and its times are minus the ticks beyond the mark.
  const queue = new ExpiryQueue();
  function* checkedDownTo(ticks: number): ReturnType<typeof stepsOf> {
    for (let slot = queue.due(-ticks); slot !== 0; slot = queue.due(-ticks)) {
      queue.remove(slot);
      yield { order: waiting[slot - 1] as RestingOrder, isChecked: true };
    }
  }
  for (const order of book) {
    const { price, rested } = order;
    if (beyond(price) <= 0) break;
    yield* checkedDownTo(beyond(price));
    yield { order, isChecked: false };
    if (!order.isDead && rested.size > 0 && beyond(rested.price) > 0) queue.insert(waiting.push(order), -beyond(rested.price));
  }
  yield* checkedDownTo(1);
}
