/** Lenders: `supply`, `redeem`, and the queue from which redemptions are paid (X113). */

import type { AccountId } from "../../../../types/ids.ts";
import * as margin from "../../margin/state/service.ts";
import { REDEMPTION_WORK, SHARES_MAX } from "../limits.ts";
import { LENT_UNITS_MIN, REDEMPTIONS_MAX } from "../wire/terms.ts";
import type { Input, Listing, Outcome, Parts } from "./context.ts";
import { holdersOf, holdingsOf } from "./holdings.ts";
import { accrualOf, changePoolRecord, debtsOf, interestOn, type LendingPool, loansOf, poolOf, shareValueOf } from "./pools.ts";
import { hasKnownValue } from "./prices.ts";

type Lender = { readonly owner: AccountId; readonly asset: number };

export const sharesOf = ({ context }: Parts, lender: Lender): bigint => context.tables.shares.get(lender)?.shares ?? 0n;

export function redemptionsOf({ context }: Parts, { owner, asset }: Lender): { readonly shares: bigint; readonly dueMs: number }[] {
  const { entries } = context.tables.redemptions.list({ from: { owner, asset, sequence: 0 }, limit: REDEMPTIONS_MAX });
  return entries.filter(({ key }) => key.owner === owner && key.asset === asset).map(({ value }) => value);
}

export function supply(parts: Parts, { asset, grains: offered }: Input<"supply">): Outcome {
  const { context, store, limits } = parts;
  const { tables, bank, sender, emit } = context;
  const pool = poolOf(parts, asset);
  if (pool === undefined) return "poolNotFound";
  const { account, record } = pool;
  const { unit } = account.pool;
  if (offered < LENT_UNITS_MIN * unit || !margin.isDepositValid(account.pool, offered)) return "badAmount";
  const isFirst = record.shares === 0n;
  if (margin.equityOf(account) < (isFirst ? 0 : 1)) return "poolInsolvent";
  if (holdingsOf(account).some(({ price }) => !hasKnownValue(parts, price)) || mayHaveUnpricedSeizure(parts, pool)) return "indexNotValid";
  const value = entryValueOf(parts, pool);
  // What the pool had before its first lender, and the first unit, belong to nobody. So a pool is never empty.
  const total = isFirst ? value : record.shares;
  const minted = isFirst ? BigInt(offered) : (BigInt(offered) * total) / value;
  if (minted === 0n || total + minted >= SHARES_MAX) return "badAmount";
  // The sender keeps what buys no whole share, so raising the price of a share takes nothing from it.
  const grains = isFirst ? offered : Number((minted * value + total - 1n) / total);
  const shares = isFirst ? minted - BigInt(unit) : minted;
  const lender = { owner: sender.id, asset };
  if (!tables.shares.has(lender) && tables.shares.count >= limits.lendersMax) return "noRoom";
  const amount = margin.amountOf(account.pool, grains);
  bank.take(amount);
  bank.pay({ to: store.context.bank.account, ...amount });
  margin.changeHeld(store, account.pool, grains);
  margin.addCash(store, account, grains);
  changePoolRecord(parts, asset, () => ({ shares: total + minted }));
  addShares(parts, lender, shares);
  emit.supplied({ ...lender, grains, shares });
  return "ok";
}

export function redeem(parts: Parts, { asset, shares: asked }: Input<"redeem">): Outcome {
  const { tables, sender, emit, block, parameters } = parts.context;
  const pool = poolOf(parts, asset);
  if (pool === undefined) return "poolNotFound";
  const lender = { owner: sender.id, asset };
  const held = sharesOf(parts, lender);
  if (asked === 0n || asked > held) return "badAmount";
  const minimum = LENT_UNITS_MIN * pool.account.pool.unit;
  const shares = shareValueOf(pool, held - asked) < minimum ? held : asked;
  if (shares < held && shareValueOf(pool, shares) < minimum) return "badAmount";
  if (redemptionsOf(parts, lender).length >= REDEMPTIONS_MAX) return "tooManyRedemptions";
  if (tables.queue.count >= parts.limits.redemptionsMax) return "noRoom";
  const periodMs = 1_000 * parameters.periodSeconds;
  const dueMs = (Math.floor(block.timeMs / periodMs) + 2) * periodMs;
  const sequence = pool.record.sequence + 1;
  addShares(parts, lender, -shares);
  tables.redemptions.put({ ...lender, sequence }, { shares, dueMs });
  tables.queue.put({ asset, sequence }, { owner: sender.id });
  changePoolRecord(parts, asset, ({ leaving }) => ({ sequence, leaving: leaving + shares }));
  emit.redemptionQueued({ ...lender, shares, dueMs });
  return "ok";
}

