/** A second implementation of lending's rules, in BigInt and by full scans. From the state before a step, it says what the step must do.
 *  Positions and marks are taken as given, since margin has its own model. */

import type { AccountId } from "../../../../types/ids.ts";
import type { Changes } from "../../../../types/revisions.ts";
import type { Holder } from "../../margin/sim/invariants.ts";
import type { LendingLimits } from "../limits.ts";
import { type Books, ceilDiv, type Listing, max, min, sum } from "./books.ts";

const MILLION = 1_000_000n;
const YEAR_MS = 31_536_000_000n;

/** An event that the module must emit, with the fields that the model knows. */
export type Expected = { readonly name: string } & Readonly<Record<string, unknown>>;

/** X38, X110, X42: a listing after the first block of a second. `indexValue` is 0 without a valid index. */
export function listingAfter(
  books: Books,
  listing: Listing,
  given: { indexValue: bigint; timeMs: number; limits: LendingLimits; changes: Changes },
): Listing {
  const { indexValue, timeMs, limits } = given;
  if (indexValue === 0n || indexValue >= 2n ** 40n) return staleAfter(listing, limits);
  const graceUntilMs = listing.lots > 0 && timeMs - listing.validMs >= 30_000 ? timeMs + 60_000 : listing.graceUntilMs;
  if (timeMs < graceUntilMs) return { ...staleAfter(listing, limits), validMs: timeMs, graceUntilMs };
  const before = BigInt(listing.lotValue);
  const movedSecond = Math.floor(timeMs / 1_000);
  let value = (indexValue * (MILLION - BigInt(listing.haircutPpm))) / MILLION;
  const stepPpm = 167n * BigInt(Math.min(30, movedSecond - listing.movedSecond));
  if (given.changes.gradualHaircuts && before > 0n)
    value = max(value, (((before * indexValue) / BigInt(listing.indexValue)) * (MILLION - stepPpm)) / MILLION);
  if (before > 0n) value = min(value, before + ceilDiv(before * stepPpm, MILLION));
  const unit = books.unit(listing.spot.quote);
  const others = books.listings.filter(({ spot, market }) => spot.quote === listing.spot.quote && market !== listing.market);
  const caps = sum([listing, ...others].map(({ capUnits }) => capUnits)) * unit;
  const times = given.changes.collateralBeyondCap && caps > 0n ? 2n ** 49n / caps : 1n;
  const usedBy = ({ capUnits, lots, lotValue }: Listing): bigint => max(BigInt(capUnits) * unit, BigInt(lots) * BigInt(lotValue));
  const left = max(0n, 2n ** 49n - sum([listing, ...others].map(usedBy)));
  const totalMax = given.changes.loweredCapKeepsValue ? usedBy(listing) + left / 64n : BigInt(listing.capUnits) * unit * times;
  if (listing.lots > 0 && value > before) value = max(before, min(value, totalMax / BigInt(listing.lots)));
  const live = { isLive: true, staleSeconds: 0, validMs: timeMs, movedSecond };
  return { ...listing, ...live, indexValue: Number(indexValue), lotValue: Number(value) };
}

function staleAfter(listing: Listing, { staleSecondsMax, writeOffSeconds }: LendingLimits): Listing {
  const span = BigInt(writeOffSeconds);
  const over = BigInt(listing.staleSeconds - staleSecondsMax);
  const whole = (BigInt(listing.indexValue) * (MILLION - BigInt(listing.haircutPpm))) / MILLION;
  const lotValue = over <= 0n ? listing.lotValue : Number(min(BigInt(listing.lotValue), (whole * max(0n, span - over)) / span));
  return { ...listing, isLive: false, staleSeconds: listing.staleSeconds + 1, lotValue, indexValue: over < span ? listing.indexValue : 0 };
}

