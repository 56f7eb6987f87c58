/** What a lot of collateral counts for in each second (X38, X110). Margin calls these while it moves its marks. */

import { GAP_MS, GRACE_MS, LOT_VALUE_MAX, mulDivFloor, type Pool, PPM, rateCeil } from "../../margin/state/service.ts";
import { rangeByCapsOf } from "../earlier/range_by_caps.ts";
import { RISE_PPM_PER_SECOND } from "../limits.ts";
import { CAPS_MAX, COLLATERALS_MAX } from "../wire/terms.ts";
import { type Listing, type Parts, secondOf } from "./context.ts";
import { changeListing } from "./listings.ts";

type CollateralValue = Pick<Listing["record"], "indexValue" | "lotValue">;

const LIVE = { isLive: true, staleSeconds: 0 };

export const afterHaircut = ({ record }: Listing, indexValue: number): number => mulDivFloor(indexValue, PPM - record.haircutPpm, PPM);

export const capOf = ({ store }: Parts, { record, spot }: Listing): number => record.capUnits * (store.pools.get(spot.quote) as Pool).unit;

/** The scaled base units that a lot is worth at the index, rounded down. 0 without a valid index. */
function indexValueOf({ context }: Parts, { record, spot }: Listing): number {
  const { oracles, markets, bank } = context;
  if (!oracles.isValid(record.feed)) return 0;
  // The digits of one whole coin in scaled base units.
  const digitsOf = (asset: number): number => bank.open({ asset }).decimals - (markets.asset(asset)?.grainDigits ?? 0);
  const exponent = digitsOf(spot.quote) - digitsOf(spot.base) - (oracles.feed(record.feed)?.decimals ?? 0);
  const product = BigInt(oracles.price(record.feed)) * BigInt(spot.lot);
  const scale = 10n ** BigInt(Math.abs(exponent));
  const value = Number(exponent < 0 ? product / scale : product * scale);
  return value < LOT_VALUE_MAX ? value : 0;
}

/** Live, or written off and not about to have a value again. */
export const hasKnownValue = (parts: Parts, { record }: Listing): boolean =>
  record.isLive || (record.indexValue === 0 && nowOf(parts) >= record.graceUntilMs);

export function planMoves(parts: Parts): void {
  for (const listing of parts.listings.values())
    listing.watched = (nextValueOf(parts, listing) ?? writeDownOf(parts, listing))?.lotValue ?? listing.lotValue;
}

export function commitMoves(parts: Parts): void {
  // Each value depends on the old values of the others, and must be the one that `planMoves` had.
  const moves = Array.from(parts.listings.values(), (listing) => ({ listing, value: nextValueOf(parts, listing) }));
  for (const { listing, value } of moves) {
    const changes = value ? { ...value, ...LIVE, movedSecond: secondOf(parts), validMs: nowOf(parts) } : writeDownOf(parts, listing);
    if (changes !== undefined) changeListing(parts, listing, changes);
  }
}

/** X110: marks the listings that have no new value in this second as stale. */
export function endSecond(parts: Parts): void {
  for (const listing of parts.listings.values()) {
    if (listing.record.movedSecond === secondOf(parts)) continue;
    const valid = indexValueOf(parts, listing) === 0 ? {} : { validMs: nowOf(parts), graceUntilMs: graceUntilMsOf(parts, listing) };
    changeListing(parts, listing, { ...valid, isLive: false, staleSeconds: listing.record.staleSeconds + 1 });
  }
}

const nowOf = ({ context }: Parts): number => context.block.timeMs;

/** X42: the end of the grace period, given a valid index. A new one begins after a gap in the index. */
function graceUntilMsOf(parts: Parts, { record }: Listing): number {
  return record.lots > 0 && nowOf(parts) - record.validMs >= GAP_MS ? nowOf(parts) + GRACE_MS : record.graceUntilMs;
}

/** X110: the value of a stale listing, which falls linearly to 0 after `staleSecondsMax`. Undefined until then. */
function writeDownOf({ limits }: Parts, listing: Listing): CollateralValue | undefined {
  const { indexValue, lotValue, staleSeconds } = listing.record;
  const left = limits.staleSecondsMax + limits.writeOffSeconds - staleSeconds;
  if (left >= limits.writeOffSeconds) return undefined;
  if (left <= 0) return { indexValue: 0, lotValue: 0 };
  return { indexValue, lotValue: Math.min(lotValue, mulDivFloor(afterHaircut(listing, indexValue), left, limits.writeOffSeconds)) };
}

/** X110: the new value is the index less the haircut, within the limits on its rise. Undefined without a valid index, and in a grace
 *  period. */
function nextValueOf(parts: Parts, listing: Listing): CollateralValue | undefined {
  const { lots, lotValue: before, movedSecond } = listing.record;
  const indexValue = indexValueOf(parts, listing);
  if (indexValue === 0 || nowOf(parts) < graceUntilMsOf(parts, listing)) return undefined;
  const stepPpm = RISE_PPM_PER_SECOND * Math.min(secondOf(parts) - movedSecond, GAP_MS / 1_000);
  const riseMax = before === 0 ? Number.POSITIVE_INFINITY : before + rateCeil(before, stepPpm);
  const capped = lots === 0 ? Number.POSITIVE_INFINITY : Math.max(before, Math.floor(totalValueMaxOf(parts, listing) / lots));
  const target = targetValueOf(parts, listing, { indexValue, stepPpm });
  return { indexValue, lotValue: Math.min(target, riseMax, capped) };
}

/** X38: the index less the haircut. A higher haircut is phased in, so that collateral is sold before it would be seized. */
function targetValueOf(
  { context }: Parts,
  listing: Listing,
  { indexValue, stepPpm }: Readonly<Record<"indexValue" | "stepPpm", number>>,
): number {
  const { record } = listing;
  const value = afterHaircut(listing, indexValue);
  if (!context.changes.gradualHaircuts || record.indexValue === 0) return value;
  const carried = mulDivFloor(record.lotValue, indexValue, record.indexValue);
  return Math.max(value, carried - rateCeil(carried, stepPpm));
}

/** What all lots may count for. X164: only the range of X90 bounds that, and each listing may take an equal part of what is left of it. */
function totalValueMaxOf(parts: Parts, listing: Listing): number {
  const { changes } = parts.context;
  const ofPool = [...parts.listings.values()].filter(({ spot }) => spot.quote === listing.spot.quote);
  if (!changes.loweredCapKeepsValue) {
    const caps = ofPool.map((each) => capOf(parts, each));
    return rangeByCapsOf(changes, capOf(parts, listing), caps);
  }
  const usedBy = (each: Listing): number => Math.max(capOf(parts, each), each.record.lots * each.record.lotValue);
  const left = ofPool.reduce((rest, each) => rest - usedBy(each), CAPS_MAX);
  return usedBy(listing) + Math.floor(Math.max(0, left) / COLLATERALS_MAX);
}
