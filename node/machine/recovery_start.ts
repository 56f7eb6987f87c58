/** Opens the store and replays it into a fresh application up to the final head, checking every stored state root (R9). The operation log
 *  is not synced with each block, so it may end early; the missing entries are written again. Uncertified results are replaced if they
 *  differ, so a validator that was configured with different markets (X8) recovers once its configuration is fixed. */

import { setImmediate } from "node:timers/promises";
import { CommandFailure } from "../../command/failure.ts";
import {
  certifiedHeightOf,
  type RecoveredReplica,
  type RecoveryFailure,
  type RecoveryOptions,
  type RecoveryResult,
  recoverReplica,
  recoverySteps,
} from "../../engine/replica/blocks/recovery.ts";
import type { OperationEntry } from "../../engine/replica/interface.ts";
import type { LedgerReply, LedgerRequest } from "../../engine/replica/ledger/messages.ts";
import { LedgerServer } from "../../engine/replica/ledger/server.ts";
import type { Files } from "../../storage/files/files.ts";
import type { Store, StoreIdentity } from "../../storage/interface.ts";
import type { Application } from "../../types/application.ts";
import { Height } from "../../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../../types/limits.ts";
import { openFailure, saveFailure } from "../driver/store_errors.ts";
import { type ReplayedStore, replayStartsOf } from "../history/replay_starts.ts";
import { type ListedEntry, loadEntries } from "../modules/entry.ts";
import type { Logger } from "../operator/logger.ts";
import type { ModuleGate } from "./module_gate.ts";

export interface OpenStoreOptions {
  readonly directory: string;
  readonly identity: StoreIdentity;
  readonly counterFile: string | undefined;
  readonly acceptMissingCounter: boolean;
  /** R17: also opens an outdated copy of the store, with signing stopped. */
  readonly acceptOldCopy: boolean;
  /** RS15: the store is marked, or is to be marked, as that of a node with a remote signer. */
  readonly hasRemoteSigner?: boolean | undefined;
  /** E32: it also opens a restored backup of another key. */
  readonly isFullNode?: boolean | undefined;
  /** Default: the real file system, unmetered. */
  readonly files?: Files | undefined;
}

/** How a store is opened; tests bring their own. */
export type OpenStore = (options: OpenStoreOptions) => Promise<Store>;

export async function openStoreAt(openStore: OpenStore, options: OpenStoreOptions): Promise<Store> {
  try {
    return await openStore(options);
  } catch (cause) {
    throw openFailure(cause, options.directory);
  }
}

interface ReplayOptions extends Omit<RecoveryOptions, "source"> {
  readonly store: Pick<Store, "recovered" | "finality" | "blockAt" | "operation">;
}

interface StoreRecoveryOptions extends ReplayOptions {
  /** Resolves when `application` shows the state after the request. */
  readonly ask: (request: LedgerRequest) => Promise<LedgerReply>;
  readonly store: Store;
  readonly directory: string;
  readonly log: Logger;
  /** HK9: those whose histories go back when results are replaced. */
  readonly modules: readonly ListedEntry[];
  /** Called before that, to close the histories. */
  readonly onReplacing?: () => Promise<void>;
}

export async function recoverFromStore(options: StoreRecoveryOptions): Promise<RecoveredReplica> {
  const { store, application, log, directory } = options;
  chooseSnapshot(store);
  for (const repair of store.recovered.repairs) log.warn({ repair }, "store repaired");
  const { snapshot } = store.recovered;
  const startedMs = performance.now();
  const result = await replay(options);
  if (!result.ok) throw new CommandFailure("safety", `store ${directory}: ${failureText(result.failure)}`);
  const { replaced, derived } = result;
  if (replaced[0] !== undefined) {
    const from = replaced[0].height;
    log.warn({ from, count: replaced.length }, "results that were never certified came out otherwise and are replaced");
    await options.onReplacing?.();
    // HK9: the histories go first, because after a crash only the old results show that they must.
    await dropWrongHistories(options, Height.previous(from));
    await written(store.replaceOperations(replaced));
  }
  if (derived.length > 0) {
    log.info({ from: derived[0]?.height, count: derived.length }, "operation log completed by executing again");
    await written(store.save({ records: [], blocks: [], finality: [], operations: derived, evidence: [] }));
  }
  if (application.height > 0) {
    const ms = Math.round(performance.now() - startedMs);
    log.info({ height: application.height, snapshot: snapshot?.height ?? 0, replayed: result.replayedBlocks, ms }, "recovered");
  }
  return result.recovered;
}

