/** X44: standing offers to take over accounts and to buy from funds, and the queue in which a block asks them. */

import { HALVINGS_MAX, OVERDUE_EXTRA_PPM, POSITION_WORK, SHARE_UNITS_MIN } from "../limits.ts";
import { mulDivFloor, PPM, sumOf } from "./numbers.ts";
import type { Pool } from "./pool.ts";
import { groupOf, heldGroupOf, mayTakeOver, offeredGroupOf, SHARED_GROUP } from "./products.ts";
import type { Account, Contract, Position, SeriesRules } from "./records.ts";
import { NO_LEGS } from "./series.ts";
import type { Store } from "./store.ts";
import {
  countedSumOf,
  countedValueOf,
  lotsForSale,
  mayOnlyReduce,
  notionalOf,
  type Parties,
  planFundSale,
  planTakeover,
  sellFromFund,
  takeOver,
} from "./takeovers.ts";
import {
  equityOf,
  freeMarginOf,
  initialMargin,
  initialPpmAt,
  isLarge,
  isOpenToTakeover,
  maintenanceOf,
  positionsMaintenanceOf,
  type Target,
  valuationWorkOf,
} from "./valuation.ts";

/** A backstop was passed over, and stays in the queue. */
const PASSED = -1;

export interface Offer {
  readonly account: Account;
  readonly grains: number;
  readonly strength: number;
}

/** An offer's strength is min(its amount, free margin). It is 0 if the account can take nothing, being held back by X68 (loss limit),
 *  without room, or with a product that is never taken over (X424). */
export const strengthOf = (store: Store, account: Account, grains: number): number =>
  store.freePositionsOf(account) === 0 || mayOnlyReduce(store, account) || !mayTakeOver(store, account)
    ? 0
    : Math.min(grains, freeMarginOf(account));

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

/** The backstops of one block: the strongest offers for each asset and each isolated contract, in a queue that rotates with the height. */
export class Backstops {
  readonly #store: Store;
  /** A backstop may take only some positions, and tries smaller shares (X153). */
  readonly #isPartial: boolean;
  readonly #queues = new Map<string, Account[]>();

  constructor(store: Store) {
    this.#store = store;
    this.#isPartial = store.context.changes.partialBackstops;
    store.context.work.charge(offersWorkOf(store));
    const offers = offersOf(store, ({ strength }) => strength).filter(({ strength }) => strength > 0);
    for (const [key, own] of Map.groupBy(offers, ({ account }) => queueKeyOf(account.pool, offeredGroupOf(store, account)))) {
      const queue = own.slice(0, store.limits.backstopsMax).map(({ account }) => account);
      const first = store.context.block.height % queue.length;
      this.#queues.set(key, [...queue.slice(first), ...queue.slice(0, first)]);
    }
  }

