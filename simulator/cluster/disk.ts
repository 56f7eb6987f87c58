/** A simulated disk: a log of all writes, indexed by the in-memory store. A crash during a write keeps, loses or tears that write.
 *  Corruption is detected at the next start, as the file store detects it by its checksums and its counter. */

import { outlastsPowerCut } from "../../chaos/trace/lasting.ts";
import type { Durable, OperationEntry, ReplicaSnapshot } from "../../engine/replica/interface.ts";
import type { AdoptedHistory, Store, StoreIdentity } from "../../storage/interface.ts";
import { createMemoryStore, type MemoryStore } from "../../storage/memory_store.ts";
import { assert } from "../../types/assert.ts";
import { Height, type StoreId } from "../../types/ids.ts";
import { STATE_SYNC_BLOCKS } from "../../types/limits.ts";
import { STORE_ID_BYTES } from "../../types/members/members.ts";

export type DiskOpening = { readonly ok: true; readonly store: Store } | { readonly ok: false; readonly reason: string };

export interface CrashRemains {
  /** The number of writes in progress that were lost or torn. */
  readonly lostWrites: number;
  /** The write in progress, if it survived. */
  readonly kept: Durable | undefined;
}

export interface SimulatedDisk {
  /** The store's id (E24). */
  readonly storeId: StoreId;
  readonly store: Store;
  /** Starts a write; one at a time. */
  begin(durable: Durable): void;
  /** Completes the write and syncs it. */
  commit(): void;
  /** Simulates the death of the process. The write in progress is kept, lost or torn; a torn write is lost too, since the file store
   *  truncates what its journal does not cover. With `lost` and `torn`, unsynced data also disappears: the execution results of recent
   *  saves, back to the last one with decryption results, and trailing saves that hold only finality (V4). */
  crash(unsynced: "kept" | "lost" | "torn"): CrashRemains;
  /** Replaces the last execution results, which were never certified. */
  replaceOperations(operations: readonly OperationEntry[]): void;
  saveSnapshot(snapshot: ReplicaSnapshot): void;
  /** E33: keeps only this many blocks up to the oldest snapshot, and all after it. Returns whether anything was pruned. */
  pruneAllBut(blocksKept: number): boolean;
  /** SIM16: frees the memory of the heights below this one, except those that a restart may read. */
  forgetBelow(height: number): void;
  /** E30: adopts a history from state sync, and keeps the records of what this key has signed. */
  adopt(history: AdoptedHistory): void;
  damage(kind: "bitFlip" | "truncate"): void;
  /** Restores an old copy of the files. The store's counter reveals that, unless `hidesCounter` is set. */
  rollBack(options: { readonly saves: number; readonly hidesCounter: boolean }): void;
  open(): DiskOpening;
  readonly saves: number;
  /** EF2: how often `rollBack` has removed writes. */
  readonly rollbacks: number;
}

const EMPTY: Durable = { records: [], blocks: [], finality: [], operations: [], evidence: [] };
/** The number of recent saves whose execution results a power cut may lose. */
const UNSYNCED_OPERATIONS_SAVES = 8;

