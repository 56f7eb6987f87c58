/** What the journal remembers: live safety records (R9), the final head, and the blocks that are not final yet.
 *  Every journal frame changes it, a checkpoint frame holds all of it, and a restart rebuilds it frame by frame. */

import type { FinalityEntry } from "../../engine/replica/interface.ts";
import { type BlockHash, Height, type StateRoot } from "../../types/ids.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import type { SigningStop, StopChange } from "../../types/votes/signing_stop.ts";
import type { LiveSizes } from "../interface.ts";
import type { FrameLocation, LogStart } from "./segmented_log.ts";

/** A final height with its block's location. */
export interface StoredFinality {
  readonly entry: FinalityEntry;
  readonly block: FrameLocation;
}

export interface StoredBlock {
  readonly blockHash: BlockHash;
  readonly height: Height;
  readonly location: FrameLocation;
}

/** The state that a store got from state sync instead of execution. Execution results exist from the next height on. */
export interface Origin {
  readonly height: Height;
  readonly root: StateRoot;
}

/** E35: where the stored history begins, if not at genesis. */
export interface Beginning {
  /** The first height whose block is there. */
  readonly height: Height;
  readonly origin: Origin | undefined;
  readonly blocks: LogStart;
  readonly operations: LogStart;
  readonly finality: LogStart & FinalityStart;
}

/** The part of one save that the journal carries. */
export interface JournalChange {
  readonly records: readonly SafetyRecord[];
  readonly finality: readonly StoredFinality[];
  readonly blocks: readonly StoredBlock[];
  /** SL4: only journals up to release 0.6.0 have any. They are read and dropped, since a validator computes them again. */
  readonly shares?: readonly StoredShares[];
  readonly stop?: StopChange | undefined;
  readonly beginning?: Beginning | undefined;
  /** E33: the new start of the evidence log. */
  readonly evidenceStart?: LogStart | undefined;
}

export interface StoredShares {
  readonly blockHash: BlockHash;
  readonly height: Height;
  readonly shares: Uint8Array;
}

export const NO_CHANGE: JournalChange = { records: [], finality: [], blocks: [] };

export class LiveState {
  readonly #records = new Map<string, SafetyRecord>();
  readonly #pending = new Map<BlockHash, StoredBlock>();
  #stop: SigningStop | undefined;
  #finalHead: StoredFinality | undefined;
  #oldestHeight: Height = Height.ZERO;
  #beginning: Beginning | undefined;
  #evidenceStart: LogStart | undefined;

  get finalHead(): StoredFinality | undefined {
    return this.#finalHead;
  }

  get finalHeight(): Height {
    return this.#finalHead?.entry.height ?? Height.ZERO;
  }

  /** The first final height that is stored; 0 while nothing is final. */
  get oldestHeight(): Height {
    return this.#oldestHeight;
  }

  /** Undefined: nothing was pruned. */
  get beginning(): Beginning | undefined {
    return this.#beginning;
  }

  /** Undefined: no evidence was pruned. */
  get evidenceStart(): LogStart | undefined {
    return this.#evidenceStart;
  }

  /** R17: the signing stop. Finality never clears it; only an explicit change does. */
  get stop(): SigningStop | undefined {
    return this.#stop;
  }

  get pending(): ReadonlyMap<BlockHash, StoredBlock> {
    return this.#pending;
  }

  get sizes(): LiveSizes {
    return { records: this.#records.size, pendingBlocks: this.#pending.size };
  }

  /** Ascending by (epoch, view). */
  get records(): readonly SafetyRecord[] {
    return [...this.#records.values()].sort((left, right) => left.epoch - right.epoch || left.view - right.view);
  }

  record(key: Pick<SafetyRecord, "epoch" | "view">): SafetyRecord | undefined {
    return this.#records.get(keyOf(key));
  }

  /** Starts from a checkpoint: `change.finality` is the head alone, or empty. */
  restore(change: JournalChange, oldestHeight: Height): void {
    this.#records.clear();
    this.#pending.clear();
    this.#finalHead = change.finality[0];
    this.#oldestHeight = oldestHeight;
    this.#beginning = change.beginning;
    this.#evidenceStart = change.evidenceStart;
    this.#stop = stopAfter(undefined, change.stop);
    for (const record of change.records) this.#records.set(keyOf(record), record);
    for (const block of change.blocks) this.#pending.set(block.blockHash, block);
  }

  /** Applies a durable change. R9: only records at or below the view of the durable final head are dropped. The CC may be for a later
   *  block whose body we still lack, and what we signed between the two must survive a restart. */
  apply(change: JournalChange): void {
    for (const record of change.records) this.#records.set(keyOf(record), record);
    for (const block of change.blocks) this.#pending.set(block.blockHash, block);
    this.#stop = stopAfter(this.#stop, change.stop);
    this.#evidenceStart = change.evidenceStart ?? this.#evidenceStart;
    this.#prune(change);
    if (change.beginning !== undefined) {
      this.#beginning = change.beginning;
      this.#oldestHeight = change.beginning.height;
    }
  }

  #prune(change: JournalChange): void {
    const head = change.finality.at(-1);
    const first = change.finality[0];
    if (head === undefined || first === undefined) return;
    if (this.#finalHead === undefined) this.#oldestHeight = first.entry.height;
    this.#finalHead = head;
    for (const block of this.#pending.values()) if (block.height <= head.entry.height) this.#pending.delete(block.blockHash);
    for (const [key, record] of this.#records) if (isPrunable(record, head.entry)) this.#records.delete(key);
  }
}

/** V4: whether a change holds only finality, which a quorum can give again. */
export function isRecoverable({ records, blocks, stop, beginning, evidenceStart }: JournalChange): boolean {
  return records.length === 0 && blocks.length === 0 && (stop ?? beginning ?? evidenceStart) === undefined;
}

export function stopAfter(stop: SigningStop | undefined, change: StopChange | undefined): SigningStop | undefined {
  if (change === undefined) return stop;
  return change.type === "stopped" ? change.stop : undefined;
}

/** R9: whether this record may be forgotten once `head` is durable. A restart signs nothing at or below the head's view. The CC supplies
 *  only the epoch. Its view may be higher and is no bound, because the replica signs again above the head. */
export function isPrunable(record: Pick<SafetyRecord, "epoch" | "view">, head: Pick<FinalityEntry, "view" | "certificate">): boolean {
  const { epoch } = head.certificate.ballot;
  return record.epoch < epoch || (record.epoch === epoch && record.view <= head.view);
}

const keyOf = ({ epoch, view }: Pick<SafetyRecord, "epoch" | "view">): string => `${epoch}/${view}`;

/** The height of a segment's first entry, from which all other offsets are computed. */
export interface FinalityStart {
  readonly segment: number;
  /** 0 while the log is empty. */
  readonly height: Height;
}
