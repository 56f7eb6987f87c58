/** The in-memory twin of the file store: same contract, no disk. For the simulator, and the oracle of the file store's
 *  tests, so it is written with plain maps and shares only the contract check.
 *
 *  A crash is `reopen()`: the old store is dead, the new one finds what was saved, and nothing else. */

import type { Durable, FinalityEntry, OperationEntry, ReplicaSnapshot } from "../engine/replica/interface.ts";
import type { ChunkName } from "../types/application.ts";
import { type Block, blockCodec } from "../types/blocks/block.ts";
import type { BoundaryProof } from "../types/blocks/boundary.ts";
import { type BlockHash, type Epoch, Height, type StoreId, type TransactionHash } from "../types/ids.ts";
import { bytesOfChunk } from "../types/sync/chunk.ts";
import type { Evidence } from "../types/votes/evidence.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { SigningStop } from "../types/votes/signing_stop.ts";
import { checkDurable, checkReplaced, checkSnapshot, type DurableContext } from "./durable_check.ts";
import { divergedError, invalidCall, StoreError } from "./errors.ts";
import { checkIdentity } from "./files/identity_file.ts";
import { receiptPositions } from "./indexes/receipt_positions.ts";
import type { AdoptedHistory, LiveSizes, Recovered, Store, StoredSnapshots, StoreIdentity, TransactionLocation } from "./interface.ts";
import { PARTS_READ_BYTES, STORE_LIMITS } from "./limits.ts";
import { EvidenceSet, expiredEpochs } from "./logs/evidence_log.ts";
import { isPrunable, type Origin, stopAfter } from "./logs/live_state.ts";
import { NoFcProofSet } from "./logs/no_fc_proof_set.ts";
import { operationsEqual } from "./logs/operation_codec.ts";
import { nameOfBytes } from "./snapshots/snapshots.ts";

export interface MemoryStore extends Store {
  /** `save` without a promise, for drivers with virtual time. */
  saveNow(durable: Durable): void;
  /** `saveSnapshot` without a promise. */
  saveSnapshotNow(snapshot: ReplicaSnapshot): void;
  /** `adopt` without a promise. */
  adoptNow(history: AdoptedHistory): void;
  /** Prunes the history below `height`. Tests call it directly, since this store has no file sizes to trigger pruning. */
  pruneTo(height: Height): void;
  /** Simulates a crash and restart. Throws StoreError "foreign" for a different identity. The default is the same identity. */
  reopen(identity?: StoreIdentity): MemoryStore;
}

export function createMemoryStore(options: { readonly identity: StoreIdentity }): MemoryStore {
  return new MemoryStoreTwin({ identity: options.identity, disk: emptyDisk() });
}

/** What survives a crash. */
interface Disk {
  readonly records: Map<string, SafetyRecord>;
  /** Final blocks, and those above the final head. */
  readonly blocks: Map<BlockHash, Block>;
  readonly pending: Map<BlockHash, Block>;
  readonly finality: Map<Height, FinalityEntry>;
  readonly heights: Map<BlockHash, Height>;
  readonly operations: Map<Height, OperationEntry>;
  readonly transactions: Map<TransactionHash, TransactionLocation>;
  readonly evidence: EvidenceSet;
  readonly beaten: NoFcProofSet;
  readonly boundaries: Map<Epoch, BoundaryProof>;
  snapshot: ReplicaSnapshot | undefined;
  /** The newest snapshots by height, for peers to load. */
  readonly snapshots: Map<Height, ReplicaSnapshot>;
  /** Parts loaded from peers. */
  readonly parts: Map<string, Uint8Array>;
  origin: Origin | undefined;
  stop: SigningStop | undefined;
  oldestHeight: Height;
  finalHeight: Height;
  operationHeight: Height;
}

class MemoryStoreTwin implements MemoryStore {
  readonly #identity: StoreIdentity;
  readonly #disk: Disk;
  #recovered: Recovered;
  #refusal: StoreError | undefined;

  constructor(options: { readonly identity: StoreIdentity; readonly disk: Disk }) {
    this.#identity = options.identity;
    this.#disk = options.disk;
    this.#recovered = recover(options.disk);
  }

