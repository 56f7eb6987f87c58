/** What a node's durable store does; every store has an in-memory twin behind the same interface. */

import type { Durable, FinalityEntry, OperationEntry, ReplicaSnapshot, StoredShares } from "../engine/replica/interface.ts";
import type { ChunkName } from "../types/application.ts";
import type { Block } from "../types/blocks/block.ts";
import type { BoundaryProof } from "../types/blocks/boundary.ts";
import type { BlockHash, ChainId, Epoch, Height, StateRoot, StoreId, TransactionHash } from "../types/ids.ts";
import type { Evidence } from "../types/votes/evidence.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { SigningStop } from "../types/votes/signing_stop.ts";
import type { Certificate } from "../types/votes/vote.ts";

/** Who may open the store. A store of another chain or another key is foreign and is refused. */
export interface StoreIdentity {
  readonly chainId: ChainId;
  /** Ed25519 public key of the validator, hex; for an observer its node key. */
  readonly validatorKey: string;
}

/** What a restart finds. */
export interface Recovered {
  /** Newest record of each view not yet pruned (R9), ascending by (epoch, view). */
  readonly records: readonly SafetyRecord[];
  readonly finalHead: FinalityEntry | undefined;
  /** Stored blocks that are not final, any order. */
  readonly pendingBlocks: readonly { readonly blockHash: BlockHash; readonly block: Block }[];
  /** Our shares of blocks above the final head, ascending by (height, block hash); at most SHARE_BLOCKS_MAX (limits.ts). */
  readonly shares: readonly StoredShares[];
  readonly snapshot: ReplicaSnapshot | undefined;
  /** R17: this validator had stopped signing. */
  readonly stop: SigningStop | undefined;
  /** Torn tails that were cut off, for the log: one sentence each. */
  readonly repairs: readonly string[];
}

/** A snapshot whose parts are read one by one. */
export interface StoredSnapshot {
  readonly height: Height;
  readonly root: StateRoot;
  readonly manifest: Uint8Array;
  readonly names: readonly ChunkName[];
  /** Of the part that holds the state of key generation: its SHA-256. */
  readonly keygenName: ChunkName;
}

export interface NamedPart {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** Snapshots as others load them, and the parts of one that is being loaded here. */
export interface StoredSnapshots {
  /** Ascending. */
  readonly heights: readonly Height[];
  at(height: Height): StoredSnapshot | undefined;
  /** Checked against damage, not against its name. */
  part(name: string): Uint8Array | undefined;
  /** Those up to the first that is missing or damaged, and no more once they make PARTS_READ_BYTES (limits.ts). Read off the main thread; neighbours
   *  are views of one buffer. */
  parts(names: readonly string[]): Promise<readonly Uint8Array[]>;
  /** Parts of these names, here already or still to come, are not removed although no manifest names them. In place of those that were held before. */
  hold(names: ReadonlySet<string>): void;
  /** The caller has checked that it is the part of this name. Durable once a history that it belongs to is adopted. */
  keepPart(name: string, bytes: Uint8Array): Promise<void>;
  /** The same for many, which then share files: pages, or encoded blocks under their hashes. */
  keepParts(blocks: readonly NamedPart[]): Promise<void>;
}

/** E30: a state that others have executed, and the blocks up to it, ascending. All of it is there as parts; blocks, encoded, under their hashes. */
export interface AdoptedHistory {
  readonly snapshot: StoredSnapshot;
  readonly blocks: readonly BlockHash[];
  /** A CC that proves the last block. */
  readonly certificate: Certificate;
  /** Of the epochs that ended up to there, and are not known here. */
  readonly boundaries: readonly BoundaryProof[];
}

/** The first place at which a transaction was executed; a later one of the same bytes was refused. */
export interface TransactionLocation {
  readonly height: Height;
  /** Of the block's transactions, or, from its `transactionCount` on, of what its bundle executed. */
  readonly index: number;
}

/** How much a store holds that finality has to free. */
export interface LiveSizes {
  readonly records: number;
  readonly pendingBlocks: number;
  /** Blocks whose shares are live. */
  readonly shareBlocks: number;
}

/** Every call but the reads rejects with StoreError (errors.ts) when the store cannot or must not do it. */
export interface Store {
  readonly recovered: Recovered;
  readonly sizes: LiveSizes;
  /** E24: made with the store; a copied directory has the same, a new or restored store has another one (E32). */
  id(): StoreId;
  /** Drops recovered records, blocks, shares and snapshot from memory once the replica was built from them. */
  releaseRecovered(): void;
  /** Before a recovery: lets it begin with the newest snapshot that is not above `height`, or with genesis where all blocks are there. Where neither is
   *  possible, `recovered` stays. */
  recoverBelow(height: Height): void;
  /** Resolves when the last logged operations, as many as are given, are replaced by these, and that is synced. For results that nobody has certified:
   *  `save` refuses to change one. */
  replaceOperations(operations: readonly OperationEntry[]): Promise<void>;
  /** Resolves when everything given is synced (finality alone, and operations without openings: written; both come back). Calls are made
   *  one at a time. Blocks and shares that are stored already, or at or below the final height, are ignored. Operations of heights
   *  that are logged already, and shares of a block, must be the same as before, which is checked. */
  save(durable: Durable): Promise<void>;
  /** Writes a snapshot and drops older ones; not in the path of votes. Its height's operation is saved already. E28: the work is spread over `withinMs`
   *  at most, or done at once from when the store closes. */
  saveSnapshot(snapshot: ReplicaSnapshot, withinMs?: number): Promise<void>;
  readonly snapshots: StoredSnapshots;
  /** E30: begins anew with a history that was loaded from others. What this key has signed stays recorded. Closes the store: the node starts again. */
  adopt(history: AdoptedHistory): Promise<void>;
  /** E34: removes the oldest part of the history if it takes more than `bytesMax` on disk and nobody needs it (E33). Resolves to the height with which
   *  it begins now, or to undefined when nothing was removed. */
  prune(bytesMax: number): Promise<Height | undefined>;
  /** E33: removes the evidence of epochs that ended `keptMs` or more before the last final block. Resolves to how many pieces that were. */
  pruneEvidence(keptMs: number): Promise<number>;
  /** 0 while nothing is final. */
  readonly finalHeight: Height;
  /** The first final height of which everything is stored; 0 while nothing is final. E36: whoever asks for one below is told this one. */
  readonly oldestHeight: Height;
  finality(height: Height): FinalityEntry | undefined;
  /** The final block of a height. */
  blockAt(height: Height): Block | undefined;
  /** A final block, or one above the final head. */
  blockByHash(blockHash: BlockHash): Block | undefined;
  /** Height of a final block. */
  heightOf(blockHash: BlockHash): Height | undefined;
  operation(height: Height): OperationEntry | undefined;
  /** Where an executed transaction stands; `receiptAt` (receipt_places.ts) gives its receipt. `isLate`: looked for in the newest part of the history
   *  alone, an eighth of it at most, which costs the same however long it is. */
  locate(hash: TransactionHash, among?: { readonly isLate: boolean }): TransactionLocation | undefined;
  evidence(): readonly Evidence[];
  /** E7: how this epoch ended; undefined: it has not. */
  boundary(epoch: Epoch): BoundaryProof | undefined;
  close(): Promise<void>;
}
