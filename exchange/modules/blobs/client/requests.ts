/** Requests for chunks, with failover. A node that lies or lacks the chunks is passed over, and one that is busy is asked again. */

import { pause } from "../../../../client/events.ts";
import { type Answer, canRetry, type RpcFailure, retryAfterMsOf } from "../../../../client/http.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { adviceOf } from "../../../../client/modules/failures.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import type { CallRoute } from "../../../../client/route_caller.ts";

export interface PiecesRequest<Value> extends ReadOptions {
  /** Begins the message of the error. */
  readonly what: string;
  readonly ask: (call: CallRoute) => Promise<Answer<Value>>;
  /** For how long nodes that are busy are asked again. */
  readonly patienceMs: number;
}

const RETRY_MS = 200;

/** Throws ClientError with the reason "wrongPiece", "unanswered", or the code of a node's refusal. */
export async function requestPieces<Value>(client: Pick<Client, "read">, request: PiecesRequest<Value>): Promise<Value> {
  const { what, ask, patienceMs, minHeight, signal } = request;
  for (const untilMs = performance.now() + patienceMs; ;) {
    const failures: RpcFailure[] = [];
    try {
      return await client.read(
        async (_, call) => {
          const answer = await ask(call);
          if (!answer.ok) failures.push(answer.failure);
          return answer;
        },
        { minHeight, signal },
      );
    } catch (error) {
      if (!(error instanceof ClientError) || failures.length === 0 || signal?.aborted === true) throw error;
      const passing = failures.find(mayPass);
      const waitMs = Math.max(RETRY_MS, passing === undefined ? 0 : retryAfterMsOf(passing));
      if (passing === undefined || performance.now() + waitMs > untilMs) throw errorOf(what, passing ?? mostInformative(failures));
      await pause(waitMs, signal);
    }
  }
}

/** "unavailable" is a verdict of that node, although it may change. */
const mayPass = (failure: RpcFailure): boolean => failure.type === "refused" && canRetry(failure) && failure.code !== "unavailable";

const mostInformative = (failures: readonly RpcFailure[]): RpcFailure =>
  failures.find(({ type }) => type === "refused") ?? failures.find(({ type }) => type === "malformed") ?? (failures[0] as RpcFailure);

function errorOf(what: string, cause: RpcFailure): ClientError {
  const isLie = cause.type === "malformed";
  const reason = cause.type === "refused" ? cause.code : isLie ? "wrongPiece" : "unanswered";
  const advice = isLie ? `The node sent invalid data: ${cause.message}. Use another node.` : adviceOf(cause);
  return new ClientError(`${what} (${reason}). ${advice}`, { type: "read", reason, advice, cause });
}
