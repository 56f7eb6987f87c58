/** X111: after the transactions, chooses whose collateral is sold and sends one order for each asset. After the markets have traded, it
 *  distributes the proceeds. */

import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import * as margin from "../../margin/state/service.ts";
import { LIQUIDATION_SLICES, SALE_WORK } from "../limits.ts";
import { COLLATERAL_UNITS_MIN } from "../wire/terms.ts";
import { type Listing, type Parts, secondOf } from "./context.ts";
import { holdersOf, holdingsOf, removeLots } from "./holdings.ts";
import { changeListing, listingsOf } from "./listings.ts";
import { addToTotal, type LendingPool, loansOf, poolOf, poolsOf } from "./pools.ts";

/** The lots that one order sells for each account, in the order in which they get its fills. */
export type Sale = { readonly slot: number; readonly lots: number }[];
export type Sales = ReadonlyMap<number, Sale>;

/** Returns the sales by market. */
export function sendSales(parts: Parts): Sales {
  const { markets } = parts.context;
  const due = new Set(listingsOf(parts).filter((listing) => isSaleDue(parts, listing)));
  const sales = new Map<number, Sale>();
  if (due.size === 0) return sales;
  const chosen = chooseSales(parts, due);
  for (const listing of due) {
    const { market, base, lot } = listing.spot;
    const sale = chosen.get(listing) ?? [];
    const size = sale.reduce((sum, { lots }) => sum + lots, 0);
    const subaccount = listing.record.seller;
    changeListing(parts, listing, { soldSecond: secondOf(parts) });
    if (size === 0 || !Number.isSafeInteger(size * lot) || !markets.giveFree(subaccount, base, size * lot)) continue;
    if (markets.sendSale({ subaccount, market, limit: saleLimitOf(parts, listing), size })) sales.set(market, sale);
    else takeUnsold(parts, listing);
  }
  return sales;
}

export function bookSales(parts: Parts, sales: Sales): void {
  const { context, store } = parts;
  const { markets, emit } = context;
  for (const [market, sale] of sales) {
    const listing = parts.listings.get(market) as Listing;
    const { seller } = listing.record;
    const pool = poolOf(parts, listing.spot.quote) as LendingPool;
    const sold = sale.reduce((sum, { lots }) => sum + lots, 0) - markets.openSaleSize(seller, market) - takeUnsold(parts, listing);
    const proceeds = markets.free(seller, pool.asset);
    if (sold === 0) continue;
    if (!store.context.markets.takeFree(seller, pool.asset, proceeds)) throw new Error("X111: margin cannot take what a sale brought");
    margin.changeHeld(store, pool.account.pool, proceeds);
    let lotsLeft = sold;
    let grainsLeft = proceeds;
    for (const { slot, lots: offered } of sale) {
      const lots = Math.min(offered, lotsLeft);
      if (lots === 0) break;
      context.work.charge(SALE_WORK);
      const account = store.accounts[slot] as margin.Account;
      const grains = margin.mulDivFloor(proceeds, lots, sold);
      const paidIn = removeLots(parts, account, listing, lots);
      margin.addCash(store, account, grains);
      margin.addPaidIn(account, context.changes.profitWaits ? grains - paidIn : Math.max(0, grains - paidIn));
      emit.collateralSold({ ...store.keyOf(account), market, lots, grains });
      lotsLeft -= lots;
      grainsLeft -= grains;
    }
    margin.addCash(store, pool.account, grainsLeft);
    changeListing(parts, listing, { lots: listing.record.lots - sold });
    addToTotal(parts, pool.asset, "sold", proceeds);
  }
}

/** Ends the orders whose auction found no capacity in the last block. */
export function endSales(parts: Parts): void {
  const { markets } = parts.context;
  for (const listing of listingsOf(parts)) {
    if (markets.openOrderCount(listing.record.seller) > 0) markets.endSale(listing.record.seller, listing.spot.market);
    takeUnsold(parts, listing);
  }
}

/** Takes the unsold collateral back from the markets, and returns its lots. */
function takeUnsold({ context: { markets } }: Parts, { record, spot }: Listing): number {
  const grains = markets.free(record.seller, spot.base);
  if (grains > 0) markets.takeFree(record.seller, spot.base, grains);
  return grains / spot.lot;
}

/** A sale is due once a second while the market has a bid within the limit. In a market with auctions, an auction must be due too. */
function isSaleDue(parts: Parts, listing: Listing): boolean {
  const { markets, block } = parts.context;
  const { record, spot } = listing;
  if (!listing.isLive || record.lots === 0 || record.soldSecond === secondOf(parts)) return false;
  if (markets.stateOf(spot.market) !== MARKET_STATES.open || markets.auctionAtMsOf(spot.market) > block.timeMs) return false;
  return (
    markets.best(spot.market, false) >= saleLimitOf(parts, listing) &&
    (parts.store.pools.get(spot.quote) as margin.Pool).held < margin.HELD_MAX
  );
}

