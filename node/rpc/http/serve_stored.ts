/** SP14: serves a route that reads final blocks from the store. The request first waits until the store has every block that this node has
 *  called final, each with a checked CC. */

import type { Route } from "../../../types/rpc/route.ts";
import type { NodeCore } from "../core.ts";
import { type Handler, type ServedRoute, serve } from "./serve.ts";

export function serveStored<R extends Route>(core: Pick<NodeCore, "proofs">, route: R, handler: Handler<R>): ServedRoute {
  return serve(route, (...request) => core.proofs.whenStored()?.then(() => handler(...request)) ?? handler(...request));
}
