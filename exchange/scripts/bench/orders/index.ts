/** CL33: the benchmark `orders` measures what a trader sees: through the public SDK, timed at the client, signing included. */

import process from "node:process";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../../command/runtimes.ts";
import type { Checkout } from "../../../../scripts/bench/checkout.ts";
import { runChild } from "../../../../scripts/bench/child.ts";
import type { Side } from "../../../../scripts/bench/comparison.ts";
import { untilInterrupted } from "../../../../scripts/bench/harness.ts";
import { type Figure, figure, quotient } from "../../../../scripts/bench/report.ts";
import type { WarmUpPlan } from "../../../../scripts/bench/warm_ups.ts";
import type { HoldPlan } from "./hold.ts";
import type { HoldReport } from "./hold_verdict.ts";
import { STEPS, type StepResults } from "./steps.ts";
import type { StepsPlan, WarmResults, WorkerPlan } from "./worker.ts";

export const ORDERS_BENCH = { name: "orders", about: "signed orders of 64 keys through the SDK, timed at the client" } as const;

/** `wanted` are the steps of `--step`; undefined for all. */
export type OrdersTiming = Omit<StepsPlan, "steps"> & { readonly wanted?: readonly string[] | undefined };

interface Context {
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** For the start of the cluster, and for orders that end late. */
const SPARE_SECONDS = 1_200;

async function runWorker<Result>(plan: WorkerPlan, { say, signal }: Context): Promise<Result> {
  const seconds = "hold" in plan ? plan.hold.seconds : 2 * plan.steps.length * (plan.warmUpMsMax / 1_000 + plan.seconds);
  const args = scriptArgs(OWN_RUNTIME, "exchange/scripts/bench/orders/worker.ts", [JSON.stringify(plan)]);
  const child = { command: process.execPath, args, cwd: PROJECT_ROOT, deadlineMs: 1_000 * (seconds + SPARE_SECONDS) };
  const { exitCode, output } = await runChild({ ...child, signal, onErrorLine: say });
  signal.throwIfAborted();
  if (exitCode !== 0) throw new Error(`the run ended with exit code ${exitCode}; its messages are above`);
  return JSON.parse(output.at(-1) ?? "") as Result;
}

/** One run starts its own clusters, and takes the names of its steps. */
export const ordersSideOf = ({ name, root }: Checkout, timing: OrdersTiming, context: Context): Side<StepResults> => ({
  name,
  run: (steps) => runWorker({ root, steps, ...timing }, context),
});

export async function measureOrders(timing: OrdersTiming, say: Context["say"], { onEnd }: WarmUpPlan): Promise<Figure[]> {
  const plan = { root: PROJECT_ROOT, steps: timing.wanted ?? Object.keys(STEPS), ...timing };
  const results = await untilInterrupted((signal) => runWorker<WarmResults>(plan, { say, signal }));
  for (const { warmUp } of Object.values(results)) onEnd(warmUp);
  return [...stepFiguresOf(results), ...encryptionRatiosOf(results)];
}

const isRate = (step: string): boolean => ["closed", "held"].includes(STEPS[step]?.arrivals.type ?? "");

/** For each encrypted step whose unencrypted one ran too. */
export function encryptionRatiosOf(results: StepResults): Figure[] {
  return Object.entries(results).flatMap(([name, encrypted]) => {
    const unencrypted = results[STEPS[name]?.unencrypted ?? ""];
    const field = isRate(name) ? "perSecond" : "medianMs";
    return unencrypted === undefined ? [] : figure(`${name}: over unencrypted`, quotient(encrypted[field], unencrypted[field]), "×");
  });
}

function stepFiguresOf(results: StepResults): Figure[] {
  return Object.entries(results).flatMap(([name, { perSecond, medianMs, p99Ms, clientUs, requests, blocks, failed }]) => [
    ...(isRate(name)
      ? [figure(`${name}: orders`, perSecond, "/s"), figure(`${name}: client's CPU for one`, clientUs, "us")]
      : [figure(`${name}: median`, medianMs, "ms"), figure(`${name}: p99`, p99Ms, "ms")]),
    figure(`${name}: requests for one`, requests, "requests"),
    figure(`${name}: blocks for one`, blocks, "blocks"),
    ...(failed === 0 ? [] : [figure(`${name}: failed`, failed, "orders", "0")]),
  ]);
}

export const holdOrders = (hold: HoldPlan, say: Context["say"]): Promise<HoldReport> =>
  untilInterrupted((signal) => runWorker({ root: PROJECT_ROOT, hold }, { say, signal }));
