/** State sync (E30): whom to ask for what, and what to do with peers that lie or do not answer. A lying peer costs time, never correctness: everything is
 *  checked by `followed_sets.ts`, `offers.ts`, `known_blocks.ts` and `loading.ts` before it is kept. */

import { sha256, validatorSetContext } from "../../../crypto/hashes.ts";
import { BOUNDARY_AGE_MS_MAX } from "../../../types/blocks/boundary.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import { Height, type ValidatorIndex } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { setOfEpochPart } from "../epochs/snapshot_part.ts";
import { createFollowedSets, type SetsOptions, type Succession } from "./followed_sets.ts";
import type {
  Checkpoint,
  KeptPart,
  Obstacle,
  OwnChain,
  StateSync,
  StateSyncEffect,
  StateSyncInput,
  StateSyncProgress,
} from "./interface.ts";
import { knownBlocksOf } from "./known_blocks.ts";
import { createLoading, type Loading } from "./loading.ts";
import { type Claim, createNeed, type NeedOptions } from "./need.ts";
import { createVouchers, type Offer, type OfferRules, validateOffer } from "./offers.ts";
import { createSource, freeSources, kindOf, pauseUntil, REQUESTS_PER_PEER, type RequestKind, type Source } from "./sources.ts";

export interface StateSyncOptions extends Pick<OfferRules, "planOf">, Pick<SetsOptions, "chainId" | "bls">, NeedOptions {
  /** Validators that must agree on the DKG state when no state root covers it: one more than may be Byzantine. */
  readonly vouchersWanted: number;
  readonly validatorOf: (peer: PeerKey) => ValidatorIndex | undefined;
  /** Our own chain at the start. */
  readonly own: OwnChain;
  /** With "genesis", the ends of all epochs are trusted, however old. */
  readonly checkpoint: Checkpoint | "genesis" | undefined;
  /** Request ids start here, so that they do not collide with the replica's. */
  readonly firstRequestId: number;
  /** The blocks to load up to the snapshot, for tests that prune more than E33 allows. Default: STATE_SYNC_BLOCKS. */
  readonly recalledBlocks?: number | undefined;
}

/** No requests are sent while this many bytes wait to be written to disk. */
export const UNKEPT_BYTES_MAX = 32 * 1024 * 1024;
/** A peer that had nothing is asked again after this delay. */
const PAUSE_MS = 1_000;
/** After this many fruitless requests in a row, the snapshot or its peers are considered gone. */
const FRUITLESS_MAX = 24;
/** A peer whose snapshot could not be loaded is not asked for another for this long. */
const FAILED_OFFER_PAUSE_MS = 10_000;

/** The snapshot that is being loaded. */
interface Chosen {
  readonly offer: Offer;
  readonly by: Source;
  readonly loading: Loading;
  /** The epoch of its certificate was known to be over when it was chosen. */
  readonly isOfEndedEpoch: boolean;
  fruitless: number;
  isHandedOver: boolean;
}

interface Asked {
  readonly source: Source;
  readonly request: SyncRequest;
  /** The snapshot that the requested part belongs to. */
  readonly chosen?: Chosen;
  /** The offer that is waiting for its epochs part. */
  readonly offered?: SyncResponse;
  /** After this time other peers are asked for the same data. A late response still counts. */
  lateFromMs: number;
}

