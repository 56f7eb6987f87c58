/** The fees in a node: `GET /v1/fees`, the forecast and the metrics. A chain with fixed fees has the route too. */

import type { ModuleView, NodeModule } from "../../../node/modules/interface.ts";
import { absent, failureResponse } from "../../../node/rpc/http/errors.ts";
import { serve } from "../../../node/rpc/http/serve.ts";
import { FEE_DIMENSIONS, type PerDimension, perDimension } from "../../../types/fees/prices.ts";
import { feesRoute, fixedQuoteOf, gasFieldsOf } from "../../../types/fees/routes.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import { serveForecast } from "./forecast_route.ts";
import { type FeesService, startFees } from "./service.ts";

const NO_FEES = absent("ledger", "this chain's application has no fees", "ask a chain that runs the ledger");

export const node: NodeModule<FeesService> = {
  start: startFees,
  routes: (view) => [
    serve(feesRoute, () => (view.core.declared === undefined ? failureResponse(NO_FEES) : responseOf(view))),
    serveForecast(() => view.service?.tariff && view.service.forecast),
  ],
  feeQuote: responseOf,
  status: {
    read: ({ core, service }) => ((service?.tariff ?? core.declared?.gasSchedule) === undefined ? {} : { hasDynamicFees: true }),
  },
  addMetrics({ gauge, counter }, view) {
    const byDimension = (read: (service: FeesService) => PerDimension | undefined) => () => {
      const values = view.service?.tariff && read(view.service);
      return values && FEE_DIMENSIONS.map((dimension) => [{ dimension }, values[dimension]] as const);
    };
    const labels = ["dimension"];
    const [prices, floors, targets] = [
      byDimension(({ tariff }) => tariff?.prices),
      byDimension(({ tariff }) => tariff?.floors),
      byDimension(({ tariff }) => tariff?.targets),
    ];
    const use = byDimension(({ totalUse }) => totalUse);
    gauge("fee_price", "The price of one unit in the next block, in the smallest unit of the fee asset.", prices, labels);
    gauge("fee_floor", "The lowest price of one unit.", floors, labels);
    gauge("fee_target", "The use per second above which a price rises; 0 if it never does.", targets, labels);
    counter("fee_use", "Units that transactions have used, each in the part of the prices that it paid.", use, labels);
  },
};

function responseOf({ core, service }: ModuleView<FeesService>): ResponseOf<typeof feesRoute> {
  const height = core.replica.executedHeight;
  const tariff = service?.tariff;
  // The service runs only while the module is active, and gas is declared without it too.
  const schedule = core.declared?.gasSchedule;
  const gas = schedule && gasFieldsOf(schedule);
  // GW1: released SDKs follow a quote's weights only if it is dynamic.
  if (service === undefined || tariff === undefined)
    return { ...fixedQuoteOf(core.genesis.parameters, height), ...(gas && { ...gas, isFixed: true }) };
  const { floors, targets, prices, lowest, excess, weights } = tariff;
  const use = perDimension((dimension) => Math.round(service.recentUse[dimension]));
  const [advised, advisedSealed] = [service.advise(tariff, "open"), service.advise(tariff, "sealed")];
  return { height, isDynamic: true, floors, targets, prices, lowest, excess, use, advised, advisedSealed, weights, ...gas };
}
