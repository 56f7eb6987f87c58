/** Records a simulated run by sampling it at fixed steps of simulated time, as a testnet is polled. */

import { createFaultLog, wordsOfAction } from "../chaos/report/summary/faults.ts";
import type { Look, Recorded } from "../chaos/report/summary/record.ts";
import type { ValidatorState } from "../chaos/report/validator_state.ts";
import type { TraceEvent, TraceEventOf } from "../chaos/trace/events.ts";

export interface SimulatedRecorder {
  observe(event: TraceEvent): void;
  finish(): Recorded;
}

const LOOK_EVERY_MS = 100;
const LATELY_MS = 1_000;

interface MutableValidator {
  state: ValidatorState;
  isPaused: boolean;
  finalHeight: number | undefined;
}

export function createSimulatedRecorder(count: number): SimulatedRecorder {
  const validators = Array.from({ length: count }, (): MutableValidator => {
    return { state: "absent", isPaused: false, finalHeight: undefined };
  });
  const log = createFaultLog();
  const looks: Look[] = [];
  const submittedMs = new Map<string, number>();
  let latencies: { readonly atMs: number; readonly ms: number }[] = [];
  let finalHeight = 0;
  let healedMs: number | undefined;
  let lastMs = 0;

  function look(atMs: number): void {
    latencies = latencies.filter((latency) => latency.atMs > atMs - LATELY_MS);
    const rows = validators.map(({ state, isPaused, finalHeight: height }) => {
      const isUp = state === "up" && !isPaused;
      return { state: isPaused && state === "up" ? ("paused" as const) : state, finalHeight: isUp ? height : undefined };
    });
    looks.push({ atMs, finalHeight, finalityMs: medianOf(latencies.map(({ ms }) => ms)), validators: rows });
  }

  function onFinal({ validator, blocks }: TraceEventOf<"finalized">, atMs: number): void {
    const own = validators[validator];
    const height = blocks.at(-1)?.header.height;
    log.observe(height ?? 0, atMs);
    if (own === undefined || height === undefined) return;
    own.finalHeight = Math.max(own.finalHeight ?? 0, height);
    finalHeight = Math.max(finalHeight, height);
    for (const { hash } of blocks.flatMap(({ receipts }) => receipts.slice())) {
      const fromMs = submittedMs.get(hash);
      if (fromMs !== undefined) latencies.push({ atMs, ms: atMs - fromMs });
      submittedMs.delete(hash);
    }
  }

  function onState(event: TraceEvent): void {
    const own = "validator" in event ? validators[event.validator] : undefined;
    if (own === undefined) return;
    if (event.type === "started") Object.assign(own, { state: "up", finalHeight: event.finalHeight });
    if (event.type === "stopped") own.state = event.why === "upgrade" ? "stopped" : "killed";
    if (event.type === "halted" || event.type === "refusedStart") own.state = "ended";
  }

  return {
    observe(event) {
      const atMs = event.atUs / 1_000;
      for (; lastMs + LOOK_EVERY_MS <= atMs; lastMs += LOOK_EVERY_MS) look(lastMs);
      if (event.type === "finalized") return onFinal(event, atMs);
      if (event.type === "submitted" && event.hash !== undefined && !submittedMs.has(event.hash)) submittedMs.set(event.hash, atMs);
      if (event.type === "phase" && event.phase === "heal") {
        healedMs = atMs;
        log.heal(atMs);
      }
      if (event.type !== "fault") return onState(event);
      const { action } = event.fault;
      if (event.edge === "begin") log.begin(String(event.index), wordsOfAction(action, count), atMs);
      else log.end(String(event.index), atMs);
      const own = action.type === "pause" ? validators[action.validator] : undefined;
      if (own !== undefined) own.isPaused = event.edge === "begin";
    },
    finish() {
      look(lastMs);
      return { looks, ...log.finish(lastMs), healedMs, endMs: lastMs };
    },
  };
}

function medianOf(values: readonly number[]): number | undefined {
  return [...values].sort((left, right) => left - right)[Math.floor(values.length / 2)];
}