/** X112: `moved` has the same accounts as `old`, at the new prices. X131: with `boundedTrading` the lowest h goes first. */
export function seizures(old: Books, moved: Books, { boundedTrading, positionsKeepMargin, boundedPools }: Changes): Expected[] {
  const unlent = new Map(old.reserves.map(({ asset }) => [asset, max(0n, old.unlentIn(asset))]));
  const rankOf = (holder: Holder): bigint =>
    boundedTrading ? max(-(2n ** 20n), (1_024n * moved.equityOf(holder)) / max(1n, maintenanceOf(moved, holder))) : 0n;
  const bankrupt = old.reserves.flatMap(({ asset }) => old.borrowersIn(asset)).filter((holder) => moved.equityOf(holder) < 0n);
  return bankrupt
    .sort((left, right) => Number(rankOf(left) - rankOf(right)) || left.slot - right.slot)
    .map((holder) => {
      const alone = holder.positions.map((position) => ({ ...holder, slot: 0, positions: [position] }));
      const positionsLoss = sum(alone.map((each) => max(0n, old.equityOf(each) - moved.equityOf(each))));
      const loss = max(0n, old.collateralOf(holder) - moved.collateralOf(holder));
      const proportional = loss === 0n ? 0n : (old.equityOf(holder) * loss) / (loss + positionsLoss);
      const forFunds = positionsLoss + old.marginOf(holder);
      const due = old.collateralOf(holder) - (positionsKeepMargin ? max(0n, old.equityOf(holder) - forFunds) : proportional);
      const available = old.debtOf(holder) + (unlent.get(holder.asset) as bigint);
      const paid = boundedPools ? min(due, available) : due;
      unlent.set(holder.asset, available - paid);
      return { name: "collateralSeized", owner: holder.owner, subaccount: holder.subaccount, grains: max(0n, paid) };
    });
}

/** X403: the debtors that are closed out if nobody is seized, in that order, with the most that each can pay. */
export function overdrafts(old: Books, moved: Books): { readonly holder: Holder; readonly payable: bigint }[] {
  const growthOf = (holder: Holder): bigint => max(0n, moved.debtOf(holder) - old.debtOf(holder));
  return (moved.changes.boundedPools ? old.reserves : []).flatMap(({ asset }) => {
    const debtors = old.borrowersIn(asset).sort((left, right) => Number(growthOf(left) - growthOf(right)));
    return debtors.flatMap((holder, index) => {
      const left = max(0n, old.unlentIn(asset) - sum(debtors.slice(0, index).map(growthOf)));
      const cash = max(0n, old.equityOf(holder) - old.collateralOf(holder));
      return growthOf(holder) > left ? { holder, payable: cash + left } : [];
    });
  });
}

/** The yearly interest rate at the pool's utilisation, in millionths (X39). */
export function rateOf(books: Books, asset: number): bigint {
  const loans = books.loansIn(asset);
  const { cash } = books.poolIn(asset);
  const utilisation = loans === 0n ? 0n : loans >= cash ? MILLION : (loans * MILLION) / cash;
  return utilisation <= 800_000n ? ceilDiv(utilisation, 10n) : 80_000n + 3n * (utilisation - 800_000n);
}

export const interestOf = (debt: bigint, ratePpm: bigint, ms: number): bigint => ceilDiv(debt * ratePpm * BigInt(ms), MILLION * YEAR_MS);

const unpaidMsOf = (books: Books, asset: number, timeMs: number): number => Math.min(7_200_000, timeMs - books.reserve(asset).chargedMs);

export function creditOf(books: Books, asset: number): bigint {
  const { shares, leaving } = books.reserve(asset);
  const pool = books.poolIn(asset);
  const waiting = leaving === 0n ? 0n : (leaving * max(0n, books.equityOf(pool))) / shares;
  return max(0n, (max(0n, pool.cash - waiting) * 9n) / 10n - books.loansIn(asset));
}

/** X39, X114, X113: the end of a period. It changes `books`. */
export function endPeriod(
  books: Books,
  asset: number,
  given: { timeMs: number; limits: LendingLimits; changes: Changes; version: number },
): Expected[] {
  const { timeMs, limits, changes } = given;
  const debts = books.debtsIn(asset);
  const ratePpm = rateOf(books, asset);
  const ms = unpaidMsOf(books, asset, timeMs);
  const charges = books
    .borrowersIn(asset)
    .map((holder) => [holder, min(interestOf(books.loanOf(holder), ratePpm, ms), books.equityOf(holder))] as const);
  const grains = sum(charges.map(([, charge]) => charge));
  for (const [holder, charge] of charges) books.addCash(holder, -charge);
  books.addCash(books.poolIn(asset), grains);
  const events: Expected[] = grains === 0n ? [] : [{ name: "interestCharged", asset, debts, ratePpm, grains }];
  const equity = books.equityOf(books.poolIn(asset));
  const covered = min(books.unit(asset) - equity, BigInt(books.pools.find((pool) => pool.asset === asset)?.fees ?? 0));
  if ((covered > 0n && (equity < 0n || books.reserve(asset).shares > 0n)) || (changes.visiblePoolLosses && equity < 0n)) {
    books.addCash(books.poolIn(asset), covered);
    events.push({ name: "shortfallCovered", asset, grains: covered });
  }
  const deficit = -books.equityOf(books.poolIn(asset));
  if (given.version > 1 && deficit > 0n) events.push({ name: "poolBelowZero", asset, deficit });
  return [...events, ...payments(books, asset, { timeMs, count: limits.paidMax })];
}

