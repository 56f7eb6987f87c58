/** SP8: gathers the submissions of one turn of the event loop into requests to the batch route. Each caller gets the result that a request
 *  of its own would have given. */

import "./codecs.ts";

import type { TransactionHash } from "../types/ids.ts";
import { ALWAYS_READ_BYTES_MAX } from "../types/rpc/transactions.ts";
import type { SubmitOutcome } from "./answers.ts";
import type { Answer } from "./http.ts";

type Signalled = { readonly signal?: AbortSignal | undefined };
export type Submit = (bytes: Uint8Array, options?: Signalled) => Promise<Answer<TransactionHash>>;

export interface SubmitRoutes {
  readonly one: Submit;
  /** Gives one outcome for each transaction. */
  readonly many: (transactions: readonly Uint8Array[], options: Signalled) => Promise<Answer<readonly SubmitOutcome[]>>;
}

interface Submission extends Signalled {
  readonly bytes: Uint8Array;
  /** Only the first call counts. */
  readonly settle: (answer: Answer<TransactionHash> | Promise<Answer<TransactionHash>>) => void;
}

/** What the TransactionBatch encoding adds: a version, and an offset for each transaction. */
export const VERSION_BYTES = 1;
export const OFFSET_BYTES = 4;
/** What the header `Retry-After` of a node's 503 says if the refusal names no time. */
const RETRY_AFTER_MS = 1_000;
/** Browsers have no end of the turn without a timer's delay, so they gather what is submitted before the next microtask. */
export const atTurnEnd = (globalThis as { setImmediate?: (act: () => void) => void }).setImmediate ?? ((act) => queueMicrotask(act));

export function gatherSubmissions(routes: SubmitRoutes): Submit {
  let gathered: Submission[] = [];

  function flush(): void {
    let part: Submission[] = [];
    let size = VERSION_BYTES;
    for (const submission of gathered) {
      const added = OFFSET_BYTES + submission.bytes.length;
      if (size + added > ALWAYS_READ_BYTES_MAX) {
        void send(routes, part);
        part = [];
        size = VERSION_BYTES;
      }
      part.push(submission);
      size += added;
    }
    gathered = [];
    void send(routes, part);
  }

  return (given, { signal } = {}) =>
    new Promise((settle) => {
      // The caller may reuse its buffer at once.
      if (gathered.push({ bytes: new Uint8Array(given), signal, settle }) === 1) atTurnEnd(flush);
    });
}

/** Never rejects. */
async function send({ one, many }: SubmitRoutes, part: readonly Submission[]): Promise<void> {
  const sendAlone = ({ bytes, signal, settle }: Submission): void => settle(one(bytes, { signal }));
  const abort = ({ settle }: Submission): void => settle({ ok: false, failure: { type: "aborted" } });
  for (const submission of part) if (submission.signal?.aborted === true) abort(submission);
  const live = part.filter(({ signal }) => signal?.aborted !== true);
  if (live.length < 2) return live.forEach(sendAlone);

  const request = new AbortController();
  const signals = new Set(live.map(({ signal }) => signal));
  const onAbort = (): void => {
    const aborted = live.filter(({ signal }) => signal?.aborted === true);
    aborted.forEach(abort);
    if (aborted.length === live.length) request.abort();
  };
  for (const signal of signals) signal?.addEventListener("abort", onAbort);
  const answer = await many(
    live.map(({ bytes }) => bytes),
    { signal: request.signal },
  );
  for (const signal of signals) signal?.removeEventListener("abort", onAbort);
  for (const [index, submission] of live.entries()) {
    if (submission.signal?.aborted === true) continue;
    const own = answer.ok ? answerOf(answer.value[index] as SubmitOutcome) : isTurnedAway(answer) ? undefined : answer;
    if (own === undefined) sendAlone(submission);
    else submission.settle(own);
  }
}

/** The batch was not read, as by a proxy that passes only the route for one transaction, or only small bodies. */
const isTurnedAway = ({ failure }: Extract<Answer<never>, { ok: false }>): boolean =>
  failure.type === "refused" && failure.httpStatus < 500 && !failure.canRetry;

/** Undefined for a final refusal, which the transaction must get alone: through a gateway it needs half of the nodes (CL11), and within a
 *  batch it may be the claim of one. */
function answerOf(outcome: SubmitOutcome): Answer<TransactionHash> | undefined {
  if (outcome.type === "accepted") return { ok: true, value: outcome.hash };
  const { code, canRetry, advice, retryAfterMs = RETRY_AFTER_MS } = outcome.refusal;
  if (!canRetry) return undefined;
  const message = `the transaction was refused: ${code}`;
  return { ok: false, failure: { type: "refused", httpStatus: 503, code, message, canRetry, advice, retryAfterMs } };
}
