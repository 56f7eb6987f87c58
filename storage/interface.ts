/** The interface of a node's durable store. A file store and an in-memory store implement it. */

import type { Durable, FinalityEntry, OperationEntry, ReplicaSnapshot } from "../engine/replica/interface.ts";
import type { ChunkName } from "../types/application.ts";
import type { Block } from "../types/blocks/block.ts";
import type { BoundaryProof } from "../types/blocks/boundary.ts";
import type { HashColumn } from "../types/collections/hash_column.ts";
import type { BlockHash, ChainId, Epoch, Height, StateRoot, StoreId, TransactionHash, View } from "../types/ids.ts";
import type { Evidence } from "../types/votes/evidence.ts";
import type { NoFcProof } from "../types/votes/no_fc_proof.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { SigningStop } from "../types/votes/signing_stop.ts";
import type { Certificate } from "../types/votes/vote.ts";

/** The chain and key that a store belongs to. Opening it with another identity fails as foreign. */
export interface StoreIdentity {
  readonly chainId: ChainId;
  /** Ed25519 public key of the validator, hex; for an observer its node key. */
  readonly validatorKey: string;
}

/** The state that a restart recovers. */
export interface Recovered {
  /** Newest record of each view not yet pruned (R9), ascending by (epoch, view). */
  readonly records: readonly SafetyRecord[];
  readonly finalHead: FinalityEntry | undefined;
  /** Stored blocks that are not final, any order. */
  readonly pendingBlocks: readonly { readonly blockHash: BlockHash; readonly block: Block }[];
  readonly snapshot: ReplicaSnapshot | undefined;
  /** R17: set if this validator had stopped signing. */
  readonly stop: SigningStop | undefined;
  /** A log message for each repair, such as a truncated torn tail. */
  readonly repairs: readonly string[];
}

/** A snapshot whose parts are read one by one. */
export interface StoredSnapshot {
  readonly height: Height;
  readonly root: StateRoot;
  readonly manifest: Uint8Array;
  readonly names: readonly ChunkName[];
  /** The SHA-256 of the part that holds the DKG state. */
  readonly keygenName: ChunkName;
}

/** Gives the chunks of a snapshot whose state is on another thread. */
export interface ChunkSource {
  read(indices: readonly number[]): Promise<readonly Uint8Array[]>;
  /** Call it once the snapshot is written or passed over. */
  release(): void;
}

/** With a source, its chunks give only their lengths. */
export type TakenSnapshot = ReplicaSnapshot & { readonly source?: ChunkSource };

