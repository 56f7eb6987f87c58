/** A series as margin's store holds it, its record, and its mark (X31, X33, X34). All that memory has beyond the records follows from them. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { Changes } from "../../../../types/revisions.ts";
import { Contract, PPM, type Price, type SeriesRules, STATUS, wordsOf } from "../../margin/state/service.ts";
import { options } from "../api.ts";
import { OPTION_WEIGHT_DIVISOR } from "../limits.ts";
import { price as blackPrice } from "../wire/black.ts";
import { lotPayoffOf } from "../wire/cover.ts";
import { decodeWords, EXPIRIES_MAX } from "../wire/series.ts";
import { volatilityPpmAt, yearsUntil } from "../wire/surface.ts";
import type { ExpiryKey, ExpiryRecord, Parts } from "./context.ts";

const WORD = wordsOf(options.tables.series.value);

type Terms = Pick<ValuesOf<typeof options.tables.series.value>, "expiryMs" | "kind" | "strike"> & { readonly ceiling?: number };

/** What one lot of an option loses with this move: in each scenario, and on the curve of X150 once that is needed. */
export interface Scenarios {
  readonly movePpm: number;
  readonly losses: Float64Array;
  /** ln(forward / strike) in each scenario. */
  readonly logRatios: readonly number[];
  bought: readonly number[] | undefined;
  sold: readonly number[] | undefined;
}

/** A mark with what it was computed from. */
export interface SeriesPrice extends Price {
  readonly forward: number;
  readonly volatilities: readonly number[];
  readonly volatilityPpm: number;
  readonly years: number;
  readonly movingPpm: number;
  /** X40: what one lot loses in each scenario with this move. Computed when it is first needed. */
  scenarios: Scenarios | undefined;
}

/** What the marks of one expiry are computed from. */
export interface Marking {
  readonly forward: number;
  readonly volatilities: readonly number[];
  readonly years: number;
  /** X103: the share of the forward that the mean index has not fixed yet. */
  readonly movingPpm: number;
}

export interface Expiry {
  readonly key: ExpiryKey;
  readonly record: ExpiryRecord;
  /** By market. There is at least one. */
  readonly series: readonly Series[];
}

export class Series extends Contract {
  declare price: SeriesPrice;
  declare watched: SeriesPrice;
  readonly expiryMs: number;
  readonly kind: Terms["kind"];
  readonly strike: number;
  /** X443: the highest settlement price. Infinity under portfolio margin. */
  readonly ceiling: number;
  readonly changes: Changes;

  constructor(market: number, { perpetual, rules, changes }: Pick<Series, "perpetual" | "rules" | "changes">, terms: Terms) {
    super({ market, pool: perpetual.pool, fundSlot: perpetual.fundSlot, listing: perpetual.listing });
    this.perpetual = perpetual;
    this.rules = rules;
    this.changes = changes;
    this.ceiling = terms.ceiling ?? Number.POSITIVE_INFINITY;
    this.isCovered = terms.ceiling !== undefined;
    this.isShared = changes.oneOpenInterest && !this.isCovered;
    this.isOption = terms.kind !== "future";
    this.expiryMs = terms.expiryMs;
    this.kind = terms.kind;
    this.strike = terms.strike;
  }

  /** X444: fees (X97), bands and the settlement follow the forward only up to the ceiling. */
  override get forward(): number {
    return Math.min(this.price.forward, this.ceiling);
  }

  override get notional(): number {
    return this.notionalAt(this.price.forward);
  }

  override get weight(): number {
    const { lotValue, forward } = this.price;
    if (!this.isOption) return lotValue;
    return Math.max(Math.ceil(this.notional / OPTION_WEIGHT_DIVISOR), Math.min(lotValue, forward * this.listing.tickValue));
  }

  override isMarkedByIndex(timeMs: number): boolean {
    const followsIndex = this.status === STATUS.stale && this.perpetual.status === STATUS.live && this.price.mark !== 0;
    return followsIndex && (this.hasStaleVolatility(timeMs) ? this.changes.staleOptionsLiquidate : this.changes.staleSeriesLiquidate);
  }

  override hasStaleVolatility(timeMs: number): boolean {
    return this.status === STATUS.stale && this.isOption && timeMs < this.expiryMs;
  }

  /** X96: no mark exceeds the ceiling, or without one the greater of forward and strike. */
  notionalAt(forward: number): number {
    return (this.isCovered ? this.ceiling : Math.max(forward, this.strike)) * this.listing.tickValue;
  }

  intrinsicAt(forward: number): number {
    return lotPayoffOf(this, Math.min(forward, this.ceiling));
  }

