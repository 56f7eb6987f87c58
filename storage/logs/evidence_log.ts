/** R12: evidence survives restart. One frame each, synced before the journal frame that covers it, each kept once.
 *  At most `evidencePerValidatorMax` against one validator: one is enough to convict, and an offender must not fill the disk.
 *  E33: when some has expired, the rest is written again behind it, and the log begins there. */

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

  /** Appends and syncs all but `expired` in a segment of its own. The journal has to name that start before `removeBefore`. */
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

/** E33: of epochs that ended `keptMs` or more before the last final block. The chain's time counts, as it does for a conviction (E21). */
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

/** Which evidence is kept: each once, a bounded number against one validator, the first ones. */
export class EvidenceSet {
  readonly #entries = new Map<string, Evidence>();
  /** By epoch and seat: in another epoch it is somebody else's. */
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

  /** False when it is known or one too many. */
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
