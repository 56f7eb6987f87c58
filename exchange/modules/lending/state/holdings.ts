/** The collateral of each account: its records, and the owner's operations `post` and `release` (X38, X108, X109). */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import * as margin from "../../margin/state/service.ts";
import { lending } from "../api.ts";
import { COLLATERAL_UNITS_MIN, HOLDINGS_MAX } from "../wire/terms.ts";
import type { Input, Listing, Outcome, Parts } from "./context.ts";
import { changeListing } from "./listings.ts";
import { afterHaircut, capOf } from "./prices.ts";

export interface Holding {
  readonly price: Listing;
  readonly lots: number;
  readonly paidIn: number;
}

const key = new Uint32Array(2);
const value = new Uint32Array(lending.tables.holdings.value.words);
const HOLDING = margin.wordsOf(lending.tables.holdings.value);

/** The account's collateral, sorted by market. */
export const holdingsOf = ({ collateral }: margin.Account): readonly Holding[] => (collateral?.holdings ?? []) as readonly Holding[];

export const lotsOf = (account: margin.Account, listing: Listing): number =>
  holdingsOf(account).find(({ price }) => price === listing)?.lots ?? 0;

export function readCollateral({ context, store, listings }: Parts, slot: number): margin.Collateral | undefined {
  const table = context.tables.holdings;
  const holdings: Holding[] = [];
  key.set([slot, 0]);
  for (let entry = table.seek(key, 0); entry !== 0; entry = table.next(entry)) {
    table.readKey(entry, key, 0);
    if (key[0] !== slot) break;
    table.readValue(entry, value, 0);
    const price = listings.get(key[1] as number) as Listing;
    holdings.push({ price, lots: value[HOLDING.lots] as number, paidIn: readInteger(value, HOLDING.paidIn) });
  }
  return holdings.length === 0 ? undefined : { rules: store.collateral as margin.CollateralRules, holdings };
}

/** The accounts with collateral, by slot, without the pools' own. */
export function holdersOf({ context, store }: Parts): margin.Account[] {
  const table = context.tables.holders;
  const accounts: margin.Account[] = [];
  for (let entry = table.next(0); entry !== 0; entry = table.next(entry)) {
    table.readKey(entry, key, 0);
    accounts.push(store.accounts[key[0] as number] as margin.Account);
  }
  return accounts;
}

export function addLots(
  parts: Parts,
  account: margin.Account,
  listing: Listing,
  added: { readonly lots: number; readonly paidIn: number },
) {
  const { lots = 0, paidIn = 0 } = parts.context.tables.holdings.get({ slot: account.slot, market: listing.spot.market }) ?? {};
  putHolding(parts, account, listing, { lots: lots + added.lots, paidIn: paidIn + added.paidIn });
}

/** Removes lots from a holding, and returns their share of its `paidIn`. */
export function removeLots(parts: Parts, account: margin.Account, listing: Listing, removed: number): number {
  const { lots = 0, paidIn = 0 } = parts.context.tables.holdings.get({ slot: account.slot, market: listing.spot.market }) ?? {};
  const left = { lots: lots - removed, paidIn: margin.mulDivFloor(paidIn, lots - removed, lots) };
  putHolding(parts, account, listing, left);
  return paidIn - left.paidIn;
}

/** X108: sets each holding's `paidIn` to its present value, and returns the total change. */
export function revalue(parts: Parts, account: margin.Account): number {
  let change = 0;
  for (const { price, lots, paidIn } of holdingsOf(account)) {
    if (lots * price.lotValue === paidIn) continue;
    putHolding(parts, account, price, { lots, paidIn: lots * price.lotValue });
    change += lots * price.lotValue - paidIn;
  }
  return change;
}

