/** Helpers that build and format violations. */

import type { Invariant, Violation } from "./checker.ts";

/** Builds the violations of one invariant. */
export function reporterOf(invariant: Invariant, kind: Violation["kind"]) {
  return (atUs: number, validators: readonly number[], detail: string): Violation => ({ invariant, kind, atUs, validators, detail });
}

/** The first eight digits: enough to tell the blocks of a run apart. */
export const brief = (hash: string): string => hash.slice(0, 8);

export const milliseconds = (us: number): string => `${Math.round(us / 1_000)} ms`;

/** Formats the time of a trace event relative to the start of the chain. */
export const sinceStart = (us: number): string => `${(us / 1_000_000).toFixed(1)} s after the chain began`;
