/** A run by hand: two seconds of blocks, three without, and blocks again. */

import type { Look, RunRecord } from "../../../../chaos/report/summary/record.ts";
import { checkOf, verdictOf, withViolations } from "../../../../chaos/verdict/verdict.ts";

const heightAt = (atMs: number): number => Math.floor((atMs <= 2_000 ? atMs : atMs <= 5_000 ? 2_000 : atMs - 3_000) / 100);

const SAMPLE_LOOKS: readonly Look[] = Array.from({ length: 81 }, (_, index): Look => {
  const atMs = index * 100;
  const finalHeight = heightAt(atMs);
  const isStill = atMs > 2_000 && atMs <= 5_000;
  const up = { state: "up", finalHeight } as const;
  const last = atMs < 6_000 ? ({ state: "killed", finalHeight: undefined } as const) : ({ state: "up", finalHeight: 3 } as const);
  return { atMs, finalHeight, finalityMs: isStill ? undefined : 80, validators: [up, up, last] };
});

const HELD = ["agreement", "progress"].map((name) => checkOf({ name, count: 50, unit: "final blocks" }));

export const verdictWith = ({ checks = HELD, faults = [], violations = [] }) =>
  verdictOf({ checks: withViolations(checks, violations), faults });

export const failedWith = (violations, run = SAMPLE_RUN) => ({ ...run, violations, verdict: verdictWith({ violations }) });

export const SAMPLE_RUN: RunRecord = {
  name: "sample",
  purpose: "Shows what there is to see.",
  driver: "real processes",
  replayCommand: "npm run chaos -- --scenario sample",
  validators: 3,
  looks: SAMPLE_LOOKS,
  faults: [
    { label: "cut", text: "V0 cannot hear V1", validators: [0], fromMs: 2_000, toMs: 5_000, recovery: "covered" },
    { label: "crash V2", text: "V2 is killed", validators: [2], fromMs: 0, toMs: 6_000, recovery: 100 },
  ],
  healedMs: 6_000,
  recoveryMs: 100,
  endMs: 8_000,
  verdict: verdictWith({}),
  violations: [],
};