export function post(parts: Parts, { subaccount, market, lots }: Input<"post">): Outcome {
  const { context, store, limits } = parts;
  if (margin.ownSlotOf(store, subaccount) === 0) return "subaccountNotFound";
  const listing = parts.listings.get(market);
  if (listing === undefined) return "collateralNotFound";
  const amount = amountOf(parts, listing, lots);
  if (lots === 0 || amount.amount >> 128n !== 0n) return "badAmount";
  if (!listing.isLive || listing.lotValue === 0) return "indexNotValid";
  const total = listing.record.lots + lots;
  const lotValue = Math.max(listing.lotValue, afterHaircut(listing, listing.record.indexValue));
  if (total > margin.LOTS_MAX || total * lotValue > capOf(parts, listing)) return "capReached";
  const account = margin.openAccount(store, subaccount, store.pools.get(listing.spot.quote) as margin.Pool);
  if (typeof account === "string") return account === "wrongAsset" || account === "noRoom" ? account : "subaccountInUse";
  if (!margin.mayPost(store, account)) context.markets.settleCancels(account.slot);
  if (!margin.mayPost(store, account)) return "subaccountInUse";
  const isNew = account.collateral === undefined;
  if (isNew && context.tables.holders.count >= limits.accountsMax) return "noRoom";
  if (lotsOf(account, listing) === 0 && holdingsOf(account).length >= HOLDINGS_MAX) return "tooManyAssets";
  const paidIn = lots * listing.lotValue;
  if (isNew && paidIn < COLLATERAL_UNITS_MIN * account.pool.unit) return "collateralTooSmall";
  margin.checkExposure(store, account);
  context.bank.take(amount);
  addLots(parts, account, listing, { lots, paidIn });
  margin.addPaidIn(account, paidIn);
  changeListing(parts, listing, { lots: total });
  context.emit.posted({ ...store.keyOf(account), market, lots });
  return "ok";
}

export function release(parts: Parts, { subaccount, market, lots }: Input<"release">): Outcome {
  const { context, store } = parts;
  const slot = margin.ownSlotOf(store, subaccount);
  if (slot === 0) return "subaccountNotFound";
  const account = store.accounts[slot];
  const listing = parts.listings.get(market);
  if (listing === undefined) return "collateralNotFound";
  if (account === undefined || lots === 0 || lots > lotsOf(account, listing)) return "badAmount";
  if (margin.hasUnknownMark(account)) return "indexNotValid";
  context.markets.settleCancels(slot);
  const { pool } = account;
  const paidIn = removeLots(parts, account, listing, lots);
  const { collateral } = account;
  if (margin.eligibleEquityOf(account) < margin.withdrawalReserveOf(account) + margin.debtInitialMargin(margin.debtOf(account)))
    return "marginTooLow";
  // Otherwise two holdings below the minimum value would keep each other locked.
  const minimum = Math.min(COLLATERAL_UNITS_MIN * pool.unit, lotsOf(account, listing) === 0 ? lots * listing.lotValue : Infinity);
  if (collateral !== undefined && margin.collateralValueOf(collateral, "lotValue") < minimum) return "collateralTooSmall";
  const fromPaidIn = Math.min(paidIn, account.paidIn);
  if (paidIn - fromPaidIn > margin.allowanceOf(store, pool)) return "allowanceUsedUp";
  context.markets.countOutflow(slot, pool.asset, Math.min(Number.MAX_SAFE_INTEGER, lots * listing.record.indexValue));
  margin.changeHeld(store, pool, 0);
  pool.allowance -= paidIn - fromPaidIn;
  account.paidIn -= fromPaidIn;
  margin.checkLoss(store, account);
  context.bank.pay({ to: context.sender.id, ...amountOf(parts, listing, lots) });
  changeListing(parts, listing, { lots: listing.record.lots - lots });
  context.emit.released({ ...store.keyOf(account), market, lots });
  return "ok";
}

/** Lots as an amount of the ledger. */
export function amountOf({ context }: Parts, { spot }: Listing, lots: number): { readonly asset: number; readonly amount: bigint } {
  const digits = context.markets.asset(spot.base)?.grainDigits ?? 0;
  return { asset: spot.base, amount: BigInt(lots) * BigInt(spot.lot) * 10n ** BigInt(digits) };
}

function putHolding(parts: Parts, account: margin.Account, { spot }: Listing, holding: { readonly lots: number; readonly paidIn: number }) {
  const { holdings, holders } = parts.context.tables;
  const { slot, pool } = account;
  const hadAny = account.collateral !== undefined;
  parts.store.editAccount(account);
  if (holding.lots === 0) holdings.delete({ slot, market: spot.market });
  else holdings.put({ slot, market: spot.market }, holding);
  account.collateral = readCollateral(parts, slot);
  if (account.collateral === undefined) holders.delete({ slot });
  else if (!hadAny && !account.isFund) holders.put({ slot }, { asset: pool.asset });
}
