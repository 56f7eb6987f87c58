/** A node's durable store: one directory of logs under one journal. R9: `save` resolves when a kill or a power cut can no longer undo
 *  it. R12: evidence survives a restart. FILES.md lists the files and when each is synced.
 *
 *  A save writes in this order: blocks (synced if large) and evidence (synced), operations with decryption results (synced), the journal
 *  frame (synced, unless it holds only finality: V4), finality and other operations (derivable, synced lazily), the counter. The store is
 *  fail-stop: after one failed write, nothing is written until a restart has validated what is on disk. */

import type { Durable, FinalityEntry, OperationEntry, ReplicaSnapshot } from "../engine/replica/interface.ts";
import type { Block } from "../types/blocks/block.ts";
import { toHex } from "../types/bytes.ts";
import { type BlockHash, Height, type StateRoot, type TransactionHash } from "../types/ids.ts";
import { type CheckedDurable, checkDurable, checkReplaced, checkSnapshot, contextOf, type DurableContext } from "./durable_check.ts";
import { invalidCall, StoreError, stoppedError, writeError } from "./errors.ts";
import { type FileStoreOptions, recoveryOf } from "./file_store_options.ts";
import type { FileLock } from "./files/files.ts";
import { openIndex, reopenIndex } from "./indexes/index_filling.ts";
import type { StoreIndex } from "./indexes/store_index.ts";
import type { AdoptedHistory, LiveSizes, Recovered, Store, StoredSnapshots, TransactionLocation } from "./interface.ts";
import { FIRST_LAZY_FRAMES, type StoreLimits } from "./limits.ts";
import { withLocations } from "./logs/block_locations.ts";
import { expiredEpochs } from "./logs/evidence_log.ts";
import type { LogPositions } from "./logs/journal_codec.ts";
import { isRecoverable, type JournalChange, NO_CHANGE, type StoredFinality } from "./logs/live_state.ts";
import type { StoredOperation } from "./logs/operation_log.ts";
import type { FrameLocation, LogStart } from "./logs/segmented_log.ts";
import { historyBytes, nextBeginning, removePruned } from "./pruning.ts";
import { recoveredFrom } from "./recovered.ts";
import { lockStore, type StoreParts } from "./recovery.ts";
import { beginAnew } from "./snapshots/adoption.ts";
import { Snapshots } from "./snapshots/snapshots.ts";

/** Opens or creates a store. Rejects with StoreError when it must not be used; `code` says why, the message what to do. */
export async function openFileStore(options: FileStoreOptions): Promise<Store> {
  const { recovery, openParts, closeAll } = recoveryOf(options);
  const { files, directory, limits } = recovery;
  const locks = lockStore(recovery);
  let index: StoreIndex | undefined;
  try {
    const parts = openParts();
    index = openIndex({ files, directory, limits, parts });
    const snapshots = new Snapshots(files, { directory, limits, beginning: parts.journal.live.beginning });
    return new FileStore({ parts, index, snapshots, limits, locks });
  } catch (error) {
    index?.close();
    closeAll();
    for (const lock of locks) lock.release();
    throw error;
  }
}

class FileStore implements Store {
  readonly #parts: StoreParts;
  #index: StoreIndex;
  readonly #snapshots: Snapshots;
  readonly #limits: StoreLimits;
  readonly #locks: readonly FileLock[];
  readonly #context: DurableContext;
  #recovered: Recovered;
  /** How far the lazily synced logs are known to be on the device. */
  #synced: Omit<LogPositions, "evidence">;
  #framesSinceSync = 0;
  #refusal: StoreError | undefined;
  #snapshotInProgress: Promise<void> | undefined;
  #pruning: Promise<void> | undefined;

  constructor(options: {
    readonly parts: StoreParts;
    readonly index: StoreIndex;
    readonly snapshots: Snapshots;
    readonly limits: StoreLimits;
    readonly locks: readonly FileLock[];
  }) {
    this.#parts = options.parts;
    this.#index = options.index;
    this.#snapshots = options.snapshots;
    this.#limits = options.limits;
    this.#locks = options.locks;
    this.#context = contextOf(this.#parts, (height) => this.finality(height)?.blockHash);
    this.#synced = this.#logEnds();
    this.#recovered = recoveredFrom(this.#parts, this.#snapshots.load(this.#isLogged));
  }

  get recovered(): Recovered {
    return this.#recovered;
  }

  get sizes(): LiveSizes {
    return this.#parts.journal.live.sizes;
  }

