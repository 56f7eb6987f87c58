/** FE11: counts the paid use of executed blocks in steps of block time, and forecasts each series of counts. */

import { FORECAST_SERIES, type ForecastSeries, HISTORY_STEPS, WINDOW_STEPS } from "../../../types/fees/forecast.ts";
import { type BlockUse, type PerDimension, USE_SCALE } from "../../../types/fees/prices.ts";
import { Forecaster } from "./forecaster.ts";

/** A longer pause of the chain counts as this many empty steps, which bounds the work for one block. */
const GAP_STEPS_MAX = 256;

/** Rates are per second. `forecast` and `upperBound` were given for the window that ends with this step. */
export interface LoadPoint {
  readonly timeMs: number;
  readonly use: number;
  readonly forecast: number | null;
  readonly upperBound: number | null;
  readonly price: number;
}

class SeriesForecast {
  readonly near = new Forecaster(WINDOW_STEPS.near);
  readonly far = new Forecaster(WINDOW_STEPS.far);
  readonly history: LoadPoint[] = [];
  /** The use of the step that has not ended. */
  count = 0;
}

export class LoadForecast {
  readonly stepMs: number;
  readonly series = Object.fromEntries(FORECAST_SERIES.map((name) => [name, new SeriesForecast()])) as Readonly<
    Record<ForecastSeries, SeriesForecast>
  >;
  #step: number | undefined;

  constructor(stepMs: number) {
    this.stepMs = stepMs;
  }

  /** Call once for each executed block. Priority transactions are priced at `floors`. */
  record(timeMs: number, { use, prices, floors }: { readonly use: BlockUse } & Record<"prices" | "floors", PerDimension>): void {
    const step = Math.max(this.#step ?? 0, Math.floor(timeMs / this.stepMs));
    const ended = Math.min(GAP_STEPS_MAX, step - (this.#step ?? step));
    this.#step = step;
    for (const name of FORECAST_SERIES) {
      const series = this.series[name];
      const price = name === "urgent" ? floors.transaction : prices[name];
      for (let left = ended - 1; left >= 0; left--) this.#endStep(series, { timeMs: (step - left) * this.stepMs, price });
      series.count += (name === "urgent" ? use.urgent.transaction : use.paid[name]) / USE_SCALE;
    }
  }

  perSecond(perStep: number): number {
    return (perStep * 1_000) / this.stepMs;
  }

  /** FE9, FE10: the upper bound on use per second, or undefined while the gate is closed. */
  boundOf(name: ForecastSeries): number | undefined {
    const { isOn, upperBound } = this.series[name].near.latest;
    return isOn ? this.perSecond(upperBound) : undefined;
  }

  /** FE11: the priority transactions per second to keep capacity for. */
  get urgentPerSecond(): number {
    return this.boundOf("urgent") ?? this.perSecond(this.series.urgent.near.latest.lastValue);
  }

  #endStep(series: SeriesForecast, point: Pick<LoadPoint, "timeMs" | "price">): void {
    const { near, far, history } = series;
    const use = this.perSecond(near.observe(series.count).lastValue);
    far.observe(series.count);
    series.count = 0;
    const [forecast = null, upperBound = null] = near.due ? [near.due.mean, near.due.upperBound].map((each) => this.perSecond(each)) : [];
    if (history.push({ ...point, use, forecast, upperBound }) > HISTORY_STEPS) history.shift();
  }
}
