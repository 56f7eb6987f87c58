/** CL17: in a call of several transactions, `retry()` must not report the success of one as that of the call. */

import { ClientError } from "../../../client/modules/errors.ts";

/** The same error with another `retry`. One without a transaction has nothing to retry, and stays as it is. */
export function withRetry(error: ClientError, retry: ClientError["retry"]): ClientError {
  const { message, type, reason, advice, transaction, mayHappenUntil, isRejected, mayBePublic } = error;
  if (transaction === undefined) return error;
  return new ClientError(message, { type, reason, advice, transaction, mayHappenUntil, isRejected, mayBePublic, retry });
}

/** Waits for the transfers that prepare an order or a withdrawal (SH24). */
export async function awaitTransfers(sent: Promise<unknown>): Promise<void> {
  try {
    await sent;
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    throw withRetry(error, async (options) => {
      await awaitTransfers(error.retry(options));
      const advice = "The money has reached its shard, but nothing else was sent. Make the call again.";
      throw new ClientError(advice, { type: "notSent", reason: "deadline", advice });
    });
  }
}
