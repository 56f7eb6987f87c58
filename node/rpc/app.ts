/** The RPC as one function from request to response: routes, the bound on requests under way, and the shape of every error. */

import type { HttpBindings } from "@hono/node-server";
import { Hono } from "hono";
import { writeProgress } from "../../types/rpc/progress.ts";
import { serveFeed } from "../feed/routes.ts";
import { type HostedModule, untilLoad, viewOf } from "../modules/interface.ts";
import type { NodeCore } from "./core.ts";
import { viewRoutes } from "./diagnostics/why_height.ts";
import { absent, busy, failureResponse, moduleInactive } from "./http/errors.ts";
import { allRoutesOf, type MountedRoutes, mountRoutes } from "./http/serve.ts";
import { serveAccount } from "./routes/accounts.ts";
import { serveBarrier } from "./routes/barrier.ts";
import { serveBeaten } from "./routes/beaten.ts";
import { builderRoutes } from "./routes/bundles.ts";
import { chainRoutes } from "./routes/chain.ts";
import { FOLLOWERS_MAX, serveEvents } from "./routes/events.ts";
import { healthRoutes } from "./routes/health.ts";
import { historyRoutes } from "./routes/history.ts";
import { serveMetrics } from "./routes/metrics_route.ts";
import { serveOpenApi } from "./routes/openapi.ts";
import { serveOrders } from "./routes/orders.ts";
import { serveReplay } from "./routes/replay.ts";
import { sealingRoutes } from "./routes/sealing.ts";
import { statusRoutes } from "./routes/status.ts";
import { detailsRoutes } from "./routes/transaction_details.ts";
import { transactionRoutes } from "./routes/transactions.ts";

export interface RpcAppOptions {
  readonly core: NodeCore;
  readonly modules: readonly HostedModule[];
  /** Requests under way at once, waits for finality included. */
  readonly requestsMax: number;
  /** Z4: the server's connection limit, if the limit on open files lowers it. Event subscribers may use half of it, and order
   *  links a quarter. */
  readonly connectionsMax?: number;
  /** Adds routes that the OpenAPI document does not list. */
  readonly addPages?: ((app: Hono) => void) | undefined;
  /** Called for a bug of the node; the client sees only "internal". */
  readonly onError: (error: unknown) => void;
}

export function createRpcApp(options: RpcAppOptions): Hono {
  const { core, modules, requestsMax } = options;
  const routesNow = createRoutes(options);
  // Hono takes no route after its first request, so a module that is loaded later gets a new router (NM2).
  const router = untilLoad(modules, () => {
    const app = createRouter(routesNow(), options);
    return { app, respond: app.fetch };
  });
  const { app } = router();
  app.fetch = withProgress(
    bounded((...request) => router().respond(...request), requestsMax),
    core,
  );
  return app;
}

function createRouter(routes: MountedRoutes, options: RpcAppOptions): Hono {
  const { core, modules } = options;
  const app = new Hono();
  const declarations = () => allRoutesOf(routes).map(({ route }) => route);
  mountRoutes(app, [serveOpenApi(declarations, core.identity.version), ...routes]);
  for (const { name, node } of modules.filter(({ isStandIn }) => isStandIn === true)) {
    const { inactive } = node;
    if (inactive !== undefined) app.on(["GET", "POST"], [...inactive.paths], () => failureResponse(inactive.failure));
    app.all(`/v1/modules/${name}/*`, () => failureResponse(moduleInactive(name)));
  }
  options.addPages?.(app);
  const ofModules = modules
    .map(({ name }) => `/v1/${name}`)
    .filter((path) => routes.some((each) => "route" in each && each.route.path === path));
  const served = [...FIRST_PATHS, ...ofModules, ...LAST_PATHS, ...(core.builder === undefined ? [] : BUILDER_PATHS)];
  app.notFound((context) => {
    const { method, path } = context.req;
    return failureResponse(absent("route", `nothing answers ${method} ${path.slice(0, 80)}`, `see ${served.join(", ")}`));
  });
  app.onError((error) => {
    options.onError(error);
    const advice = "this is a fault of the node: ask another validator and tell this one's operator";
    return failureResponse({ status: 500, code: "internal", message: "the node failed to answer", canRetry: true, advice });
  });
  return app;
}

/** Every route of the node except its OpenAPI document. Of two routes that match a request, the earlier one handles it. */
export const servedRoutes = (options: RouteOptions): MountedRoutes => createRoutes(options)();

type RouteOptions = Pick<RpcAppOptions, "core" | "modules" | "connectionsMax">;

/** The function returns the routes for the modules that are loaded then. Routes with followers or budgets are made only once. */
function createRoutes(options: RouteOptions): () => MountedRoutes {
  const { core, modules, connectionsMax = Number.POSITIVE_INFINITY } = options;
  const first = [
    ...transactionRoutes(core),
    ...detailsRoutes(core),
    ...statusRoutes(core, modules),
    ...sealingRoutes(core),
    ...chainRoutes(core),
    serveReplay(core),
    serveAccount(core, modules),
    ...historyRoutes(core),
    ...builderRoutes(core),
    ...healthRoutes(core),
    ...viewRoutes(core),
    serveBarrier(core),
    serveBeaten(core),
    serveMetrics(core, modules),
  ];
  const events = serveEvents(core, modules, Math.min(FOLLOWERS_MAX, Math.floor(connectionsMax / 2)));
  const links = [serveOrders(core, modules, connectionsMax), serveFeed(core)];
  const byPart = new Map<HostedModule["node"], MountedRoutes>();
  function routesOf(hosted: HostedModule): MountedRoutes {
    const { node } = hosted;
    // The kernel's part comes last, and derives its routes from the declarations that are loaded.
    const routes = (hosted === modules.at(-1) ? undefined : byPart.get(node)) ?? node.routes?.(viewOf(hosted, core)) ?? [];
    byPart.set(node, routes);
    return routes;
  }
  return () => [...first, events(), ...links, ...modules.flatMap(routesOf)];
}

/** CL43: the height is taken before the route runs, so that its response includes at least that block. */
function withProgress(answer: Hono["fetch"], { progress }: NodeCore): Hono["fetch"] {
  if (progress === undefined) return answer;
  return (...request) => {
    const before = progress();
    // Reading a response's `headers` builds a `Headers` object, which the adapter otherwise does without.
    const outgoing = (request[1] as Partial<HttpBindings> | undefined)?.outgoing;
    if (outgoing !== undefined) {
      writeProgress({ set: (name, value) => outgoing.setHeader(name, value) }, before);
      return answer(...request);
    }
    function withHeaders(response: Response): Response {
      writeProgress(response.headers, before);
      return response;
    }
    const response = answer(...request);
    return response instanceof Promise ? response.then(withHeaders) : withHeaders(response);
  };
}

/** Limits concurrent requests. It is not a Hono middleware, because that would pass every response through a promise, and most are ready
 *  at once. */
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

/** The paths that the response to an unknown route suggests, before and after those of modules. */
const FIRST_PATHS = ["/v1/status", "/v1/transactions", "/v1/blocks", "/v1/certificates", "/v1/accounts"];
const LAST_PATHS = ["/v1/sealing", "/v1/genesis", "/v1/events", "/v1/views", "/v1/openapi.json"];
/** Only a builder's node serves these. */
const BUILDER_PATHS = ["/v1/bundles", "/v1/builder"];
