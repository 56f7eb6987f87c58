/** Drives state sync (engine/replica/state_sync) in a node. It passes on peers' statuses and responses, and writes snapshot parts to the
 *  store. When all parts are there, the store adopts the snapshot and the node restarts from it. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import {
  isAdoptable,
  type LoadedHistory,
  type OwnChain,
  type StateSyncEffect,
  type StateSyncInput,
  type StateSyncProgress,
} from "../../engine/replica/state_sync/interface.ts";
import { createStateSync, type StateSyncOptions } from "../../engine/replica/state_sync/state_sync.ts";
import type { Network } from "../../p2p/interface.ts";
import { writeError } from "../../storage/errors.ts";
import type { Store } from "../../storage/interface.ts";
import { unreachable } from "../../types/assert.ts";
import { concatBytes } from "../../types/bytes.ts";
import type { Height } from "../../types/ids.ts";
import { MissingModulesError } from "../../types/modules/missing_modules.ts";
import { saveFailure } from "../driver/store_errors.ts";
import type { RequestEffect, SyncClient } from "../network/sync_client.ts";
import { runInSlices } from "../network/time_slices.ts";
import type { Logger } from "../operator/logger.ts";

export interface NodeStateSync {
  /** Offers an input to state sync. Returns true if the input was meant only for it. */
  take(input: ReplicaInput): boolean;
  /** Performs the replica's requests, except for blocks that the snapshot makes unnecessary. */
  perform(effect: RequestEffect): void;
  readonly progress: StateSyncProgress;
  /** Proved by a certificate, not by a peer's claim. Current proposals are useless to a node this far behind. */
  readonly isFarBehind: boolean;
  stop(): void;
}

/** The replica counts its requests from 1 in each process. */
const FIRST_REQUEST_ID = 2 ** 40;
const TICK_MS = 500;
/** E25, E30: messages that explain why no snapshot is loaded. */
const REFUSALS = {
  checkpointNeeded:
    'no snapshot is loaded: validators changed more than ten days ago, and their old keys may be in other hands; put what `sealstone checkpoint` prints for a node that you trust into the configuration as "checkpoint"',
  otherChain:
    'no snapshot is loaded: what peers have shown so far is not on the chain of the "checkpoint" in the configuration; compare it with what `sealstone checkpoint` prints for a node that you trust, and connect this node with peers of that chain',
  archive:
    'no snapshot is loaded: peers have pruned the next block, and a snapshot would delete the blocks of this archive, which may be their last copy; connect it with another archive, or save them with `sealstone store backup`, set "history" to a number of GB in the configuration, and start again',
  twoEnds:
    "no snapshot is loaded: a third of an epoch's validators or more have signed two different ends of it; put what `sealstone checkpoint` prints now for a node that you trust into the configuration, and start again",
} as const;
const SET_NOT_NAMED =
  'the "checkpoint" in the configuration has no "boundariesHash", so the loaded state is correct only if an honest peer responded in time; compare a later "finalHash" of /v1/status with a node that you trust';