function payments(books: Books, asset: number, { timeMs, count }: { timeMs: number; count: number }): Expected[] {
  const staleOf = (holder: Holder): bigint => books.collateralOf(holder, ({ isLive }) => !isLive);
  const pool = books.poolIn(asset);
  const unknown = staleOf(pool) + sum(books.borrowersIn(asset).map((each) => max(0n, staleOf(each) - books.equityOf(each))));
  const isAnyStale = books.listings.some(({ isLive, spot }) => !isLive && spot.quote === asset);
  if (isAnyStale && 100n * unknown > books.equityOf(pool)) return [];
  const events: Expected[] = [];
  const held = BigInt(books.pools.find((each) => each.asset === asset)?.held ?? 0);
  let free = min(pool.cash - ceilDiv(10n * books.loansIn(asset), 9n), held);
  let value = books.equityOf(pool);
  let total = books.reserve(asset).shares;
  for (const { owner, shares: asked, dueMs } of books.redemptions.filter((each) => each.asset === asset).slice(0, count)) {
    if (dueMs > timeMs || free <= 0n) break;
    const shares = (asked * value) / total <= free ? asked : (free * total) / value;
    const grains = (shares * value) / total;
    if (shares > 0n) events.push({ name: "redeemed", owner, asset, grains, shares });
    if (shares < asked) break;
    free = free - grains;
    value = value - grains;
    total = total - shares;
  }
  return events;
}

/** X113: the event, or the error. */
export function supplied(books: Books, { asset, offered, timeMs }: { asset: number; offered: bigint; timeMs: number }): Expected | string {
  const pool = books.poolIn(asset);
  const { shares: total } = books.reserve(asset);
  const unit = books.unit(asset);
  if (offered < 10n * unit) return "badAmount";
  if (books.equityOf(pool) < 0n || (total > 0n && books.equityOf(pool) === 0n)) return "poolInsolvent";
  const seized = books.holdingsOf(pool).map(({ market, lots }) => ({ ...books.listing(market), lots }));
  if (seized.some(({ isLive, indexValue, graceUntilMs }) => !isLive && (indexValue > 0 || timeMs < graceUntilMs))) return "indexNotValid";
  const stale = books.listings.flatMap(({ isLive, spot, lots, lotValue }) => (isLive || spot.quote !== asset ? [] : [lots * lotValue]));
  if (100n * min(sum(stale), books.debtsIn(asset)) > books.equityOf(pool)) return "indexNotValid";
  if (total === 0n) return { name: "supplied", grains: offered, shares: offered - unit };
  const accrued = interestOf(books.loansIn(asset), rateOf(books, asset), unpaidMsOf(books, asset, timeMs));
  const value = pool.cash + accrued + sum(seized.map(({ lots, indexValue }) => BigInt(lots) * BigInt(indexValue)));
  const shares = (offered * total) / value;
  return shares === 0n || total + shares >= 2n ** 127n ? "badAmount" : { name: "supplied", grains: ceilDiv(shares * value, total), shares };
}

/** X113: the event, or the error. */
export function queued(books: Books, given: { owner: AccountId; asset: number; asked: bigint; timeMs: number; periodMs: number }) {
  const { owner, asset, asked, timeMs, periodMs } = given;
  const isOwn = (row: { readonly owner: AccountId; readonly asset: number }): boolean => row.owner === owner && row.asset === asset;
  const held = books.shares.find(isOwn)?.shares ?? 0n;
  if (asked === 0n || asked > held) return "badAmount";
  const isSmall = (shares: bigint): boolean =>
    (shares * max(0n, books.equityOf(books.poolIn(asset)))) / books.reserve(asset).shares < 10n * books.unit(asset);
  if (!isSmall(held - asked) && isSmall(asked)) return "badAmount";
  if (books.redemptions.filter(isOwn).length >= 8) return "tooManyRedemptions";
  return { name: "redemptionQueued", shares: isSmall(held - asked) ? held : asked, dueMs: timeMs - (timeMs % periodMs) + 2 * periodMs };
}

