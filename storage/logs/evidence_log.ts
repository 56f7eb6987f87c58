/** R12: evidence survives a restart. Each piece is stored once, in its own frame, and synced before the journal frame that covers it. At
 *  most `evidencePerValidatorMax` pieces are kept per validator: one is enough for slashing, and an offender must not fill the disk. E33:
 *  when some evidence has expired, the rest is appended again, and the log begins there. FF6: the log also holds our
 *  no-FC proofs, which expire like evidence. */

import type { Durable } from "../../engine/replica/interface.ts";
import { toHex } from "../../types/bytes.ts";
import type { Codec } from "../../types/codec.ts";
import type { Epoch, View } from "../../types/ids.ts";
import { type Evidence, evidenceCodec, offenceOf } from "../../types/votes/evidence.ts";
import { type NoFcProof, noFcProofCodec } from "../../types/votes/no_fc_proof.ts";
import { corruptError, versionError } from "../errors.ts";
import type { Store } from "../interface.ts";
import type { StoreLimits } from "../limits.ts";
import { NoFcProofSet } from "./no_fc_proof_set.ts";
import type { LogPosition, LogStart, SegmentedLog } from "./segmented_log.ts";

/** Precedes the encoding of a no-FC proof. Evidence begins with its version, which is lower. */
const NO_FC_TAG = 0xff;

export class EvidenceLog {
  readonly #log: SegmentedLog;
  readonly #kept: EvidenceSet;
  readonly #noFcProofs: NoFcProofSet;
  readonly #noFcFramesMax: number;
  /** The no-FC proofs in the log, including those that newer ones have displaced. */
  #noFcFrames = 0;

  constructor(log: SegmentedLog, limits: Pick<StoreLimits, "evidencePerValidatorMax" | "beatenProofsMax">) {
    this.#log = log;
    this.#kept = new EvidenceSet(limits.evidencePerValidatorMax);
    this.#noFcProofs = new NoFcProofSet(limits.beatenProofsMax);
    this.#noFcFramesMax = 2 * limits.beatenProofsMax;
    for (const { payload } of log.frames({ segment: log.start.segment, length: 0 })) {
      if (payload[0] !== NO_FC_TAG) this.#kept.add(decodeEntry(evidenceCodec, payload));
      else if (this.#noFcProofs.add(decodeEntry(noFcProofCodec, payload.subarray(1)))) this.#noFcFrames++;
    }
  }

  get end(): LogPosition {
    return this.#log.end;
  }

  /** In the order of saving. */
  get all(): readonly Evidence[] {
    return this.#kept.all;
  }

  /** True if so many no-FC proofs were displaced that the log should be rewritten. */
  get isFull(): boolean {
    return this.#noFcFrames >= this.#noFcFramesMax;
  }

  beatenProof(epoch: Epoch, view: View): NoFcProof | undefined {
    return this.#noFcProofs.get(epoch, view);
  }

  /** Appends and syncs what is new. Returns whether anything was. */
  save({ evidence, beaten = [] }: Pick<Durable, "evidence" | "beaten">): boolean {
    const fresh = evidence.filter((value) => this.#kept.add(value));
    const proofs = beaten.filter((proof) => this.#noFcProofs.add(proof));
    if (fresh.length + proofs.length === 0) return false;
    this.#append(fresh, proofs);
    return true;
  }

  /** Drops expired entries from memory, and returns their number. They stay on disk until `rewrite`. */
  forget(isExpired: (epoch: Epoch) => boolean): number {
    return this.#kept.forget(isExpired) + this.#noFcProofs.forget(isExpired);
  }

  /** Appends and syncs all that is kept in a new segment. The journal must record that start before `removeBefore` is called. */
  rewrite(): LogStart {
    this.#log.rotate();
    const start = this.#log.startAt(this.#log.end.segment);
    this.#noFcFrames = 0;
    this.#append(this.all, this.#noFcProofs.all);
    return start;
  }

  removeBefore(start: LogStart): Generator<void> {
    return this.#log.removeBefore(start);
  }

  close(): void {
    this.#log.close();
  }

  #append(evidence: readonly Evidence[], proofs: readonly NoFcProof[]): void {
    const frames = [
      ...evidence.map((value) => [evidenceCodec.encode(value)]),
      ...proofs.map((proof) => [Uint8Array.of(NO_FC_TAG), noFcProofCodec.encode(proof)]),
    ];
    if (frames.length > 0) this.#log.append(frames);
    this.#log.sync();
    this.#noFcFrames += proofs.length;
  }
}

function decodeEntry<Entry>(codec: Codec<Entry>, payload: Uint8Array): Entry {
  const decoded = codec.decode(payload);
  if (decoded.ok) return decoded.value;
  if (decoded.reason === "unknownVersion") throw versionError("An entry of the evidence log");
  throw corruptError(`The evidence log holds an entry that cannot be decoded (${decoded.reason}).`);
}

/** E33: selects the epochs that ended `keptMs` or more before the last final block. Block time counts, as it does for slashing (E21). */
export function expiredEpochs(store: Pick<Store, "boundary" | "blockAt" | "finalHeight">, keptMs: number): (epoch: Epoch) => boolean {
  const nowMs = store.blockAt(store.finalHeight)?.header.timeMs;
  return (epoch) => {
    const endMs = store.boundary(epoch)?.closing.timeMs;
    return endMs !== undefined && nowMs !== undefined && nowMs >= endMs + keptMs;
  };
}

/** Decides which evidence is kept: no duplicates, and only the first few pieces against each validator. */
export class EvidenceSet {
  readonly #entries = new Map<string, Evidence>();
  /** Keyed by epoch and validator index, since an index means a different validator in another epoch. */
  readonly #counts = new Map<string, number>();
  readonly #perValidatorMax: number;

  constructor(perValidatorMax: number) {
    this.#perValidatorMax = perValidatorMax;
  }

  get all(): readonly Evidence[] {
    return [...this.#entries.values()];
  }

  /** Returns the number of pieces that were dropped. */
  forget(isExpired: (epoch: Epoch) => boolean): number {
    const { all } = this;
    const rest = all.filter((evidence) => !isExpired(offenceOf(evidence).epoch));
    this.#entries.clear();
    this.#counts.clear();
    for (const evidence of rest) this.add(evidence);
    return all.length - rest.length;
  }

  /** Returns false for a duplicate, or if the validator's limit is reached. */
  add(evidence: Evidence): boolean {
    const key = toHex(evidenceCodec.encode(evidence));
    const accused =
      evidence.type === "doubleVote"
        ? `${evidence.first.ballot.epoch}/${evidence.first.validator}`
        : `${evidence.first.header.epoch}/${evidence.first.header.proposer}`;
    const count = this.#counts.get(accused) ?? 0;
    if (this.#entries.has(key) || count >= this.#perValidatorMax) return false;
    this.#entries.set(key, evidence);
    this.#counts.set(accused, count + 1);
    return true;
  }
}