  /** Until it is final an option is worth a tick at least, since a market without a reference has no band. */
  newPrice(marking: Marking, { isFinal }: { readonly isFinal: boolean }): SeriesPrice {
    const { kind, strike, ceiling } = this;
    const { forward, years } = marking;
    const volatilityPpm = this.#volatilityPpmOf(marking);
    if (isFinal) return this.#priceOf(this.intrinsicAt(forward), marking, volatilityPpm);
    const whole = kind === "future" ? forward : blackPrice({ kind, forward, strike, volatility: volatilityPpm / PPM, years });
    const mark = Math.floor(whole - this.#valueAboveCeilingOf(marking) + 0.5);
    // Two volatilities can contradict each other, and price a series above all that it can pay.
    const markMax = kind === "put" ? strike : ceiling - strike;
    return this.#priceOf(Math.max(1, Math.min(mark, markMax)), marking, volatilityPpm);
  }

  /** 0 without a ceiling or a forward. */
  ceilingVolatilityPpmOf({ forward, volatilities, years }: Marking): number {
    return this.isCovered && forward !== 0 ? volatilityPpmAt(volatilities, { forward, strike: this.ceiling, years }) : 0;
  }

  storedPrice(mark: number, marking: Marking): SeriesPrice {
    return this.#priceOf(mark, marking, this.#volatilityPpmOf(marking));
  }

  /** A series that was listed after its expiry was last marked has no mark yet. */
  followStatus(status: ExpiryRecord["status"]): void {
    this.status = this.price.mark === 0 && status !== "settling" ? STATUS.stale : STATUS[status];
  }

  /** X444: a call or a future pays nothing above the ceiling, so it is worth a call at the ceiling less. */
  #valueAboveCeilingOf(marking: Marking): number {
    if (!this.isCovered || this.kind === "put") return 0;
    const { forward, years } = marking;
    return blackPrice({ kind: "call", forward, strike: this.ceiling, volatility: this.ceilingVolatilityPpmOf(marking) / PPM, years });
  }

  #volatilityPpmOf({ forward, volatilities, years }: Marking): number {
    return this.isOption && forward !== 0 ? volatilityPpmAt(volatilities, { forward, strike: this.strike, years }) : 0;
  }

  #priceOf(mark: number, { forward, volatilities, years, movingPpm }: Marking, volatilityPpm: number): SeriesPrice {
    const lotValue = mark * this.listing.tickValue;
    return { mark, lotValue, whole: 0, fraction: 0, forward, volatilities, volatilityPpm, years, movingPpm, scenarios: undefined };
  }
}

export const allSeries = ({ store }: Pick<Parts, "store">): readonly Series[] => store.series.all as readonly Series[];

/** X96: the open interest in all series of one asset, in scaled base units. */
export function assetNotionalOf(parts: Parts, { pool }: Pick<Contract, "pool">): number {
  let notional = 0;
  for (const series of allSeries(parts)) if (series.longs !== 0 && series.pool === pool) notional += series.longs * series.notional;
  return notional;
}

export const expiryKeyOf = ({ perpetual, expiryMs }: Series): ExpiryKey => ({ perpetual: perpetual.market, expiryMs });

export function markingOf(parts: Parts, key: ExpiryKey, record: ExpiryRecord): Marking {
  const { forward, volatilities, markedMs, sampled } = record;
  const missing = missingSecondsOf(parts, key, record);
  const movingPpm = Math.floor((PPM * missing) / (sampled + missing));
  return { forward, volatilities: decodeWords(volatilities), years: yearsUntil(key.expiryMs, markedMs), movingPpm };
}

/** X95: the seconds that the mean index needs at least. */
export const sampledSecondsMinOf = ({ context }: Parts): number => Math.ceil(context.parameters.windowSeconds / 3);

/** X95: the seconds that the mean index still lacks. */
export function missingSecondsOf(
  parts: Parts,
  { expiryMs }: ExpiryKey,
  { markedMs, sampled }: Pick<ExpiryRecord, "markedMs" | "sampled">,
): number {
  return Math.max(0, expiryMs / 1_000 - Math.floor(markedMs / 1_000), sampledSecondsMinOf(parts) - sampled);
}

/** All expiries, sorted by perpetual and time. */
export function expiriesOf(parts: Parts): Expiry[] {
  const { entries } = parts.context.tables.surfaces.list({ limit: EXPIRIES_MAX });
  const byPerpetual = Map.groupBy(allSeries(parts), ({ perpetual }) => perpetual.market);
  return entries.map(({ key, value }) => {
    const series = (byPerpetual.get(key.perpetual) ?? []).filter(({ expiryMs }) => expiryMs === key.expiryMs);
    return { key, record: value, series };
  });
}

export function readSeries(parts: Parts, rules: SeriesRules, market: number, known: Series | undefined): Series | undefined {
  const { store } = parts;
  const { tables, changes } = parts.context;
  const stored = tables.series.get({ market });
  if (stored === undefined) return undefined;
  const key = { perpetual: stored.perpetual, expiryMs: stored.expiryMs };
  const perpetual = store.contract(stored.perpetual) as Contract;
  const series = known ?? new Series(market, { perpetual, rules, changes }, { ...stored, ...tables.ceilings.get(key) });
  const record = tables.surfaces.get(key) as ExpiryRecord;
  series.entry = tables.series.find(Uint32Array.of(market), 0);
  series.isPending = false;
  series.longs = stored.longs;
  series.shorts = stored.shorts;
  series.price = series.storedPrice(stored.mark, markingOf(parts, key, record));
  series.watched = series.price;
  series.recount();
  series.followStatus(record.status);
  return series;
}

/** Writes only what has changed, since the mark of most series stays from one second to the next. */
export function saveSeries({ context }: Parts, series: Contract): void {
  const table = context.tables.series;
  const { entry, price, longs, shorts } = series;
  series.isPending = false;
  if (table.word(entry, WORD.mark) !== price.mark) table.setWord(entry, WORD.mark, price.mark);
  if (table.word(entry, WORD.longs) !== longs) table.setWord(entry, WORD.longs, longs);
  if (table.word(entry, WORD.shorts) !== shorts) table.setWord(entry, WORD.shorts, shorts);
}
