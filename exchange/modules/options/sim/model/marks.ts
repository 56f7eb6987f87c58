/** Surfaces, forwards and marks in the model (X33, X94 to X96), and the settlement of series. */

import { GONE_REASONS } from "../../../../types/markets/market_event.ts";
import { abs, lotNotionalOf, max, min, positionOf, sum } from "../../../margin/sim/model/amounts.ts";
import { passToFund } from "../../../margin/sim/model/changes.ts";
import { hasOrdersIn } from "../../../margin/sim/model/marks.ts";
import type { Contract, Prices, SeriesRules } from "../../../margin/sim/model/store.ts";
import { ln, price, sqrt } from "../../wire/black.ts";
import { type Expiry, intrinsicOf, type Model, type Report, seriesOf, termsOf } from "./store.ts";
import { endRound } from "./vaults.ts";

const EIGHTHS = [1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 14, 16, 20, 24, 32, 48];
const POINTS = [0, ...EIGHTHS.flatMap((eighths) => [-eighths / 8, eighths / 8])].sort((a, b) => a - b);

export function planMoves(model: Model, perpetuals: ReadonlyMap<Contract, Prices>): ReturnType<SeriesRules["planMoves"]> {
  const { store } = model.margin;
  const wanted = model.own.expiries.flatMap((expiry) => {
    const index = perpetuals.get(expiry.perpetual)?.mark;
    const next = index === undefined || expiry.status === "settling" ? undefined : nextOf(model, expiry, index);
    return next === undefined ? [] : [{ expiry, next }];
  });
  const exposureOf = (series: Contract): bigint => {
    const forward = wanted.find(({ expiry }) => seriesOf(model, expiry).includes(series))?.next.forward ?? 0n;
    return series.longs * max(lotNotionalOf(series), min(forward, termsOf(series).ceiling ?? forward) * series.tickValue);
  };
  const allowed = wanted.filter(({ expiry, next }) => {
    const ofAsset = store.series.filter(({ pool }) => pool === expiry.perpetual.pool);
    return next.forward <= expiry.forward || sum(ofAsset, exposureOf) <= 3n * 2n ** 48n;
  });
  const moves = new Map(
    allowed.flatMap(({ next }) => seriesOf(model, next).map((series) => [series, pricesOf(model, series, next)] as const)),
  );
  return {
    moves,
    commit() {
      for (const [series, prices] of moves) store.set(series, prices);
      for (const { expiry, next } of allowed) update(model, expiry, next);
    },
  };
}

export function endSecond(model: Model): void {
  const { timeMs } = model.context.block;
  for (const expiry of model.own.expiries) {
    if (expiry.status === "settling" || expiry.markedMs === timeMs) continue;
    const isVoid = expiry.forward === 0n && timeMs >= expiry.expiryMs;
    if (isVoid) model.reach("X95 settling without a mark");
    update(model, expiry, { status: isVoid ? "settling" : expiry.perpetual.status === "grace" ? "grace" : "stale" });
  }
}

export function update(model: Model, expiry: Expiry, changes: Partial<Expiry>): void {
  const { store } = model.margin;
  const before = expiry.status;
  store.set(expiry, changes);
  const { status, perpetual, expiryMs, forward } = expiry;
  for (const series of seriesOf(model, expiry))
    store.set(series, { status: series.mark === 0n && status !== "settling" ? "stale" : status });
  if (status !== before) model.context.emit.expiryChanged({ perpetual: perpetual.market, expiryMs, status, forward: Number(forward) });
}

export function settleDue(model: Model): void {
  const { margin, limits } = model;
  const { segregation } = margin.store;
  for (const expiry of segregation !== undefined && model.context.block.timeMs >= segregation.lastDayMs ? model.own.expiries : []) {
    if (expiry.ceiling !== undefined || expiry.status === "settling" || expiry.perpetual.status !== "live") continue;
    model.reach("X446 settled on the last day");
    update(model, expiry, { status: "settling" });
  }
  const due = margin.store.series.filter(({ status }) => status === "settling");
  for (const { market } of due) margin.context.markets.endMarketOrders(market, GONE_REASONS.marketClosed);
  let budget = limits.settledMax;
  for (const series of [...Map.groupBy(due, (each) => termsOf(each).perpetual).values()].flat()) {
    for (const account of margin.store.traders.filter((each) => positionOf(each, series).size !== 0n)) {
      if (budget-- === 0) return model.reach("X95 settling goes on");
      passToFund(margin, account, series, { why: "settled" });
      if (account.isVault && account.positions.every(({ size }) => size === 0n)) endRound(model, account);
    }
    if (budget-- === 0) return;
    if (!hasOrdersIn(margin, series)) remove(model, series);
  }
}