/** Pays the due redemptions in their order, while utilisation stays at 0.9 or less. Call it right after interest has been charged. */
export function payRedemptions(parts: Parts, asset: number): void {
  const { tables, block } = parts.context;
  const { entries } = tables.queue.list({ from: { asset, sequence: 0 }, limit: 1 });
  if (entries[0]?.key.asset !== asset || hasUnpricedLoss(parts, poolOf(parts, asset) as LendingPool)) return;
  const cashMin = Number((10n * BigInt(loansOf(parts, asset)) + 8n) / 9n);
  for (let left = parts.limits.paidMax; left > 0; left--) {
    const [next] = tables.queue.list({ from: { asset, sequence: 0 }, limit: 1 }).entries;
    if (next?.key.asset !== asset) return;
    parts.context.work.charge(REDEMPTION_WORK);
    const key = { ...next.key, owner: next.value.owner };
    const { shares = 0n, dueMs = 0 } = tables.redemptions.get(key) ?? {};
    const rest = dueMs > block.timeMs ? shares : shares - payShares(parts, key, { shares, cashMin });
    if (rest > 0n) return tables.redemptions.put(key, { shares: rest, dueMs });
    tables.redemptions.delete(key);
    tables.queue.delete(next.key);
  }
}

/** Redeems as many of the shares as leave the pool `cashMin`, and returns how many no longer wait. */
function payShares(
  parts: Parts,
  { owner, asset }: Lender,
  { shares: asked, cashMin }: { readonly shares: bigint; readonly cashMin: number },
) {
  const { context, store } = parts;
  const pool = poolOf(parts, asset) as LendingPool;
  const { account, record } = pool;
  const free = Math.min(account.cash - cashMin, account.pool.held);
  if (free <= 0) return 0n;
  const shares = shareValueOf(pool, asked) <= free ? asked : (BigInt(free) * record.shares) / BigInt(margin.equityOf(account));
  const grains = shareValueOf(pool, shares);
  if (shares === 0n) return 0n;
  changePoolRecord(parts, asset, ({ leaving }) => ({ leaving: leaving - shares }));
  // A lender whose account has been closed gets the shares back, so that it holds up nobody.
  if (store.context.bank.tryPay({ to: owner, ...margin.amountOf(account.pool, grains) }) !== "ok") {
    addShares(parts, { owner, asset }, shares);
    return shares;
  }
  margin.changeHeld(store, account.pool, -grains);
  margin.addCash(store, account, -grains);
  changePoolRecord(parts, asset, () => ({ shares: record.shares - shares }));
  context.emit.redeemed({ owner, asset, grains, shares });
  return shares;
}

/** Does more than a hundredth of the pool rest on collateral without a valid index, or (X165) on vouchers of a stopped bridge? */
function hasUnpricedLoss(parts: Parts, { asset, account: own }: LendingPool): boolean {
  const isKnown = ({ isLive, isSuspended }: Listing): boolean => isLive && !(parts.context.changes.visiblePoolLosses && isSuspended());
  if ([...parts.listings.values()].every((listing) => listing.spot.quote !== asset || isKnown(listing))) return false;
  let unknown = own.collateral === undefined ? 0 : margin.unknownValueOf(own.collateral);
  for (const account of holdersOf(parts)) {
    if (account.pool.asset !== asset) continue;
    unknown += Math.max(0, margin.unknownValueOf(account.collateral as margin.Collateral) - margin.equityOf(account));
  }
  return 100 * unknown > margin.equityOf(own);
}

/** Could more than a hundredth of the pool be lent against collateral without a valid index? Anybody can ask, so it scans no accounts. */
function mayHaveUnpricedSeizure(parts: Parts, { asset, account }: LendingPool): boolean {
  let stale = 0;
  for (const { isLive, spot, record } of parts.listings.values())
    if (!isLive && spot.quote === asset) stale += record.lots * record.lotValue;
  return 100 * Math.min(stale, debtsOf(parts, asset)) > margin.equityOf(account);
}

/** The pool's value for a new lender: cash, accrued interest, and seized collateral at its index. */
function entryValueOf(parts: Parts, pool: LendingPool): bigint {
  const accrual = accrualOf(parts, pool);
  let value = BigInt(pool.account.cash + interestOn(accrual.loans, accrual));
  for (const { price, lots } of holdingsOf(pool.account)) value += BigInt(lots) * BigInt(price.record.indexValue);
  return value;
}

function addShares(parts: Parts, lender: Lender, added: bigint): void {
  const shares = sharesOf(parts, lender) + added;
  if (shares === 0n) parts.context.tables.shares.delete(lender);
  else parts.context.tables.shares.put(lender, { shares });
}
