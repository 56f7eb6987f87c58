/** TH7: the engine's part of `NodeCore` on the ledger's thread. It answers what most requests ask without a call to the engine. */

import type { ReplicaStatus } from "../../engine/replica/interface.ts";
import { NetworkError } from "../../p2p/errors.ts";
import type { Store } from "../../storage/interface.ts";
import type { Application } from "../../types/application.ts";
import type { EngineCore } from "../rpc/engine_core.ts";
import { type Calls, QueueFullError } from "../threads/calls.ts";
import { createPrefetcher } from "../threads/prefetch.ts";
import { extend } from "../threads/stubs.ts";
import type { Threads } from "../threads/threads.ts";
import { clientCoreOf } from "./client_calls.ts";
import type { SharedCore } from "./crossings.ts";

export interface LedgerParts {
  readonly calls: Calls;
  readonly application: Pick<Application, "height">;
  readonly store: Pick<Store, "finalHeight">;
  /** Those that this thread has started. */
  readonly threads: Pick<Threads, "busySeconds">;
  readonly engineSilentMs: () => number;
}

export function coreOfStub(stub: SharedCore, { application, store, threads, calls, engineSilentMs }: LedgerParts): EngineCore {
  // The ledger may be ahead of a prefetched status, whose heights must fit its root and hash.
  const heights = {
    get executedHeight() {
      return calls.isIntercepted ? stub.replica.executedHeight : application.height;
    },
    get provenHeight() {
      return calls.isIntercepted ? stub.replica.provenHeight : store.finalHeight;
    },
  };
  const ask: SharedCore["exchanges"]["ask"] = (...request) => stub.exchanges.ask(...request).catch(throwAsNetworkError);
  return extend(stub, {
    ...clientCoreOf(stub),
    createPrefetcher: () => createPrefetcher(calls),
    engineSilentMs,
    exchanges: { ...stub.exchanges, ask },
    replica: extend(lazyStatusOf(stub), heights),
    whenStored: () => (store.finalHeight >= application.height ? undefined : stub.whenStored()),
    threads: { busySeconds: () => [...(stub.threads?.busySeconds() ?? []), ...threads.busySeconds().filter(([name]) => name !== "main")] },
  });
}

/** NM7: modules tell a busy peer from a silent one by this class, which a copy between threads loses. */
function throwAsNetworkError(cause: Error & Partial<Pick<NetworkError, "code">>): never {
  if (cause instanceof QueueFullError) throw new NetworkError({ code: "busy", detail: cause.message, cause });
  if (cause.name !== "NetworkError" || cause.code === undefined) throw cause;
  throw new NetworkError({ ...cause, code: cause.code, detail: cause.message, cause });
}

/** Asks the engine only when a field is read. */
function lazyStatusOf(stub: SharedCore): ReplicaStatus {
  const status = {};
  // Only this field comes and goes.
  for (const key of new Set([...Object.keys(stub.replica), "obstacle"])) {
    Object.defineProperty(status, key, { get: () => stub.replica[key as keyof ReplicaStatus], enumerable: true });
  }
  return status as ReplicaStatus;
}
