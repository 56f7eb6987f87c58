/** The bounds and defaults of the guards module, and the encoding of an owner's daily limits (X69). */

import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";

export const NOBODY = ZERO_HASH as string as AccountId;
export const DAY_MS = 86_400_000;
export const DAILY_LIMITS_MAX = 8;
export const DAILY_LIMIT_BYTES = 12;
export const REASON_BYTES_MAX = 64;
export const LISTED_MAX = 1_000;
/** X540: longer than a price is known before it is the mark: two seconds for the reports, and two more while a jump waits. */
export const MARKOUT_SECONDS = 5;
/** X57: a week. */
export const MEASURE_SECONDS_MAX = 604_800;

/** The figures of exchange/modules/guards/SPEC.md. */
export const DEFAULT_GUARD_PARAMETERS = {
  pauseSeconds: 900,
  lossUnitsMin: 1_000,
  changeSeconds: 172_800,
  washUnits: 100_000,
  sealedSeconds: 86_400,
};

export interface DailyLimit {
  readonly asset: number;
  readonly grains: number;
}

/** An asset (4 bytes) and scaled base units (8) for each, little-endian, in ascending order of asset. */
export function encodeDailyLimits(limits: readonly DailyLimit[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(DAILY_LIMIT_BYTES * limits.length));
  for (const [index, { asset, grains }] of limits.toSorted((left, right) => left.asset - right.asset).entries()) {
    view.setUint32(DAILY_LIMIT_BYTES * index, asset, true);
    view.setBigUint64(DAILY_LIMIT_BYTES * index + 4, BigInt(grains), true);
  }
  return new Uint8Array(view.buffer);
}

/** Undefined unless the assets ascend strictly and each amount is below 2^52. */
export function decodeDailyLimits(bytes: Uint8Array): DailyLimit[] | undefined {
  if (bytes.length % DAILY_LIMIT_BYTES !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const limits: DailyLimit[] = [];
  for (let at = 0; at < bytes.length; at += DAILY_LIMIT_BYTES) {
    const limit = { asset: view.getUint32(at, true), grains: Number(view.getBigUint64(at + 4, true)) };
    if (limit.grains >= 2 ** 52 || limit.asset <= (limits.at(-1)?.asset ?? -1)) return undefined;
    limits.push(limit);
  }
  return limits;
}
