/** The RPC route that reports a node's forecast of load (FE8, FE9, FE11). */

import { defineRoute, parameter, type ResponseOf } from "../rpc/route.ts";
import { t } from "../schema/index.ts";

/** The dimensions of FE1, and priority transactions. */
export const FORECAST_SERIES = ["transaction", "gas", "sealed", "blob", "urgent"] as const;
export type ForecastSeries = (typeof FORECAST_SERIES)[number];
export const WINDOW_STEPS = { near: 10, far: 60 } as const;
export const HISTORY_STEPS = 120;

const whole = t.integer();
const window = t
  .object({
    isOn: t.bool.describe("whether the model has lately beaten the last value; only then is it used"),
    errorRatio: t.nullable(t.number).describe("the model's recent mean absolute error over that of the last value"),
    mean: t.number.describe("the model's forecast of use per second"),
    upperBound: t.number.describe("holds about 9 times in 10"),
    lastValue: t.number.describe("use per second in the window just past"),
    score: t
      .object({ count: whole, error: t.number, lastValueError: t.number, covered: whole, on: whole })
      .describe("sums over the forecasts since the node started: absolute errors per step, bounds that held, steps with the gate on"),
  })
  .named("ForecastWindow");
const point = t.object({ timeMs: whole, use: t.number, forecast: t.nullable(t.number), upperBound: t.nullable(t.number), price: whole });

export const forecastRoute = defineRoute({
  method: "GET",
  path: "/v1/forecast",
  summary: "This node's forecast of paid use, and how well it has done",
  parameters: {
    series: parameter(t.literal(...FORECAST_SERIES).describe("a dimension of the fees, or urgent transactions"), {
      default: "transaction",
      error: `series must be one of ${FORECAST_SERIES.join(", ")}`,
    }),
  },
  advice: "for example /v1/forecast?series=gas",
  response: t
    .object({
      series: t.literal(...FORECAST_SERIES),
      stepMs: whole.describe("the block time of one step"),
      near: window.describe("the next 10 steps"),
      far: window.describe("the next 60 steps"),
      history: t.list(point, HISTORY_STEPS).describe("for each step, the use of the 10 that end with it, and what was forecast for them"),
    })
    .named("Forecast"),
  errors: { notFound: "the module `fees` is not active" },
});

export type ForecastResponse = ResponseOf<typeof forecastRoute>;
