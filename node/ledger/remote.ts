/** TH7: starts the ledger's half on its own thread (thread.ts), and stands in for it on the main thread. Nothing here waits for it. */

import { setImmediate } from "node:timers/promises";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { LedgerClient } from "../../engine/replica/ledger/client.ts";
import { createLedgerView, type LedgerView } from "../../engine/replica/ledger/view.ts";
import type { ChunkSource } from "../../storage/interface.ts";
import { bytesOfChunk, type Chunk } from "../../types/sync/chunk.ts";
import { offerReads, type ServedReads } from "../history/thread/reads.ts";
import { createStoreReads, type StoreReads } from "../history/thread/store_reads.ts";
import type { OutcomeListener } from "../ingress/transaction_tracker.ts";
import type { Cleanup } from "../shutdown.ts";
import { type CallMessage, Calls, createBlockingEnds } from "../threads/calls.ts";
import { beat, createHeartbeat } from "../threads/heartbeat.ts";
import { transferOf } from "../threads/port.ts";
import { extend, share, stubOf } from "../threads/stubs.ts";
import { clientCallsOf } from "./client_calls.ts";
import {
  BUILDER_ACCESS,
  CHAIN_ACCESS,
  ENGINE_END,
  type EngineEnd,
  LEDGER_QUEUE_LIMITS,
  type LedgerEnd,
  type LedgerSetup,
  OPEN,
  type Opened,
  SHARED_CORE,
  type SharedCore,
} from "./crossings.ts";
import { loadFormat } from "./format.ts";
import { HeldCalls } from "./held_calls.ts";
import type { ChainAccess, LedgerHost, LedgerOptions, NodeLedger } from "./interface.ts";
import { createRequestSender, replyOf, sentRequestOf } from "./sent_messages.ts";

export async function startLedger(options: LedgerOptions, cleanups: Cleanup[]): Promise<NodeLedger> {
  const held = new HeldCalls(() => view.height);
  const { calls, port, failed, storeReads } = await startThread(options, held, cleanups);
  let submit: ((input: ReplicaInput) => void) | undefined;
  let restored: readonly Chunk[] = [];
  const sourceOf = (height: number): ChunkSource => ({
    read: (indices) => end.readChunks(height, indices),
    release: () => end.releaseSnapshot(height),
  });
  const engine: EngineEnd = {
    onReplies(replies) {
      for (const reply of replies) {
        if (reply.type === "executed") held.noteResult(view.height + 1);
        submit?.({ type: "ledger", reply: replyOf(reply, sourceOf) });
      }
    },
    onProofsVerified: () => submit?.({ type: "proofsVerified" }),
    onHeaderWanted: (height, how) => submit?.({ type: "headerRequest", from: { type: "self" }, height, ...how }),
    chunkAt: (index) => bytesOfChunk(restored[index] as Chunk),
  };
  const opened = (await calls.ask(OPEN, [share(calls, "engine", engine, ENGINE_END)])) as Opened;
  const end = stubOf(calls, opened.end);
  const send = createRequestSender(end.onRequests);
  const { format, declareModulesOf } = await loadFormat(options, opened);
  const view: LedgerView = createLedgerView(format, opened.first);
  return {
    declareModulesOf,
    host: hostOf(end, calls, storeReads),
    client: new LedgerClient(view, send),
    async replay(request) {
      if (request.type === "restore") restored = request.snapshot.chunks;
      const reply = await end.replay(sentRequestOf(request));
      restored = [];
      return reply;
    },
    connect(given) {
      submit = given;
    },
    isBlocked: () => held.hasBlocking,
    poll(isSettled) {
      if (isSettled) held.noteRound();
      port.poll();
      storeReads.poll(1);
    },
    failed,
    local: undefined,
  };
}

async function startThread(options: LedgerOptions, { schedule }: HeldCalls, cleanups: Cleanup[]) {
  const { config, genesis, connectionsMax, threads } = options;
  const [near, blocking] = createBlockingEnds();
  const storeReads = offerReads<StoreReads>(threads.fail);
  cleanups.push({ name: "reads for history", run: storeReads.close });
  const heartbeat = createHeartbeat();
  cleanups.push({ name: "heartbeat", run: beat(heartbeat) });
  const { port, started, stop } = threads.start<LedgerSetup, CallMessage, CallMessage>({
    name: "ledger",
    setup: { config, genesis, connectionsMax, blocking, storeEnd: storeReads.end, timeOrigin: performance.timeOrigin, heartbeat },
    transfer: [blocking.wire, ...transferOf(storeReads.end)],
    bytesMax: LEDGER_QUEUE_LIMITS.bytesMax,
  });
  const failed = Promise.withResolvers<unknown>();
  const fail = (cause: unknown): void =>
    failed.resolve(
      new CommandFailure(
        "crash",
        `a call to the ledger thread failed: ${messageOf(cause)}; start the node again, and report this message`,
        { cause },
      ),
    );
  const calls = new Calls({ ...LEDGER_QUEUE_LIMITS, port, blocking: near, schedule, fail, ended: threads.failed });
  cleanups.push({ name: "ledger", run: () => stop().finally(() => calls.close()) });
  await started;
  return { calls, port, storeReads, failed: failed.promise };
}

function hostOf(end: LedgerEnd, calls: Calls, storeReads: ServedReads<StoreReads>): LedgerHost {
  let store: ChainAccess["store"];
  return {
    ...end,
    startModules(access, trustedHeight) {
      store = access.store;
      storeReads.serve(createStoreReads(access.store, access.sealingPublicKey));
      return end.startModules(share(calls, "chain", access, CHAIN_ACCESS), trustedHeight);
    },
    serve: (core, builder) =>
      end.serve(
        share<SharedCore>(calls, "core", extend(core, clientCallsOf(core)), SHARED_CORE),
        builder && share(calls, "builder", builder, BUILDER_ACCESS),
      ),
    async stopFrom(step) {
      // The responses to waiting clients go first.
      await setImmediate();
      await end.stopFrom(step);
    },
    onFinal: (blocks) =>
      end.onFinal(
        blocks.map(({ blockHash, header, certificate }) => ({ blockHash, header, certificate })),
        store.snapshots.heights,
      ),
    outcomes: outcomesOf(end),
  };
}

/** A step may drop thousands of transactions, which go in one message. */
function outcomesOf(end: LedgerEnd): OutcomeListener {
  const dropped: Parameters<OutcomeListener["onDropped"]>[] = [];
  return {
    onExecuted: end.onExecuted,
    onDropped(hash, refusal) {
      if (dropped.push([hash, refusal]) === 1) queueMicrotask(() => end.onDropped(dropped.splice(0)));
    },
  };
}