  /** The backstops buy what the fund has for sale in this contract, at its discount (X45). */
  buyFromFund(contract: Contract): void {
    const store = this.#store;
    const isDue = (): boolean => lotsForSale(store, contract) > 0;
    this.#ask(queueKeyOf(contract.pool, groupOf(contract)), isDue, (taker, grains) => {
      // X98: an offer covers series only while its account has some.
      if (contract.rules !== undefined && !taker.isPortfolio) return PASSED;
      const position = store.fundOf(contract).positionIn(contract) as Position;
      if (this.#isPartial && fitting(store, taker, [position]).length === 0) return PASSED;
      store.context.work.charge(2 * valuationWorkOf(taker));
      const covered = mulDivFloor(freeMarginOf(taker), PPM, contract.rules === undefined ? initialPpmAt(contract, contract.longs) : PPM);
      const offeredLots = grains / countedValueOf(store, contract, Math.sign(position.size));
      const sale = planFundSale(store, taker, contract, Math.floor(Math.min(offeredLots, covered / contract.notional)));
      if (typeof sale === "string") return 0;
      sellFromFund(store, sale);
      return sale.value;
    });
  }

  /** The backstops take shares of the account, one after the other, while it is open to takeover. */
  takeOverAccount(target: Target): void {
    const { account } = target;
    const store = this.#store;
    const { work } = store.context;
    const isDue = (): boolean => isOpenToTakeover(target);
    let relieving: readonly Contract[] | undefined;
    this.#ask(queueKeyOf(account.pool, heldGroupOf(store, account)), isDue, (taker, grains) => {
      const isPlainOffer = account.rules !== undefined && !taker.isPortfolio;
      let positions = account.positions.filter(({ contract, size }) => size !== 0 && contract.isActive);
      if (!this.#isPartial) return isPlainOffer ? PASSED : this.#takeShare({ taker, ...target }, grains, positions);
      work.charge(2 * valuationWorkOf(account));
      if (isPlainOffer) {
        relieving ??= relievingPerpetualsOf(store, account);
        positions = positions.filter(({ contract }) => relieving?.includes(contract));
      }
      positions = fitting(store, taker, positions);
      if (positions.length === 0 || taker === account) return PASSED;
      // X153: a large account can be built so that nobody takes it, and X155 bounds the work that it wastes.
      return this.#takeShare({ taker, ...target }, grains, positions) || (isLarge(account) ? PASSED : 0);
    });
  }

  /** Returns the value that the backstop took of these positions. */
  #takeShare(parties: Parties, grains: number, positions: readonly Position[]): number {
    const store = this.#store;
    const { work } = store.context;
    const { taker, account } = parties;
    work.charge(2 * valuationWorkOf(taker));
    let initial = 0;
    for (const { contract, size } of positions) initial += initialMargin(contract, Math.abs(size));
    if (account.rules !== undefined && taker.rules !== undefined) initial = account.rules.initialOf(account, NO_LEGS, "withoutOrders");
    const value = countedSumOf(store, positions);
    const neededPpm = parties.isOverdue ? restoringPpmOf(store, account, notionalOf(positions)) : PPM;
    const sharePpm = Math.min(shareOf(grains, value), shareOf(freeMarginOf(taker), initial), neededPpm);
    for (let halvings = 0; halvings <= (this.#isPartial ? HALVINGS_MAX : 0); halvings++) {
      if (this.#isPartial) work.charge(4 * (valuationWorkOf(account) - 1) + 2 * (valuationWorkOf(taker) - 1) + halvings);
      const takeover = planTakeover(store, parties, sharePpm >>> halvings, positions);
      if (takeover === "marginTooLow" || takeover === "notOpenToTakeover") continue;
      if (typeof takeover === "string") return 0;
      work.charge(2 * POSITION_WORK * takeover.legs.length);
      takeOver(store, takeover);
      return sumOf(takeover.legs.map(({ contract, lots }) => countedValueOf(store, contract, lots)));
    }
    return 0;
  }

  /** `take` returns the value that the backstop took, or PASSED. One that takes 0 leaves the queue, which bounds the work done in vain. */
  #ask(key: string, isDue: () => boolean, take: (taker: Account, grains: number) => number): void {
    const store = this.#store;
    const queue = this.#queues.get(key) ?? [];
    for (let left = queue.length; left > 0 && isDue(); left--) {
      const taker = queue.shift() as Account;
      const grains = store.offers.get(taker.slot) ?? 0;
      const value = take(taker, grains);
      if (value === 0) continue;
      if (value !== PASSED) store.setOffer(taker, grains - value);
      queue.push(taker);
    }
  }
}

const queueKeyOf = ({ asset }: Pool, group = SHARED_GROUP): string => `${asset} ${group}`;

/** X157: the share that brings h a little above 1, and is enough for X44's least value after rounding to lots. */
function restoringPpmOf({ context }: Store, account: Account, value: number): number {
  context.work.charge(2 * valuationWorkOf(account));
  const maintenance = maintenanceOf(account);
  const restoring = shareOf(3 * (maintenance - equityOf(account)), maintenance) + OVERDUE_EXTRA_PPM;
  return Math.max(restoring, shareOf(2 * SHARE_UNITS_MIN * account.pool.unit, value));
}

/** X153: the perpetuals of a portfolio in which a liquidation order would lower its maintenance margin. */
function relievingPerpetualsOf({ context }: Store, account: Account): Contract[] {
  const { maintenanceAfterLiquidation } = account.rules as SeriesRules;
  const perpetuals = account.positions.filter(({ contract, size }) => size !== 0 && contract.isActive && contract.rules === undefined);
  context.work.charge((perpetuals.length + 1) * valuationWorkOf(account));
  const maintenance = positionsMaintenanceOf(account);
  return perpetuals.filter((position) => maintenanceAfterLiquidation(position) < maintenance).map(({ contract }) => contract);
}

/** X153: those of these positions for which the taker has room, which goes to the largest. Small ones never get the second half of its
 *  room, or dust could fill it. They keep their order. */
function fitting(store: Store, taker: Account, positions: readonly Position[]): Position[] {
  const sizeOf = (position: Position): number => countedSumOf(store, [position]);
  let free = store.freePositionsOf(taker);
  const places = free + taker.positions.length;
  const added = positions.filter(({ contract }) => taker.positionIn(contract) === undefined);
  const refused = new Set<Position>();
  for (const position of added.sort((left, right) => sizeOf(right) - sizeOf(left))) {
    if (2 * free > places || (free > 0 && sizeOf(position) >= SHARE_UNITS_MIN * taker.pool.unit)) free--;
    else refused.add(position);
  }
  return positions.filter((position) => !refused.has(position));
}

const shareOf = (part: number, whole: number): number => (part >= whole ? PPM : mulDivFloor(part, PPM, whole));