/** The limit is a quarter of the haircut below the index, but so high that a lot brings more than its collateral value after the highest
 *  fee. */
function saleLimitOf({ context }: Parts, { record, spot, lotValue }: Listing): number {
  const { PPM, mulDivFloor } = margin;
  const feePpm = Math.max(...context.markets.parameters.feeLevels.flatMap(({ takerPpm, makerPpm }) => [takerPpm, makerPpm]));
  const minimum = mulDivFloor(lotValue + 1, PPM, Math.max(1, PPM - feePpm)) + 1;
  return Math.ceil(Math.max(mulDivFloor(record.indexValue, PPM - (record.haircutPpm >>> 2), PPM), minimum) / spot.tickValue);
}

function chooseSales(parts: Parts, due: ReadonlySet<Listing>): ReadonlyMap<Listing, Sale> {
  const sales = new Map<Listing, Sale>(Array.from(due, (listing) => [listing, []]));
  const limitValues = new Map(Array.from(due, (listing) => [listing, saleLimitOf(parts, listing) * listing.spot.tickValue]));
  /** By account, the minimum proceeds of its sale. */
  const chosen = new Map<margin.Account, number>();
  const sell = (account: margin.Account, wanted: number): void => {
    const holding = holdingsOf(account)
      .filter(({ price }) => due.has(price))
      .sort((left, right) => right.lots * right.price.lotValue - left.lots * left.price.lotValue)[0];
    if (holding === undefined || chosen.size >= parts.limits.salesMax) return;
    const value = limitValues.get(holding.price) as number;
    const lots = Math.min(sliceLotsOf(account, holding.lots, value), Math.ceil(wanted / value));
    sales.get(holding.price)?.push({ slot: account.slot, lots });
    chosen.set(account, Math.min(wanted, lots * value));
  };
  const pools = poolsOf(parts);
  for (const { account } of pools) {
    for (const { price, lots } of holdingsOf(account))
      sales.get(price)?.push({ slot: account.slot, lots: sliceLotsOf(account, lots, limitValues.get(price) as number) });
  }
  for (const account of liquidatableDebtorsOf(parts)) sell(account, margin.debtOf(account));
  for (const pool of pools) {
    let excess = loansOf(parts, pool.asset) - Math.max(0, pool.account.cash);
    for (const [account, grains] of chosen) if (account.pool.asset === pool.asset) excess -= grains;
    for (const { account, loan } of excess > 0 ? debtorsOf(parts, pool) : []) {
      if (excess <= 0) break;
      if (chosen.has(account)) continue;
      sell(account, Math.min(loan, excess));
      excess -= chosen.get(account) ?? 0;
    }
  }
  for (const account of smallHoldersOf(parts)) if (!chosen.has(account)) sell(account, Number.POSITIVE_INFINITY);
  return sales;
}

/** The accounts with less than half of the minimum collateral, by slot. Empty unless more than 7/8 of `accountsMax` have collateral. */
function smallHoldersOf(parts: Parts): margin.Account[] {
  if (8 * parts.context.tables.holders.count <= 7 * parts.limits.accountsMax) return [];
  return holdersOf(parts).filter(
    ({ collateral, pool }) => 2 * margin.collateralValueOf(collateral as margin.Collateral, "lotValue") < COLLATERAL_UNITS_MIN * pool.unit,
  );
}

/** X111: one sale takes a slice of a holding, or lots worth 1,000 units if that is more. */
const sliceLotsOf = ({ pool }: margin.Account, lots: number, lotValue: number): number =>
  Math.min(lots, Math.max(Math.ceil(lots / LIQUIDATION_SLICES), Math.ceil((margin.SHARE_UNITS_MIN * pool.unit) / lotValue)));

/** The debtors below their maintenance margin, the lowest health first. */
function liquidatableDebtorsOf({ store }: Parts): margin.Account[] {
  const { watch } = store;
  watch.refresh();
  return store
    .accountsAt(watch.belowMaintenance.slots())
    .filter((account) => margin.debtOf(account) > 0)
    .map((account) => ({ account, rank: margin.healthRankOf(watch.equityAt(account.slot), watch.maintenanceAt(account.slot)) }))
    .sort((left, right) => left.rank - right.rank || left.account.slot - right.account.slot)
    .map(({ account }) => account);
}

/** The accounts with a loan of this pool, the largest first. */
const debtorsOf = (parts: Parts, { asset }: LendingPool): { readonly account: margin.Account; readonly loan: number }[] =>
  holdersOf(parts)
    .map((account) => ({ account, loan: account.pool.asset === asset ? margin.loanOf(account, parts.context.changes) : 0 }))
    .filter(({ loan }) => loan > 0)
    .sort((left, right) => right.loan - left.loan);