export const isListed = ({ own }: Model, { feed, expiryMs }: Pick<Report, "feed" | "expiryMs">): boolean =>
  own.expiries.some((each) => each.perpetual.listing.feed === feed && each.expiryMs === expiryMs);

function remove(model: Model, series: Contract): void {
  const { margin, own, context } = model;
  const { store } = margin;
  const { perpetual, expiryMs, kind, strike } = termsOf(series);
  const { market, mark } = series;
  margin.context.markets.closeContract(market);
  store.set(store, { series: store.series.filter((each) => each !== series) });
  context.emit.seriesSettled({ market, perpetual: perpetual.market, expiryMs, kind, strike: Number(strike), mark: Number(mark) });
  store.set(own, { expiries: own.expiries.filter((expiry) => seriesOf(model, expiry).length > 0) });
  store.set(own, { reports: own.reports.filter((report) => isListed(model, report)) });
}

/** The expiry at a new mark of its perpetual. Undefined: its marks stay. */
function nextOf(model: Model, expiry: Expiry, index: bigint): Expiry | undefined {
  const { timeMs } = model.context.block;
  const isOver = timeMs >= expiry.expiryMs;
  const median = isOver ? undefined : surfaceOf(model, expiry, index);
  const surface = median && {
    ...median,
    reportedForward: acceptedForwardOf(model, expiry, median),
    volatilities: acceptedVolatilitiesOf(model, expiry, median.volatilities),
  };
  const gap = (median?.reportedForward ?? 0n) - (surface?.reportedForward ?? 0n);
  const { reportedForward, reportedIndex } = surface ?? expiry;
  if (reportedIndex === 0n) return undefined;
  if (surface === undefined && !isOver) model.reach("X94 forward follows the index");
  const { sum: total, sampled, missing } = sample(model, expiry, index);
  const expected = isOver ? index : (reportedForward * index) / reportedIndex;
  const seconds = BigInt(sampled + missing);
  const forward = max(1n, (2n * (total + BigInt(missing) * expected) + seconds) / (2n * seconds));
  if (forward >= 2n ** 29n || forward * expiry.perpetual.tickValue >= 2n ** 40n) return undefined;
  const markOf = (series: Contract, at: typeof median): bigint =>
    pricesOf(model, series, { ...expiry, ...at, forward: reportedForward, markedMs: timeMs }).mark;
  const isFar = (series: Contract): boolean => abs(markOf(series, median) - markOf(series, surface)) > (reportedForward + 199n) / 200n;
  const isStale = surface === undefined || abs(gap) > (reportedForward + 49n) / 50n || seriesOf(model, expiry).some(isFar);
  const status = missing === 0 ? "settling" : isStale ? "stale" : "live";
  return { ...expiry, ...surface, status, forward, markedMs: timeMs, sum: total, sampled };
}

/** X94: the basis changes by at most a 2,000th of the forward. */
function acceptedForwardOf({ context }: Model, last: Expiry, median: Pick<Expiry, "reportedForward" | "reportedIndex">): bigint {
  if (!context.changes.gradualBasis) return median.reportedForward;
  const carried =
    last.reportedIndex === 0n ? median.reportedIndex : max(1n, (last.reportedForward * median.reportedIndex) / last.reportedIndex);
  const step = last.reportedIndex === 0n ? (carried + 49n) / 50n : (carried + 1_999n) / 2_000n;
  return median.reportedForward > carried + step ? carried + step : max(median.reportedForward, carried - step);
}

/** X94: volatility · √years changes by at most an 800th. */
function acceptedVolatilitiesOf({ context }: Model, last: Expiry, medians: number[]): number[] {
  if (!context.changes.gradualVolatilities || last.reportedIndex === 0n) return medians;
  const step = Math.floor(1_250 / sqrt(Math.ceil((last.expiryMs - context.block.timeMs) / 1_000) / 31_536_000));
  return last.volatilities.map((ppm, at) => {
    const change = (medians[at] as number) - ppm;
    return ppm + Math.sign(change) * Math.min(step, Math.abs(change));
  });
}