async function dropWrongHistories({ modules, directory, log }: StoreRecoveryOptions, height: Height): Promise<void> {
  // With threads, the main thread needs this code for nothing else.
  const [{ loadNodeParts }, { dropWrong }] = await Promise.all([import("../modules/host.ts"), import("../history/rewind.ts")]);
  const nodes = (await loadNodeParts(await loadEntries(modules))).map(({ node }) => node);
  try {
    dropWrong(nodes, { dataDirectory: directory, height, log });
  } catch (cause) {
    throw openFailure(cause, directory);
  }
}

/** Makes recovery begin at or below the executed height that the final head names. A later snapshot may hold a state that no other node
 *  has. FF13: the replay then passes through every state that a header above the final head can name. Returns the height up to which
 *  the replay changes no result. */
export function chooseSnapshot(store: Pick<Store, "recovered" | "blockAt" | "recoverBelow">): Height {
  const { finalHead } = store.recovered;
  if (finalHead === undefined) return Height.ZERO;
  const certifiedHeight = certifiedHeightOf({ finalHead, blockAt: (height) => store.blockAt(height) });
  store.recoverBelow(certifiedHeight);
  // A pruned store may have no snapshot that old. A block with content looks back only so far (R2).
  store.recoverBelow(Height.of(Math.max(certifiedHeight, finalHead.height + 1 - EXECUTION_LAG_MAX)));
  return Height.of(Math.max(certifiedHeight, store.recovered.snapshot?.height ?? 0));
}

/** HK6: makes recovery begin at a snapshot that every history has reached. `recorded` has their last heights. A history that ends below all
 *  snapshots is left out, and gets a gap. One without rows is rebuilt from the earliest. */
export function replayForHistories(
  store: Pick<Store, "recovered" | "recoverBelow"> & ReplayedStore,
  recorded: readonly Height[],
  log: Pick<Logger, "warn">,
): void {
  const newest = store.recovered.snapshot?.height ?? 0;
  const earliest = replayStartsOf(store)[0] ?? newest;
  const reached = Math.min(...recorded.map((height) => height || earliest).filter((height) => height >= earliest));
  if (reached >= newest) return;
  log.warn({ height: reached, snapshot: newest }, "a history ends below the newest snapshot, and is completed by a longer replay");
  store.recoverBelow(Height.of(reached));
}

/** The synchronous, read-only part of recovery: replays the store's final blocks. `derived` holds the operations that the log lacks,
 *  which must be saved before the replica starts. */
export function replayStore(options: ReplayOptions & { readonly application: Application }): {
  readonly result: RecoveryResult;
  readonly derived: readonly OperationEntry[];
} {
  const result = recoverReplica(withSource(options), new LedgerServer(options.application).respond);
  return { result, derived: result.ok ? result.derived : [] };
}

async function replay(options: StoreRecoveryOptions): Promise<RecoveryResult> {
  const steps = recoverySteps(withSource(options));
  let step = steps.next();
  while (step.done !== true) {
    if (step.value === "pause") await setImmediate();
    step = step.value === "pause" ? steps.next() : steps.next(await options.ask(step.value));
  }
  return step.value;
}

/** The ledger's side of a replay. NM10: it loads the modules of the snapshot, and those of each plan. */
export const replayingWith =
  ({ respond }: LedgerServer, { loadDue }: Pick<ModuleGate, "loadDue">): StoreRecoveryOptions["ask"] =>
  async (request) => {
    await loadDue(request.type === "restore" ? request.snapshot.manifest : undefined);
    const reply = respond(request);
    await loadDue();
    return reply;
  };

const withSource = ({ store, ...rest }: ReplayOptions): RecoveryOptions => ({
  ...rest,
  source: { ...store.recovered, blockAt: (height) => store.blockAt(height), operation: (height) => store.operation(height) },
});

async function written(saving: Promise<void>): Promise<void> {
  try {
    await saving;
  } catch (cause) {
    throw saveFailure(cause);
  }
}

function failureText(failure: RecoveryFailure): string {
  const restore = 'restore a backup or begin with an empty data directory (see "Restoring a node" in the manual)';
  // X8, E38, E41: with different or missing markets or members, a healthy store looks damaged.
  const compare =
    'see whether "members" and "markets" in the configuration and in the genesis file, "plan" there, the release and the file of --application are as on the other nodes; only then';
  switch (failure.reason) {
    case "snapshotRefused":
      return `the snapshot at height ${failure.height} does not reach its own state root; ${compare} ${restore}`;
    case "blockMissing":
      return `final block ${failure.height} is missing; ${restore}`;
    case "transactionUnreadable":
      return `final block ${failure.height} holds a transaction that this release cannot read; use the release that wrote it`;
    case "openingsMissing":
      return `the operation log lacks what the sealed transactions of final block ${failure.height} turned out to be; ${restore}`;
    case "rootDiffers": {
      const roots = `${failure.ours} now, ${failure.recorded} when it was written`;
      return `executing final block ${failure.height} again gives another state root (${roots}); stop and compare with other validators; ${compare} ${restore}`;
    }
  }
}