  id(): StoreId {
    return this.#identity.validatorKey.slice(0, 32) as StoreId;
  }

  get recovered(): Recovered {
    return this.#recovered;
  }

  get finalHeight(): Height {
    return this.#disk.finalHeight;
  }

  get oldestHeight(): Height {
    const { origin, oldestHeight } = this.#disk;
    return origin === undefined ? oldestHeight : Height.next(origin.height);
  }

  releaseRecovered(): void {
    this.#recovered = { ...this.#recovered, records: [], pendingBlocks: [], snapshot: undefined };
  }

  async save(durable: Durable): Promise<void> {
    this.saveNow(durable);
  }

  saveNow(durable: Durable): void {
    this.#requireOpen();
    const disk = this.#disk;
    const checked = checkDurable(durable, contextOf(disk));
    for (const entry of checked.repeatedOperations) this.#checkRepeated(entry);
    for (const record of checked.records) disk.records.set(keyOf(record), record);
    for (const { blockHash, block } of checked.blocks) {
      disk.blocks.set(blockHash, block);
      disk.pending.set(blockHash, block);
    }
    for (const entry of checked.finality) finalize(disk, entry);
    if (checked.finality.length > 0) forgetOld(disk);
    disk.stop = stopAfter(disk.stop, checked.stop);
    for (const entry of checked.operations) logOperation(disk, entry);
    for (const evidence of durable.evidence) disk.evidence.add(evidence);
    for (const proof of durable.beaten ?? []) disk.beaten.add(proof);
    for (const proof of durable.boundaries ?? []) disk.boundaries.set(proof.closing.epoch, proof);
  }

