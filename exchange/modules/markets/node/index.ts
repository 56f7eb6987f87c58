/** The markets in a node: their history, routes, event stream topics, and the comparison of their configuration between validators (X8). */

import type { ModuleView, NodeModule } from "../../../../node/modules/interface.ts";
import { failureResponse } from "../../../../node/rpc/http/errors.ts";
import { Height } from "../../../../types/ids.ts";
import { parameter } from "../../../../types/rpc/route.ts";
import { MARKET_EVENT_TYPES, type MarketEvent } from "../../../types/markets/market_event.ts";
import { decodeMarketsPlan, encodeMarketsPlan, MARKETS_PLAN_BYTES } from "../../../types/markets/markets_plan.ts";
import { marketParameter } from "../../../types/markets/routes.ts";
import { eventJson, ownersOf } from "./event_json.ts";
import { MARKETS_FILE, MARKETS_INDEXES, MARKETS_REWINDING } from "./event_store.ts";
import { historyRoutes } from "./history_routes.ts";
import { otherPlansOf } from "./other_plans.ts";
import { proofRoutes } from "./proof_routes.ts";
import { marketRoutes, NO_HISTORY } from "./routes.ts";
import { type MarketsService, startMarkets } from "./service.ts";

const othersOf = ({ core, service }: ModuleView<MarketsService>) =>
  otherPlansOf({ marketsPlan: service?.configuredPlan, peers: core.peers, replica: core.replica });

export const node: NodeModule<MarketsService> = {
  start: startMarkets,
  fileKinds: ["markets", "orders", "trading"],
  databases: [MARKETS_FILE],
  recorded: { isDue: ({ hasReceiptHistory }) => hasReceiptHistory, rewinding: MARKETS_REWINDING, indexes: Object.values(MARKETS_INDEXES) },
  routes: (view) => [...marketRoutes(view), ...historyRoutes(view), ...proofRoutes(view)],
  status: { read: (view) => ({ markets: view.service?.plan ?? null, otherMarkets: othersOf(view) }) },
  addMetrics({ gauge }, view) {
    const fromHeight = () => {
      const plan = view.service?.plan;
      return plan && [[{ parameters: plan.parametersHash }, plan.fromHeight] as const];
    };
    gauge("markets_from_height", "Activation height of the markets, with their parameter hash; equal on all nodes.", fromHeight, [
      "parameters",
    ]);
    const others = () => othersOf(view).map(({ validator }) => [{ validator: String(validator) }, 1] as const);
    gauge("other_markets", "1 for each validator that is configured with other markets.", others, ["validator"]);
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
  inquiry: (service) => ({
    protocol: "/sealstone/markets/1",
    responseBytes: MARKETS_PLAN_BYTES,
    response: encodeMarketsPlan(service?.configuredPlan),
    read: decodeMarketsPlan,
  }),
};
