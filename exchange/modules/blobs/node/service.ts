/** The running part of blobs in a node: the chunk store (DA7), and the responses to other nodes (DA8). */

import { statfsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { messageOf } from "../../../../command/failure.ts";
import { createBackgroundWork } from "../../../../node/history/background.ts";
import type { ModuleService, ServiceContext } from "../../../../node/modules/service.ts";
import { createBudget } from "../../../../p2p/rate_limiter.ts";
import { createRealFiles } from "../../../../storage/files/real_files.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import { Epoch } from "../../../../types/ids.ts";
import { type ChunkTree, isWithin } from "../crypto/chunk_tree.ts";
import { encodeRuns, provenRunsOf } from "../crypto/runs.ts";
import { type BlobChain, blobReaderOf } from "./chain.ts";
import { type ChunkStore, openChunkStore } from "./chunk_store.ts";
import { createHolder } from "./holder.ts";
import type { Request, Response } from "./messages.ts";
import { createRebuilder, type Rebuilder } from "./rebuilder.ts";
import { receiptSignerOf } from "./receipts.ts";
import { createRestorer, type Pass } from "./restorer.ts";

export interface BlobService extends ModuleService, Pick<ServiceContext, "bls" | "own"> {
  readonly chain: BlobChain;
  readonly store: Pick<ChunkStore, "bytes" | "count">;
  readonly rebuilder: Rebuilder;
  /** DA15: makes one pass over the kept blobs. */
  readonly restore: (pass: Pass) => Promise<void>;
  /** Resolves when this node has executed the announcement, or has waited a moment for it. */
  untilAnnounced(number: number): Promise<void>;
  /** Never rejects. */
  respond(request: Request): Promise<Response>;
}

const QUOTA_GB_DEFAULT = 32;
/** Whoever sends chunks may be a few blocks ahead of this node. */
const [WAIT_MS_MAX, WAIT_STEP_MS] = [2_000, 10];
/** Runs that are read from disk for readers. Hashing them takes about a tenth of the main thread. */
const READ_BYTES_PER_SECOND = 32 * 2 ** 20;
const TREES_MAX = 16;
const WARN_EVERY_MS = 60_000;

export function startBlobs(context: ServiceContext): BlobService {
  const { chainId, genesis, dataDirectory, bls, own, blobsGb = QUOTA_GB_DEFAULT } = context;
  let timeMs = 0;
  const chain: BlobChain = {
    ...blobReaderOf(context.ledger),
    chainId,
    timeMs: () => timeMs,
    setOf: (epoch) =>
      [{ epoch: genesis.epoch, validators: genesis.validators }, context.ledger.query("candidates").validators].find(
        (set) => set?.epoch === epoch,
      ) ?? context.store.boundary(Epoch.of(epoch - 1))?.nextSet,
  };
  const warn = createWarnings(context);
  const store = openChunkStore({
    files: createRealFiles(),
    parent: dataDirectory,
    name: chunkDirectoryOf(chainId),
    bytesMax: blobsGb * 1e9,
    freeBytes: () => freeBytesOf(dataDirectory),
    onFailure: (error) => warn("pieces of blobs cannot be stored or read", messageOf(error)),
  });
  const holder = createHolder({ chain, disk: store, own: own && receiptSignerOf(own, chainId) });
  const sweeping = createBackgroundWork({
    proceed: holder.sweep,
    onFailure: (reason) => warn("pieces of blobs cannot be deleted", reason),
  });
  const rebuilder = createRebuilder((reason) => warn("pieces of blobs cannot be rebuilt, for samplers or after a loss", reason));
  const fetch = createFetcher(chain, store);

  async function untilAnnounced(number: number): Promise<void> {
    for (let waitedMs = 0; number > chain.announced() && waitedMs < WAIT_MS_MAX; waitedMs += WAIT_STEP_MS) await pause(WAIT_STEP_MS);
  }

  return {
    chain,
    store,
    rebuilder,
    restore: createRestorer({ chain, store, holder, rebuilder }),
    bls,
    own,
    untilAnnounced,
    async respond(request) {
      if (request.type === "fetch") return await fetch(request);
      await untilAnnounced(request.number);
      const response = await new Promise<Response>((resolve) => holder.accept(request.number, request.run, resolve));
      if (response === "quotaFull") warn("blobs are not signed", `"blobsGb" (${blobsGb}) is used up, or the disk is almost full`);
      return response;
    },
    onExecuted(block) {
      timeMs = block.timeMs;
    },
    onFinal: () => void (holder.isNeeded && sweeping.noteMore()),
    isNeeded: () => holder.isNeeded,
    stop() {
      sweeping.stop();
      rebuilder.stop();
    },
  };
}

/** Numbers of blobs mean nothing on another chain. */
const chunkDirectoryOf = (chainId: string): string => `blobs-${chainId.slice(0, 16)}`;

/** Serves the runs in the store. A whole run goes out unchecked, since every reader checks it. */
function createFetcher(chain: BlobChain, store: ChunkStore) {
  const trees = createBoundedMap<number, ChunkTree>(TREES_MAX);
  const budget = createBudget({ perSecond: READ_BYTES_PER_SECOND, nowMs: performance.now() });
  return async ({ number, indices }: Extract<Request, { type: "fetch" }>): Promise<Response> => {
    const blob = chain.blobOf(number);
    let tree = indices.length === 0 ? undefined : trees.get(number);
    if (tree === undefined) {
      if (budget.waitMs(performance.now()) > 0) return "busy";
      const bytes = await store.read(number);
      budget.spend(bytes.length, performance.now());
      if (indices.length === 0) return bytes;
      tree = trees.get(number) ?? (blob && provenRunsOf(blob, bytes)?.[0]);
    }
    if (tree === undefined) return new Uint8Array(0);
    trees.set(number, tree);
    const { slice, ...held } = tree;
    return encodeRuns(indices.map((start) => ({ start, count: 1 })).flatMap((range) => (isWithin(held, range) ? slice(range) : [])));
  };
}

function freeBytesOf(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

/** Anybody can cause these warnings, so each is logged once in a while only. */
function createWarnings({ log }: ServiceContext): (message: string, reason: string) => void {
  const loggedMs = new Map<string, number>();
  return (message, reason) => {
    if (performance.now() - (loggedMs.get(message) ?? -WARN_EVERY_MS) < WARN_EVERY_MS) return;
    loggedMs.set(message, performance.now());
    log.warn({ reason }, message);
  };
}
