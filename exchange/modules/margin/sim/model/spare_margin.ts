/** The model of margin that may be missing: at a price that waits (X285), and behind the orders that set funding (X259). */

import * as amounts from "./amounts.ts";
import { abs, lotValueOf, max, min } from "./amounts.ts";
import type { Account, Model, Position } from "./store.ts";

export function doubtfulLossOf({ context }: Model, { positions }: Account): bigint {
  return amounts.sum(context.changes.farJumpsWait ? positions : [], ({ contract, size }) => {
    const { status, listing, mark } = contract.series?.perpetual ?? contract;
    if (status !== "stale" && status !== "grace") return 0n;
    const tick = BigInt(listing.tick);
    const fall = (mark - (BigInt(context.oracles.latestPrice(listing.feed)) + tick / 2n) / tick) * contract.tickValue;
    if (!amounts.isOption(contract)) return max(0n, size * fall);
    return abs(size) * (size > 0n ? min(abs(fall), lotValueOf(contract)) : abs(fall));
  });
}

export function checkExposure(model: Model, account: Account): void {
  if (!model.context.changes.exposedFunding) return;
  const isThin = ({ contract, size, buys, sells, reducers }: Position): boolean => {
    if (contract.series !== undefined || (buys + sells === 0n && reducers === 0)) return false;
    const spare = amounts.freeMarginOf(amounts.withoutOrders(account)) - doubtfulLossOf(model, account);
    const depth = amounts.divideUp(10_000n * account.pool.unit, lotValueOf(contract));
    if (reducers > 0) return abs(size) < depth || spare < 3n * amounts.initialMargin(contract, depth);
    return spare < 3n * amounts.initialMargin(contract, min(depth, max(buys, sells)));
  };
  if (account.positions.some(isThin)) model.context.markets.interruptExposure(account.slot);
}
