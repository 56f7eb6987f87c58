/** X259: orders whose margin has just come back do not count for funding, since they may not have been able to trade before. */

import { EXPOSED_MARGINS, IMPACT_UNITS } from "../limits.ts";
import { debtInitialMargin } from "./collateral.ts";
import { doubtfulLossOf } from "./doubtful_loss.ts";
import type { Account } from "./records.ts";
import { NO_LEGS } from "./series.ts";
import type { Store } from "./store.ts";
import { debtOf, eligibleEquityOf, initialMargin } from "./valuation.ts";

/** Call before anything by which an owner can add to an account's margin or positions. */
export function checkExposure(store: Store, account: Account): void {
  const { changes, markets } = store.context;
  if (changes.exposedFunding && mayLackMargin(store, account)) markets.interruptExposure(account.slot);
}

function mayLackMargin(store: Store, account: Account): boolean {
  let needed = 0;
  let initial = 0;
  for (const { contract, size, buys, sells, reducers, hasOrders } of account.positions) {
    if (contract.rules !== undefined) continue;
    initial += initialMargin(contract, Math.abs(size));
    if (!hasOrders) continue;
    const counted = Math.ceil((IMPACT_UNITS * account.pool.unit) / contract.price.lotValue);
    if (reducers > 0 && Math.abs(size) < counted) return true;
    needed = Math.max(needed, initialMargin(contract, reducers > 0 ? counted : Math.min(counted, Math.max(buys, sells))));
  }
  if (needed === 0) return false;
  const used = (account.rules?.initialOf(account, NO_LEGS, "withoutOrders") ?? initial) + debtInitialMargin(debtOf(account));
  return eligibleEquityOf(account) - doubtfulLossOf(store, account) - used < EXPOSED_MARGINS * needed;
}
