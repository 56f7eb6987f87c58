/** What the block log and the operation log have in common: both are segmented logs whose oldest segments pruning removes. */

import type { LogPosition, LogStart, SegmentedLog } from "./segmented_log.ts";

export abstract class PrunableLog {
  protected readonly log: SegmentedLog;

  constructor(log: SegmentedLog) {
    this.log = log;
  }

  get end(): LogPosition {
    return this.log.end;
  }

  /** The size on disk. */
  get bytes(): number {
    return this.log.bytes;
  }

  get start(): LogStart {
    return this.log.start;
  }

  startAt(segment: number): LogStart {
    return this.log.startAt(segment);
  }

  /** Starts a new segment, which becomes the log's beginning once the journal records that. */
  beginAnew(): LogStart {
    this.log.rotate();
    return this.log.startAt(this.log.end.segment);
  }

  removeBefore(start: LogStart): Generator<void> {
    return this.log.removeBefore(start);
  }

  sync(): void {
    this.log.sync();
  }

  close(): void {
    this.log.close();
  }
}