export function startStateSync(options: {
  readonly store: Store;
  readonly own: () => OwnChain;
  readonly network: Pick<Network, "peers" | "penalize">;
  readonly syncClient: () => Pick<SyncClient, "perform">;
  readonly submit: (input: ReplicaInput) => void;
  /** NM10: undefined if `rules.planOf` can check the manifest now. */
  readonly declareModulesOf?: (manifest: Uint8Array) => Promise<void> | undefined;
  readonly rules: Omit<StateSyncOptions, "firstRequestId" | "validatorOf" | "own">;
  readonly log: Pick<Logger, "info" | "warn">;
  /** Everything was loaded and is on disk. */
  readonly onLoaded: (history: LoadedHistory) => void;
  /** A part could not be written or read, or the snapshot needs a module that this node lacks (UP7). The next start resumes with the
   *  parts on disk. */
  readonly onFailure: (error: unknown) => void;
}): NodeStateSync {
  const { store, own, network, log } = options;
  const validatorOf: StateSyncOptions["validatorOf"] = (peer) => network.peers.find((known) => known.peer === peer)?.validator;
  const stateSync = createStateSync({ ...options.rules, validatorOf, own: own(), firstRequestId: FIRST_REQUEST_ID });
  const keeping = new Set<Promise<void>>();
  let phase: StateSyncProgress["phase"] = "following";
  let hasStopped = false;
  let held: { readonly height: Height | undefined; readonly names: readonly string[] } = { height: undefined, names: [] };

  function step(input: StateSyncInput): void {
    if (hasStopped) return;
    try {
      for (const effect of stateSync.step(input, performance.now())) perform(effect);
    } catch (error) {
      if (!(error instanceof MissingModulesError)) throw error;
      hasStopped = true;
      return options.onFailure(error);
    }
    notify();
  }

  function stepWhenLoaded(input: StateSyncInput): void {
    const offer = input.type === "response" && "manifest" in input.response ? input.response : undefined;
    // The first chunk is the name of the DKG state.
    const loading = offer && options.declareModulesOf?.(concatBytes(offer.manifest.slice(1)));
    if (loading === undefined) step(input);
    else void loading.then(() => step(input)).catch(options.onFailure);
  }

  function notify(): void {
    const { progress } = stateSync;
    if (progress.phase === phase) return;
    phase = progress.phase;
    // While another snapshot is being sought, the parts of the last one may still be useful.
    if (phase === "following") hold([]);
    if (progress.phase === "loading")
      log.info(progress, "loading a snapshot from peers: this node is far behind, or nobody has the blocks any more");
    if (progress.phase === "refusing") log.warn(progress, REFUSALS[typeof progress.obstacle === "object" ? "twoEnds" : progress.obstacle]);
  }

  /** Saving our own snapshots deletes unreferenced parts. Each part of the incoming snapshot is looked up first, and is protected from
   *  then on. */
  function hold(more: readonly string[]): void {
    const { progress } = stateSync;
    const height = progress.phase === "loading" ? progress.height : undefined;
    held = { height, names: height === held.height ? [...new Set([...held.names, ...more])] : more };
    store.snapshots.hold(new Set(held.names));
  }

  const failBecause = (what: string) => (error: unknown) => {
    hasStopped = true;
    options.onFailure(saveFailure(writeError(what, error)));
  };

  function keep({ parts, bytes }: Extract<StateSyncEffect, { readonly type: "keep" }>): void {
    const kept = store.snapshots
      .keepParts(parts)
      .catch(failBecause("A part of the snapshot that is being loaded could not be written."))
      .finally(() => {
        keeping.delete(kept);
        step({ type: "kept", bytes });
      });
    keeping.add(kept);
  }

  function* find(names: readonly string[]): Generator<undefined, ReadonlySet<string>, undefined> {
    const found = new Set<string>();
    for (const name of names) {
      if (store.snapshots.part(name) !== undefined) found.add(name);
      yield;
    }
    return found;
  }

  async function finish(history: LoadedHistory): Promise<void> {
    await Promise.all(keeping);
    const { checkpoint } = options.rules;
    const isSetUnproved = typeof checkpoint === "object" && checkpoint.epoch === undefined && checkpoint.height <= history.snapshot.height;
    if (isSetUnproved && history.boundaries.some(({ closing }) => closing.height <= checkpoint.height)) log.warn(checkpoint, SET_NOT_NAMED);
    if (!hasStopped && stateSync.standsBy(history) && isAdoptable(history, own())) options.onLoaded(history);
  }

  function perform(effect: StateSyncEffect): void {
    switch (effect.type) {
      case "request":
        return options.syncClient().perform(effect);
      case "penalize":
        return network.penalize(effect.sender, effect.reason);
      case "find":
        hold(effect.names);
        void runInSlices(find(effect.names)).then(
          (names) => step({ type: "found", names }),
          failBecause("What was loaded of a snapshot could not be read."),
        );
        return;
      case "keep":
        return keep(effect);
      case "adopt":
        void finish(effect.history);
        return;
      default:
        return unreachable(effect);
    }
  }

  const timer = setInterval(() => step({ type: "tick", own: own() }), TICK_MS);
  timer.unref();
  return {
    take(input) {
      if (input.type === "peerStatus" || input.type === "peerGone") step(input);
      const isOurs = (input.type === "response" || input.type === "requestFailed") && input.requestId >= FIRST_REQUEST_ID;
      if (isOurs) stepWhenLoaded(input);
      return isOurs;
    },
    perform(effect) {
      const isCatchUp = effect.request.type === "headers" || effect.request.type === "blocks";
      if (isCatchUp && stateSync.holdsBlocks) options.submit({ type: "requestFailed", requestId: effect.requestId });
      else options.syncClient().perform(effect);
    },
    get progress() {
      return stateSync.progress;
    },
    get isFarBehind() {
      const { progress } = stateSync;
      return progress.phase === "loading" && progress.height > own().finalHeight + options.rules.commonHeightsApart;
    },
    stop() {
      hasStopped = true;
      clearInterval(timer);
    },
  };
}
