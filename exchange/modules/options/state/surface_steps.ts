/** X94: a reported surface may be late or wrong, so the stored one follows it in steps. Nothing here changes anything. */

import { mulDivFloor, PPM, rateCeil } from "../../margin/state/service.ts";
import { BASIS_GAP_PPM_MAX, BASIS_STEP_PPM, DEVIATION_STEP_PPM, PREMIUM_GAP_PPM_MAX } from "../limits.ts";
import { sqrt } from "../wire/black.ts";
import { decodeWords } from "../wire/series.ts";
import { yearsUntil } from "../wire/surface.ts";
import type { ExpiryRecord, Parts } from "./context.ts";
import type { Expiry, Marking, Series } from "./series.ts";

/** The forward is in ticks. */
type TickSurface = Pick<Marking, "forward" | "volatilities">;

/** This second's surface. Unless it `isNear` the reported one, anybody could open positions ahead of a known move. */
export function stepTowards(
  { context: { changes, block } }: Parts,
  { key, record, series }: Expiry,
  reported: TickSurface,
  index: number,
): TickSurface & { readonly isNear: boolean } {
  const years = yearsUntil(key.expiryMs, block.timeMs);
  const forward = changes.gradualBasis ? limitBasisChange(record, { ticks: reported.forward, index }) : reported.forward;
  const volatilities = changes.gradualVolatilities ? limitVolatilityChange(record, reported.volatilities, years) : reported.volatilities;
  const isForwardNear = Math.abs(reported.forward - forward) <= rateCeil(forward, BASIS_GAP_PPM_MAX);
  const marking = { forward, volatilities, years, movingPpm: PPM };
  return { forward, volatilities, isNear: isForwardNear && arePremiumsNear(series, marking, reported.volatilities) };
}

/** The last forward moves with the index, and then one step towards the reported `ticks`. The first one starts from the index. */
function limitBasisChange(record: ExpiryRecord, { ticks, index }: { readonly ticks: number; readonly index: number }): number {
  const isFirst = record.reportedIndex === 0;
  const carried = isFirst ? index : Math.max(1, mulDivFloor(record.reportedForward, index, record.reportedIndex));
  const step = rateCeil(carried, isFirst ? BASIS_GAP_PPM_MAX : BASIS_STEP_PPM);
  return Math.max(carried - step, Math.min(ticks, carried + step));
}

function limitVolatilityChange(record: ExpiryRecord, reported: readonly number[], years: number): readonly number[] {
  if (record.reportedIndex === 0) return reported;
  const stepPpm = Math.floor(DEVIATION_STEP_PPM / sqrt(years));
  return decodeWords(record.volatilities).map((last, at) => Math.max(last - stepPpm, Math.min(reported[at] as number, last + stepPpm)));
}

/** Compares prices, because the far points of a surface vary widely without moving any. */
function arePremiumsNear(series: readonly Series[], marking: Marking, reported: readonly number[]): boolean {
  if (marking.volatilities.every((ppm, at) => ppm === reported[at])) return true;
  const target = { ...marking, volatilities: reported };
  const gapMax = rateCeil(marking.forward, PREMIUM_GAP_PPM_MAX);
  const markAt = (each: Series, at: Marking): number => each.newPrice(at, { isFinal: false }).mark;
  return series.every((each) => Math.abs(markAt(each, target) - markAt(each, marking)) <= gapMax);
}
