/** GW11: `POST /v1/gas`. Nobody pays for an estimate, so it takes from the time of the modules' queries (NM6). */

import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { gasRoute } from "../../../types/fees/gas_route.ts";
import { TRANSACTION_BYTES_MAX } from "../../../types/limits.ts";
import { bodyOf } from "../http/body.ts";
import { badRequest, busy, failureResponse, notFound } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import type { ModulesCore } from "./core.ts";

const NOT_PRICED = notFound("this chain counts no work, so a transaction needs no gas slot", "send the transaction as it is");
const NOT_OPEN = badRequest("the body is no open transaction", "send the SignedTransaction encoding, with any signature");

export const serveGas = ({ ledger, queryTime }: ModulesCore): ServedRoute =>
  serve(gasRoute, async (_, context) => {
    const body = await bodyOf(context, TRANSACTION_BYTES_MAX);
    if (body instanceof Response) return body;
    const startMs = performance.now();
    const retryAfterMs = queryTime.waitMs(startMs);
    if (retryAfterMs > 0) return failureResponse({ ...busy("estimates have used up their share of this node's time"), retryAfterMs });
    const parsed = body[0] === TRANSACTION_KINDS.open ? ledger.parse(body) : undefined;
    if (parsed?.ok !== true) return failureResponse(NOT_OPEN);
    const estimate = ledger.query("estimateGas", parsed.transaction);
    const endMs = performance.now();
    queryTime.spend(endMs - startMs, endMs);
    return estimate ?? failureResponse(NOT_PRICED);
  });
