/** CL43: decides whether a node is current, from the heights that it reports. Reads, drafts, the relay, links and streams all ask here. */

import { lateAfterMs } from "../types/rpc/progress.ts";

/** `isLate` is the node's own verdict. Links, streams and some proxies give none. */
export interface Report {
  readonly height: number;
  readonly isLate?: boolean | undefined;
}

/** All times are those of `performance.now()`. */
export class NodeProgress {
  readonly #lateAfterMs: number;
  #last: Report | undefined;
  #heightMax = 0;
  #reportedMs = performance.now();
  /** When the last height was first reported. */
  #changedMs = 0;
  #hasRisen = false;

  constructor(heartbeatMs: number) {
    this.#lateAfterMs = lateAfterMs(heartbeatMs);
  }

  /** `askedMs` is when the request was sent, since a node may hold it, and responses arrive in any order. */
  note(report: Report, askedMs: number): void {
    const last = this.#last;
    if (last !== undefined && askedMs < this.#reportedMs) return;
    const isRepeated = report.height === last?.height;
    if (!isRepeated) this.#changedMs = performance.now();
    this.#hasRisen ||= last !== undefined && report.height > last.height;
    this.#heightMax = Math.max(this.#heightMax, report.height);
    this.#reportedMs = askedMs;
    if (!isRepeated || report.isLate !== undefined) this.#last = report;
  }

  /** The last height that was reported. */
  get height(): number {
    return this.#last?.height ?? 0;
  }

  /** The node says so, or its height has stood still for too long. */
  get isLate(): boolean {
    return this.#last !== undefined && (this.#last.isLate === true || this.#reportedMs - this.#changedMs > this.#lateAfterMs);
  }

  /** A node that gives no verdict is neither late nor current until it has been observed for a while. */
  get isCurrent(): boolean {
    return !this.isLate && (this.#last?.isLate === false || this.#hasRisen);
  }

  /** CL35: another node with the same address has reported more. */
  get hasGoneBack(): boolean {
    return this.height < this.#heightMax;
  }

  get silentMs(): number {
    return performance.now() - this.#reportedMs;
  }
}
