/** X94, X95: the new marks of series, which move in the same step as those of their perpetuals, and the status of each expiry. */

import { LOT_VALUE_MAX, MARK_MAX, mulDivFloor, type NewPrice, type Pool, type SeriesRules, STATUS } from "../../margin/state/service.ts";
import { EXPOSURE_MAX, SAMPLE_SECONDS_MAX } from "../limits.ts";
import { encodeWords } from "../wire/series.ts";
import type { ExpiryRecord, Parts } from "./context.ts";
import { medianSurface } from "./reports.ts";
import {
  allSeries,
  type Expiry,
  expiriesOf,
  markingOf,
  missingSecondsOf,
  type Series,
  type SeriesPrice,
  sampledSecondsMinOf,
} from "./series.ts";
import { stepTowards } from "./surface_steps.ts";

interface Move {
  readonly expiry: Expiry;
  readonly record: ExpiryRecord;
}

export function planMoves(parts: Parts, perpetuals: readonly NewPrice[]): ReturnType<SeriesRules["planMoves"]> {
  const wanted = expiriesOf(parts).flatMap((expiry): Move[] => {
    const moving = perpetuals.find(({ contract }) => contract.market === expiry.key.perpetual);
    const record = moving === undefined || expiry.record.status === "settling" ? undefined : nextRecord(parts, expiry, moving);
    return record === undefined ? [] : [{ expiry, record }];
  });
  const allowed = withinRange(parts, wanted);
  const moves = allowed.flatMap(({ expiry, record }): { readonly contract: Series; readonly price: SeriesPrice }[] => {
    const marking = markingOf(parts, expiry.key, record);
    return expiry.series.map((contract) => ({ contract, price: contract.newPrice(marking, { isFinal: record.status === "settling" }) }));
  });
  return {
    moves,
    commit() {
      for (const { contract, price } of moves) {
        parts.store.editContract(contract);
        contract.price = price;
        contract.recount();
      }
      for (const { expiry, record } of allowed) putExpiry(parts, expiry, record);
    },
  };
}

/** Sets the status of the expiries that have not moved in this block. */
export function endSecond(parts: Parts): void {
  const { store, context } = parts;
  const { timeMs } = context.block;
  for (const expiry of expiriesOf(parts)) {
    const { key, record } = expiry;
    if (record.status === "settling" || record.markedMs === timeMs) continue;
    const waiting = store.contract(key.perpetual)?.status === STATUS.grace ? "grace" : "stale";
    // Without a mark nothing has traded, so there is no price to wait for.
    const status = record.forward === 0 && timeMs >= key.expiryMs ? "settling" : waiting;
    if (status !== record.status) putExpiry(parts, expiry, { ...record, status });
  }
}

/** Makes the last marks final. X445: cover holds for one settlement price and not for a model's marks, so covered series get their
 *  intrinsic values at the last forward. */
export function settleEarly(parts: Parts, expiry: Expiry): void {
  const { key, record, series } = expiry;
  const marking = markingOf(parts, key, record);
  for (const each of record.forward === 0 ? [] : series.filter(({ isCovered }) => isCovered)) {
    parts.store.editContract(each);
    each.price = each.newPrice(marking, { isFinal: true });
    each.watched = each.price;
  }
  putExpiry(parts, expiry, { ...record, status: "settling" });
}

/** Stores an expiry's record. It edits every series, so that a rollback has them read the record again. */
function putExpiry({ context, store }: Parts, { key, record: before, series }: Expiry, record: ExpiryRecord): void {
  context.tables.surfaces.put(key, record);
  for (const each of series) {
    store.editContract(each);
    each.followStatus(record.status);
  }
  // A settling series needs no margin, so its holders are valued again although no price has changed (X41).
  if (record.status === "settling") store.watch.notePrices();
  if (record.status !== before.status) context.emit.expiryChanged({ ...key, status: record.status, forward: record.forward });
}

/** The record at the perpetual's new price. Undefined: the marks stay. */
function nextRecord(parts: Parts, expiry: Expiry, { contract, price }: NewPrice): ExpiryRecord | undefined {
  const { key, record } = expiry;
  const { timeMs } = parts.context.block;
  const { feed, tick, tickValue } = contract.listing;
  const index = price.mark;
  const isOver = timeMs >= key.expiryMs;
  const surface = isOver ? undefined : medianSurface(parts, { feed, expiryMs: key.expiryMs });
  const ticks = surface === undefined ? 0 : Math.floor((surface.forward + Math.floor(tick / 2)) / tick);
  const isValid = surface !== undefined && 2 * ticks >= index && ticks <= 2 * index;
  const next = isValid ? stepTowards(parts, expiry, { ...surface, forward: ticks }, index) : undefined;
  const reported = next ? { reportedForward: next.forward, reportedIndex: index, volatilities: encodeWords(next.volatilities) } : record;
  if (reported.reportedIndex === 0) return undefined;
  // Without a valid surface the forward follows the index, or a hedge with the perpetual would seem to gain or lose.
  const expected = isOver ? index : mulDivFloor(reported.reportedForward, index, reported.reportedIndex);
  const { sum, sampled, missing } = samplesOf(parts, { key, record }, index);
  const seconds = sampled + missing;
  const forward = Math.max(1, Number((2n * (BigInt(sum) + BigInt(missing) * BigInt(expected)) + BigInt(seconds)) / BigInt(2 * seconds)));
  if (forward >= MARK_MAX || forward * tickValue >= LOT_VALUE_MAX) return undefined;
  const status = missing === 0 ? "settling" : next?.isNear ? "live" : "stale";
  return { ...record, ...reported, status, forward, markedMs: timeMs, sum, sampled };
}

/** X95: adds this second's index to the samples of the settlement price, and returns the seconds that are still missing. */
function samplesOf(
  parts: Parts,
  { key, record }: Omit<Expiry, "series">,
  index: number,
): { readonly sum: number; readonly sampled: number; readonly missing: number } {
  const { windowSeconds } = parts.context.parameters;
  const { timeMs } = parts.context.block;
  const second = Math.floor(timeMs / 1_000);
  const last = key.expiryMs / 1_000;
  const needed = sampledSecondsMinOf(parts);
  const from = Math.max(Math.floor(record.markedMs / 1_000), last - windowSeconds, second - SAMPLE_SECONDS_MAX);
  const inWindow = Math.max(0, Math.min(second, last) - from);
  const late = Math.max(0, Math.min(second - Math.max(from, last), needed - record.sampled - inWindow));
  const sampled = record.sampled + inWindow + late;
  return { sum: record.sum + (inWindow + late) * index, sampled, missing: missingSecondsOf(parts, key, { markedMs: timeMs, sampled }) };
}

/** X96: no forward rises while that would take the open interest of its asset out of range. */
function withinRange(parts: Parts, moves: readonly Move[]): Move[] {
  const exposures = new Map<Pool, number>();
  const add = ({ pool }: Series, grains: number): unknown => exposures.set(pool, (exposures.get(pool) ?? 0) + grains);
  for (const series of allSeries(parts)) add(series, series.longs * series.notional);
  for (const { expiry, record } of moves) {
    for (const series of expiry.series) add(series, series.longs * Math.max(0, series.notionalAt(record.forward) - series.notional));
  }
  const isInRange = ({ series }: Expiry): boolean => (exposures.get((series[0] as Series).pool) as number) <= EXPOSURE_MAX;
  return moves.filter(({ expiry, record }) => record.forward <= expiry.record.forward || isInRange(expiry));
}
