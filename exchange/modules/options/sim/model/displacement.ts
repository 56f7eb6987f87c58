/** X102 in the model. */

import { abs, canFundTrade, descending, discountOf, equityOf, max, min } from "../../../margin/sim/model/amounts.ts";
import { endOrders, passToFund } from "../../../margin/sim/model/changes.ts";
import type { Account, Contract } from "../../../margin/sim/model/store.ts";
import { price } from "../../wire/black.ts";
import { isPortfolio, type Model } from "./store.ts";
import { endRound } from "./vaults.ts";

export function displace(model: Model): void {
  const { margin, limits } = model;
  const holders = (): readonly Account[] => margin.store.traders.filter(isPortfolio);
  const unitsOf = (account: Account): bigint => equityOf(account) / account.pool.unit;
  const lotsOf = ({ positions }: Account) => positions.filter(({ size }) => size !== 0n);
  const candidates = holders()
    .filter((account) => unitsOf(account) < 500n && lotsOf(account).every(({ contract }) => canFundTrade(margin, contract)))
    .sort((left, right) => descending(unitsOf(right), unitsOf(left)));
  let looked = 0;
  for (const account of candidates) {
    if (holders().length <= (7 * limits.portfoliosMax) / 8 || looked >= limits.settledMax) return;
    const positions = lotsOf(account);
    model.reach("X102 account displaced");
    looked += account.positions.length;
    endOrders(margin, account);
    let discount = 0n;
    for (const { contract, size } of positions) {
      const ticks = max(discountOf(contract), size > 0n ? overpriceOf(model, contract) : 0n);
      const grains = min(equityOf(account), abs(size) * ticks * contract.tickValue);
      passToFund(margin, account, contract, { why: "settled", grains });
      discount += grains;
    }
    model.context.emit.accountDisplaced({ ...account.id, positions: positions.length, discount: Number(discount) });
    if (account.isVault && positions.length > 0) endRound(model, account);
  }
}

/** How far an option's mark is above its price one window later. */
function overpriceOf({ context }: Model, { series, marking, mark }: Contract): bigint {
  if (!context.changes.displacedAtLowPrice || series === undefined || series.kind === "future" || marking === undefined) return 0n;
  const years = marking.years - context.parameters.windowSeconds / 31_536_000;
  const terms = { kind: series.kind, strike: Number(series.strike), forward: Number(marking.forward) };
  return mark - BigInt(Math.floor(price({ ...terms, volatility: marking.volatilityPpm / 1e6, years })));
}
