/** X93: dated futures and options, which a later module lists and prices and this one clears. A series is a `Contract` whose record that
 *  module keeps. Its positions stand beside those in perpetuals. */

import type { Account, Contract, Leg, SeriesRules } from "./records.ts";

export const NO_LEGS: readonly Leg[] = [];

/** The series of the chain, and who holds them. */
export class SeriesList {
  rules: SeriesRules | undefined;
  /** By market. */
  all: readonly Contract[] = [];
  /** The slots of the portfolios, other than funds. */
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
      known?.recount(0);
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
    account.isCovered = account.rules !== undefined && account.positions.every(({ contract }) => contract.isCovered || !contract.rules);
    if (!account.isPortfolio || account.isFund) this.holders.delete(account.slot);
    else this.holders.add(account.slot);
  }
}
