/** Submitting transactions and following one to finality. */

import type { HttpBindings } from "@hono/node-server";
import type { Context } from "hono";
import type { Refusal } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import type { Sequence } from "../../../types/collections/sequence.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { FRAME_BYTES_MAX, TRANSACTION_BYTES_MAX } from "../../../types/limits.ts";
import { transactionBatchCodec } from "../../../types/message.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import { ALWAYS_READ_BYTES_MAX, submitBatchRoute, submitRoute, transactionRoute } from "../../../types/rpc/transactions.ts";
import { addressOf } from "../../ingress/client_addresses.ts";
import { BatchResults } from "../../ingress/client_batches.ts";
import type { SubmitResult } from "../../ingress/refusals.ts";
import type { NodeCore, TransactionStatus } from "../core.ts";
import { bodyOf } from "../http/body.ts";
import { badRequest, busy, failureResponse, refused } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { contentsAt, hasModuleCode, nameResults } from "../modules/results.ts";
import { statusAfterWait } from "../readers/status_after_wait.ts";
import { transactionFromJson } from "./transaction_json.ts";

/** JSON is at most this much longer than the encoding: every byte as two digits, names and punctuation of each operation. */
const JSON_BYTES_MAX = 8 * TRANSACTION_BYTES_MAX;
const BATCH_BYTES_MAX = FRAME_BYTES_MAX;

export const transactionRoutes = (core: NodeCore): ServedRoute[] => [
  serve(submitRoute, async (_, context) => {
    const closed = refuseUnread(context, core);
    if (closed !== undefined) return closed;
    const encoded = await readTransaction(context);
    if (encoded instanceof Response) return encoded;
    const [result] = await core.submit([encoded], connectionOf(context));
    if (result === undefined) return failureResponse(busy("the node gave no answer"));
    if (result.refusal !== undefined) return failureResponse(refused(result.refusal));
    return { hash: result.hash, status: "accepted" } as const;
  }),

  serve(submitBatchRoute, async (_, context) => {
    const closed = refuseUnread(context, core);
    if (closed !== undefined) return closed;
    const body = await bodyOf(context, BATCH_BYTES_MAX);
    if (body instanceof Response) return body;
    // Y3: decoding copies, so a pooled transaction does not keep the whole body in memory.
    const decoded = transactionBatchCodec.decode(body);
    if (!decoded.ok) {
      const advice = "send application/octet-stream: the TransactionBatch encoding, at least one transaction";
      return failureResponse(badRequest(`the body is no batch of transactions (${decoded.reason})`, advice));
    }
    const results = await core.submit(decoded.value, connectionOf(context));
    const accepted = acceptedHashesOf(results);
    if (accepted === undefined) return { results: results.map(batchResultOf) };
    // D14, SP8: the usual response is written straight from the hashes.
    const text = `{"results":[${accepted.replace(/.{64}/g, ',{"hash":"$&","status":"accepted"}').slice(1)}]}`;
    return context.body(text, 200, { "content-type": "application/json" });
  }),

  serve(transactionRoute, async ({ hash, waitMs }, context) => {
    const wait = waitMs > 0 ? { waitMs, signal: context.req.raw.signal, address: addressOf(connectionOf(context)) } : undefined;
    const status = await (core.lookUp?.(hash, wait) ?? (wait === undefined ? core.transaction(hash) : statusAfterWait(core, hash, wait)));
    if (status === undefined) return failureResponse(busy("too many requests wait for transactions already"));
    // SP14: naming a failure takes the stored block.
    if (status.status === "final" && status.code !== 0) await core.proofs.whenStored();
    return statusOf(hash, status, core);
  }),
];

/** W2: rejects a large request before reading its body. A small body is read, since it may hold a transaction that is known already. */
function refuseUnread(context: Context, core: NodeCore): Response | undefined {
  if (Number(context.req.header("content-length") ?? 0) <= ALWAYS_READ_BYTES_MAX) return undefined;
  const closed = core.closedTo(connectionOf(context));
  return closed === undefined ? undefined : failureResponse(refused(closed));
}

/** The client's address and port; empty if the request did not come over a socket. */
export function connectionOf({ env }: Context): string {
  const { incoming } = (env ?? {}) as Partial<HttpBindings>;
  return incoming === undefined ? "" : `${incoming.socket.remoteAddress} ${incoming.socket.remotePort}`;
}

async function readTransaction(context: Context): Promise<Uint8Array | Response> {
  const type = (context.req.header("content-type") ?? "").split(";")[0]?.trim().toLowerCase();
  if (type === "application/octet-stream") return bodyOf(context, TRANSACTION_BYTES_MAX);
  if (type !== "application/json") {
    const advice = "send application/octet-stream (one SignedTransaction encoding) or application/json";
    return failureResponse({ status: 415, code: "unsupportedType", message: "unknown content type", canRetry: false, advice });
  }
  const body = await bodyOf(context, JSON_BYTES_MAX);
  if (body instanceof Response) return body;
  const result = transactionFromJson(new TextDecoder().decode(body));
  if (result.ok) return result.bytes;
  const advice = 'correct the named fields; the shape is {"payload":{chainId,sender,nonce,expiryHeight,feeMax,operations},"signature"}';
  return failureResponse(badRequest(result.message, advice));
}

/** The digits of all hashes, one after the other; undefined if any transaction was refused. */
function acceptedHashesOf(results: Sequence<SubmitResult>): string | undefined {
  if (results instanceof BatchResults) return results.refusals.size === 0 ? toHex(results.hashes.bytes) : undefined;
  return results.some(({ refusal }) => refusal !== undefined) ? undefined : results.map(({ hash }) => hash).join("");
}

function batchResultOf(result: SubmitResult): ResponseOf<typeof submitBatchRoute>["results"][number] {
  if (result.refusal === undefined) return { hash: result.hash, status: "accepted" };
  return { hash: result.hash, status: "refused", ...publicFieldsOf(result.refusal) };
}

const publicFieldsOf = ({ code, canRetry, advice, retryAfterMs }: Refusal) => ({ code, canRetry, advice, retryAfterMs });

async function statusOf(hash: TransactionHash, status: TransactionStatus, core: NodeCore): Promise<ResponseOf<typeof transactionRoute>> {
  switch (status.status) {
    case "pending":
    case "ordered":
      return { hash, ...status };
    case "unknown": {
      const dropped = status.refusal && publicFieldsOf(status.refusal);
      // E36: the transaction may be final in a block that was pruned.
      return { hash, status: "unknown", dropped, oldestHeight: core.oldestHeight > 1 ? core.oldestHeight : undefined };
    }
    case "final": {
      const { place, ...rest } = status;
      const { lane, position, builder, paid } = place;
      const contents = hasModuleCode(status.operationCodes) ? await contentsAt(core, status.height) : undefined;
      const { codeName, operationCodeNames, advice } = nameResults(core, status, () => contents?.(status.index));
      return { hash, ...rest, codeName, operationCodeNames, lane, position, builder: builder ?? null, paid, advice };
    }
  }
}
