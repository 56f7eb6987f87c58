/** The RPC as one function from request to response: routes, the bound on requests under way, and the shape of every error. */

import { Hono } from "hono";
import { addMarketProofRoutes } from "../../modules/markets/node/proof_routes.ts";
import { addMarketRoutes } from "../../modules/markets/node/routes.ts";
import { addMemberRoutes } from "../../modules/members/node.ts";
import * as markets from "../../types/markets/routes.ts";
import * as members from "../../types/members/routes.ts";
import { eventsRouteOf } from "../../types/rpc/events.ts";
import { parameter, type Route } from "../../types/rpc/route.ts";
import { EVENT_TYPES } from "../events/source.ts";
import type { NodeCore } from "./core.ts";
import { viewRoutes } from "./diagnostics/why_height.ts";
import { busy, failureResponse, notFound } from "./http/errors.ts";
import { mountRoutes, type ServedRoute } from "./http/serve.ts";
import { builderRoutes } from "./routes/bundles.ts";
import { chainRoutes } from "./routes/chain.ts";
import { addEventRoute, FOLLOWERS_MAX } from "./routes/events.ts";
import { healthRoutes } from "./routes/health.ts";
import { historyRoutes } from "./routes/history.ts";
import { serveMetrics } from "./routes/metrics_route.ts";
import { serveOpenApi } from "./routes/openapi.ts";
import { sealingRoutes } from "./routes/sealing.ts";
import { statusRoutes } from "./routes/status.ts";
import { detailsRoutes } from "./routes/transaction_details.ts";
import { transactionRoutes } from "./routes/transactions.ts";

/** Routes whose handlers do not go through `serve`. */
const MOUNTED_BY_HAND: readonly Route[] = [
  ...Object.values({ ...markets, ...members }).filter((each) => typeof each === "object" && "path" in each),
  eventsRouteOf(EVENT_TYPES, {
    after: parameter(markets.eventPositionParameter, { isOptional: true }),
    market: parameter(markets.marketParameter, { isOptional: true }),
  }),
];

export interface RpcAppOptions {
  readonly core: NodeCore;
  /** Requests under way at once, waits for finality included. */
  readonly requestsMax: number;
  /** Z4: the server's connection limit, if the limit on open files lowers it. Event subscribers may use half of it. */
  readonly connectionsMax?: number;
  /** Called for a bug of the node; the client sees only "internal". */
  readonly onError: (error: unknown) => void;
}

export function createRpcApp(options: RpcAppOptions): Hono {
  const { core, requestsMax, connectionsMax = Number.POSITIVE_INFINITY } = options;
  const app = new Hono();
  app.fetch = bounded(app.fetch, requestsMax);
  const routes: readonly ServedRoute[] = [
    ...transactionRoutes(core),
    ...detailsRoutes(core),
    ...statusRoutes(core),
    ...sealingRoutes(core),
    ...chainRoutes(core),
    ...historyRoutes(core),
    ...builderRoutes(core),
    ...healthRoutes(core),
    ...viewRoutes(core),
    serveMetrics(core),
  ];
  const declarations = [...routes.map(({ route }) => route), ...MOUNTED_BY_HAND];
  mountRoutes(app, [...routes, serveOpenApi(declarations, core.identity.version)]);
  addMarketRoutes(app, core);
  addMarketProofRoutes(app, core);
  addMemberRoutes(app, core);
  addEventRoute(app, core, Math.min(FOLLOWERS_MAX, Math.floor(connectionsMax / 2)));
  const served = core.builder === undefined ? PATHS : [...PATHS, ...BUILDER_PATHS];
  app.notFound((context) => {
    const { method, path } = context.req;
    return failureResponse(notFound(`nothing answers ${method} ${path.slice(0, 80)}`, `see ${served.join(", ")}`));
  });
  app.onError((error) => {
    options.onError(error);
    const advice = "this is a fault of the node: ask another validator and tell this one's operator";
    return failureResponse({ status: 500, code: "internal", message: "the node failed to answer", canRetry: true, advice });
  });
  return app;
}

/** This is no Hono middleware, because one would pass every response through a promise, and most are ready at once. */
function bounded(answer: Hono["fetch"], requestsMax: number): Hono["fetch"] {
  let requests = 0;
  return (...request) => {
    if (requests >= requestsMax) return failureResponse(busy(`${requests} requests are under way already`));
    const response = answer(...request);
    if (!(response instanceof Promise)) return response;
    requests += 1;
    return response.finally(() => {
      requests -= 1;
    });
  };
}

const NAMES = [
  "status",
  "transactions",
  "blocks",
  "certificates",
  "accounts",
  "markets",
  "members",
  "sealing",
  "genesis",
  "events",
  "views",
  "openapi.json",
];
const PATHS = NAMES.map((name) => `/v1/${name}`);
/** Of a builder's node only. */
const BUILDER_PATHS = ["/v1/bundles", "/v1/builder"];
