/** Every response that is not a success: `{ error: { code, message, canRetry, advice } }` with a fitting HTTP status. */

import type { PeerInfo } from "../../../p2p/interface.ts";
import type { Refusal } from "../../../types/application.ts";
import type { Height } from "../../../types/ids.ts";
import type { Missing } from "../../../types/rpc/missing.ts";
import type { failure } from "../../../types/rpc/values.ts";
import type { Infer } from "../../../types/schema/index.ts";

export type RpcFailure = Infer<typeof failure>["error"] & { readonly status: 400 | 403 | 404 | 405 | 413 | 415 | 422 | 500 | 503 };

interface BlockHolders {
  readonly oldestHeight: Height;
  readonly peers: readonly PeerInfo[];
  readonly archives?: readonly string[] | undefined;
}

const HOLDERS_MAX = 8;
/** For a 503 that names no time of its own. */
const RETRY_AFTER_MS = 1_000;

export function badRequest(message: string, advice: string): RpcFailure {
  return { status: 400, code: "badRequest", message, canRetry: false, advice };
}

/** This node does not have it, and another one may. Clients conclude nothing about the chain. */
export function notFound(message: string, advice: string): RpcFailure {
  return { status: 404, code: "notFound", message, canRetry: false, advice };
}

/** CL51: the thing does not exist. Clients turn only this into an empty result. */
export function absent(missing: Missing, message: string, advice: string): RpcFailure {
  return { ...notFound(message, advice), missing };
}

export function moduleInactive(name: string): RpcFailure {
  const failure = notFound(`the module "${name}" is not active on this chain`, "/v1/modules lists the active modules and the pending plan");
  return { ...failure, code: "moduleInactive" };
}

/** E36: the node has pruned this height. The error names the peers that have it, those with the longest history first. */
export function pruned(height: Height, core: BlockHolders): RpcFailure {
  const { oldestHeight, peers, archives = [] } = core;
  const holders = peers
    .flatMap(({ status, addresses }) => (status === undefined ? [] : [{ oldestHeight: status.oldestHeight, addresses }]))
    .filter((holder) => holder.oldestHeight > 0 && holder.oldestHeight <= height)
    .sort((left, right) => left.oldestHeight - right.oldestHeight)
    .slice(0, HOLDERS_MAX);
  const ofPeers = holders.length === 0 ? "ask an archive: this node knows of none" : "ask one of `history.holders`, which have it";
  const elsewhere = archives.length === 0 ? ofPeers : `ask an archive: ${archives.join(", ")}`;
  return {
    status: 404,
    code: "pruned",
    message: `height ${height} was pruned here: this node has no blocks below ${oldestHeight}`,
    canRetry: false,
    advice: `begin with ${oldestHeight}, or ${elsewhere}`,
    history: { oldestHeight, holders, archives },
  };
}

export function tooLarge(bytesMax: number): RpcFailure {
  const advice = "send fewer transactions in one request";
  return { status: 413, code: "tooLarge", message: `the body exceeds ${bytesMax} bytes`, canRetry: false, advice };
}

export function busy(message: string): RpcFailure {
  return { status: 503, code: "busy", message, canRetry: true, advice: "send the same request again in a moment, or to another validator" };
}

/** A rejected transaction keeps its own code. The status is 503 if the same bytes may be accepted later, and 422 if they never will. */
export function refused({ code, canRetry, advice, retryAfterMs }: Refusal): RpcFailure {
  return { status: canRetry ? 503 : 422, code, message: `the transaction was refused: ${code}`, canRetry, advice, retryAfterMs };
}

export function failureResponse({ status, ...error }: RpcFailure): Response {
  const { code, message, canRetry, advice, retryAfterMs, missing, history } = error;
  const headers: Record<string, string> = { "content-type": "application/json" };
  if (status === 503) headers["retry-after"] = String(Math.ceil((retryAfterMs ?? RETRY_AFTER_MS) / 1_000));
  return new Response(JSON.stringify({ error: { code, message, canRetry, advice, retryAfterMs, missing, history } }), { status, headers });
}
