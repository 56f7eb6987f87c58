/** `GET /v1/barrier`: a read at this node that follows the response is linearizable (CL75). */

import { barrierRoute } from "../../../types/rpc/barrier.ts";
import type { NodeCore } from "../core.ts";
import { failureResponse, type RpcFailure } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";

const FAILURES = {
  notOffered: {
    status: 404,
    message: "only an active validator of a chain at revision 5 offers barriers",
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

export const serveBarrier = (core: Pick<NodeCore, "barrier">): ServedRoute =>
  serve(barrierRoute, async (_, context) => {
    const outcome = await core.barrier();
    if (typeof outcome === "string") return failureResponse({ ...FAILURES[outcome], code: outcome });
    context.header("cache-control", "no-store");
    return { height: outcome };
  });
