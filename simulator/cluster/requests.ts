/** The client side of sync requests in simulated time, as in node/network/sync_client.ts: it tries candidates in turn within one
 *  deadline, and ends with exactly one `response` or `requestFailed`. */

import { createStream } from "../../chaos/trace/streams.ts";
import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import { ATTEMPTS_MAX, createPeerChoice, isHelpful } from "../../node/network/peer_choice.ts";
import { createSlicedSyncServer, type SyncServerOptions } from "../../node/network/sync_server.ts";
import { COMMON_HEIGHTS_APART, RANGE_BYTES_MAX } from "../../types/limits.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { Host } from "./host.ts";

type RequestEffect = Extract<ReplicaEffect, { readonly type: "request" }>;

export interface Requests {
  perform(effect: RequestEffect): void;
  onResponse(from: number, requestId: number, response: SyncResponse): void;
  /** Forgets everything: the process ended. */
  clear(): void;
}

/** Limit on one validator's open requests; further ones fail at once. */
const OPEN_MAX = 256;

interface Open {
  readonly effect: RequestEffect;
  readonly candidates: readonly number[];
  readonly endUs: number;
  attempt: number;
  readonly unhelpful: number[];
  empty: { readonly from: number; readonly response: SyncResponse } | undefined;
}

/** Serves peers that catch up. Each response is built at once, whereas a node's driver yields during long ones. */
export function createResponses(
  { fixture }: Host,
  parts: Omit<SyncServerOptions, "answerBytesMax" | "commonHeightsApart">,
): (request: SyncRequest) => SyncResponse {
  const { answerBytesMax = RANGE_BYTES_MAX, commonHeightsApart = COMMON_HEIGHTS_APART } = fixture.scenario.protocol;
  const serve = createSlicedSyncServer({ ...parts, answerBytesMax, commonHeightsApart });
  return (request) => {
    const slices = serve(request);
    for (let slice = slices.next(); ; slice = slices.next()) if (slice.done === true) return slice.value;
  };
}

export function createRequests(options: {
  readonly self: number;
  readonly host: Host;
  readonly input: (input: ReplicaInput) => void;
  /** Runs `act` now, or when the paused process resumes. */
  readonly whenRunning: (act: () => void) => void;
}): Requests {
  const { self, host, input } = options;
  const open = new Map<number, Open>();
  const stream = createStream(host.fixture.scenario.seed, `requests of ${self}`);
  const choosePeers = createPeerChoice((bound) => stream.below(bound));

  /** A standby is a full node, so it is asked only if no validator is connected. */
  function anyValidators(request: SyncRequest): number[] {
    const linked = host.linked(self);
    const validators = linked.filter((node) => host.linkOf(node) !== undefined);
    return choosePeers(validators.length > 0 ? validators : linked, request);
  }

  function finish(request: Open, result: { readonly from: number; readonly response: SyncResponse } | undefined): void {
    const { requestId } = request.effect;
    open.delete(requestId);
    const unhelpful = request.unhelpful.filter((index) => index !== result?.from).map((index) => host.peerOf(index));
    if (result === undefined) input({ type: "requestFailed", requestId, unhelpful });
    else input({ type: "response", requestId, from: host.peerOf(result.from), response: result.response, unhelpful });
  }

  function attempt(request: Open): void {
    const { requestId } = request.effect;
    const to = request.candidates[request.attempt];
    const remainingUs = request.endUs - host.scheduler.nowUs;
    if (to === undefined || remainingUs <= 0) return finish(request, request.empty);
    const left = request.candidates.length - request.attempt;
    const number = ++request.attempt;
    request.unhelpful.push(to);
    // A peer without a link fails at once.
    if (!host.linked(self).some((linked) => linked === to)) return attempt(request);
    host.transmit(self, to, { type: "request", requestId, request: request.effect.request }, 0);
    host.scheduler.after(left > 1 ? remainingUs / 2 : remainingUs, () => {
      if (open.get(requestId) !== request || request.attempt !== number) return;
      options.whenRunning(() => {
        if (open.get(requestId) === request && request.attempt === number) attempt(request);
      });
    });
  }

  return {
    perform(effect) {
      const named = effect.candidates.map((peer) => host.validatorOf(peer)).filter((index) => index !== undefined && index !== self);
      const candidates = (named.length > 0 ? (named as number[]) : anyValidators(effect.request)).slice(0, ATTEMPTS_MAX);
      const endUs = host.scheduler.nowUs + effect.deadlineMs * 1_000;
      const request: Open = { effect, candidates, endUs, attempt: 0, unhelpful: [], empty: undefined };
      if (open.size >= OPEN_MAX || candidates.length === 0) {
        host.scheduler.after(0, () => input({ type: "requestFailed", requestId: effect.requestId }));
        return;
      }
      open.set(effect.requestId, request);
      // Deferred past the requesting step, so that even an immediate failure arrives as an input.
      host.scheduler.after(0, () => {
        if (open.get(effect.requestId) === request) options.whenRunning(() => attempt(request));
      });
    },
    onResponse(from, requestId, response) {
      const request = open.get(requestId);
      // The transport matches a response to the peer that was asked, and ignores any other.
      if (request === undefined || request.candidates[request.attempt - 1] !== from) return;
      if (isHelpful(request.effect.request, response)) return finish(request, { from, response });
      request.empty ??= { from, response };
      attempt(request);
    },
    clear: () => open.clear(),
  };
}
