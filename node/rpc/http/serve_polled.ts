/** TH10: serves a route that reads the same of the engine for every request, without blocking the ledger's thread. */

import type { Route } from "../../../types/rpc/route.ts";
import type { NodeCore } from "../core.ts";
import { type Handler, type ServedRoute, serve } from "./serve.ts";

export function servePolled<R extends Route>(core: Pick<NodeCore, "createPrefetcher">, route: R, handler: Handler<R>): ServedRoute {
  const prefetched = prefetcherOf(core);
  return serve(route, (...request) => prefetched(() => handler(...request)));
}

/** For such a part of a route. With the engine on this thread, it reads at once. */
export function prefetcherOf(core: Pick<NodeCore, "createPrefetcher">): <Result>(read: () => Result) => Result | Promise<Awaited<Result>> {
  return core.createPrefetcher?.() ?? ((read) => read());
}
