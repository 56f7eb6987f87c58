/** A validator's duty. DA2: it signs only for its own run, once that is on disk. DA7: it deletes a run only when its executed state allows
 *  it. No clock, network or promise, so the simulator runs it too. */

import { encodeRuns, provenRunsOf } from "../crypto/runs.ts";
import type { Announcement } from "../wire/announcement.ts";
import { type Range, rangesOf } from "../wire/layout.ts";
import { type Blob, type BlobChain, hasLapsed } from "./chain.ts";

/** On the wire a refusal is its position here, from 1. */
export const REFUSALS = ["notAnnounced", "tooLate", "notHolder", "wrongPieces", "quotaFull", "diskFailed", "busy"] as const;
export type Refusal = (typeof REFUSALS)[number];

export interface ChunkDisk {
  /** The blobs whose runs are on disk, ascending. */
  numbers(): readonly number[];
  /** Calls `done` once: when the run survives a power cut, or with the reason why it is not stored. */
  write(number: number, bytes: Uint8Array, done: (refusal?: Refusal) => void): void;
  remove(number: number): void;
}

export interface Holder {
  /** The chunks of this validator. Undefined: it was not in the blob's set. */
  rangeOf(blob: Blob): Range | undefined;
  /** Calls `respond` once, with the signature or a refusal. */
  accept(number: number, bytes: Uint8Array, respond: (response: Uint8Array | Refusal) => void): void;
  /** Looks at one run whose blob was certified, has lapsed or has expired. Returns false if there is none. */
  sweep(): boolean;
  /** Whether it has a run that a reader may need. */
  readonly isNeeded: boolean;
}

export interface ReceiptSigner {
  readonly ed25519PublicKey: string;
  /** RS9: false while a node with a remote signer does not hold the lease. */
  readonly isActive: boolean;
  /** Calls `done` once, with the signature over `blobSigningBytes`. */
  sign(blob: Announcement, done: (response: Uint8Array | Refusal) => void): void;
}

export interface HolderOptions {
  readonly chain: BlobChain;
  readonly disk: ChunkDisk;
  /** Undefined on a full node. */
  readonly own: ReceiptSigner | undefined;
}

export function createHolder({ chain, disk, own }: HolderOptions): Holder {
  /** Both are in the order of arrival, which is about that in which their times end. */
  const [undecided, certified] = [new Set(disk.numbers()), new Set<number>()];

  function sweepFirst(queue: Set<number>): boolean {
    const [number] = queue;
    // A node that replays blocks, or has not caught up, knows nothing about a later blob.
    if (number === undefined || number > chain.announced()) return false;
    const blob = chain.blobOf(number);
    if (blob === undefined || hasLapsed(blob, chain)) disk.remove(number);
    else if (blob.isCertified && queue === undecided) certified.add(number);
    else return false;
    return queue.delete(number);
  }

  function rangeOf(blob: Blob): Range | undefined {
    const validators = chain.setOf(blob.epoch)?.validators ?? [];
    return rangesOf(validators)[validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === own?.ed25519PublicKey)];
  }

  return {
    rangeOf,
    accept(number, bytes, respond) {
      const blob = chain.blobOf(number);
      if (blob === undefined) return respond("notAnnounced");
      if (hasLapsed(blob, chain)) return respond("tooLate");
      const range = rangeOf(blob);
      if (own?.isActive !== true || range === undefined) return respond("notHolder");
      const [run] = provenRunsOf(blob, bytes) ?? [];
      if (run?.start !== range.start || run.count !== range.count) return respond("wrongPieces");
      disk.write(number, encodeRuns([run]), (refusal) => {
        if (refusal === undefined && !certified.has(number)) undecided.add(number);
        if (refusal === undefined) own.sign(blob, respond);
        else respond(refusal);
      });
    },
    sweep: () => sweepFirst(undecided) || sweepFirst(certified),
    get isNeeded() {
      return undecided.size + certified.size > 0;
    },
  };
}