  get finalHeight(): Height {
    return this.#parts.journal.live.finalHeight;
  }

  get oldestHeight(): Height {
    const { oldestHeight, beginning } = this.#parts.journal.live;
    const origin = beginning?.origin;
    return origin === undefined ? oldestHeight : Height.next(origin.height);
  }

  recoverBelow(height: Height): void {
    const { snapshot: newest, repairs } = this.#recovered;
    if (newest === undefined || newest.height <= height) return;
    const loaded = this.#snapshots.load(this.#isLogged, height);
    const snapshot = loaded.snapshot ?? (this.oldestHeight > 1 ? newest : undefined);
    this.#recovered = { ...this.#recovered, snapshot, repairs: [...repairs, ...loaded.repairs] };
  }

  releaseRecovered(): void {
    this.#recovered = { ...this.#recovered, records: [], pendingBlocks: [], snapshot: undefined };
  }

  async save(durable: Durable): Promise<void> {
    this.#requireOpen();
    const checked = checkDurable(durable, this.#context);
    if (this.#parts.evidence.isFull) this.#rewriteEvidence();
    try {
      this.#index.checkHealth();
      this.#parts.raiseFormatFor(durable);
      for (const proof of durable.boundaries ?? []) this.#parts.boundaries.save(proof);
      this.#write(checked, durable);
    } catch (error) {
      throw this.#stop(error);
    }
  }

  async replaceOperations(operations: readonly OperationEntry[]): Promise<void> {
    this.#requireOpen();
    checkReplaced(operations, this.#context);
    try {
      this.#appendSynced(operations);
      // Until the journal references the new entries, a restart would truncate them.
      this.#saveInJournal(NO_CHANGE, { isLazy: false, blockPayloads: [] });
      this.#count();
      this.#index = reopenIndex(this.#index, this.#parts);
    } catch (error) {
      throw this.#stop(error);
    }
  }

  async saveSnapshot(snapshot: ReplicaSnapshot, withinMs = 0): Promise<void> {
    this.#requireOpen();
    if (this.#snapshotInProgress !== undefined) throw invalidCall("A snapshot is being written already.");
    checkSnapshot(snapshot, (height) => this.#rootAt(height));
    try {
      // A snapshot must not become durable before the operations that led to it.
      this.#syncLazy();
    } catch (error) {
      throw this.#stop(error);
    }
    this.#snapshotInProgress = this.#snapshots.save(snapshot, withinMs);
    try {
      await this.#snapshotInProgress;
    } catch (error) {
      throw writeError("The snapshot could not be written; the one before it is still there.", error);
    } finally {
      this.#snapshotInProgress = undefined;
    }
  }

  get snapshots(): StoredSnapshots {
    return this.#snapshots;
  }

  async adopt(history: AdoptedHistory): Promise<void> {
    this.#requireOpen();
    if (history.snapshot.height <= this.finalHeight) throw invalidCall("A history from others begins above our own.");
    await Promise.allSettled([this.#snapshots.hurry(this.#snapshotInProgress), this.#pruning]);
    try {
      await this.#snapshots.list(history.snapshot);
      this.#syncLazy();
      for (const proof of history.boundaries) this.#parts.boundaries.save(proof);
      beginAnew(this.#parts, history, this.#snapshots);
    } catch (error) {
      throw this.#stop(error);
    }
    await this.close();
  }

  async prune(bytesMax: number): Promise<Height | undefined> {
    this.#requireOpen();
    const parts = { ...this.#parts, index: this.#index };
    const [snapshotHeight] = this.#snapshots.heights;
    if (this.#pruning !== undefined || snapshotHeight === undefined || historyBytes(parts) <= bytesMax) return undefined;
    if (!this.#snapshots.canServeStateSync) return undefined;
    const last = Height.of(Math.max(0, snapshotHeight - this.#limits.stateSyncBlocks + 1));
    const beginning = nextBeginning(parts, last);
    if (beginning === undefined) return undefined;
    this.#notePruned(() => ({ beginning }));
    this.#pruning = removePruned(parts, beginning);
    try {
      await this.#pruning;
    } finally {
      this.#pruning = undefined;
    }
    return this.oldestHeight;
  }

  async pruneEvidence(keptMs: number): Promise<number> {
    this.#requireOpen();
    const count = this.#parts.evidence.forget(expiredEpochs(this, keptMs));
    if (count > 0) this.#rewriteEvidence();
    return count;
  }

  finality(height: Height): FinalityEntry | undefined {
    return this.#storedFinality(height)?.entry;
  }

  blockAt(height: Height, use = { isForIndex: false }): Block | undefined {
    const stored = this.#storedFinality(height);
    return stored === undefined ? undefined : this.#parts.blocks.read(stored.entry.blockHash, stored.block, use.isForIndex);
  }

  blockByHash(blockHash: BlockHash): Block | undefined {
    this.#requireReadable();
    const pending = this.#parts.journal.live.pending.get(blockHash);
    if (pending !== undefined) return this.#parts.blocks.read(blockHash, pending.location);
    const height = this.heightOf(blockHash);
    return height === undefined ? undefined : this.blockAt(height);
  }

  heightOf(blockHash: BlockHash): Height | undefined {
    this.#requireReadable();
    const height = this.#index.heightOf(blockHash);
    return height !== undefined && this.finality(height)?.blockHash === blockHash ? height : undefined;
  }

  operation(height: Height): OperationEntry | undefined {
    this.#requireReadable();
    const location = this.#operationLocation(height);
    return location === undefined ? undefined : this.#parts.operations.read(height, location);
  }

  locate(hash: TransactionHash, among = { isLate: false }): TransactionLocation | undefined {
    this.#requireReadable();
    for (const found of this.#index.findTransaction(hash, among)) {
      const { height, index } = found;
      const location = this.#operationLocation(height);
      if (location !== undefined && this.#parts.operations.receiptHash(height, { location, index }) === hash) return found;
    }
    return undefined;
  }

  readonly mayBeLate: Store["mayBeLate"] = (hashes, position) => this.#refusal !== undefined || this.#index.mayBeLate(hashes, position);
  readonly id: Store["id"] = () => toHex(this.#parts.signingId ?? this.#parts.storeId);
  readonly boundary: Store["boundary"] = (epoch) => this.#parts.boundaries.get(epoch);
  readonly evidence: Store["evidence"] = () => this.#parts.evidence.all;
  readonly beatenProof: Store["beatenProof"] = (epoch, view) => this.#parts.evidence.beatenProof(epoch, view);

  async close(): Promise<void> {
    if (this.#refusal?.code === "closed") return;
    const hasFailed = this.#refusal !== undefined;
    this.#refusal = new StoreError({ code: "closed", message: "The store is closed. Open it again to use it." });
    await Promise.allSettled([this.#snapshots.hurry(this.#snapshotInProgress), this.#pruning]);
    const { journal, blocks, finality, operations, evidence, boundaries, counters } = this.#parts;
    try {
      if (!hasFailed) {
        this.#syncLazy();
        this.#index.finish();
      }
    } finally {
      this.#index.close();
      for (const part of [journal, blocks, finality, operations, evidence, boundaries, ...counters]) part.close();
      for (const lock of this.#locks) lock.release();
    }
  }

  #write(checked: CheckedDurable, durable: Pick<Durable, "evidence" | "beaten">): void {
    const { journal, blocks, finality, operations, evidence } = this.#parts;
    for (const entry of checked.repeatedOperations) {
      const location = this.#index.operationAt(entry.height);
      if (location !== undefined) operations.checkSame(entry, location);
    }
    if (journal.isFull) this.#rotateJournal();
    const saved = blocks.save(checked.blocks);
    if (saved.isSynced) this.#synced = { ...this.#synced, blocks: blocks.end };
    const hasEvidence = evidence.save(durable);
    const { storedBlocks, storedFinality } = withLocations(checked, { locations: saved.locations, pending: journal.live.pending });
    const { records, stop } = checked;
    const isJournaled = hasEvidence || stop !== undefined || [records, storedBlocks, storedFinality].some((items) => items.length > 0);
    const openedFirst = this.#saveOpened(checked.operations);
    if (isJournaled) {
      const change = { records, finality: storedFinality, blocks: storedBlocks, stop };
      // V4: finality rests on commit votes that a quorum has synced, so it may be lost in a power cut and recovered. Everything
      // else must be synced.
      const isLazy = !hasEvidence && isRecoverable(change);
      this.#saveInJournal(change, { isLazy, blockPayloads: saved.payloads });
    }
    finality.append(storedFinality);
    const storedOperations = openedFirst ?? operations.append(checked.operations);
    if (isJournaled) this.#count();
    if (this.#framesSinceSync >= this.#limits.framesPerLazySync) this.#syncLazy();
    this.#index.addFinality(storedFinality);
    this.#index.addOperations(storedOperations);
  }

  #rewriteEvidence(): void {
    const { evidence, journal } = this.#parts;
    this.#notePruned(() => ({ evidenceStart: evidence.rewrite() }));
    Array.from(evidence.removeBefore(journal.live.evidenceStart as LogStart));
  }

  /** E35: records a pruning in the journal, durably, before any file is deleted. */
  #notePruned(prepare: () => Pick<JournalChange, "beginning" | "evidenceStart">): void {
    try {
      // The log ends that the journal names must not lie before the new beginning.
      this.#syncLazy();
      this.#saveInJournal({ ...NO_CHANGE, ...prepare() }, { isLazy: false, blockPayloads: [] });
      this.#count();
    } catch (error) {
      throw this.#stop(error);
    }
  }

  #rootAt(height: Height): StateRoot | undefined {
    const origin = this.#parts.journal.live.beginning?.origin;
    return origin?.height === height ? origin.root : this.operation(height)?.stateRoot;
  }

  #saveInJournal(change: JournalChange, how: { readonly isLazy: boolean; readonly blockPayloads: readonly Uint8Array[] }): void {
    const { journal, evidence } = this.#parts;
    journal.save(change, { ...this.#synced, evidence: evidence.end }, how);
  }

  #count(): void {
    const { journal, counters } = this.#parts;
    for (const counter of counters) counter.write(journal.syncedSequence);
    this.#framesSinceSync += 1;
  }

  /** Decryption results cannot be derived from the blocks. So operations with decryption results are synced before the journal frame that
   *  makes their heights final, and that frame references them, so that damage is detected. Without the frame, a restart truncates them.
   *  Finality that was journaled earlier must therefore be synced too. */
  #saveOpened(entries: readonly OperationEntry[]): readonly StoredOperation[] | undefined {
    return entries.every(({ openings }) => openings.length === 0) ? undefined : this.#appendSynced(entries);
  }

  #appendSynced(entries: readonly OperationEntry[]): readonly StoredOperation[] {
    const { journal, operations } = this.#parts;
    if (entries.some(({ height }) => height <= journal.live.finalHeight)) journal.sync();
    const stored = operations.append(entries);
    operations.sync();
    this.#synced = { ...this.#synced, operations: operations.end, operationHeight: operations.lastHeight };
    return stored;
  }

  #rotateJournal(): void {
    this.#syncLazy();
    this.#parts.journal.rotate({ ...this.#synced, evidence: this.#parts.evidence.end });
    this.#framesSinceSync = Math.max(0, this.#limits.framesPerLazySync - FIRST_LAZY_FRAMES);
  }

  #syncLazy(): void {
    const { journal, blocks, finality, operations, counters } = this.#parts;
    journal.sync();
    blocks.sync();
    finality.sync();
    operations.sync();
    for (const counter of counters) counter.sync();
    this.#synced = this.#logEnds();
    this.#framesSinceSync = 0;
  }

  readonly #isLogged = (height: Height, root: StateRoot): boolean => height === Height.ZERO || this.#rootAt(height) === root;

  #logEnds(): Omit<LogPositions, "evidence"> {
    const { blocks, finality, operations } = this.#parts;
    return { blocks: blocks.end, finality: finality.end, operations: operations.end, operationHeight: operations.lastHeight };
  }

  #storedFinality(height: Height): StoredFinality | undefined {
    this.#requireReadable();
    const { finalHeight, oldestHeight } = this.#parts.journal.live;
    if (height > finalHeight || height < oldestHeight || oldestHeight === Height.ZERO) return undefined;
    return this.#parts.finality.read(height);
  }

  #operationLocation(height: Height): FrameLocation | undefined {
    const { operations, journal } = this.#parts;
    return height > operations.lastHeight || height < journal.live.oldestHeight ? undefined : this.#index.operationAt(height);
  }

  /** A store that has stopped can still be read. */
  #requireReadable(): void {
    if (this.#refusal?.code === "closed") throw this.#refusal;
  }

  #requireOpen(): void {
    if (this.#refusal !== undefined) throw this.#refusal;
  }

  /** Fail-stop: what a failed write or sync left on disk is unknown until a restart reads it. */
  #stop(error: unknown): unknown {
    this.#refusal = stoppedError(error);
    const isOurs = error instanceof StoreError || (error instanceof Error && error.name === "AssertionError");
    return isOurs ? error : writeError("A save could not be written; it was not acknowledged, and nothing of it may be sent.", error);
  }
}
