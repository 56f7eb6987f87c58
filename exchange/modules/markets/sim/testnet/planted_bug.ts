/** The bug of `--flaw`. Only a testnet's launcher loads this file, and it plants the bug in every node alike. */

import { MARKET } from "../../state/market_layout.ts";
import { MarketStep, type Pair } from "../../state/market_step.ts";

/** Each trade in the market credits the venue with a scaled base unit that nobody paid. The step's check of MC1 then fails (X47). */
export function plantBug(market: number): void {
  const { trade } = MarketStep.prototype;
  MarketStep.prototype.trade = function (this: MarketStep, pair: Pair): boolean {
    const { holdings, markets, venueSubaccount } = this.state;
    if (this.market === market) holdings.change(holdings.find(venueSubaccount, markets.get(market, MARKET.quote)), 1, 0);
    return trade.call(this, pair);
  };
}
