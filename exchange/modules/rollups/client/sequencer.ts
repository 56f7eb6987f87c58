/** Requests to a sequencer. It waits while the sequencer is busy or away, and sends the same bytes again, which never runs a call twice. */

import { pause } from "../../../../client/events.ts";
import { type Answer, canRetry, type RequestBody, retryAfterMsOf } from "../../../../client/http.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import type { Session } from "../../../../client/modules/session.ts";
import { createRouteCaller } from "../../../../client/route_caller.ts";
import type { ArgumentsOf, ResponseOf, Route } from "../../../../types/rpc/route.ts";

interface Asking<Response> {
  readonly body?: RequestBody;
  readonly signal?: AbortSignal | undefined;
  /** Whether this response should be asked for again. The last one is returned all the same. */
  isPassing?(response: Response): boolean;
}

export type AskSequencer = <R extends Route>(route: R, given: ArgumentsOf<R>, asking?: Asking<ResponseOf<R>>) => Promise<ResponseOf<R>>;

const PAUSE_MS = { min: 20, max: 500 } as const;

/** The function throws ClientError "sequencerUnavailable". A sequencer that has never been reached is not waited for. */
export function createSequencerCaller(baseUrl: string, { options }: Pick<Session, "options">): AskSequencer {
  const call = createRouteCaller({ baseUrl, deadlineMs: options.requestDeadlineMs, fetch: options.fetch });
  let isKnown = false;
  return async <R extends Route>(route: R, given: ArgumentsOf<R>, { isPassing, ...how }: Asking<ResponseOf<R>> = {}) => {
    const endMs = performance.now() + options.deadlineMs;
    for (let pauseMs: number = PAUSE_MS.min; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
      const answer: Answer<ResponseOf<R>> = await call(route, given, how);
      const isLate = performance.now() >= endMs;
      isKnown ||= answer.ok;
      if (answer.ok && (isLate || isPassing?.(answer.value) !== true)) return answer.value;
      if (!answer.ok && (isLate || !isKnown || !canRetry(answer.failure))) {
        const { failure } = answer;
        const why = "message" in failure ? failure.message : failure.type;
        const advice = "Check its address. Without a sequencer, calls go through the chain's inbox: see `sealstone rollup exit`.";
        const details = { type: "read", reason: "sequencerUnavailable", advice, cause: failure } as const;
        throw new ClientError(`The sequencer gave no response (${why}). ${advice}`, details);
      }
      await pause(Math.max(pauseMs, answer.ok ? 0 : Math.min(retryAfterMsOf(answer.failure), PAUSE_MS.max)), how.signal);
    }
  };
}
