/** Load, its forecast, and the prices that follow it. All of it is one node's word. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../client/dashboard/look/table.tsx";
import { Chart } from "../../../client/dashboard/overview/chart.tsx";
import { numberText } from "../../../client/dashboard/words.ts";
import { type ForecastResponse, type ForecastSeries, forecastRoute, WINDOW_STEPS } from "../../../types/fees/forecast.ts";
import { FEE_DIMENSIONS } from "../../../types/fees/prices.ts";
import { type FeeQuote, feesRoute } from "../../../types/fees/routes.ts";

const EVERY_MS = 1_000;
const NAMES: Readonly<Record<ForecastSeries, string>> = {
  transaction: "Transactions",
  gas: "Gas",
  sealed: "Sealed transactions",
  blob: "KiB of blobs",
  urgent: "Urgent transactions",
};
const COLUMNS = { use: "Use per second", targets: "Target", floors: "Floor", prices: "Price", advised: "Advised" } as const;

const rateText = (rate: number): string => numberText(rate < 10 ? Math.round(10 * rate) / 10 : Math.round(rate));

export function Page({ node }: PageProps) {
  const [series, choose] = useState("transaction");
  const quote = useResponse(`${node}${feesRoute.path}`, feesRoute.response.read, EVERY_MS);
  const forecast = useResponse(`${node}${forecastRoute.path}?series=${series}`, forecastRoute.response.read, EVERY_MS);
  if (quote === undefined || quote === null) return <Nothing answer={quote === null ? null : undefined} what="fees module" />;
  return (
    <>
      <section class="panel">
        <h1>Fees</h1>
        <p>A price rises while use is above its target. Prices are for one unit of use, in the smallest unit of the fee asset.</p>
        <Prices quote={quote} />
      </section>
      <section class="panel">
        <h2>Forecast</h2>
        <label>
          Series{" "}
          <select value={series} onChange={(event) => choose(event.currentTarget.value)}>
            {Object.entries(NAMES).map(([value, name]) => (
              <option key={value} value={value}>
                {name}
              </option>
            ))}
          </select>
        </label>
        <p role="status">{forecast ? gateText(forecast) : "Loading…"}</p>
      </section>
      {forecast && <Charts forecast={forecast} />}
    </>
  );
}

function gateText({ near: { isOn, errorRatio, mean, upperBound }, stepMs }: ForecastResponse): string {
  const error = errorRatio === null ? "" : ` Its recent error is ${errorRatio.toFixed(2)} times that of the last value.`;
  if (!isOn) return `Off: the node uses the model only after it has beaten the last value for a while.${error}`;
  const seconds = (WINDOW_STEPS.near * stepMs) / 1_000;
  return `On: ${rateText(mean)} a second in the next ${seconds} s, and 9 times in 10 at most ${rateText(upperBound)}.${error}`;
}

const Prices = ({ quote }: { readonly quote: FeeQuote }) => (
  <Table
    heads={["Dimension", ...Object.values(COLUMNS)]}
    rows={FEE_DIMENSIONS.map((dimension) => [
      NAMES[dimension],
      ...(Object.keys(COLUMNS) as (keyof typeof COLUMNS)[]).map((column) =>
        column === "targets" && quote.targets[dimension] === 0 ? "none" : numberText(quote[column][dimension]),
      ),
    ])}
  />
);

function Charts({ forecast: { history, series } }: { readonly forecast: ForecastResponse }) {
  const time = history.map(({ timeMs }) => timeMs / 1_000);
  const valuesOf = (field: keyof (typeof history)[number]) => history.map((point) => point[field]);
  const load = [
    { name: "load", colour: "accent", values: valuesOf("use"), isArea: true },
    { name: "forecast", colour: "second", values: valuesOf("forecast") },
    { name: "upper bound", colour: "soft", values: valuesOf("upperBound") },
  ];
  const price = [{ name: "price", colour: "accent", values: valuesOf("price") }];
  return (
    <div class="charts">
      <Chart title={`${NAMES[series]} per second`} time={time} lines={load} bands={[]} format={rateText} />
      <Chart title="Price" time={time} lines={price} bands={[]} format={numberText} />
    </div>
  );
}
