/** X93: dated futures and options, which a later module lists and prices and this one clears. A series is a `Contract` whose record that
 *  module keeps. Its positions stand beside those in perpetuals. */

import type { Account, Contract, Price } from "./records.ts";

/** A change of a position that is being considered: the account buys `lots`, or sells if they are negative. */
export interface Leg {
  readonly contract: Contract;
  readonly lots: number;
  /** The open interest after it, where that differs. */
  readonly longs?: number;
}

export const NO_LEGS: readonly Leg[] = [];

export interface NewPrice {
  readonly contract: Contract;
  readonly price: Price;
}

/** One side of a trade. `equityAfter` counts the fee. */
export interface Fill extends Leg {
  readonly account: Account;
  readonly price: number;
  readonly equity: number;
  readonly equityAfter: number;
  readonly isForced: boolean;
  readonly isAuction: boolean;
}

/** An order that is not reduce-only. `buys` and `sells` are the position's open lots without those that it replaces. */
export interface Order {
  readonly isSell: boolean;
  readonly size: number;
  readonly buys: number;
  readonly sells: number;
}

/** What margin asks of the module that lists series. Only `save`, `commit` and `endSecond` write. */
export interface SeriesRules {
  /** The markets of all series, and the slots of all vaults. */
  markets(): readonly number[];
  vaultSlots(): readonly number[];
  isVault(slot: number): boolean;
  /** Reads a series from its record, into `known` if there is one. Undefined if the market is no series. */
  read(market: number, known: Contract | undefined): Contract | undefined;
  save(series: Contract): void;

  /** The new prices of the series that go with these of perpetuals. `commit` runs if they all hold. */
  planMoves(perpetuals: readonly NewPrice[]): { readonly moves: readonly NewPrice[]; commit(): void };
  /** Runs when the perpetuals have their status for this second. */
  endSecond(): void;

  /** Of the whole account after these legs, in place of X35 and X36. */
  maintenanceOf(account: Account, legs: readonly Leg[], prices: "price" | "watched"): number;
  initialOf(account: Account, legs: readonly Leg[], orders: "withOrders" | "withoutOrders"): number;
  /** The equity that a withdrawal must leave, beside the margin. */
  reserveOf(account: Account): number;
  /** Why an account without series cannot begin to hold one. */
  whyNotHeld(account: Account): "noRoom" | "marginTooLow" | undefined;

  /** 0, or the code of the markets that refuses an order in a series whatever its size. */
  refusalOf(account: Account, series: Contract, flags: number, price: number): number;
  /** The lots of an order that margin covers. Undefined: X35 decides, as for a perpetual. */
  coveredLots(account: Account, contract: Contract, order: Order): number | undefined;
  stands(fill: Fill): boolean;
  capLotsOf(series: Contract): number;
}

/** The series of the chain, and who holds them. */
export class SeriesList {
  rules: SeriesRules | undefined;
  /** By market. */
  all: readonly Contract[] = [];
  /** The slots of the accounts, other than funds, that have lots or orders in a series. */
  readonly holders = new Set<number>();
  /** The slots of the accounts that were read before `rules` came, and lack their positions in series. */
  readonly unread = new Set<number>();
  readonly #byMarket = new Map<number, Contract>();

  get(market: number): Contract | undefined {
    return this.#byMarket.get(market);
  }

  of(perpetual: Contract): Contract[] {
    return this.all.filter((series) => series.perpetual === perpetual);
  }

  load(market: number): void {
    const known = this.get(market);
    const series = this.rules?.read(market, known);
    if (series === known) return;
    if (series === undefined) {
      this.#byMarket.delete(market);
      this.all = this.all.filter((other) => other !== known);
    } else {
      this.#byMarket.set(market, series);
      this.all = this.all.toSpliced(this.all.findLastIndex((other) => other.market < market) + 1, 0, series);
    }
  }

  /** Call when the account has gained or lost a position in a series. */
  noteHolder(account: Account): void {
    account.rules = account.positions.some(({ contract }) => contract.rules !== undefined) ? this.rules : undefined;
    if (account.rules === undefined || account.isFund) this.holders.delete(account.slot);
    else this.holders.add(account.slot);
  }
}
