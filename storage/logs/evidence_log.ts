/** R12: evidence survives a restart. Each piece is stored once, in its own frame, and synced before the journal frame that covers it. At
 *  most `evidencePerValidatorMax` pieces are kept per validator: one is enough for slashing, and an offender must not fill the disk. E33:
 *  when some evidence has expired, the rest is appended again, and the log begins there. */

import { toHex } from "../../types/bytes.ts";
import { type Evidence, evidenceCodec, offenceOf } from "../../types/votes/evidence.ts";
import { corruptError, versionError } from "../errors.ts";
import type { Store } from "../interface.ts";
import type { LogPosition, LogStart, SegmentedLog } from "./segmented_log.ts";

export class EvidenceLog {
  readonly #log: SegmentedLog;
  readonly #kept: EvidenceSet;

  constructor(log: SegmentedLog, evidencePerValidatorMax: number) {
    this.#log = log;
    this.#kept = new EvidenceSet(evidencePerValidatorMax);
    for (const { payload } of log.frames({ segment: log.start.segment, length: 0 })) {
      const decoded = evidenceCodec.decode(payload);
      if (!decoded.ok && decoded.reason === "unknownVersion") throw versionError("An entry of the evidence log");
      if (!decoded.ok) throw corruptError(`The evidence log holds an entry that cannot be decoded (${decoded.reason}).`);
      this.#kept.add(decoded.value);
    }
  }

  get end(): LogPosition {
    return this.#log.end;
  }

  /** In the order of saving. */
  get all(): readonly Evidence[] {
    return this.#kept.all;
  }

  /** Appends and syncs what is new. */
  save(evidence: readonly Evidence[]): void {
    const fresh = evidence.filter((value) => this.#kept.add(value));
    if (fresh.length === 0) return;
    this.#log.append(fresh.map((value) => [evidenceCodec.encode(value)]));
    this.#log.sync();
  }

  /** Appends and syncs all but `expired` in a new segment. The journal must record that start before `removeBefore` is called. */
  writeWithout(expired: readonly Evidence[]): LogStart {
    this.#kept.forget(expired);
    this.#log.rotate();
    const start = this.#log.startAt(this.#log.end.segment);
    if (this.all.length > 0) this.#log.append(this.all.map((value) => [evidenceCodec.encode(value)]));
    this.#log.sync();
    return start;
  }

  removeBefore(start: LogStart): Generator<void> {
    return this.#log.removeBefore(start);
  }

  close(): void {
    this.#log.close();
  }
}

/** E33: the evidence of epochs that ended `keptMs` or more before the last final block. Block time counts, as it does for slashing (E21). */
export function expiredEvidence(
  store: Pick<Store, "evidence" | "boundary" | "blockAt" | "finalHeight">,
  keptMs: number,
): readonly Evidence[] {
  const all = store.evidence();
  const nowMs = all.length === 0 ? undefined : store.blockAt(store.finalHeight)?.header.timeMs;
  return all.filter((evidence) => {
    const endMs = store.boundary(offenceOf(evidence).epoch)?.closing.timeMs;
    return endMs !== undefined && nowMs !== undefined && nowMs >= endMs + keptMs;
  });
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

  forget(expired: readonly Evidence[]): void {
    const gone = new Set(expired);
    const rest = this.all.filter((evidence) => !gone.has(evidence));
    this.#entries.clear();
    this.#counts.clear();
    for (const evidence of rest) this.add(evidence);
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
