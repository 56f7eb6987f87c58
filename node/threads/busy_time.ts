/** TH5: a thread's processor time, in memory that the main thread can read at any moment. */

import process from "node:process";

export interface BusyTimes {
  busySeconds(): readonly (readonly [thread: string, seconds: number])[];
}

export const BUSY_NOTE_MS = 500;

export const createBusyCell = (): BigInt64Array => new BigInt64Array(new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT));

/** Stores the microseconds that the calling thread has run so far. */
export function noteBusyTime(cell: BigInt64Array): void {
  const { user, system } = process.threadCpuUsage();
  Atomics.store(cell, 0, BigInt(Math.round(user + system)));
}

export const busySecondsOf = (cell: BigInt64Array): number => Number(Atomics.load(cell, 0)) / 1e6;
