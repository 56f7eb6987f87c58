/** Submitting transactions and following one to finality. */

import type { HttpBindings } from "@hono/node-server";
import type { Context, Hono } from "hono";
import * as z from "zod";
import type { Refusal } from "../../../types/application.ts";
import type { TransactionHash } from "../../../types/ids.ts";
import { FRAME_BYTES_MAX, TRANSACTION_BYTES_MAX } from "../../../types/limits.ts";
import { transactionBatchCodec } from "../../../types/message.ts";
import type { NodeCore, SubmitResult, TransactionStatus } from "../core.ts";
import { bodyOf } from "../http/body.ts";
import { badRequest, busy, failureResponse, refused } from "../http/errors.ts";
import { hashText, readParameters, wholeNumber } from "../http/parameters.ts";
import { transactionFromJson } from "./transaction_json.ts";

/** The longest wait of one request; a client asks again. */
export const WAIT_MS_MAX = 60_000;
/** JSON is at most this much longer than the encoding: every byte as two digits, names and punctuation of each operation. */
const JSON_BYTES_MAX = 8 * TRANSACTION_BYTES_MAX;
const BATCH_BYTES_MAX = FRAME_BYTES_MAX;
/** Longer bodies stay unread while the door is closed. */
const READ_BYTES_MAX = 16 * 1024;

export const transactionParameters = {
  path: z.object({ hash: hashText<TransactionHash>("the hash is not 64 lower-case hex digits") }),
  query: z.object({
    waitMs: wholeNumber({ min: 0, max: WAIT_MS_MAX, error: `waitMs is not a whole number from 0 to ${WAIT_MS_MAX}` }).default(0),
  }),
};

export function addTransactionRoutes(app: Hono, core: NodeCore): void {
  app.post("/v1/transactions", async (context) => {
    const closed = refuseUnread(context, core);
    if (closed !== undefined) return closed;
    const encoded = await readTransaction(context);
    if (encoded instanceof Response) return encoded;
    const [result] = await core.submit([encoded], connectionOf(context));
    if (result === undefined) return failureResponse(busy("the node gave no answer"));
    if (result.refusal !== undefined) return failureResponse(refused(result.refusal));
    return context.json({ hash: result.hash, status: "accepted" }, 202);
  });

  app.post("/v1/transactions/batch", async (context) => {
    const closed = refuseUnread(context, core);
    if (closed !== undefined) return closed;
    const body = await bodyOf(context, BATCH_BYTES_MAX);
    if (body instanceof Response) return body;
    // Y3: what waits of it does not keep the body.
    const decoded = transactionBatchCodec.decode(body);
    if (!decoded.ok) {
      const advice = "send application/octet-stream: the TransactionBatch encoding, at least one transaction";
      return failureResponse(badRequest(`the body is no batch of transactions (${decoded.reason})`, advice));
    }
    const results = await core.submit(decoded.value, connectionOf(context));
    return context.json({ results: results.map(resultJson) });
  });

  app.get("/v1/transactions/:hash", async (context) => {
    const asked = readParameters(context, transactionParameters, "send the hash that submit returned; waitMs may be left out");
    if (asked instanceof Response) return asked;
    const { hash, waitMs } = asked;
    if (waitMs > 0 && core.transaction(hash).status !== "final") {
      const waiting = core.waitForFinal(hash, { waitMs, signal: context.req.raw.signal });
      if (waiting === undefined) return failureResponse(busy("too many requests wait for transactions already"));
      await waiting;
    }
    return context.json(statusJson(hash, core.transaction(hash), core));
  });
}

/** W2: what would be refused anyway costs nothing to refuse by its headers. Small bodies are read: they may hold what is known already. */
function refuseUnread(context: Context, core: NodeCore): Response | undefined {
  if (Number(context.req.header("content-length") ?? 0) <= READ_BYTES_MAX) return undefined;
  const { closed } = core;
  return closed === undefined ? undefined : failureResponse(refused(closed));
}

/** Empty where the request came over no socket. */
function connectionOf({ env }: Context): string {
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

type BatchResultJson = { hash: string | undefined; status: "accepted" | "refused" } & Partial<Refusal>;

function resultJson(result: SubmitResult): BatchResultJson {
  const { hash, refusal } = result;
  if (refusal === undefined) return { hash, status: "accepted" };
  const { code, canRetry, advice, retryAfterMs } = refusal;
  return { hash, status: "refused", code, canRetry, advice, retryAfterMs };
}

function statusJson(hash: TransactionHash, status: TransactionStatus, core: NodeCore): Readonly<Record<string, unknown>> {
  switch (status.status) {
    case "pending":
    case "ordered":
      return { hash, ...status };
    case "unknown":
      // E36: it may be final in a block that was pruned.
      return { hash, status: "unknown", dropped: status.refusal, oldestHeight: core.oldestHeight > 1 ? core.oldestHeight : undefined };
    case "final": {
      const { place, ...rest } = status;
      const { lane, position, builder, paid } = place;
      const names = {
        codeName: core.describeCode(status.code),
        operationCodeNames: status.operationCodes.map((each) => core.describeCode(each)),
      };
      return { hash, ...rest, ...names, lane, position, builder: builder ?? null, paid: paid.toString() };
    }
  }
}