export function createStateSync(options: StateSyncOptions): StateSync {
  const checkpoint = options.checkpoint === "genesis" ? undefined : options.checkpoint;
  let { own } = options;
  const sets = createFollowedSets({ ...options, checkpoint });
  const need = createNeed(options);
  const vouchers = createVouchers(options.vouchersWanted);
  const sources = new Map<PeerKey, Source>();
  const open = new Map<number, Asked>();
  let nextRequestId = options.firstRequestId;
  let chosen: Chosen | undefined;
  let obstacle: Obstacle | undefined;
  let [nowMs, unkeptBytes] = [0, 0];
  let effects: StateSyncEffect[] = [];

  function ask(source: Source, request: SyncRequest, about: Pick<Asked, "chosen" | "offered"> = {}): void {
    const requestId = nextRequestId++;
    source.turns[kindOf(request)] = requestId;
    open.set(requestId, { ...about, source, request, lateFromMs: nowMs + options.requestDeadlineMs });
    effects.push({ type: "request", requestId, candidates: [source.peer], request, deadlineMs: options.requestDeadlineMs });
  }

  const free = (kind: RequestKind): Source[] => freeSources(sources.values(), open.values(), { kind, finalHeight: own.finalHeight, nowMs });
  const pause = (source: Source): void => pauseUntil(source, nowMs + PAUSE_MS);
  const askBoundaries = (source: Source): void => ask(source, { type: "boundaries", fromEpoch: sets.provenBy(source.peer) });
  /** A snapshot is of use above this height. */
  const reachedHeight = (): Height => chosen?.offer.snapshot.height ?? own.finalHeight;

  function blame(source: Source): void {
    pauseUntil(source, Number.POSITIVE_INFINITY);
    effects.push({ type: "penalize", sender: { type: "relay", peer: source.peer }, reason: "wrongResponse" });
  }

  /** Rejects a peer whose data is certified but belongs to another chain: either retired keys were misused, or the checkpoint is wrong. */
  function refuse(source: Source): void {
    if (checkpoint !== undefined && checkpoint.height > own.finalHeight) obstacle = "otherChain";
    blame(source);
  }

  function keep(parts: readonly KeptPart[]): void {
    const bytes = parts.reduce((sum, part) => sum + part.bytes.length, 0);
    unkeptBytes += bytes;
    effects.push({ type: "keep", parts, bytes });
  }

  /** Boundary proofs come first, even while a snapshot is loading, since they determine who signs for it. */
  function askOther(source: Source): void {
    if (source.status.epoch > sets.provenBy(source.peer)) return askBoundaries(source);
    if (source.offersFromMs <= nowMs && (chosen === undefined || source.isLacking)) {
      source.isLacking = false;
      source.offersFromMs = nowMs + PAUSE_MS;
      return ask(source, { type: "snapshot", fromHeight: Height.next(reachedHeight()) });
    }
    const request = chosen?.loading.next({ withoutBlocks: source.blocksFromMs > nowMs });
    if (chosen !== undefined && request !== undefined) ask(source, request, { chosen });
  }

  function load(current: Chosen): void {
    const { loading } = current;
    const unsought = loading.takeUnsought();
    if (unsought.length > 0) effects.push({ type: "find", names: unsought });
    const { history } = loading;
    if (history !== undefined) {
      // A forged offer may arrive before the proof that its epoch is over. No further proofs are requested, so the wait lasts at most
      // one deadline.
      const isProofAwaited = [...open.values()].some(
        ({ request, lateFromMs }) => request.type === "boundaries" && Number.isFinite(lateFromMs),
      );
      if (current.isHandedOver || isProofAwaited) return;
      // From here on the node catches up like any node that is behind (E31).
      current.isHandedOver = true;
      effects.push({ type: "adopt", history: { ...history, fromEpoch: own.validators.set.epoch } });
      return;
    }
    if (unkeptBytes >= UNKEPT_BYTES_MAX) return;
    for (const source of free("other")) askOther(source);
    for (let round = 0; round < REQUESTS_PER_PEER; round++) {
      for (const source of free("pages")) {
        const request = loading.nextPages();
        if (request !== undefined) ask(source, request, { chosen: current });
      }
    }
  }

  function acceptBoundaries(response: SyncResponse, { source, request }: Asked): void {
    if (response.type !== "boundaries" || request.type !== "boundaries") return blame(source);
    // Our own chain has passed a boundary meanwhile, or the peer has reconnected.
    if (request.fromEpoch !== sets.provenBy(source.peer) || sources.get(source.peer) !== source) return;
    if (response.proofs.length === 0) return pause(source);
    const followed = sets.follow(source.peer, response.proofs);
    if (followed === "wrong") blame(source);
    if (followed === "foreign") refuse(source);
    if (typeof followed === "object") obstacle = followed;
    const isRetired = chosen?.isOfEndedEpoch === false && sets.hasEnded(chosen.offer.certificate.ballot.epoch);
    if (isRetired || typeof obstacle === "object") chosen = undefined;
  }

  function hasOldEnd({ ends }: Succession): boolean {
    const isOld = ({ closing }: Succession["ends"][number]): boolean =>
      closing.height > (checkpoint?.height ?? 0) && own.timeMs - closing.timeMs > BOUNDARY_AGE_MS_MAX;
    return options.checkpoint !== "genesis" && ends.some(isOld);
  }

  /** `part` is the epochs part, once the peer has sent it. The offer is then validated again, since more may be known. */
  function acceptOffer(response: SyncResponse, source: Source, part?: Uint8Array): void {
    if (response.type !== "snapshot" || typeof obstacle === "object") return;
    const height = response.headers[0]?.executedHeight ?? Height.ZERO;
    if (height <= reachedHeight() || !(need.isFar(height) || need.areBlocksGone)) return;
    if ((response.certificate?.ballot.epoch ?? 0) > sets.provenBy(source.peer)) return askBoundaries(source);
    const succession = sets.successionOf(source.peer);
    if (succession === undefined) return;
    const offer = validateOffer(response, { ...options, isFinalityProven: succession.isFinalityProven });
    if (offer === undefined) return blame(source);
    const known = knownBlocksOf(offer, { succession, checkpoint, finalHeight: own.finalHeight });
    if (known === undefined) return refuse(source);
    if (hasOldEnd(succession)) {
      obstacle = "checkpointNeeded";
      return;
    }
    const { plan, snapshot, certificate } = offer;
    const isOfEndedEpoch = sets.hasEnded(certificate.ballot.epoch);
    if (plan.epochs === undefined) {
      // Validators may vouch for what the state does not commit to, but only while none of them can have retired.
      if (succession.ends.length > 0 || !vouchers.add(offer, options.validatorOf(source.peer))) return;
    } else {
      if (part === undefined) return ask(source, { type: "keygen", name: snapshot.keygenName }, { offered: response });
      const named = toHex(sha256(part)) === snapshot.keygenName ? setOfEpochPart(part, plan.epochs) : undefined;
      if (named === undefined || validatorSetContext(named).hash !== succession.validatorsAt(Height.next(height)).hash)
        return blame(source);
      keep([{ name: snapshot.keygenName, bytes: part }]);
    }
    obstacle = undefined;
    const loading = createLoading(offer, { known, ends: succession.ends, recalledBlocks: options.recalledBlocks });
    chosen = { offer, by: source, loading, isOfEndedEpoch, fruitless: 0, isHandedOver: false };
  }

  function fail({ chosen: its, request, source }: Asked): void {
    if (request.type === "blocks") source.blocksFromMs = nowMs + PAUSE_MS;
    else pause(source);
    its?.loading.putBack(request);
    if (its === undefined || its !== chosen || ++its.fruitless < FRUITLESS_MAX) return;
    its.by.offersFromMs = nowMs + FAILED_OFFER_PAUSE_MS;
    // Switch to another snapshot. Parts already loaded stay on disk, so only the rest is requested.
    chosen = undefined;
  }

  function acceptPart(response: SyncResponse, asked: Asked, its: Chosen): void {
    const accepted = its.loading.accept(asked.request, response);
    if (accepted === "wrong") return blame(asked.source);
    if (accepted === "foreign") {
      chosen = undefined;
      return refuse(its.by);
    }
    const isHeaders = response.type === "headers" && response.headers.length > 0;
    if (accepted.length === 0 && !isHeaders) {
      // The only peer that still has this snapshot could send it arbitrarily slowly.
      asked.source.isLacking = true;
      return fail(asked);
    }
    its.fruitless = 0;
    if (accepted.length > 0) keep(accepted);
  }

  function accept(response: SyncResponse, asked: Asked): void {
    const { request, source, offered } = asked;
    if (request.type === "snapshot") return acceptOffer(response, source);
    if (request.type === "boundaries") return acceptBoundaries(response, asked);
    if (offered !== undefined) {
      const part = concatBytes(response.type === "keygen" ? response.pieces : []);
      return part.length === 0 ? pause(source) : acceptOffer(offered, source, part);
    }
    // A response for an abandoned snapshot says nothing about its sender.
    if (chosen !== undefined && asked.chosen === chosen) acceptPart(response, asked, chosen);
  }

  function tick(now: OwnChain): void {
    const before = own;
    own = now;
    need.update(own, claims(), nowMs);
    // A peer may send its response arbitrarily slowly.
    for (const asked of open.values()) {
      if (asked.lateFromMs > nowMs) continue;
      asked.lateFromMs = Number.POSITIVE_INFINITY;
      fail(asked);
    }
    // Stop if blocks are arriving after all, or have overtaken the snapshot.
    const isWanted = reachedHeight() > own.finalHeight && (need.isFar(reachedHeight()) || need.areBlocksGone);
    if (own.finalHeight > before.finalHeight && !isWanted) chosen = undefined;
    if (own.validators.set.epoch <= before.validators.set.epoch) return;
    sets.startFrom(own);
    chosen = obstacle = undefined;
  }

  const claims = (): Claim[] =>
    [...sources.values()].map(({ peer, status }) => ({ status, isOfValidator: options.validatorOf(peer) !== undefined }));

  function take(input: StateSyncInput): void {
    switch (input.type) {
      case "tick":
        return tick(input.own);
      case "peerStatus": {
        const { peer, status } = input;
        sources.set(peer, Object.assign(sources.get(peer) ?? createSource(peer, status), { status }));
        return;
      }
      case "peerGone":
        sources.delete(input.peer);
        return sets.forget(input.peer);
      case "response":
      case "requestFailed": {
        const asked = open.get(input.requestId);
        open.delete(input.requestId);
        return asked && (input.type === "response" ? accept(input.response, asked) : fail(asked));
      }
      case "kept":
        unkeptBytes -= input.bytes;
        return;
      case "found":
        return chosen?.loading.noteFound(input.names);
    }
  }

  return {
    step(input, atMs) {
      effects = [];
      nowMs = atMs;
      take(input);
      need.update(own, claims(), nowMs);
      if (chosen !== undefined) load(chosen);
      else if (need.isSought && typeof obstacle !== "object") for (const source of free("other")) askOther(source);
      return effects;
    },
    get progress(): StateSyncProgress {
      if (chosen !== undefined) return { phase: "loading", height: chosen.offer.snapshot.height, ...chosen.loading.counts };
      if (need.isArchiveStranded) return { phase: "refusing", obstacle: "archive" };
      if (!need.isSought) return { phase: "following" };
      return obstacle === undefined ? { phase: "seeking" } : { phase: "refusing", obstacle };
    },
    standsBy: ({ snapshot }) => snapshot === chosen?.offer.snapshot,
    get holdsBlocks() {
      return chosen?.loading.isLinked === true && need.isFar(chosen.offer.snapshot.height);
    },
  };
}
