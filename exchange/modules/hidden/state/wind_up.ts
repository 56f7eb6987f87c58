/** HO36 Winds up a margin pool that is held at an edge, at the market's price. What a position has lost beyond its band is advanced by
 *  opened positions on the other side, and becomes their claim (HO37). */

import type { BandRecord, HoldRecord, PoolRecord } from "../api.ts";
import { edgesOf, PERCENT, percentOf, type Valuation } from "../wire/terms.ts";
import { closePosition, lapse } from "./bands.ts";
import { addClaim } from "./claims.ts";
import { type AccountKey, entriesIn, type HiddenContext, WORK } from "./context.ts";

interface Position {
  readonly key: AccountKey;
  readonly value: BandRecord;
}

/** `unopened` are the positions whose sizes are still needed. Without any, the creditors have at least the debtors' lots. */
interface Sides {
  readonly debtors: readonly Position[];
  readonly creditors: readonly Position[];
  readonly unopened: readonly Position[];
}

/** How far this value is beyond the edge on the side where an opened position loses. At most 0 if it is not. */
export function gapOf(band: BandRecord, value: number): number {
  const { low, high } = edgesOf(band);
  return band.isShort ? value - high : low - value;
}

/** The value moved against an opened position by the discount of PM4. */
export function chargedPriceOf({ isShort }: BandRecord, { value, lotValue }: Valuation): number {
  const discount = percentOf(lotValue, PERCENT.discount);
  return isShort ? value + discount : Math.max(0, value - discount);
}

/** Requests the sizes that the wind-up needs next. Returns true once it has all. */
export function openNeededSizes(context: HiddenContext, number: number, { pool, hold }: { pool: PoolRecord; hold: HoldRecord }): boolean {
  const positions = entriesIn(context.tables.bands, number);
  context.work.chargeAfter(WORK.row * positions.length);
  const { unopened } = sidesOf(positions, { value: pool.value, target: hold.target });
  for (const { key, value: band } of unopened) if (band.request === 0) lapse(context, key, { band, value: pool.value });
  // The creditors must not depend on which of several sizes is opened first.
  return unopened.length === 0 && positions.every(({ value }) => value.request === 0 || value.lots > 0);
}

/** Closes the debtors and the creditors that they need. Returns the scaled base units that rounding leaves over, or undefined, with nothing
 *  changed, if a size is missing. */
export function closeBeyondBands(
  context: HiddenContext,
  number: number,
  { pool, hold }: { pool: PoolRecord; hold: HoldRecord },
): number | undefined {
  const { target } = hold;
  const { debtors, creditors, unopened } = sidesOf(entriesIn(context.tables.bands, number), { value: pool.value, target });
  if (unopened.length > 0) return undefined;
  const closeAt = (key: AccountKey, price: number): void => {
    closePosition(context, key, price);
    context.emit.closedApart({ ...key, price });
  };
  const shares = creditors.map((creditor) => ({ ...creditor, lotsLeft: creditor.value.lots, advanced: 0n }));
  for (const { key, value: band } of debtors) {
    // An account that lapsed only for the wind-up had no chance to renew.
    const hasHeld = !hold.isWindingUp || band.request <= hold.lastRequest;
    const price = hasHeld ? chargedPriceOf(band, { value: target, lotValue: pool.lotValue }) : target;
    const gap = gapOf(band, target);
    closeAt(key, price);
    let lotsLeft = band.lots;
    for (const share of shares) {
      const lots = Math.min(lotsLeft, share.lotsLeft);
      lotsLeft -= lots;
      share.lotsLeft -= lots;
      share.advanced += BigInt(lots) * BigInt(gap);
      addClaim(context, number, {
        debtor: key.owner,
        creditor: share.key.owner,
        grains: BigInt(lots) * BigInt(gap + Math.abs(price - target)),
      });
    }
  }
  let leftOver = 0n;
  for (const { key, value: band, advanced } of shares.filter((share) => share.advanced > 0n)) {
    const lots = BigInt(band.lots);
    const ofLot = (advanced + lots - 1n) / lots;
    closeAt(key, target + (band.isShort ? 1 : -1) * Number(ofLot));
    leftOver += ofLot * lots - advanced;
  }
  return Number(leftOver);
}

function sidesOf(positions: readonly Position[], { value, target }: { readonly value: number; readonly target: number }): Sides {
  const opened = positions.filter((each) => each.value.lots > 0);
  const hidden = positions.filter((each) => each.value.lots === 0);
  const debtors = opened.filter((each) => gapOf(each.value, target) > 0);
  const creditors = opened.filter((each) => each.value.isShort === target < value).sort((a, b) => a.value.rate - b.value.rate);
  const outside = hidden.filter((each) => target < edgesOf(each.value).low || target > edgesOf(each.value).high);
  if (outside.length > 0 || lotsOf(creditors) >= lotsOf(debtors)) return { debtors, creditors, unopened: outside };
  // Sizes add up to zero, so some hidden position is on the other side.
  const rate = Math.min(...hidden.map((each) => each.value.rate));
  return { debtors, creditors, unopened: hidden.filter((each) => each.value.rate === rate) };
}

const lotsOf = (positions: readonly Position[]): number => positions.reduce((sum, { value }) => sum + value.lots, 0);
