/** Records a run on real processes, from its events and from every poll of its validators. */

import type { Offence } from "../../chaos/checks/attribution.ts";
import { createFaultLog, wordsOfAction } from "../../chaos/report/summary/faults.ts";
import type { Look, Recorded } from "../../chaos/report/summary/record.ts";
import { faultText } from "../../chaos/scenario/describe.ts";
import type { Fault } from "../../chaos/scenario/manifest.ts";
import type { LiveStatus } from "../control/status.ts";
import { describeGuilty } from "./audit.ts";

export interface ProcessRecorder {
  /** Handles `started`, `fault` and `healed`, and ignores other events. */
  onEvent(event: { readonly type: string } & Readonly<Record<string, unknown>>): void;
  onLook(status: LiveStatus): void;
  /** The time since the first final block. */
  readonly elapsedMs: number;
  readonly faultsInForce: readonly string[];
  /** Converts a time since 1970 to the run's time. */
  momentOf(timeMs: number): number;
  finish(): Recorded;
}

/** CF17: beyond this, the samples are thinned out. A quarter of it is still more than the page has pixels. */
const LOOKS_MAX = 8_192;

/** `faults` are the scenario's, for describing those that events only name. */
export function createProcessRecorder(options: {
  readonly faults: readonly Fault[];
  readonly validators: number;
  readonly nowMs: () => number;
  /** Milliseconds since 1970. */
  readonly timeMs: () => number;
}): ProcessRecorder {
  const { validators, nowMs } = options;
  const words = new Map(options.faults.map((fault) => [faultText(fault), wordsOfAction(fault.action, validators)]));
  const log = createFaultLog();
  let looks: Look[] = [];
  let looksMax = LOOKS_MAX;
  let startMs: number | undefined;
  let startTimeMs = 0;
  let healedMs: number | undefined;
  let guilty: readonly Offence[] = [];
  let finalHeight = 0;
  const elapsedMs = (): number => Math.round(nowMs() - (startMs ?? nowMs()));

  return {
    onEvent(event) {
      if (event.type === "started") {
        startMs = nowMs();
        startTimeMs = options.timeMs();
      }
      if (event.type === "judged") guilty = event.guilty as readonly Offence[];
      if (event.type === "healed") {
        healedMs = elapsedMs();
        log.heal(healedMs);
      }
      if (event.type !== "fault" || event.edge === "missed") return;
      const name = String(event.fault);
      if (event.edge === "end") log.end(name, elapsedMs());
      else
        log.begin(
          name,
          words.get(name) ?? { label: name, text: name, validators: (event.validators as readonly number[] | undefined) ?? [] },
          elapsedMs(),
        );
    },
    onLook(status) {
      finalHeight = Math.max(finalHeight, status.finalHeight);
      log.observe(finalHeight, elapsedMs());
      if (startMs === undefined) return;
      looks.push({
        atMs: elapsedMs(),
        finalHeight,
        finalityMs: status.finalityMs ?? undefined,
        validators: status.validators.map((row) => ({
          state: row.state,
          finalHeight: row.finalHeight ?? undefined,
          memoryBytes: row.memoryBytes ?? undefined,
        })),
      });
      if (looks.length <= looksMax) return;
      looks = thinned(looks);
      looksMax = Math.max(LOOKS_MAX, 2 * looks.length);
    },
    get elapsedMs() {
      return elapsedMs();
    },
    get faultsInForce() {
      return log.inForce.map(({ label }) => label);
    },
    momentOf: (timeMs) => Math.max(0, Math.round(timeMs - startTimeMs)),
    finish() {
      const endMs = Math.max(healedMs ?? 0, looks.at(-1)?.atMs ?? 0);
      return { looks, ...log.finish(endMs), healedMs, endMs, guilty: guilty.length === 0 ? undefined : describeGuilty(guilty) };
    },
  };
}

/** Keeps the highest latency of each span of time, each change of a validator's state, and each validator's peak of memory. */
function thinned(looks: readonly Look[]): Look[] {
  const highest = (some: readonly Look[], read: (look: Look) => number | undefined): Look =>
    some.reduce((best, look) => ((read(look) ?? 0) > (read(best) ?? 0) ? look : best));
  const statesAt = (at: number): string | undefined => looks[at]?.validators.map(({ state }) => state).join();
  const spanMs = Math.max(1, (4 * (looks.at(-1)?.atMs ?? 0)) / LOOKS_MAX);
  const spans = Map.groupBy(looks, ({ atMs }) => Math.floor(atMs / spanMs));
  const kept = new Set([
    ...[...spans.values()].map((span) => highest(span, ({ finalityMs }) => finalityMs)),
    ...(looks[0]?.validators ?? []).map((_, validator) => highest(looks, ({ validators }) => validators[validator]?.memoryBytes)),
  ]);
  return looks.filter((look, at) => kept.has(look) || at === looks.length - 1 || statesAt(at) !== statesAt(at - 1));
}
