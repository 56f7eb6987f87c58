/** `GET /v1/barrier`: a read at this node that follows the response is linearizable (CL75). */

import { barrierRoute } from "../../../types/rpc/barrier.ts";
import type { NodeCore } from "../core.ts";
import { busy, failureResponse, type RpcFailure } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";

const FAILURES = {
  notOffered: {
    status: 404,
    message: "only an active validator of a chain at revision 5 or later offers barriers",
    canRetry: false,
    advice: "ask such a validator, or send a transaction and read at its height, as the SDK's `barrier` does",
  },
  noQuorum: {
    status: 503,
    message: "too few validators have confirmed that this node has every final block",
    canRetry: true,
    advice: "ask again in a moment, or ask another validator; `why` in /v1/status says what this node waits for",
  },
} as const satisfies Record<string, Omit<RpcFailure, "code">>;

/** A quarter of the server's requests, so that a validator that is cut off still serves the other routes. */
export const WAITING_BARRIERS_MAX = 512;

export function serveBarrier(core: Pick<NodeCore, "barrier">): ServedRoute {
  let waiting = 0;
  return serve(barrierRoute, async (_, context) => {
    if (waiting >= WAITING_BARRIERS_MAX) return failureResponse(busy("too many requests wait for a barrier"));
    waiting++;
    const outcome = await core.barrier().finally(() => waiting--);
    if (typeof outcome === "string") return failureResponse({ ...FAILURES[outcome], code: outcome });
    context.header("cache-control", "no-store");
    return { height: outcome };
  });
}
