/** BR50: reads the record of the end that a relayer pays at. A node's word is quick, but a false one could make the relayer pay for the same
 *  relay in every block, or wait for ever. */

import type { BridgeRecord } from "../../api.ts";
import { ignoreClientError, proveEnd, readRecord } from "../end.ts";
import { type Direction, pauseAfterFees } from "./events.ts";

const COUNTERS = ["epoch", "height", "received", "settled"] as const;
type Progress = Pick<BridgeRecord, (typeof COUNTERS)[number]>;

export interface TargetReader {
  /** A number: the last operation had no effect, and the relayer pauses so long. */
  read(nowMs: number): Promise<BridgeRecord | number>;
  /** The relayer has paid for an operation in the block `at`, after which the record has at least these counters. */
  expect(progress: Partial<Progress>, at: number): void;
}

/** Without a relay for so long, the node's word is checked. */
const QUIET_MS = 10_000;

const reaches = (record: Progress, least: Partial<Progress>): boolean => COUNTERS.every((name) => record[name] >= (least[name] ?? 0));

export function createTargetReader({ target, signal }: Pick<Direction, "target" | "signal">): TargetReader {
  let least: Partial<Progress> = {};
  let height = 0;
  let isAwaited = false;
  /** Operations in a row that had no effect. */
  let misses = 0;
  let quietSinceMs: number | undefined;
  const prove = async (): Promise<BridgeRecord> => (await proveEnd(target, { height, signal })).record;

  return {
    expect(progress, at) {
      [least, height, isAwaited, quietSinceMs] = [{ ...least, ...progress }, Math.max(height, at), true, undefined];
    },
    async read(nowMs) {
      quietSinceMs ??= nowMs;
      let record: BridgeRecord = await readRecord(target, signal);
      if (!reaches(record, least)) record = await prove();
      else if (nowMs - quietSinceMs >= QUIET_MS) {
        quietSinceMs = nowMs;
        record = (await prove().catch(ignoreClientError)) ?? record;
      }
      const [isMissed, wasAwaited] = [!reaches(record, least), isAwaited];
      isAwaited = false;
      // A thaw or a block without room for calls also leads here.
      if (isMissed) least = record;
      else if (wasAwaited) misses = 0;
      return isMissed ? pauseAfterFees(misses++) : record;
    },
  };
}
