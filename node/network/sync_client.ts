/** Performs the replica's requests to peers. It asks candidates in turn within one deadline, asks the next one in parallel if a response
 *  exceeds its share of the time, and feeds back the first non-empty response. Every request ends in exactly one `response` or
 *  `requestFailed`. */

import { randomInt } from "node:crypto";
import { messageOf } from "../../command/failure.ts";
import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import { NetworkError } from "../../p2p/errors.ts";
import type { Network } from "../../p2p/interface.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { ATTEMPTS_MAX, createPeerChoice, isHelpful } from "./peer_choice.ts";
import { createRequestSize } from "./request_size.ts";

export type RequestEffect = Extract<ReplicaEffect, { readonly type: "request" }>;

export interface SyncClientOptions {
  readonly network: Pick<Network, "request" | "peers">;
  readonly submit: (input: ReplicaInput) => void;
  /** Called when a peer did not respond, for the debug log. */
  readonly onFailure: (detail: string) => void;
  readonly nowMs?: () => number;
}

export interface SyncClient {
  perform(effect: RequestEffect): void;
  /** Cancels what is under way. */
  stop(): void;
}

export function createSyncClient(options: SyncClientOptions): SyncClient {
  const { network, submit, nowMs = () => performance.now() } = options;
  const controller = new AbortController();
  const size = createRequestSize();
  const choosePeers = createPeerChoice(randomInt);

  /** The validators. If none is connected, any peer that has reported its status. */
  function anyValidators(request: SyncRequest): PeerKey[] {
    const known = network.peers.filter(({ status }) => status !== undefined);
    const validators = network.peers.filter(({ validator }) => validator !== undefined);
    const linked = (validators.length > 0 ? validators : known).map(({ peer }) => peer);
    return choosePeers(linked, request);
  }

  async function run(effect: RequestEffect): Promise<void> {
    const { requestId, request } = effect;
    const candidates = (effect.candidates.length > 0 ? effect.candidates : anyValidators(request)).slice(0, ATTEMPTS_MAX);
    const endMs = nowMs() + effect.deadlineMs;
    const answered = new AbortController();
    const signal = AbortSignal.any([controller.signal, answered.signal]);
    let empty: { readonly from: PeerKey; readonly response: SyncResponse } | undefined;
    /** Peers that failed, had nothing, or exceeded their time. */
    const unhelpful = new Set<PeerKey>();

    async function attempt(peer: PeerKey, deadlineMs: number): Promise<void> {
      const dueMs = nowMs() + deadlineMs;
      try {
        const response = await network.request(peer, size.fit(request), { deadlineMs, signal });
        if (answered.signal.aborted) return;
        // A late response means that the request was too large for the connection.
        if (nowMs() <= dueMs) size.onResponse();
        else size.onDeadline();
        unhelpful.add(peer);
        if (!isHelpful(request, response)) empty ??= { from: peer, response };
        else finish({ from: peer, response });
      } catch (error) {
        if (answered.signal.aborted) return;
        if (error instanceof NetworkError && error.code === "deadline") size.onDeadline();
        // Our own limit is not the peer's fault.
        if (error instanceof NetworkError && error.code === "busy") unhelpful.delete(peer);
        else unhelpful.add(peer);
        options.onFailure(`${request.type} from ${peer}: ${messageOf(error)}`);
      }
    }

    function finish(answer: { readonly from: PeerKey; readonly response: SyncResponse } | undefined): void {
      answered.abort();
      if (answer === undefined) return submit({ type: "requestFailed", requestId, unhelpful: [...unhelpful] });
      submit({ type: "response", requestId, ...answer, unhelpful: [...unhelpful].filter((peer) => peer !== answer.from) });
    }

    const attempts: Promise<void>[] = [];
    for (const [index, peer] of candidates.entries()) {
      const remainingMs = endMs - nowMs();
      if (remainingMs <= 0 || signal.aborted) break;
      // The last candidate may use all the time that is left; earlier ones leave some for those after them.
      const isLast = index === candidates.length - 1;
      const deadlineMs = Math.max(1, Math.ceil(isLast ? remainingMs : remainingMs / 2));
      const asked = attempt(peer, deadlineMs);
      attempts.push(asked);
      // A response that makes progress gets more time. The peer may be slow, or may be stalling on purpose, so the next one is asked in
      // parallel.
      if (!isLast && !(await isOverWithin(asked, deadlineMs))) unhelpful.add(peer);
    }
    await Promise.all(attempts);
    if (!answered.signal.aborted) finish(empty);
  }

  return {
    perform(effect) {
      void run(effect);
    },
    stop() {
      controller.abort();
    },
  };
}

async function isOverWithin(work: Promise<void>, ms: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), ms);
  void work.then(() => resolve(true));
  const isOver = await promise;
  clearTimeout(timer);
  return isOver;
}