  recoverBelow(height: Height): void {
    if ((this.#recovered.snapshot?.height ?? 0) <= height) return;
    const snapshot = [...this.#disk.snapshots.values()].findLast((each) => each.height <= height);
    if (snapshot !== undefined || this.oldestHeight <= 1) this.#recovered = { ...this.#recovered, snapshot };
  }

  async replaceOperations(operations: readonly OperationEntry[]): Promise<void> {
    this.#requireOpen();
    checkReplaced(operations, contextOf(this.#disk));
    const { transactions } = this.#disk;
    for (const [hash, at] of transactions) if (operations.some(({ height }) => height === at.height)) transactions.delete(hash);
    for (const entry of operations) logOperation(this.#disk, entry);
  }

  async saveSnapshot(snapshot: ReplicaSnapshot): Promise<void> {
    this.saveSnapshotNow(snapshot);
  }

  async prune(): Promise<undefined> {
    return undefined;
  }

  async pruneEvidence(keptMs: number): Promise<number> {
    this.#requireOpen();
    const isExpired = expiredEpochs(this, keptMs);
    return this.#disk.evidence.forget(isExpired) + this.#disk.beaten.forget(isExpired);
  }

  pruneTo(height: Height): void {
    const disk = this.#disk;
    for (const entry of disk.finality.values()) {
      if (entry.height >= height) break;
      disk.finality.delete(entry.height);
      disk.operations.delete(entry.height);
      disk.heights.delete(entry.blockHash);
      disk.blocks.delete(entry.blockHash);
    }
    for (const [hash, place] of disk.transactions) if (place.height < height) disk.transactions.delete(hash);
    disk.oldestHeight = height;
    if (disk.origin !== undefined && disk.origin.height < height) disk.origin = undefined;
  }

  get snapshots(): StoredSnapshots {
    const { snapshots, parts } = this.#disk;
    const find = (name: string): Uint8Array | undefined => {
      for (const { names, chunks, keygen } of snapshots.values()) {
        const chunk = chunks[names.indexOf(name as ChunkName)];
        if (chunk !== undefined) return bytesOfChunk(chunk);
        if (nameOfBytes(keygen) === name) return keygen;
      }
      return undefined;
    };
    return {
      heights: [...snapshots.keys()],
      at(height) {
        const snapshot = snapshots.get(height);
        return snapshot && { ...snapshot, keygenName: nameOfBytes(snapshot.keygen) };
      },
      part: (name) => parts.get(name) ?? find(name),
      async parts(names) {
        const found: Uint8Array[] = [];
        let bytes = 0;
        for (const name of names) {
          const part = parts.get(name) ?? find(name);
          if (part === undefined || bytes >= PARTS_READ_BYTES) break;
          found.push(part);
          bytes += part.length;
        }
        return found;
      },
      // No part is ever removed here before a history is adopted.
      hold: () => undefined,
      keepPart: async (name, bytes) => void parts.set(name, bytes),
      keepParts: async (blocks) => {
        for (const { name, bytes } of blocks) parts.set(name, bytes);
      },
    };
  }

  async adopt(history: AdoptedHistory): Promise<void> {
    this.adoptNow(history);
  }

  adoptNow({ snapshot, blocks, certificate, boundaries }: AdoptedHistory): void {
    this.#requireOpen();
    const disk = this.#disk;
    const partOf = (name: string): Uint8Array => {
      const part = this.snapshots.part(name);
      if (part === undefined) throw invalidCall(`Part ${name} of the history is missing.`);
      return part;
    };
    const { height, root, manifest, names, keygenName } = snapshot;
    const adopted = { height, root, manifest, chunks: names.map(partOf), names, keygen: partOf(keygenName) };
    const found = blocks.map((blockHash) => ({ blockHash, decoded: blockCodec.decode(partOf(blockHash)) }));
    for (const map of [disk.blocks, disk.finality, disk.heights, disk.operations, disk.transactions, disk.snapshots]) map.clear();
    disk.oldestHeight = disk.finalHeight = disk.operationHeight = Height.ZERO;
    for (const { blockHash, decoded } of found) {
      if (!decoded.ok) throw invalidCall(`Block ${blockHash} does not decode.`);
      disk.blocks.set(blockHash, decoded.value);
      const { height: at, view } = decoded.value.header;
      finalize(disk, { height: at, blockHash, view, certificate });
    }
    forgetOld(disk);
    for (const proof of boundaries) disk.boundaries.set(proof.closing.epoch, proof);
    for (const [hash, block] of disk.pending) disk.blocks.set(hash, block);
    disk.origin = { height, root };
    disk.snapshot = adopted;
    disk.snapshots.set(height, adopted);
    disk.parts.clear();
    this.#refusal = new StoreError({ code: "closed", message: "The store has begun anew. Open it again to use it." });
  }

  saveSnapshotNow(given: ReplicaSnapshot): void {
    this.#requireOpen();
    const snapshot = { ...given, chunks: given.chunks.map(bytesOfChunk) };
    const { origin, snapshots } = this.#disk;
    checkSnapshot(snapshot, (height) => (height === origin?.height ? origin.root : this.operation(height)?.stateRoot));
    snapshots.set(snapshot.height, snapshot);
    for (const height of snapshots.keys()) if (snapshots.size > STORE_LIMITS.commonSnapshotsKept) snapshots.delete(height);
    const newest = this.#disk.snapshot;
    if (newest === undefined || newest.height <= snapshot.height) this.#disk.snapshot = snapshot;
  }

  finality(height: Height): FinalityEntry | undefined {
    return this.#disk.finality.get(height);
  }

  blockAt(height: Height): Block | undefined {
    const hash = this.#disk.finality.get(height)?.blockHash;
    return hash === undefined ? undefined : this.#disk.blocks.get(hash);
  }

  blockByHash(blockHash: BlockHash): Block | undefined {
    return this.#disk.blocks.get(blockHash);
  }

  heightOf(blockHash: BlockHash): Height | undefined {
    return this.#disk.heights.get(blockHash);
  }

  operation(height: Height): OperationEntry | undefined {
    return this.#disk.operations.get(height);
  }

  readonly mayBeLate: Store["mayBeLate"] = () => true;
  readonly beatenProof: Store["beatenProof"] = (epoch, view) => this.#disk.beaten.get(epoch, view);

  locate(hash: TransactionHash): TransactionLocation | undefined {
    return this.#disk.transactions.get(hash);
  }

  evidence(): readonly Evidence[] {
    return this.#disk.evidence.all;
  }

  boundary(epoch: Epoch): BoundaryProof | undefined {
    return this.#disk.boundaries.get(epoch);
  }

  get sizes(): LiveSizes {
    const { records, pending } = this.#disk;
    return { records: records.size, pendingBlocks: pending.size };
  }

  reopen(identity: StoreIdentity = this.#identity): MemoryStore {
    checkIdentity(this.#identity, identity, "The store");
    this.#refusal = new StoreError({ code: "closed", message: "The store crashed. Use the one that `reopen` returned." });
    return new MemoryStoreTwin({ identity, disk: this.#disk });
  }

  async close(): Promise<void> {
    this.#refusal ??= new StoreError({ code: "closed", message: "The store is closed. Open it again to use it." });
  }

  #checkRepeated(entry: OperationEntry): void {
    const logged = this.#disk.operations.get(entry.height);
    if (logged === undefined || operationsEqual(logged, entry)) return;
    throw this.#stop(divergedError(entry, logged));
  }

  #stop(error: StoreError): StoreError {
    this.#refusal = new StoreError({
      code: "stopped",
      message: `The store has stopped after an earlier failure (${error.message}).`,
      cause: error,
    });
    return error;
  }

  #requireOpen(): void {
    if (this.#refusal !== undefined) throw this.#refusal;
  }
}

function emptyDisk(): Disk {
  return {
    records: new Map(),
    blocks: new Map(),
    pending: new Map(),
    finality: new Map(),
    heights: new Map(),
    operations: new Map(),
    transactions: new Map(),
    evidence: new EvidenceSet(STORE_LIMITS.evidencePerValidatorMax),
    beaten: new NoFcProofSet(STORE_LIMITS.beatenProofsMax),
    boundaries: new Map(),
    snapshot: undefined,
    snapshots: new Map(),
    parts: new Map(),
    origin: undefined,
    stop: undefined,
    oldestHeight: Height.ZERO,
    finalHeight: Height.ZERO,
    operationHeight: Height.ZERO,
  };
}

function contextOf(disk: Disk): DurableContext {
  return {
    finalHeight: disk.finalHeight,
    operationHeight: disk.operationHeight,
    isPending: (hash) => disk.pending.has(hash),
    finalHashAt: (height) => disk.finality.get(height)?.blockHash,
    record: (key) => disk.records.get(keyOf(key)),
  };
}

function finalize(disk: Disk, entry: FinalityEntry): void {
  if (disk.oldestHeight === Height.ZERO) disk.oldestHeight = entry.height;
  disk.finality.set(entry.height, entry);
  disk.heights.set(entry.blockHash, entry.height);
  disk.finalHeight = entry.height;
}

/** R9: drops records up to the view of the durable final head, and blocks that another block has beaten to their height. */
function forgetOld(disk: Disk): void {
  const head = disk.finality.get(disk.finalHeight);
  for (const [key, record] of disk.records) if (head !== undefined && isPrunable(record, head)) disk.records.delete(key);
  for (const [hash, block] of disk.pending) {
    if (block.header.height > disk.finalHeight) continue;
    disk.pending.delete(hash);
    if (!disk.heights.has(hash)) disk.blocks.delete(hash);
  }
}

function logOperation(disk: Disk, entry: OperationEntry): void {
  disk.operations.set(entry.height, entry);
  disk.operationHeight = entry.height;
  for (const { hash, index } of receiptPositions(entry)) {
    if (!disk.transactions.has(hash)) disk.transactions.set(hash, { height: entry.height, index });
  }
}

function recover(disk: Disk): Recovered {
  const pendingBlocks = Array.from(disk.pending, ([blockHash, block]) => ({ blockHash, block })).sort(
    (left, right) => left.block.header.height - right.block.header.height || (left.blockHash < right.blockHash ? -1 : 1),
  );
  return {
    records: [...disk.records.values()].sort((left, right) => left.epoch - right.epoch || left.view - right.view),
    finalHead: disk.finality.get(disk.finalHeight),
    pendingBlocks,
    snapshot: disk.snapshot,
    stop: disk.stop,
    repairs: [],
  };
}

const keyOf = ({ epoch, view }: Pick<SafetyRecord, "epoch" | "view">): string => `${epoch}/${view}`;
