/** SP16: the closed loop's batches as calls of `append`, through one client of raw bytes for each validator. Each call is proven. */

import { randomBytes } from "node:crypto";
import { createRawLog } from "../../client/raw_log/index.ts";
import type { Appended, RawLog } from "../../client/raw_log/interface.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import type { MeasuredCluster } from "./measured_cluster.ts";

export interface PackedLoad {
  /** Appends one batch at this validator, and resolves with its greatest height. */
  send(validator: number): Promise<number>;
  /** The payloads in the block of this height. */
  countAt(height: number): number;
}

/** As long as the other clients of the loop wait, so that a slow block is not sent twice. */
const DEADLINE_MS = 60_000;

export function createPackedLoad(
  { validators, files }: MeasuredCluster,
  { payloadBytes, count }: { readonly payloadBytes: number; readonly count: number },
): PackedLoad {
  const settings = { chainId: chainIdOf(files.genesis), deadlineMs: DEADLINE_MS, requestDeadlineMs: DEADLINE_MS };
  const logs = new Map(validators.map(({ validator, rpc }) => [validator, createRawLog({ ...settings, url: rpc })]));
  const payload = randomBytes(payloadBytes);
  const counts = new Map<number, number>();
  let serial = 0;
  return {
    async send(validator) {
      const log = logs.get(validator) as RawLog;
      const calls: Promise<Appended>[] = [];
      while (calls.length < count) {
        payload.writeDoubleLE(serial++);
        calls.push(log.append(payload));
      }
      let greatest = 0;
      for (const { height } of await Promise.all(calls)) {
        counts.set(height, (counts.get(height) ?? 0) + 1);
        greatest = Math.max(greatest, height);
      }
      return greatest;
    },
    countAt: (height) => counts.get(height) ?? 0,
  };
}