/** X95: goes through the seconds for which this index counts. */
function sample(model: Model, expiry: Expiry, index: bigint): Pick<Expiry, "sum" | "sampled"> & { readonly missing: number } {
  const { block, parameters } = model.context;
  const now = Math.floor(block.timeMs / 1_000);
  const last = expiry.expiryMs / 1_000;
  const needed = Math.ceil(parameters.windowSeconds / 3);
  let { sum: total, sampled } = expiry;
  for (let second = now - 4; second <= now; second++) {
    if (1_000 * second <= expiry.markedMs || second <= last - parameters.windowSeconds || (second > last && sampled >= needed)) continue;
    model.reach(second > last ? "X95 sampled after the expiry" : "X95 sampled in the window");
    total = total + index;
    sampled = sampled + 1;
  }
  return { sum: total, sampled, missing: Math.max(0, last - now, needed - sampled) };
}

function surfaceOf(model: Model, { perpetual, expiryMs }: Expiry, index: bigint) {
  const { oracles, block } = model.context;
  const { feed, tick } = perpetual.listing;
  const reporters = oracles.reportersOf(feed);
  const counting = model.own.reports.filter(
    (each) => each.feed === feed && each.expiryMs === expiryMs && reporters.includes(each.reporter) && block.timeMs - each.timeMs <= 5_000,
  );
  if (3 * counting.length <= 2 * reporters.length) return undefined;
  const medianOf = (numberOf: (report: Report) => number): number =>
    counting.map(numberOf).sort((left, right) => left - right)[Math.ceil(counting.length / 2) - 1] as number;
  const reportedForward = (BigInt(medianOf(({ forward }) => forward)) + BigInt(tick) / 2n) / BigInt(tick);
  if (2n * reportedForward < index || reportedForward > 2n * index) return void model.reach("X94 forward out of bounds");
  return {
    reportedForward,
    reportedIndex: index,
    volatilities: POINTS.map((_, at) => medianOf((each) => each.volatilities[at] as number)),
  };
}

export function pricesOf(model: Model, series: Contract, { forward, volatilities, expiryMs, markedMs, status, sampled }: Expiry): Prices {
  const { context } = model;
  const { kind, strike, ceiling } = termsOf(series);
  const left = Math.max(0, expiryMs / 1_000 - Math.floor(markedMs / 1_000));
  const years = left / 31_536_000;
  const missing = Math.max(left, Math.ceil(context.parameters.windowSeconds / 3) - sampled);
  const option = { forward: Number(forward), strike: Number(strike), years };
  const volatilityPpm = kind === "future" ? 0 : volatilityAt(volatilities, option);
  const marking = {
    volatilities,
    forward: min(forward, ceiling ?? forward),
    volatilityPpm,
    years,
    moving: (1_000_000n * BigInt(missing)) / BigInt(missing + sampled),
  };
  if (marking.forward < forward) model.reach("X444 forward above the ceiling");
  if (status === "settling") return { mark: intrinsicOf(series, forward), fundingSum: 0n, marking };
  const whole = kind === "future" ? option.forward : price({ kind, ...option, volatility: volatilityPpm / 1e6 });
  if (ceiling === undefined || kind === "put") return { mark: max(1n, BigInt(Math.floor(whole + 0.5))), fundingSum: 0n, marking };
  const highest = { ...option, strike: Number(ceiling) };
  const capped = whole - price({ kind: "call", ...highest, volatility: volatilityAt(volatilities, highest) / 1e6 });
  return { mark: min(max(1n, BigInt(Math.floor(capped + 0.5))), ceiling - strike), fundingSum: 0n, marking };
}

export function volatilityAt(
  volatilities: readonly number[],
  { forward, strike, years }: Record<"forward" | "strike" | "years", number>,
): number {
  const at = (point: number): number => volatilities[POINTS.indexOf(point)] as number;
  const x = years === 0 ? 0 : ln(strike / forward) / ((at(0) / 1e6) * sqrt(years));
  const from = POINTS.findLast((point) => point <= x);
  const to = POINTS.find((point) => point > x);
  if (from === undefined || to === undefined) return at(x < 0 ? -6 : 6);
  return Math.floor(at(from) + ((at(to) - at(from)) * (x - from)) / (to - from) + 0.5);
}
