/** How long a validator's writes take, and whether its disk is full or fails. It counts the writes that faults affect (EF2). */

import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { createDiskErrors, type DiskErrors } from "./disk_errors.ts";

export interface DiskChange {
  readonly isFull?: boolean;
  readonly syncMs?: readonly [number, number];
}

export interface DiskConditions {
  set(change: DiskChange): void;
  /** Call it once as each write begins. */
  nextWriteUs(): number;
  /** Call it once as each write ends. */
  refusesWrite(): boolean;
  readonly errors: DiskErrors;
  readonly writes: { readonly slowed: number; readonly refused: number };
}

export function createDiskConditions({ seed, protocol, faults }: Scenario, node: number): DiskConditions {
  const stream = createStream(seed, `disk/${node}`);
  const writes = { slowed: 0, refused: 0 };
  let { syncMs } = protocol;
  let isFull = false;
  const within = ([min, max]: readonly [number, number], share: number): number => Math.round((min + share * (max - min)) * 1_000);
  return {
    writes,
    errors: createDiskErrors({ mayFail: faults.some(({ action }) => action.type === "diskError") }),
    set(change) {
      isFull = change.isFull ?? isFull;
      syncMs = change.syncMs ?? syncMs;
    },
    nextWriteUs() {
      const share = stream.real();
      const writeUs = within(syncMs, share);
      if (writeUs > within(protocol.syncMs, share)) writes.slowed++;
      return writeUs;
    },
    refusesWrite() {
      if (isFull) writes.refused++;
      return isFull;
    },
  };
}
