/** Records a simulated run by sampling it at fixed steps of simulated time, as a testnet is polled. */

import type { Fact, FactOf } from "../../../simulator/trace/facts.ts";
import type { ValidatorState } from "../../control/status.ts";
import { createFaultLog, wordsOfAction } from "./faults.ts";
import type { Look, Recorded } from "./record.ts";

export interface SimulatedRecorder {
  observe(fact: Fact): void;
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

  function onFinal({ validator, blocks }: FactOf<"finalized">, atMs: number): void {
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

  function onState(fact: Fact): void {
    const own = "validator" in fact ? validators[fact.validator] : undefined;
    if (own === undefined) return;
    if (fact.type === "started") Object.assign(own, { state: "up", finalHeight: fact.finalHeight });
    if (fact.type === "stopped") own.state = fact.why === "upgrade" ? "stopped" : "killed";
    if (fact.type === "halted" || fact.type === "refusedStart") own.state = "ended";
  }

  return {
    observe(fact) {
      const atMs = fact.atUs / 1_000;
      for (; lastMs + LOOK_EVERY_MS <= atMs; lastMs += LOOK_EVERY_MS) look(lastMs);
      if (fact.type === "finalized") return onFinal(fact, atMs);
      if (fact.type === "submitted" && fact.hash !== undefined && !submittedMs.has(fact.hash)) submittedMs.set(fact.hash, atMs);
      if (fact.type === "phase" && fact.phase === "heal") {
        healedMs = atMs;
        log.heal(atMs);
      }
      if (fact.type !== "fault") return onState(fact);
      const { action } = fact.fault;
      if (fact.edge === "begin") log.begin(String(fact.index), wordsOfAction(action, count), atMs);
      else log.end(String(fact.index), atMs);
      const own = action.type === "pause" ? validators[action.validator] : undefined;
      if (own !== undefined) own.isPaused = fact.edge === "begin";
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