/** X36, X109: that of its positions and of its debt. */
const maintenanceOf = (books: Books, holder: Holder): bigint => books.marginOf(holder) + ceilDiv(books.debtOf(holder), 20n);

/** X111: the least price of a sale, in ticks. */
export function limitOf({ indexValue, lotValue, haircutPpm, spot }: Listing, feePpm: number): bigint {
  const nearIndex = (BigInt(indexValue) * (MILLION - BigInt(haircutPpm) / 4n)) / MILLION;
  return ceilDiv(max(nearIndex, (BigInt(lotValue + 1) * MILLION) / (MILLION - BigInt(feePpm)) + 1n), BigInt(spot.tickValue));
}

export interface Offered {
  readonly holder: Holder;
  readonly market: number;
  readonly lots: bigint;
}

/** X111: what is offered in these listings, in the order of the fills. */
export function offers(books: Books, due: readonly Listing[], { feePpm, limits }: { feePpm: number; limits: LendingLimits }): Offered[] {
  const priceOf = (market: number): bigint => limitOf(books.listing(market), feePpm) * BigInt(books.listing(market).spot.tickValue);
  const dueOf = (holder: Holder) => books.holdingsOf(holder).filter(({ market }) => due.some((each) => each.market === market));
  const stepOf = ({ asset }: Holder, { market, lots }: { readonly market: number; readonly lots: number }): bigint =>
    min(BigInt(lots), max(ceilDiv(BigInt(lots), 5n), ceilDiv(1_000n * books.unit(asset), priceOf(market))));
  const pools = books.reserves.map(({ asset }) => books.poolIn(asset));
  const seized = pools.flatMap((holder) => dueOf(holder).map((each) => ({ holder, market: each.market, lots: stepOf(holder, each) })));
  const chosen: (Offered & { readonly covers: bigint })[] = [];
  const offer = (holder: Holder, wanted: bigint): void => {
    const worth = ({ market, lots }: { readonly market: number; readonly lots: number }) => lots * books.listing(market).lotValue;
    const [holding] = dueOf(holder).sort((left, right) => worth(right) - worth(left));
    if (holding === undefined || chosen.length === limits.salesMax || chosen.some((each) => each.holder === holder)) return;
    const lots = min(stepOf(holder, holding), ceilDiv(wanted, priceOf(holding.market)));
    chosen.push({ holder, market: holding.market, lots, covers: min(wanted, lots * priceOf(holding.market)) });
  };
  const debtors = pools.flatMap(({ asset }) => books.borrowersIn(asset)).filter((holder) => books.loanOf(holder) > 0n);
  const by = (measure: (holder: Holder) => bigint) =>
    debtors.toSorted((left, right) => Number(measure(left) - measure(right)) || left.slot - right.slot);
  for (const holder of by((each) => (1_024n * books.equityOf(each)) / maintenanceOf(books, each)))
    if (books.debtOf(holder) > 0n && books.equityOf(holder) < maintenanceOf(books, holder)) offer(holder, books.debtOf(holder));
  for (const { asset, cash } of pools) {
    for (const holder of by((each) => -books.loanOf(each)).filter((each) => each.asset === asset)) {
      const excess =
        books.loansIn(asset) - max(0n, cash) - sum(chosen.flatMap((each) => (each.holder.asset === asset ? [each.covers] : [])));
      if (excess > 0n) offer(holder, min(excess, books.loanOf(holder)));
    }
  }
  const holders = pools.flatMap(({ asset }) => books.borrowersIn(asset)).sort((left, right) => left.slot - right.slot);
  for (const holder of holders.length > (7 * limits.accountsMax) / 8 ? holders : [])
    if (books.collateralOf(holder) < 500n * books.unit(holder.asset)) offer(holder, 2n ** 80n);
  return [...seized, ...chosen];
}
