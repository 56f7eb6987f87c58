/** X44: standing offers to take over accounts and to buy from funds, and the line in which a block asks them. */

import { POSITION_WORK } from "../limits.ts";
import { mulDivFloor, PPM } from "./numbers.ts";
import type { Account, Contract, Pool } from "./records.ts";
import { NO_LEGS } from "./series.ts";
import type { Store } from "./store.ts";
import { isPaused, lotsForSale, planFundSale, planTakeover, sellFromFund, takeOver } from "./takeovers.ts";
import { freeMarginOf, initialPpmAt, isOpenToTakeover, needOf, valuationWorkOf } from "./valuation.ts";

export interface Offer {
  readonly account: Account;
  readonly grains: number;
  readonly strength: number;
}

/** An account that is paused (X68), or has no room for a position, could keep its place in line and never take anything. */
export const strengthOf = (store: Store, account: Account, grains: number): number =>
  store.freePositionsOf(account) === 0 || isPaused(store, account) ? 0 : Math.min(grains, freeMarginOf(account));

/** All offers, the strongest first. `measure` says how strong one is. */
export function offersOf(store: Store, measure: (offer: Offer) => number): Offer[] {
  const offers = Array.from(store.offers, ([slot, grains]) => {
    const account = store.accounts[slot] as Account;
    return { account, grains, strength: strengthOf(store, account, grains) };
  });
  return offers.sort((left, right) => measure(right) - measure(left) || left.account.slot - right.account.slot);
}

/** GW4: the work of `offersOf`. */
export function offersWorkOf({ offers, accounts }: Store): number {
  let work = 0;
  for (const slot of offers.keys()) work += 2 * valuationWorkOf(accounts[slot] as Account);
  return work;
}

/** The measure by which offers in different assets compare. */
export const strengthUnitsOf = ({ strength, account }: Omit<Offer, "grains">): number => Math.floor(strength / account.pool.unit);

/** The backstops of one block. */
export class Backstops {
  readonly #store: Store;
  readonly #lines = new Map<Pool, Account[]>();

  constructor(store: Store) {
    this.#store = store;
    store.context.work.charge(offersWorkOf(store));
    const offers = offersOf(store, ({ strength }) => strength).filter(({ strength }) => strength > 0);
    for (const [pool, own] of Map.groupBy(offers, ({ account }) => account.pool)) {
      const line = own.slice(0, store.limits.backstopsMax).map(({ account }) => account);
      const first = store.context.block.height % line.length;
      this.#lines.set(pool, [...line.slice(first), ...line.slice(0, first)]);
    }
  }

  /** X45. */
  relieveFund(contract: Contract): void {
    const store = this.#store;
    const isDue = (): boolean => lotsForSale(store, contract) > 0;
    this.#ask(contract, isDue, (taker, grains) => {
      const covered = mulDivFloor(freeMarginOf(taker), PPM, contract.rules === undefined ? initialPpmAt(contract, contract.longs) : PPM);
      const sale = planFundSale(store, taker, contract, Math.floor(Math.min(grains, covered) / contract.notional));
      if (typeof sale === "string") return 0;
      sellFromFund(store, sale);
      return sale.value;
    });
  }

  relieveAccount(account: Account): void {
    const store = this.#store;
    const isDue = (): boolean => isOpenToTakeover(account);
    this.#ask(account, isDue, (taker, grains) => {
      let value = 0;
      let need = 0;
      for (const { contract, size } of account.positions) {
        if (!contract.isActive) continue;
        value += Math.abs(size) * contract.notional;
        need += needOf(contract, Math.abs(size));
      }
      if (account.rules !== undefined) need = account.rules.initialOf(account, NO_LEGS, "withoutOrders");
      const sharePpm = Math.min(shareOf(grains, value), shareOf(freeMarginOf(taker), need));
      const takeover = planTakeover(store, { taker, account }, sharePpm);
      if (typeof takeover === "string") return 0;
      store.context.work.charge(2 * POSITION_WORK * takeover.legs.length);
      takeOver(store, takeover);
      return takeover.value;
    });
  }

  /** `take` returns the value that the backstop took. One that takes nothing leaves the line, which bounds the work done in vain. */
  #ask({ pool, rules }: Account | Contract, isDue: () => boolean, take: (taker: Account, grains: number) => number): void {
    const store = this.#store;
    const line = this.#lines.get(pool) ?? [];
    for (let left = line.length; left > 0 && isDue(); left--) {
      const taker = line.shift() as Account;
      // X98: an offer covers series only while its account has some.
      if (rules !== undefined && taker.rules === undefined) {
        line.push(taker);
        continue;
      }
      const grains = store.offers.get(taker.slot) ?? 0;
      store.context.work.charge(2 * valuationWorkOf(taker));
      const value = take(taker, grains);
      if (value === 0) continue;
      store.setOffer(taker, grains - value);
      line.push(taker);
    }
  }
}

const shareOf = (part: number, whole: number): number => (part >= whole ? PPM : mulDivFloor(part, PPM, whole));
