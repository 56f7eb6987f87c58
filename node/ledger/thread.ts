/** TH7: the ledger's half on its own thread. It serves the engine's requests (remote.ts), and reaches the engine through stubs. */

import type { Height } from "../../types/ids.ts";
import type { Chunk } from "../../types/sync/chunk.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { replayingWith } from "../machine/recovery_start.ts";
import { loadSealingBackend } from "../machine/sealing_backend.ts";
import { takesSealed } from "../machine/sealing_setup.ts";
import { type Cleanup, runCleanups } from "../shutdown.ts";
import { type CallMessage, Calls } from "../threads/calls.ts";
import { watchHeartbeat } from "../threads/heartbeat.ts";
import type { Part } from "../threads/interface.ts";
import { extend, type Shared, share, stubOf } from "../threads/stubs.ts";
import { createThreads } from "../threads/threads.ts";
import { coreOfStub, type LedgerParts } from "./core_stub.ts";
import { type EngineEnd, LEDGER_END, LEDGER_QUEUE_LIMITS, type LedgerEnd, type LedgerSetup, OPEN, type Opened } from "./crossings.ts";
import { type Host, startLedgerHost } from "./host.ts";
import type { ChainAccess } from "./interface.ts";
import { requestOf, sentReplyOf } from "./sent_messages.ts";

/** While a node catches up, the engine's messages may never end. */
const MESSAGES_BEFORE_REQUEST = 16;
/** EL7: the RPC waits while the blocks of a request run, so no further one begins after this time. */
const LATER_BLOCKS_MS = 250;

export const ledgerPart: Part<LedgerSetup, CallMessage, CallMessage> = async ({ setup, port, log, loadModules, fail }) => {
  const { config, genesis, blocking } = setup;
  useClockOf(setup.timeOrigin);
  const modules = await loadModules();
  const { suite: bls } = await loadBlsBackend();
  const suite = takesSealed(genesis) ? await loadSealingBackend() : undefined;
  const threads = createThreads({ count: config.threads, modules, log });
  void threads.failed.then(fail);
  const calls = new Calls({ ...LEDGER_QUEUE_LIMITS, port, blocking, fail });
  const engineSilentMs = watchHeartbeat(setup.heartbeat);
  const cleanups: Cleanup[] = [];
  calls.functions.set(OPEN, async (shared): Promise<Opened> => {
    const engine = stubOf(calls, shared as Shared<EngineEnd>);
    const { onProofsVerified, onHeaderWanted } = engine;
    // A block does not wait for all the requests that have arrived together.
    const beforeRequest = (): void => port.poll(MESSAGES_BEFORE_REQUEST);
    const options = { ...setup, modules, bls, suite, threads, log, fail, onProofsVerified, onHeaderWanted, beforeRequest };
    const host = await startLedgerHost(options, cleanups);
    const end = share(calls, "ledger", ledgerEndOf(host, { engine, calls, threads, engineSilentMs }), LEDGER_END);
    return { end, first: host.server.firstUpdate(), takesCandidates: host.started.application.application.takesCandidates };
  });
  return { stop: () => runCleanups(cleanups, log) };
};

/** Routes compare the engine's times with their own. On Deno, each thread's clock begins at that thread's start. */
function useClockOf(timeOrigin: number): void {
  const offsetMs = performance.timeOrigin - timeOrigin;
  const now = performance.now.bind(performance);
  if (offsetMs !== 0) performance.now = () => now() + offsetMs;
}

/** Routes ask once for each sealed transaction, and a key never changes under its id. */
function withLastKey(read: ChainAccess["sealingPublicKey"]): ChainAccess["sealingPublicKey"] {
  let last: { readonly keyId: string; readonly key: Uint8Array | undefined } | undefined;
  return (keyId) => {
    if (last?.keyId !== keyId || last.key === undefined) last = { keyId, key: read(keyId) };
    return last.key;
  };
}

function ledgerEndOf(
  host: Host,
  { engine, calls, threads, engineSilentMs }: { readonly engine: EngineEnd } & Omit<LedgerParts, "application" | "store">,
): LedgerEnd {
  const { application, gate, noteProven } = host.started.application;
  const replay = replayingWith(host.server, gate);
  /** TH8: by height, until the engine has written them or passed them over. */
  const snapshots = new Map<number, readonly Chunk[]>();
  let access: ChainAccess;
  /** As of the last final block. Modules read them between blocks, which must not block (TH10). */
  let storedHeights: readonly Height[] | undefined;
  /** After a request that threw, a reply would be taken for that request's. */
  let isReplyOwed = false;
  return {
    startModules(shared, trustedHeight) {
      access = stubOf(calls, shared);
      const stored = extend(access.store.snapshots, {
        get heights() {
          return storedHeights ?? access.store.snapshots.heights;
        },
      });
      const store = extend(access.store, { snapshots: stored });
      return host.startModules({ ...access, store, sealingPublicKey: withLastKey(access.sealingPublicKey) }, trustedHeight);
    },
    replay: (request) => replay(requestOf(request, application, engine.chunkAt)),
    endReplay: () => host.endReplay(),
    serve: (core, builder) =>
      host.serve(
        coreOfStub(stubOf(calls, core), { application, store: access.store, threads, calls, engineSilentMs }),
        builder && stubOf(calls, builder),
      ),
    stopFrom: (step) => host.stopFrom(step),
    readInquiry: (name, response) => host.readInquiry(name, response),
    respondToExchange: (protocol, request) => host.respondToExchange(protocol, request),
    respondToProgram: (module, request, signal) => host.respondToProgram(module, request, signal),
    fileBytes: () => host.fileBytes(),
    onRequests(requests) {
      if (isReplyOwed) return;
      isReplyOwed = true;
      const endMs = performance.now() + LATER_BLOCKS_MS;
      function mayGoOn(): boolean {
        noteProven?.(application.height, performance.now());
        return performance.now() < endMs;
      }
      const replies = requests.map((request) => {
        if (request.type === "execute" && request.isParentProven) noteProven?.(application.height, performance.now());
        const reply = host.server.respond(requestOf(request, application, engine.chunkAt), mayGoOn);
        if (reply.type === "executed" && reply.snapshot !== undefined)
          snapshots.set(reply.snapshot.state.height, reply.snapshot.state.chunks);
        return sentReplyOf(reply);
      });
      engine.onReplies(replies);
      isReplyOwed = false;
    },
    readChunks: async (height, indices) => indices.map((index) => bytesOfChunk(snapshots.get(height)?.[index] as Chunk)),
    releaseSnapshot: (height) => void snapshots.delete(height),
    onExecuted: host.outcomes.onExecuted,
    onDropped(dropped) {
      for (const [hash, refusal] of dropped) host.outcomes.onDropped(hash, refusal);
    },
    onFinal(blocks, snapshotHeights) {
      storedHeights = snapshotHeights;
      host.onFinal(blocks);
    },
    builder: host.builder,
    facts: host.facts,
  };
}
