/** The RPC as one function from request to response: routes, the bound on requests under way, and the shape of every error. */

import { Hono } from "hono";
import { addMarketProofRoutes } from "../../modules/markets/node/proof_routes.ts";
import { addMarketRoutes } from "../../modules/markets/node/routes.ts";
import { addMemberRoutes } from "../../modules/members/node.ts";
import type { NodeCore } from "./core.ts";
import { addViewsRoute } from "./diagnostics/why_height.ts";
import { busy, failureResponse, notFound } from "./http/errors.ts";
import { addBuilderRoutes } from "./routes/bundles.ts";
import { addChainRoutes } from "./routes/chain.ts";
import { addEventRoute, FOLLOWERS_MAX } from "./routes/events.ts";
import { addHealthRoutes } from "./routes/health.ts";
import { addHistoryRoute } from "./routes/history.ts";
import { addMetricsRoute } from "./routes/metrics_route.ts";
import { addOpenApiRoute } from "./routes/openapi_route.ts";
import { addSealingRoute } from "./routes/sealing.ts";
import { addStatusRoute } from "./routes/status.ts";
import { addDetailsRoute } from "./routes/transaction_details.ts";
import { addTransactionRoutes } from "./routes/transactions.ts";

export interface RpcAppOptions {
  readonly core: NodeCore;
  /** Requests under way at once, waits for finality included. */
  readonly requestsMax: number;
  /** Z4: of the server, where a limit of open files makes it small. Followers of events may have half of them. */
  readonly connectionsMax?: number;
  /** Told about failures that are our own fault; the client sees only "internal". */
  readonly onError: (error: unknown) => void;
}

export function createRpcApp(options: RpcAppOptions): Hono {
  const { core, requestsMax, connectionsMax = Number.POSITIVE_INFINITY } = options;
  const app = new Hono();
  app.fetch = bounded(app.fetch, requestsMax);
  addTransactionRoutes(app, core);
  addDetailsRoute(app, core);
  addStatusRoute(app, core);
  addSealingRoute(app, core);
  addChainRoutes(app, core);
  addHistoryRoute(app, core);
  addBuilderRoutes(app, core);
  addMarketRoutes(app, core);
  addMarketProofRoutes(app, core);
  addMemberRoutes(app, core);
  addEventRoute(app, core, Math.min(FOLLOWERS_MAX, Math.floor(connectionsMax / 2)));
  addHealthRoutes(app, core);
  addMetricsRoute(app, core);
  addViewsRoute(app, core);
  addOpenApiRoute(app, core);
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

/** No middleware: with one, every answer would go through promises, and most are there at once. */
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
