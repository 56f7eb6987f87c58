/** Beginning with a snapshot of others (E30): when it is worth it, whom to ask, and what to do with those who lie or do not answer. A lying peer costs time,
 *  never correctness: everything is judged by `offers.ts` and `loading.ts` before it is kept. */

import { Epoch, Height, type StateRoot, type ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { PeerStatus, SyncRequest, SyncResponse } from "../../types/sync.ts";
import { createFollowedSets, type SetsOptions } from "./followed_sets.ts";
import type { Checkpoint, Joiner, JoinerEffect, JoinerInput, JoiningProgress, Obstacle } from "./interface.ts";
import { createLoading, type Loading } from "./loading.ts";
import { createVouchers, judgeOffer, type OfferRules } from "./offers.ts";

export interface JoinerOptions extends Omit<OfferRules, "isCertificateValid">, SetsOptions {
  /** So many validators have to agree on the state of key generation, where no state root covers it: one more than may lie. */
  readonly vouchersWanted: number;
  readonly validatorOf: (peer: PeerKey) => ValidatorIndex | undefined;
  /** A peer so many heights ahead makes a snapshot better than blocks; undefined: only blocks that nobody has any more do. */
  readonly leadMin: number | undefined;
  readonly requestDeadlineMs: number;
  /** Where our own chain ends at the start. */
  readonly finalHeight: Height;
  /** "genesis": the ends of all epochs are believed, however old. */
  readonly checkpoint: Checkpoint | "genesis" | undefined;
  /** Its requests have numbers from here on, so that they do not mix with the replica's. */
  readonly firstRequestId: number;
}

const PEERS_ASKED_MAX = 8;
/** E29: so many requests for pages may wait for their turn there. One for anything else goes beside them: a turn that is not taken is lost. */
export const REQUESTS_PER_PEER = 2;
/** Nothing is asked for while so much waits for the disk. */
export const UNKEPT_BYTES_MAX = 32 * 1024 * 1024;
/** Who had nothing is asked again after this. */
const PAUSE_MS = 1_000;
/** So long blocks wait for a snapshot to be found. Whoever claims heights without having any gains no more than this. */
const SEEKING_MS_MAX = 3_000;
/** So many requests in a row that brought nothing: the snapshot is gone, or its peers are. */
const VAIN_MAX = 24;
/** Whose snapshot could not be loaded, is not asked for another one for so long: it may have named a part that there is not. */
const VAIN_OFFER_MS = 10_000;

interface Source {
  status: PeerStatus;
  pausedUntilMs: number;
  offersFromMs: number;
  /** E29: blocks count against what a full node may fetch, and pages do not: those go on while it gives no blocks. */
  blocksFromMs: number;
  /** It showed what our validators have not signed: from here on it is asked how epochs ended, since it may be on another chain than we. */
  questionedFrom: Epoch | undefined;
}

const createSource = (status: PeerStatus): Source => ({
  status,
  pausedUntilMs: 0,
  offersFromMs: 0,
  blocksFromMs: 0,
  questionedFrom: undefined,
});

/** It has a snapshot, so it is asked for parts as soon as any are wanted. */
function pauseOffers(source: Source | undefined, nowMs: number): void {
  if (source !== undefined) source.offersFromMs = Math.max(source.offersFromMs, nowMs + PAUSE_MS);
}

interface Asked {
  /** What it was asked for; undefined: a snapshot to load. */
  readonly loading: Loading | undefined;
  readonly request: SyncRequest;
  readonly peer: PeerKey;
  /** After this, others are asked for the same; what still comes counts. */
  lateFromMs: number;
}

export function createJoiner(options: JoinerOptions): Joiner {
  const checkpoint = options.checkpoint === "genesis" ? undefined : options.checkpoint;
  const sets = createFollowedSets(options);
  const sources = new Map<PeerKey, Source>();
  const liars = new Set<PeerKey>();
  const open = new Map<number, Asked>();
  let nextRequestId = options.firstRequestId;
  let vouchers = createVouchers(options.vouchersWanted);
  let loading: Loading | undefined;
  let loadingHeight: Height | undefined;
  /** `by`: who alone has named a part of it. */
  let offered: { readonly root: StateRoot; readonly by: PeerKey | undefined } | undefined;
  let obstacle: Obstacle | undefined;
  const refused = new Set<StateRoot>();
  let isSeeking = false;
  let seekingSinceMs = 0;
  let [nowMs, timeMs] = [0, 0];
  let isAdopted = false;
  let [vain, unkeptBytes] = [0, 0];
  let finalHeight: number = options.finalHeight;
  let effects: JoinerEffect[] = [];

  /** Blocks are better as long as somebody has them and there are not too many. */
  function isWanted(): boolean {
    const ahead = [...sources.values()].filter(({ status }) => status.finalHeight > finalHeight);
    const lead = Math.max(0, ...ahead.map(({ status }) => status.finalHeight - finalHeight));
    const isGone = ahead.length > 0 && ahead.every(({ status }) => status.oldestHeight > finalHeight + 1);
    return isGone || (options.leadMin !== undefined && lead >= options.leadMin);
  }

  function ask(peer: PeerKey, request: SyncRequest, nowMs: number): void {
    const requestId = nextRequestId++;
    open.set(requestId, { loading, request, peer, lateFromMs: nowMs + options.requestDeadlineMs });
    effects.push({ type: "request", requestId, candidates: [peer], request, deadlineMs: options.requestDeadlineMs });
  }

  /** Peers that may be asked now, those with the fewest open requests of this kind first. */
  function freePeers(nowMs: number, kind: "pages" | "other"): PeerKey[] {
    const requestsMax = kind === "pages" ? REQUESTS_PER_PEER : 1;
    const counts = new Map<PeerKey, number>();
    for (const { peer, request } of open.values())
      if ((request.type === "parts") === (kind === "pages")) counts.set(peer, (counts.get(peer) ?? 0) + 1);
    const countOf = (peer: PeerKey): number => counts.get(peer) ?? 0;
    return [...sources]
      .filter(([peer, { status, pausedUntilMs }]) => status.finalHeight > finalHeight && pausedUntilMs <= nowMs && !liars.has(peer))
      .map(([peer]) => peer)
      .filter((peer) => countOf(peer) < requestsMax)
      .sort((left, right) => countOf(left) - countOf(right))
      .slice(0, PEERS_ASKED_MAX);
  }

  /** Epochs come first: they say who signs for a snapshot. */
  function seek(nowMs: number): void {
    for (const peer of freePeers(nowMs, "other")) {
      const source = sources.get(peer);
      if (source !== undefined && source.status.epoch > sets.newest) ask(peer, { type: "boundaries", fromEpoch: sets.newest }, nowMs);
      else if (source !== undefined && source.offersFromMs <= nowMs)
        ask(peer, { type: "snapshot", fromHeight: Height.of(finalHeight + 1) }, nowMs);
    }
  }

  function acceptBoundaries(response: SyncResponse, { request, peer }: Asked, nowMs: number): void {
    const source = sources.get(peer);
    if (response.type !== "boundaries" || request.type !== "boundaries") return blame(peer);
    const followed = sets.follow(response.proofs);
    if (typeof followed === "object") {
      obstacle = followed;
      loading = undefined;
      return;
    }
    if (followed === "wrong") return question(peer, nowMs);
    if (source?.questionedFrom === undefined) return response.proofs.length === 0 ? pause(peer, nowMs) : undefined;
    // It is on our chain, and has lied.
    if (response.proofs.length === 0) return blame(peer);
    source.questionedFrom = Epoch.of(source.questionedFrom + response.proofs.length);
    ask(peer, { type: "boundaries", fromEpoch: source.questionedFrom }, nowMs);
  }

  /** It has shown what our validators did not sign. */
  function question(peer: PeerKey, nowMs: number): void {
    const source = sources.get(peer);
    if (source === undefined || source.questionedFrom !== undefined || sets.newest === sets.first) return blame(peer);
    source.questionedFrom = sets.first;
    ask(peer, { type: "boundaries", fromEpoch: sets.first }, nowMs);
  }

  function load(current: Loading, nowMs: number): void {
    const unsought = current.takeUnsought();
    if (unsought.length > 0) effects.push({ type: "find", names: unsought });
    const { history } = current;
    // E31: from here on the node is one that is behind.
    if (history !== undefined && !isAdopted) {
      isAdopted = true;
      effects.push({ type: "adopt", history });
      return;
    }
    if (unkeptBytes >= UNKEPT_BYTES_MAX) return;
    for (const peer of freePeers(nowMs, "other")) {
      const request = current.next({ withoutBlocks: (sources.get(peer)?.blocksFromMs ?? 0) > nowMs });
      if (request !== undefined) ask(peer, request, nowMs);
    }
    for (let round = 0; round < REQUESTS_PER_PEER; round++) {
      for (const peer of freePeers(nowMs, "pages")) {
        const request = current.nextPages();
        if (request !== undefined) ask(peer, request, nowMs);
      }
    }
  }

  function acceptOffer(response: SyncResponse, peer: PeerKey, nowMs: number): void {
    if (typeof obstacle === "object") return;
    if (response.type !== "snapshot" || response.headers.length === 0) return pause(peer, nowMs);
    const epoch = response.certificate?.ballot.epoch ?? sets.newest;
    if (epoch > sets.newest) return ask(peer, { type: "boundaries", fromEpoch: sets.newest }, nowMs);
    if (epoch < sets.first) return pause(peer, nowMs);
    const offer = judgeOffer(response, { ...options, isCertificateValid: sets.isCertificateValid });
    if (offer === undefined) return question(peer, nowMs);
    if (offer.snapshot.height <= finalHeight) return pause(peer, nowMs);
    if (loading !== undefined) return pauseOffers(sources.get(peer), nowMs);
    // Where the state names that part, nobody has to vouch for it.
    const isNamed = offer.plan.epochs !== undefined;
    if (!isNamed && !vouchers.add(offer, options.validatorOf(peer))) return pauseOffers(sources.get(peer), nowMs);
    if (refused.has(offer.snapshot.root)) return blame(peer);
    const isOld = options.checkpoint !== "genesis" && sets.hasOldEnd(timeMs, checkpoint?.height ?? Height.ZERO);
    obstacle = isOld ? "checkpointNeeded" : undefined;
    if (isOld) return pause(peer, nowMs);
    offered = { root: offer.snapshot.root, by: isNamed ? peer : undefined };
    // Our own chain vouches for a checkpoint that it has passed, and peers may have pruned the headers down to it long ago.
    const ahead = checkpoint !== undefined && checkpoint.height > finalHeight ? checkpoint : undefined;
    loading = createLoading(offer, { checkpoint: ahead, ends: sets.ends });
    loadingHeight = offer.snapshot.height;
    vain = 0;
  }

  /** A quorum has certified it, and it is not on the chain of the checkpoint: old keys in wrong hands, or a wrong checkpoint. */
  function refuse(): void {
    if (offered !== undefined) refused.add(offered.root);
    loading = undefined;
  }

  function blame(peer: PeerKey): void {
    liars.add(peer);
    effects.push({ type: "penalize", sender: { type: "relay", peer }, reason: "wrongResponse" });
  }

  function pause(peer: PeerKey, nowMs: number): void {
    const source = sources.get(peer);
    if (source !== undefined) source.pausedUntilMs = nowMs + PAUSE_MS;
  }

  function fail({ loading: its, request, peer }: Asked, nowMs: number): void {
    const source = sources.get(peer);
    if (request.type === "blocks" && source !== undefined) source.blocksFromMs = nowMs + PAUSE_MS;
    else pause(peer, nowMs);
    its?.putBack(request);
    if (loading === undefined || its !== loading || ++vain < VAIN_MAX) return;
    const offerer = offered?.by && sources.get(offered.by);
    if (offerer !== undefined) offerer.offersFromMs = nowMs + VAIN_OFFER_MS;
    // Another snapshot: what came of this one is here, and only the rest of that one is asked for.
    loading = undefined;
    vouchers = createVouchers(options.vouchersWanted);
    liars.clear();
  }

  /** A peer may let its answer trickle. */
  function askElsewhere(nowMs: number): void {
    for (const asked of open.values()) {
      if (asked.lateFromMs > nowMs) continue;
      asked.lateFromMs = Number.POSITIVE_INFINITY;
      fail(asked, nowMs);
    }
  }

  function accept(input: Extract<JoinerInput, { type: "response" }>, nowMs: number): void {
    const asked = open.get(input.requestId);
    open.delete(input.requestId);
    if (asked === undefined) return;
    if (asked.request.type === "snapshot") return acceptOffer(input.response, asked.peer, nowMs);
    if (asked.request.type === "boundaries") return acceptBoundaries(input.response, asked, nowMs);
    // An answer about a snapshot that was given up says nothing about its sender.
    if (asked.loading !== loading) return;
    const accepted = loading?.accept(asked.request, input.response);
    if (accepted === "wrong") return blame(asked.peer);
    if (accepted === "foreign") return refuse();
    const isHeaders = input.response.type === "headers" && input.response.headers.length > 0;
    if (accepted === undefined || (accepted.length === 0 && !isHeaders)) return fail(asked, nowMs);
    vain = 0;
    if (accepted.length === 0) return;
    const bytes = accepted.reduce((sum, part) => sum + part.bytes.length, 0);
    unkeptBytes += bytes;
    effects.push({ type: "keep", parts: accepted, bytes });
  }

  function take(input: JoinerInput, nowMs: number): void {
    switch (input.type) {
      case "tick":
        ({ finalHeight, timeMs } = input);
        askElsewhere(nowMs);
        // What was begun is finished, unless blocks have overtaken it.
        if (loadingHeight !== undefined && loadingHeight <= finalHeight) {
          loading = loadingHeight = undefined;
          isAdopted = false;
        }
        return;
      case "peerStatus":
        sources.set(input.peer, Object.assign(sources.get(input.peer) ?? createSource(input.status), { status: input.status }));
        return;
      case "peerGone":
        sources.delete(input.peer);
        return;
      case "response":
        return accept(input, nowMs);
      case "requestFailed": {
        const asked = open.get(input.requestId);
        open.delete(input.requestId);
        return asked && fail(asked, nowMs);
      }
      case "kept":
        unkeptBytes -= input.bytes;
        return;
      case "found":
        return loading?.noteFound(input.names);
    }
  }

  return {
    step(input, atMs) {
      effects = [];
      nowMs = atMs;
      take(input, nowMs);
      const wasSeeking = isSeeking;
      isSeeking = isWanted();
      if (isSeeking && !wasSeeking) seekingSinceMs = nowMs;
      if (loading !== undefined) load(loading, nowMs);
      else if (isSeeking && typeof obstacle !== "object") seek(nowMs);
      return effects;
    },
    get progress(): JoiningProgress {
      if (loading !== undefined && loadingHeight !== undefined) return { phase: "loading", height: loadingHeight, ...loading.counts };
      if (!isSeeking) return { phase: "following" };
      return obstacle === undefined ? { phase: "seeking" } : { phase: "refusing", obstacle };
    },
    get holdsBlocks() {
      return loading !== undefined || (isSeeking && nowMs - seekingSinceMs < SEEKING_MS_MAX);
    },
  };
}
