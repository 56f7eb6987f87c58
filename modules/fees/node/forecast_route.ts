/** `GET /v1/forecast`. */

import { failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { type ServedRoute, serve } from "../../../node/rpc/http/serve.ts";
import { type ForecastResponse, forecastRoute } from "../../../types/fees/forecast.ts";
import type { Forecaster } from "../forecast/forecaster.ts";
import type { LoadForecast } from "../forecast/load_forecast.ts";

const INACTIVE = notFound("this chain has fixed fees, and its nodes forecast nothing", 'an upgrade plan with the module "fees" starts it');

/** `forecastOf` returns undefined while the module is not active. */
export const serveForecast = (forecastOf: () => LoadForecast | undefined): ServedRoute =>
  serve(forecastRoute, ({ series }) => {
    const forecast = forecastOf();
    if (forecast === undefined) return failureResponse(INACTIVE);
    const { near, far, history } = forecast.series[series];
    return { series, stepMs: forecast.stepMs, near: windowOf(forecast, near), far: windowOf(forecast, far), history };
  });

const windowOf = (forecast: LoadForecast, { latest, errorRatio, score }: Forecaster): ForecastResponse["near"] => ({
  isOn: latest.isOn,
  errorRatio,
  mean: forecast.perSecond(latest.mean),
  upperBound: forecast.perSecond(latest.upperBound),
  lastValue: forecast.perSecond(latest.lastValue),
  score,
});