export function createSimulatedDisk(identity: StoreIdentity): SimulatedDisk {
  let log: Durable[] = [];
  let store = createMemoryStore({ identity });
  let writing: Durable | undefined;
  /** Those that the store keeps, oldest first. */
  let taken: readonly ReplicaSnapshot[] = [];
  let damaged: "bitFlip" | "truncate" | undefined;
  let isRolledBack = false;
  let rollbacks = 0;
  let prunedBelow = 1;
  /** V10: opening a store syncs the saves that its journal holds. */
  let openedSaves = 0;
  /** Restores the adopted history that the log continues, after a state sync. */
  let begin: ((empty: MemoryStore) => MemoryStore) | undefined;
  let adopted: AdoptedHistory | undefined;
  /** Earlier safety records, evidence, boundary proofs and no-FC proofs, which survive every state sync. */
  let signed: readonly Durable[] = [];

  function append(durable: Durable): void {
    store.saveNow(durable);
    log.push(durable);
  }

  /** Rebuilds the index from the log. */
  function rebuild(): void {
    const empty = createMemoryStore({ identity });
    store = begin?.(empty) ?? empty;
    for (const durable of log) store.saveNow(durable);
    taken = taken.filter(({ height }) => store.operation(height) !== undefined);
    for (const snapshot of taken) store.saveSnapshotNow(snapshot);
    // A copy from before the snapshots is also from before the pruning.
    if (taken.length === 0) prunedBelow = 1;
    if (prunedBelow > 1) store.pruneTo(Height.of(prunedBelow));
  }

  function loseUnsynced(): void {
    const synced = Math.max(openedSaves, 1 + log.findLastIndex(outlastsPowerCut));
    const hasLostFrames = log.slice(synced).some(({ finality }) => finality.length > 0);
    if (hasLostFrames) log = log.slice(0, synced);
    if (!loseOperations() && hasLostFrames) rebuild();
  }

  /** Drops unsynced execution results. Returns whether there were any, in which case the index is rebuilt. */
  function loseOperations(): boolean {
    const first = Math.max(0, log.length - UNSYNCED_OPERATIONS_SAVES);
    let floor = taken.at(-1)?.height ?? Height.ZERO;
    for (const { operations } of log.slice(first)) {
      // If one result of a save has decryption results, all results of that save are synced.
      if (operations.some(({ openings }) => openings.length > 0)) floor = highest(floor, operations.at(-1)?.height ?? floor);
    }
    const isLost = log.slice(first).some(({ operations }) => operations.some(({ height }) => height > floor));
    if (!isLost) return false;
    log = log.map((durable, index) =>
      index < first ? durable : { ...durable, operations: durable.operations.filter(({ height }) => height <= floor) },
    );
    rebuild();
    return true;
  }

  return {
    storeId: identity.validatorKey.slice(0, 2 * STORE_ID_BYTES) as StoreId,
    get store() {
      return store;
    },
    get saves() {
      return log.length;
    },
    get rollbacks() {
      return rollbacks;
    },
    begin(durable) {
      assert(writing === undefined, "writes go one after the other");
      writing = durable;
    },
    commit() {
      assert(writing !== undefined, "a write was begun");
      append(writing);
      writing = undefined;
    },
    crash(unsynced) {
      const torn = writing;
      writing = undefined;
      if (unsynced === "kept") {
        if (torn !== undefined) append(torn);
        return { lostWrites: 0, kept: torn };
      }
      loseUnsynced();
      return { lostWrites: torn === undefined ? 0 : 1, kept: undefined };
    },
    replaceOperations(operations) {
      const replacing = (old: OperationEntry): OperationEntry => operations.find(({ height }) => height === old.height) ?? old;
      log = log.map((durable) => ({ ...durable, operations: durable.operations.map(replacing) }));
      taken = taken.filter((snapshot) => operations.every(({ height }) => height > snapshot.height));
      // The memory store has replaced them when the call returns.
      void store.replaceOperations(operations);
    },
    saveSnapshot(snapshot) {
      store.saveSnapshotNow(snapshot);
      const { heights } = store.snapshots;
      taken = [...taken, snapshot].filter(({ height }) => heights.includes(height));
    },
    pruneAllBut(blocksKept) {
      const below = (store.snapshots.heights[0] ?? 0) - blocksKept + 1;
      if (below <= 1 || store.finality(Height.of(below - 1)) === undefined) return false;
      prunedBelow = below;
      store.pruneTo(Height.of(below));
      return true;
    },
    forgetBelow(height) {
      const below = Math.min(height, (store.snapshots.heights[0] ?? 0) - STATE_SYNC_BLOCKS);
      if (below <= (adopted?.snapshot.height ?? 0) + 1) return;
      const earlier = adopted === undefined ? [] : [...signed, { ...EMPTY, boundaries: adopted.boundaries }];
      const kept = [...earlier, ...logFrom(log, below)];
      openedSaves = Math.max(0, openedSaves + kept.length - log.length);
      [log, signed, begin, adopted] = [kept, [], undefined, undefined];
      prunedBelow = Math.max(prunedBelow, below);
      store.pruneTo(Height.of(prunedBelow));
    },
    adopt(history) {
      adopted = history;
      const { snapshots } = store;
      const { names, keygenName } = history.snapshot;
      const parts = [...names, keygenName, ...history.blocks].map((name) => ({ name, bytes: snapshots.part(name) as Uint8Array }));
      signed = [
        ...signed,
        ...log.map(({ records, evidence, boundaries = [], beaten = [] }) => ({ ...EMPTY, records, evidence, boundaries, beaten })),
      ];
      begin = (empty) => {
        for (const durable of signed) empty.saveNow(durable);
        for (const { name, bytes } of parts) void empty.snapshots.keepPart(name, bytes);
        empty.adoptNow(history);
        return empty.reopen();
      };
      log = [];
      openedSaves = 0;
      taken = [];
      rebuild();
    },
    damage(kind) {
      damaged = kind;
    },
    rollBack({ saves, hidesCounter }) {
      if (log.length === 0) return;
      rollbacks++;
      isRolledBack = !hidesCounter;
      log = log.slice(0, Math.max(0, log.length - saves));
      rebuild();
    },
    open() {
      if (damaged !== undefined) {
        const what = damaged === "bitFlip" ? "a frame's checksum does not fit" : "the journal ends before what was acknowledged";
        return { ok: false, reason: `the store is damaged: ${what}` };
      }
      if (isRolledBack) return { ok: false, reason: "the store is an old copy: its counter is ahead of its journal" };
      openedSaves = log.length;
      store = store.reopen();
      return { ok: true, store };
    },
  };
}

/** The saves without the heights below `height`. Of those before its first block, only what outlasts a height stays. */
function logFrom(log: readonly Durable[], height: number): Durable[] {
  const isKept = (each: { readonly height: number }): boolean => each.height >= height;
  const first = log.findIndex(({ blocks }) => blocks.some(({ block }) => isKept(block.header)));
  return log.flatMap((durable, at) => {
    const { blocks, finality, operations, evidence, boundaries = [], beaten = [], stop } = durable;
    if (at < first) {
      const isLasting = evidence.length + boundaries.length + beaten.length > 0 || stop !== undefined;
      return isLasting ? { ...durable, ...EMPTY, evidence } : [];
    }
    const kept = blocks.filter(({ block }) => isKept(block.header));
    return { ...durable, blocks: kept, finality: finality.filter(isKept), operations: operations.filter(isKept) };
  });
}

const highest = (left: Height, right: Height): Height => (left > right ? left : right);
