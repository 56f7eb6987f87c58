/** Diagnoses whose clock is wrong, and by how much, from the times that validators last reported. */

import type { PeerInfo } from "../../../p2p/interface.ts";
import { BLOCK_TIME_DRIFT_MS_MAX } from "../../../types/limits.ts";

export interface ClockView {
  /** Our own index; undefined for an observer. */
  readonly self: number | undefined;
  readonly weights: readonly number[];
  /** How far each validator's clock is ahead of ours, in ms. Validators that have not reported are missing. */
  readonly clocks: ReadonlyMap<number, number>;
}

export function clocksOf(peers: readonly Pick<PeerInfo, "validator" | "clockAheadMs">[]): ClockView["clocks"] {
  const clocks = new Map<number, number>();
  for (const { validator, clockAheadMs } of peers)
    if (validator !== undefined && clockAheadMs !== undefined) clocks.set(validator, clockAheadMs);
  return clocks;
}

/** How far the validators' median clock, by weight, is ahead of ours. It counts as correct: less than a third of the weight can lie, and
 *  most machines use a time server. */
export function medianClockMs({ self, weights, clocks }: ClockView): number {
  const readings = new Map(clocks);
  if (self !== undefined) readings.set(self, 0);
  const total = [...readings.keys()].reduce((sum, validator) => sum + (weights[validator] ?? 0), 0);
  let weight = 0;
  for (const [validator, aheadMs] of [...readings].sort(([, left], [, right]) => left - right)) {
    weight += weights[validator] ?? 0;
    if (2 * weight >= total) return aheadMs;
  }
  return 0;
}

/** Returns a message if clocks differ by more than block timestamps may drift (R14). */
export function clockMessage(view: ClockView): string | undefined {
  const { self, clocks } = view;
  const middleMs = medianClockMs(view);
  const isOff = (aheadMs: number): boolean => Math.abs(aheadMs) > BLOCK_TIME_DRIFT_MS_MAX;
  const others = [...clocks]
    .filter(([validator, aheadMs]) => validator !== self && isOff(aheadMs - middleMs))
    .sort(([left], [right]) => left - right)
    .map(([validator, aheadMs]) => `v${validator}'s clock is ${describeOffset(aheadMs - middleMs)}`);
  const own = isOff(middleMs) ? [`this node's clock is ${describeOffset(-middleMs)}`] : [];
  const off = [...own, ...others];
  if (off.length === 0) return undefined;
  return `${off.join(", ")}; blocks may differ from a voter's clock by ${BLOCK_TIME_DRIFT_MS_MAX / 1_000} s: set it right (NTP), and the node goes on by itself`;
}

/** How far the last executed block is dated ahead of this thread's clock; 0 if it is not. */
export function blockTimeAheadMsOf({ blockTimeMs = 0 }: { readonly blockTimeMs?: number | undefined }): number {
  return Math.max(0, blockTimeMs - Date.now());
}

/** Returns a message if block time is further ahead than a validator with this clock would have voted for (R14). */
export function blockTimeMessage(aheadMs: number): string | undefined {
  if (aheadMs <= BLOCK_TIME_DRIFT_MS_MAX) return undefined;
  const stands = "If it is right, a quorum's clocks are or were ahead, and block time and all expiries stand still until it catches up";
  return `block time is ${describeSpan(aheadMs)} ahead of this node's clock; compare that clock with a time server. ${stands}`;
}

function describeOffset(aheadMs: number): string {
  return `${describeSpan(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead" : "behind"}`;
}

/** A length of time as people say it, rounded down to two units. */
export function describeSpan(ms: number): string {
  const seconds = Math.floor(ms / 1_000);
  const units = [
    [Math.floor(seconds / 86_400), "d"],
    [Math.floor(seconds / 3_600) % 24, "h"],
    [Math.floor(seconds / 60) % 60, "min"],
    [seconds % 60, "s"],
  ] as const;
  const first = units.findIndex(([count]) => count > 0);
  if (first < 0) return `${Math.round(ms)} ms`;
  const shown = units.slice(first, first + 2).filter(([count]) => count > 0);
  return shown.map(([count, unit]) => `${count} ${unit}`).join(" ");
}
