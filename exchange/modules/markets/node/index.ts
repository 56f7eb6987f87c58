/** The markets in a node: their history, routes, event stream topics, and the comparison of their configuration between validators (X8). */

import { RECEIPT_FILES } from "../../../../node/history/receipts/part.ts";
import type { NodeModule } from "../../../../node/modules/interface.ts";
import { MARKETS_SWITCH } from "../../../../node/modules/markets_switch.ts";
import { failureResponse } from "../../../../node/rpc/http/errors.ts";
import { Height } from "../../../../types/ids.ts";
import { parameter } from "../../../../types/rpc/route.ts";
import { MARKET_EVENT_TYPES, type MarketEvent } from "../../../types/markets/market_event.ts";
import { marketParameter } from "../../../types/markets/routes.ts";
import { eventJson, ownersOf } from "./event_json.ts";
import { historyRoutes } from "./history_routes.ts";
import { proofRoutes } from "./proof_routes.ts";
import { marketRoutes, NO_HISTORY } from "./routes.ts";
import { type MarketsService, startMarkets } from "./service.ts";

export const node: NodeModule<MarketsService> = {
  ...MARKETS_SWITCH,
  ...RECEIPT_FILES,
  start: startMarkets,
  fileKinds: ["markets", "orders", "trading"],
  routes: (view) => [...marketRoutes(view), ...historyRoutes(view), ...proofRoutes(view)],
  addMetrics(kinds, view) {
    const { gauge } = kinds;
    const fromHeight = () => {
      const plan = view.service?.plan;
      return plan && [[{ parameters: plan.parametersHash }, plan.fromHeight] as const];
    };
    gauge("markets_from_height", "Activation height of the markets, with their parameter hash; equal on all nodes.", fromHeight, [
      "parameters",
    ]);
    MARKETS_SWITCH.addMetrics(kinds, view);
    const halted = () => {
      const { reader, timeMs = 0 } = view.service?.current ?? {};
      return reader?.markets().filter(({ market }) => reader.conditions({ market, timeMs })?.isHalted === true).length ?? 0;
    };
    gauge("markets_halted", "Markets that a failed check has made cancel-only, until the venue reopens them.", halted);
  },
  orderEvents: (service) => service?.current?.byOwner,
  topics: {
    types: ["fill", "rested", "gone", "market", "depth"],
    filters: { market: parameter(marketParameter, { isOptional: true }) },
    firstHeight(service, types) {
      const { streamed: history, depth } = service?.current ?? {};
      const needsHistory = types.some((type) => type in MARKET_EVENT_TYPES);
      if (depth === undefined || (needsHistory && history === undefined)) return failureResponse(NO_HISTORY);
      return Height.of(Math.max(needsHistory ? (history?.first ?? 0) : 0, types.includes("depth") ? depth.first : 0));
    },
    eventsAt(service, height, type: MarketEvent["type"] | "depth") {
      if (type === "depth")
        return service?.current?.depth.at(height).map((fields) => ({ index: fields.index, fields, accounts: [] })) ?? [];
      const events = service?.current?.streamed?.eventsAt(height, type) ?? [];
      return events.map((event) => ({ index: event.index, fields: eventJson(event), accounts: ownersOf(event) }));
    },
  },
};
