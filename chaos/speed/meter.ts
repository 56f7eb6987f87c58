/** UA2: measures a chain's speed as its honest clients see it, from the trace events of simulated or real validators. It compares
 *  nothing. */

import type { TransactionHash } from "../../types/ids.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { isEnvelope } from "../workload/envelope_bytes.ts";
import { SQUATTER_CLIENT } from "../workload/squatter.ts";

export interface Speed {
  readonly blocksPerSecond: number;
  /** Honest transactions that became final. */
  readonly transactionsPerSecond: number;
  /** From the first submission to finality. Undefined if no such transaction was submitted. */
  readonly openMedianMs: number | undefined;
  readonly sealedMedianMs: number | undefined;
  /** The share of honest transactions that the first honest validator to respond admitted. Undefined if none responded. */
  readonly admitted: number | undefined;
}

export interface SpeedMeter {
  /** Trace events come in order of time. */
  observe(event: TraceEvent): void;
  read(): Speed;
}

interface Followed {
  readonly submittedUs: number;
  readonly isSealed: boolean;
  isAdmitted?: boolean;
  finalUs?: number;
  /** An honest validator has refused it permanently, so it has no latency. */
  isInvalid?: boolean;
}

/** Measures from `expectSpeed.fromMs` to the end of the fault phase. `startUs` is the time of the trace events at which that phase
 *  begins. */
export function createSpeedMeter(scenario: Scenario, startUs = 0): SpeedMeter {
  const fromUs = startUs + 1_000 * (scenario.expectSpeed?.fromMs ?? 0);
  const untilUs = startUs + 1_000 * scenario.phases.faultsMs;
  const isMeasured = (atUs: number | undefined): boolean => atUs !== undefined && atUs >= fromUs && atUs < untilUs;
  const byzantine = new Set(scenario.byzantine.map(({ validator }) => validator));
  const isHonest = (validator: number): boolean => validator < scenario.weights.length && !byzantine.has(validator);
  const followed = new Map<TransactionHash, Followed>();
  let [height, blocks, lastUs] = [0, 0, 0];

  function onSubmitted({ atUs, hash, bytes, client }: TraceEventOf<"submitted">): void {
    if (hash === undefined || client === SQUATTER_CLIENT || atUs >= untilUs || followed.has(hash)) return;
    followed.set(hash, { submittedUs: atUs, isSealed: scenario.sealing !== undefined && isEnvelope(bytes) });
  }

  function onAnswered({ hash, refusal }: TraceEventOf<"answered">): void {
    const transaction = hash === undefined ? undefined : followed.get(hash);
    if (transaction === undefined || transaction.isAdmitted !== undefined) return;
    transaction.isAdmitted = refusal === undefined;
    transaction.isInvalid = refusal?.canRetry === false;
  }

  function onSaved({ atUs, durable }: TraceEventOf<"saved">): void {
    for (const executed of durable.operations) {
      if (executed.height <= height) continue;
      height = executed.height;
      if (isMeasured(atUs)) blocks++;
      for (const { hash } of [...executed.receipts, ...executed.bundleReceipts]) {
        const transaction = followed.get(hash);
        if (transaction !== undefined) transaction.finalUs ??= atUs;
      }
    }
  }

  return {
    observe(event) {
      lastUs = event.atUs;
      if (event.type === "submitted") onSubmitted(event);
      else if (event.type === "answered" && isHonest(event.validator)) onAnswered(event);
      else if (event.type === "saved" && isHonest(event.validator)) onSaved(event);
    },
    read() {
      const seconds = (untilUs - fromUs) / 1_000_000;
      const all = [...followed.values()];
      const valid = all.filter(({ submittedUs, isInvalid }) => isMeasured(submittedUs) && isInvalid !== true);
      const answered = valid.filter(({ isAdmitted }) => isAdmitted !== undefined);
      // A transaction that never became final has waited until the end of the run.
      const latencyMsOf = ({ submittedUs, finalUs = lastUs }: Followed): number => (finalUs - submittedUs) / 1_000;
      return {
        blocksPerSecond: blocks / seconds,
        transactionsPerSecond: all.filter(({ finalUs }) => isMeasured(finalUs)).length / seconds,
        openMedianMs: medianOf(valid.filter(({ isSealed }) => !isSealed).map(latencyMsOf)),
        sealedMedianMs: medianOf(valid.filter(({ isSealed }) => isSealed).map(latencyMsOf)),
        admitted: answered.length === 0 ? undefined : answered.filter(({ isAdmitted }) => isAdmitted).length / answered.length,
      };
    },
  };
}

const medianOf = (values: readonly number[]): number | undefined => values.toSorted((left, right) => left - right)[values.length >> 1];
