/** The assets that serve as collateral: their records, and the venue's operations on them (X38). */

import type { Market } from "../../../../types/markets/terms.ts";
import { openFund, type Pool } from "../../margin/state/service.ts";
import * as bounds from "../wire/terms.ts";
import type { Input, Listing, ListingRecord, Outcome, Parts } from "./context.ts";

const UNPRICED = {
  lots: 0,
  indexValue: 0,
  lotValue: 0,
  isLive: false,
  movedSecond: 0,
  soldSecond: 0,
  validMs: 0,
  graceUntilMs: 0,
  staleSeconds: 0,
};

export const listingsOf = ({ listings }: Parts): Listing[] =>
  [...listings.values()].sort((left, right) => left.spot.market - right.spot.market);

/** Reads the listings from their table. */
export function loadListings({ context, store, listings, undone }: Parts): void {
  undone.hasListing = false;
  const { entries } = context.tables.listings.list({ limit: bounds.COLLATERALS_MAX });
  for (const market of listings.keys()) if (!entries.some(({ key }) => key.market === market)) listings.delete(market);
  for (const { key, value: record } of entries) {
    const { lotValue, isLive } = record;
    const listing = listings.get(key.market);
    if (listing?.watched !== lotValue) store.watch.notePrices();
    const fields = { record, lotValue, watched: lotValue, isLive };
    if (listing === undefined) {
      const spot = context.markets.market(key.market) as Market;
      const unit = context.markets.asset(spot.quote)?.unit ?? 0;
      const withinCap = (): number =>
        context.changes.collateralBeyondCap && added.record.lots > 0
          ? Math.min(added.lotValue, Math.floor((added.record.capUnits * unit) / added.record.lots))
          : added.lotValue;
      const added: Listing = { spot, isSuspended: () => context.isSuspended(spot.base), withinCap, ...fields };
      listings.set(key.market, added);
    } else Object.assign(listing, fields);
  }
}

/** A rollback makes margin read its edited pool again, and with that the listings. */
export function changeListing({ context, store, undone }: Parts, listing: Listing, changes: Partial<ListingRecord>): void {
  context.undo.saveAction(undone, 0, 0);
  store.editPool(store.pools.get(listing.spot.quote) as Pool);
  listing.record = { ...listing.record, ...changes };
  listing.lotValue = listing.record.lotValue;
  listing.isLive = listing.record.isLive;
  context.tables.listings.put({ market: listing.spot.market }, listing.record);
}

/** Lists what the plan's parameters name and does not exist yet. Throws, which drops the plan, if one cannot be listed. */
export function listPlanned(parts: Parts): void {
  const { parameters, oracles, api } = parts.context;
  if (parameters.periodSeconds < 1 || parameters.periodSeconds > bounds.PERIOD_SECONDS_MAX)
    throw new TypeError(`lending: the parameter periodSeconds must be from 1 to ${bounds.PERIOD_SECONDS_MAX}`);
  for (const { feed, ...terms } of bounds.parseCollateralList(parameters.collateral)) {
    const outcome = parts.listings.has(terms.market) ? "ok" : setCollateral(parts, { ...terms, feed: oracles.feedOf(feed) });
    if (outcome !== "ok")
      throw new Error(`lending cannot list ${feed} of market ${terms.market} (${outcome}): ${api.errors[outcome].advice}`);
  }
}

export function setCollateral(parts: Parts, { market, ...terms }: Input<"setCollateral">): Outcome {
  const { markets, oracles, emit } = parts.context;
  const { feed, haircutPpm, capUnits } = terms;
  const jumpPpm = oracles.feed(feed)?.jumpPpm;
  if (jumpPpm === undefined) return "feedNotFound";
  const spot = markets.market(market);
  // X276: collateral keeps its symbol, but can follow it to other decimals.
  const feedBefore = parts.listings.get(market)?.record.feed ?? feed;
  if (spot === undefined || spot.base === spot.quote || !oracles.numbersOf(feed).includes(feedBefore)) return "badListing";
  // X333: a new tick may have closed the market while this was announced. Nothing could be sold there, and a listing never ends.
  if (markets.governing().isClosed(market)) return "badListing";
  const others = listingsOf(parts).filter((other) => other.spot.quote === spot.quote && other.spot.market !== market);
  const unit = markets.asset(spot.quote)?.unit ?? 0;
  if (unit === 0 || others.some((other) => other.spot.base === spot.base)) return "badListing";
  const caps = others.reduce((sum, { record }) => sum + Math.max(record.capUnits * unit, record.lots * record.lotValue), capUnits * unit);
  if (haircutPpm < Math.max(bounds.HAIRCUT_PPM_MIN, jumpPpm) || haircutPpm > bounds.HAIRCUT_PPM_MAX || caps > bounds.CAPS_MAX)
    return "badTerms";
  // SH13: sales read the hub's book.
  markets.shards.requireOnHub((each) => each.market === market);
  const listing = parts.listings.get(market) ?? addListing(parts, spot, terms);
  if (listing === undefined) return "noRoom";
  changeListing(parts, listing, terms);
  if (feedBefore !== feed) oracles.boundJumps({ feed: feedBefore, market }, undefined);
  oracles.boundJumps({ feed, market }, haircutPpm);
  emit.collateralSet({ market, ...terms });
  return "ok";
}

export function lowerCap(parts: Parts, { market, capUnits }: Input<"lowerCap">): Outcome {
  const { venue, api, emit } = parts.context;
  if (!venue.isGuardian() && !venue.isApproved()) return "notGuardian";
  const listing = parts.listings.get(market);
  if (listing === undefined) return "collateralNotFound";
  if (capUnits >= listing.record.capUnits) return "badTerms";
  const layout = api.operations.setCollateral;
  // X64: terms that wait carry a cap too.
  if (venue.isGuardian()) {
    venue.overtake(({ module, operation, payload }) => {
      const terms = module === api.id && operation === layout.number ? layout.decode(payload, 0) : undefined;
      return terms?.market === market && terms.capUnits > capUnits;
    });
  }
  changeListing(parts, listing, { capUnits });
  emit.collateralSet({ ...listing.record, market });
  return "ok";
}

/** Also opens the pool of its quote asset. Undefined if there is no room. */
function addListing(parts: Parts, spot: Market, terms: Omit<Input<"setCollateral">, "market">): Listing | undefined {
  const { context, store, listings } = parts;
  const { tables, markets, bank, block } = context;
  const asset = spot.quote;
  const seller = listings.size < bounds.COLLATERALS_MAX ? markets.openOwnSubaccount(listings.size) : 0;
  if (seller === 0) return undefined;
  const pool = store.openPool(asset);
  if (!tables.reserves.has({ asset })) {
    // No feed has the number 0, so the pool's money is kept like that of a fund without a contract.
    const account = openFund(store, pool, { feed: 0, subaccount: store.context.tables.funds.count + 1 });
    if (account === undefined) return undefined;
    const empty = { shares: 0n, leaving: 0n, sequence: 0, interest: 0, sold: 0, seized: 0 };
    tables.reserves.put({ asset }, { ...empty, slot: account.slot, chargedMs: block.timeMs });
    store.context.bank.open({ asset });
  }
  for (const each of [spot.base, asset]) bank.open({ asset: each });
  store.editPool(pool);
  context.undo.saveAction(parts.undone, 0, 0);
  tables.listings.put({ market: spot.market }, { ...UNPRICED, ...terms, seller });
  loadListings(parts);
  return listings.get(spot.market);
}
