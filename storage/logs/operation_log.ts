/** The operation log: one hash-chained entry per executed height. An entry without decryption results can be derived again by executing its
 *  block, so it is synced lazily, but always before a snapshot that depends on it. Decryption results cannot be derived, so an entry with
 *  decryption results is synced before the journal frame that makes its height final. An entry that is saved again must be the same, since
 *  execution is deterministic. If it differs and nobody had certified the first result, the later entry replaces the earlier one; both hold
 *  the decryption results. */

import type { OperationEntry } from "../../engine/replica/interface.ts";
import { type BoundedCache, createBoundedCache } from "../../types/collections/bounded_map.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import { corruptError, divergedError } from "../errors.ts";
import { receiptAt } from "../indexes/receipt_positions.ts";
import type { StoreLimits } from "../limits.ts";
import { decodeOperation, encodeOperation, operationsEqual, receiptHashAt } from "./operation_codec.ts";
import { PrunableLog } from "./prunable_log.ts";
import type { FrameLocation, LogPosition, SegmentedLog } from "./segmented_log.ts";

export interface StoredOperation {
  readonly entry: OperationEntry;
  readonly location: FrameLocation;
}

export class OperationLog extends PrunableLog {
  readonly #cache: BoundedCache<Height, StoredOperation>;
  #lastHeight: Height;

  constructor(log: SegmentedLog, options: { readonly lastHeight: Height; readonly limits: StoreLimits }) {
    super(log);
    this.#lastHeight = options.lastHeight;
    this.#cache = createBoundedCache(options.limits);
  }

  /** Height of the last entry; 0 when there is none. */
  get lastHeight(): Height {
    return this.#lastHeight;
  }

  append(entries: readonly OperationEntry[]): StoredOperation[] {
    if (entries.length === 0) return [];
    const payloads = entries.map(encodeOperation);
    const locations = this.log.append(payloads.map((payload) => [payload]));
    this.#lastHeight = entries.at(-1)?.height ?? this.#lastHeight;
    return entries.map((entry, index) => {
      const location = locations[index] as FrameLocation;
      const stored = { entry, location };
      this.#cache.set(entry.height, stored, location.length);
      return stored;
    });
  }

  /** Throws StoreError "diverged" when `entry` is not what was logged for its height. */
  checkSame(entry: OperationEntry, location: FrameLocation): void {
    const logged = this.read(entry.height, location);
    if (!operationsEqual(logged, entry)) throw divergedError(entry, logged);
  }

  read(height: Height, location: FrameLocation): OperationEntry {
    const cached = this.#cached(height, location);
    if (cached !== undefined) return cached;
    const payload = this.log.read(location);
    const entry = decodeOperation(payload);
    if (entry === undefined || entry.height !== height)
      throw corruptError(`The operation log holds no entry for height ${height} in its place.`);
    this.#cache.set(height, { entry, location }, payload.length);
    return entry;
  }

  #cached(height: Height, { segment, offset }: FrameLocation): OperationEntry | undefined {
    const cached = this.#cache.get(height);
    return cached?.location.segment === segment && cached.location.offset === offset ? cached.entry : undefined;
  }

  /** The hash of the transaction at this position of a height (indexes/receipt_positions.ts); undefined if there is none. */
  receiptHash(height: Height, place: { readonly location: FrameLocation; readonly index: number }): TransactionHash | undefined {
    const cached = this.#cached(height, place.location);
    return cached === undefined ? receiptHashAt(this.log.read(place.location), place.index) : receiptAt(cached, place.index)?.hash;
  }

  /** Yields all entries from a position on, in order. */
  *entries(from: LogPosition): Generator<StoredOperation> {
    for (const { payload, location } of this.log.frames(from)) {
      const entry = decodeOperation(payload);
      if (entry === undefined) throw corruptError("The operation log holds an entry that passes its checksum and cannot be decoded.");
      yield { entry, location };
    }
  }
}