export interface NamedPart {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** The store's side of state sync: snapshots for peers to load, and the parts of one that this node is loading. */
export interface StoredSnapshots {
  /** Ascending. */
  readonly heights: readonly Height[];
  at(height: Height): StoredSnapshot | undefined;
  /** The part is checked for damage, but not verified against its name. */
  part(name: string): Uint8Array | undefined;
  /** Reads parts up to the first missing or damaged one, and stops after PARTS_READ_BYTES (limits.ts). It reads off the main thread;
   *  adjacent parts are views of one buffer. */
  parts(names: readonly string[]): Promise<readonly Uint8Array[]>;
  /** Protects these parts, present or still to come, from removal even though no manifest names them. Replaces the previous set. */
  hold(names: ReadonlySet<string>): void;
  /** The caller has verified the part against its name. It is durable once a history that includes it is adopted. */
  keepPart(name: string, bytes: Uint8Array): Promise<void>;
  /** Like `keepPart` for many parts, which then share files. They are pages, or encoded blocks named by their hashes. */
  keepParts(blocks: readonly NamedPart[]): Promise<void>;
}

/** E30: a state from state sync, and the blocks up to it, ascending. All of it is already stored as parts; the encoded blocks are named
 *  by their hashes. */
export interface AdoptedHistory {
  readonly snapshot: StoredSnapshot;
  readonly blocks: readonly BlockHash[];
  /** A CC that proves the last block. */
  readonly certificate: Certificate;
  /** The boundary proofs up to that block that this store lacks. */
  readonly boundaries: readonly BoundaryProof[];
}

/** The first location at which a transaction was executed. Any later copy of the same bytes was rejected. */
export interface TransactionLocation {
  readonly height: Height;
  /** The index among the block's transactions. From `transactionCount` on, it counts those that its bundle executed. */
  readonly index: number;
}

/** The amounts of live data that only finality can free. */
export interface LiveSizes {
  readonly records: number;
  readonly pendingBlocks: number;
}

/** Every call except the reads rejects with StoreError (errors.ts) if the store cannot or must not perform it. */
export interface Store {
  readonly recovered: Recovered;
  readonly sizes: LiveSizes;
  /** E24: the id drawn when the store was created. A copied directory has the same id; a new or restored store has a different one (E32). */
  id(): StoreId;
  /** Drops recovered records, blocks and snapshot from memory once the replica was built from them. */
  releaseRecovered(): void;
  /** Call before recovery. Makes it begin at the newest snapshot not above `height`, or at genesis if all blocks are stored. If neither
   *  is possible, `recovered` is unchanged. */
  recoverBelow(height: Height): void;
  /** Replaces the last logged operations with these, and resolves when that is synced. It is for results that nobody has certified, which
   *  `save` refuses to change. */
  replaceOperations(operations: readonly OperationEntry[]): Promise<void>;
  /** Resolves when everything given is synced. Finality alone, and operations without decryption results, are only written, since both can
   *  be recovered. Calls must not overlap. Blocks that are already stored, or at or below the final height, are ignored.
   *  Operations that are already logged must be the same as before, which is checked. */
  save(durable: Durable): Promise<void>;
  /** Writes a snapshot and drops older ones, without delaying votes. The operation of its height must already be saved. E28: the work is
   *  spread over at most `withinMs`, and runs at full speed once the store is closing. */
  saveSnapshot(snapshot: TakenSnapshot, withinMs?: number): Promise<void>;
  readonly snapshots: StoredSnapshots;
  /** E30: replaces the history with one from state sync. The record of what this key has signed is kept. It closes the store, and the
   *  node then restarts. */
  adopt(history: AdoptedHistory): Promise<void>;
  /** E34: removes the oldest part of the history if the history exceeds `bytesMax` on disk and that part is not needed (E33). Resolves to
   *  the new first height, or to undefined if nothing was removed. */
  prune(bytesMax: number): Promise<Height | undefined>;
  /** E33: removes the evidence and no-FC proofs of epochs that ended `keptMs` or more before the last final block. Resolves to the
   *  number of pieces removed. */
  pruneEvidence(keptMs: number): Promise<number>;
  /** 0 while nothing is final. */
  readonly finalHeight: Height;
  /** The first final height that is stored completely; 0 while nothing is final. E36: a request for a lower height gets this one in its
   *  error. */
  readonly oldestHeight: Height;
  finality(height: Height): FinalityEntry | undefined;
  /** The final block of a height. `isForIndex`: it is read once and shown to nobody, so it is not cached, and its checksum is not tested
   *  if this process wrote it (I8). */
  blockAt(height: Height, use?: { readonly isForIndex: boolean }): Block | undefined;
  /** A final block, or one above the final head. */
  blockByHash(blockHash: BlockHash): Block | undefined;
  /** Height of a final block. */
  heightOf(blockHash: BlockHash): Height | undefined;
  operation(height: Height): OperationEntry | undefined;
  /** Locates an executed transaction; `receiptAt` (indexes/receipt_positions.ts) gives its receipt. `isLate` searches only the newest
   *  part of the history, an eighth at most, at a cost that does not grow with its length. */
  locate(hash: TransactionHash, among?: { readonly isLate: boolean }): TransactionLocation | undefined;
  /** I5: false if `locate` with `isLate` would certainly not find the hash at this position. It reads nothing from disk. */
  mayBeLate(hashes: HashColumn, position: number): boolean;
  evidence(): readonly Evidence[];
  /** FF6: why we kept another block than that of our fast vote in this view. Undefined if we did not, or the proof is no longer kept. */
  beatenProof(epoch: Epoch, view: View): NoFcProof | undefined;
  /** E7: the proof of this epoch's end; undefined if it has not ended. */
  boundary(epoch: Epoch): BoundaryProof | undefined;
  close(): Promise<void>;
}
