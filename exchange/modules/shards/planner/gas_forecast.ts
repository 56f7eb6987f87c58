/** SH21: forecasts the gas of each market, and of the rest of each shard, with the model of FE8. A shard's forecast is the sum of its parts,
 *  so it follows a move at once. It is outside consensus, and keeps nothing on disk. */

import { Forecaster } from "../../../../modules/fees/forecast/forecaster.ts";
import { HISTORY_STEPS, WINDOW_STEPS } from "../../../../types/fees/forecast.ts";

/** The gas of one block. That of a shard includes that of its markets. */
export interface BlockGas {
  readonly shards: readonly number[];
  readonly markets: Iterable<{ readonly market: number; readonly shard: number; readonly gas: number }>;
}

/** Per second: in the last 60 steps, and as expected for the next 60. */
export interface GasRates {
  readonly recent: number;
  readonly forecast: number;
}

/** Further markets count for the rest of their shard. */
export const FORECAST_MARKETS_MAX = 256;
/** A market without gas for this long gives up its forecast. */
const IDLE_STEPS_MAX = 3_600;
/** A longer pause of the chain counts as this many empty steps, which bounds the work for one block. */
const GAP_STEPS_MAX = WINDOW_STEPS.far;

class Series {
  readonly forecaster = new Forecaster(WINDOW_STEPS.far);
  /** The gas of the step that has not ended. */
  gas = 0;
  idleSteps = 0;

  endStep(): void {
    this.forecaster.observe(this.gas);
    this.idleSteps = this.gas === 0 ? this.idleSteps + 1 : 0;
    this.gas = 0;
  }
}

export class GasForecast {
  readonly stepMs: number;
  /** Gas per second by shard, for each of the last steps. */
  readonly history: { readonly timeMs: number; readonly gas: readonly number[] }[] = [];
  readonly #markets = new Map<number, Series>();
  readonly #rests: Series[] = [];
  #stepGas: number[] = [];
  #step: number | undefined;

  constructor(stepMs: number) {
    this.stepMs = stepMs;
  }

  /** Call once for each executed block. */
  record(timeMs: number, { shards, markets }: BlockGas): void {
    const step = Math.max(this.#step ?? 0, Math.floor(timeMs / this.stepMs));
    for (let left = Math.min(GAP_STEPS_MAX, step - (this.#step ?? step)) - 1; left >= 0; left--) this.#endStep((step - left) * this.stepMs);
    this.#step = step;
    const rests = [...shards];
    for (const { market, shard, gas } of markets) {
      if (gas > 0 && !this.#markets.has(market) && this.#markets.size < FORECAST_MARKETS_MAX) this.#markets.set(market, new Series());
      const series = this.#markets.get(market);
      if (series === undefined) continue;
      series.gas += gas;
      rests[shard] = (rests[shard] ?? 0) - gas;
    }
    for (const [shard, gas] of shards.entries()) {
      this.#rests[shard] ??= new Series();
      this.#rests[shard].gas += Math.max(0, rests[shard] ?? 0);
      this.#stepGas[shard] = (this.#stepGas[shard] ?? 0) + gas;
    }
  }

  ofMarket(market: number): GasRates {
    return this.#ratesOf([this.#markets.get(market)]);
  }

  /** `markets` are those that trade on the shard now. */
  ofShard(shard: number, markets: readonly number[]): GasRates {
    return this.#ratesOf([this.#rests[shard], ...markets.map((market) => this.#markets.get(market))]);
  }

  /** FE9: each part's forecast is the last value until its model has beaten that. */
  #ratesOf(parts: readonly (Series | undefined)[]): GasRates {
    const latest = parts.flatMap((part) => part?.forecaster.latest ?? []);
    const recent = latest.reduce((sum, { lastValue }) => sum + lastValue, 0);
    const forecast = latest.reduce((sum, { isOn, mean, lastValue }) => sum + (isOn ? mean : lastValue), 0);
    return { recent: this.#perSecond(recent), forecast: this.#perSecond(forecast) };
  }

  #perSecond(perStep: number): number {
    return (perStep * 1_000) / this.stepMs;
  }

  #endStep(timeMs: number): void {
    for (const series of this.#rests) series.endStep();
    for (const [market, series] of this.#markets) {
      series.endStep();
      if (series.idleSteps >= IDLE_STEPS_MAX) this.#markets.delete(market);
    }
    if (this.history.push({ timeMs, gas: this.#stepGas.map((gas) => this.#perSecond(gas)) }) > HISTORY_STEPS) this.history.shift();
    this.#stepGas = this.#stepGas.map(() => 0);
  }
}
