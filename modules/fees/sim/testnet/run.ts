/** TN31: what a run with `--fee-target` measures. */

import { createRpc } from "../../../../client/rpc.ts";
import { CommandFailure, usageFailure } from "../../../../command/failure.ts";
import { feeParametersOf } from "../../../../testnet/load/offers.ts";
import type { ModuleContext, ModuleRun } from "../../../../testnet/modules/module_testnet.ts";
import type { Timings } from "../../../../testnet/modules/probes.ts";
import { costAt } from "../../../../types/fees/prices.ts";

export interface FeeSettings {
  /** Transactions per second. */
  readonly target: number;
}

export interface FeesSummary {
  /** The highest cost of a transfer, in floors. */
  readonly pricePeak: number;
  /** Executed transactions per second over the target, in the second half of the run. Null in a run that is too short. */
  readonly useOverTarget: number | null;
  readonly urgentP50Ms: number | null;
  readonly urgentP99Ms: number | null;
  /** The same after all other traffic has ended. */
  readonly calmP50Ms: number | null;
  readonly calmP99Ms: number | null;
  /** Cancels that were refused, or had no result within five seconds. */
  readonly urgentFailed: number;
}

interface Sample {
  readonly atMs: number;
  readonly floors: number;
  readonly executed: number;
}

const SAMPLE_MS = 250;
const LIGHT_SAMPLE_MS = 3_000;
const CALM_MS = 3_000;
const REQUEST_DEADLINE_MS = 5_000;
const EXECUTED = /^sealstone_transactions_total (\d+)$/m;
const NO_TIMINGS: Timings = { cancelsMs: [], failed: 0 };

export async function startFees({ target }: FeeSettings, context: ModuleContext): Promise<ModuleRun> {
  const { files, nowMs, pause, say } = context;
  if (feeParametersOf(files.genesis)?.transactionTarget !== target)
    throw usageFailure(`--workload fees:target=${target} contradicts the genesis of this network; leave it out, or start a new network`);
  const probes = context.isMeasured ? await context.openProbes?.(context).catch((error: unknown) => explain(error, say)) : undefined;
  const samples: Sample[] = [];
  let isOver = !context.isMeasured;
  async function keepSampling(): Promise<void> {
    for (; !isOver; await pause(context.isLight === true ? LIGHT_SAMPLE_MS : SAMPLE_MS)) samples.push(...(await sampleOf(context)));
  }
  const running = Promise.allSettled([probes?.run(() => isOver) ?? NO_TIMINGS, keepSampling()]);
  return {
    openTransactions: () => probes?.executed ?? 0,
    async stop() {
      isOver = true;
      await running;
    },
    async conclude() {
      const [timed, sampled] = await running;
      if (timed.status === "rejected") throw timed.reason;
      if (sampled.status === "rejected") throw sampled.reason;
      const untilMs = nowMs() + CALM_MS;
      const calm = (await probes?.run(() => nowMs() >= untilMs)) ?? NO_TIMINGS;
      const summary: FeesSummary = {
        pricePeak: rounded(samples.reduce((peak, { floors }) => Math.max(peak, floors), 1)),
        useOverTarget: useOf(samples.slice(samples.length >> 1), target),
        urgentP50Ms: quantileOf(timed.value, 0.5),
        urgentP99Ms: quantileOf(timed.value, 0.99),
        calmP50Ms: quantileOf(calm, 0.5),
        calmP99Ms: quantileOf(calm, 0.99),
        urgentFailed: timed.value.failed,
      };
      return { summary, text: textOf(summary) };
    },
  };
}

/** Another module's workload may have made the first market a kind that the probes cannot use. */
function explain(error: unknown, say: ModuleContext["say"]): undefined {
  if (!(error instanceof CommandFailure)) throw error;
  say(`cancels are not timed: ${error.message}`);
  return undefined;
}

/** Empty while the first validator does not answer. */
async function sampleOf({ targets, nowMs }: ModuleContext): Promise<readonly Sample[]> {
  const baseUrl = targets().find(({ validator }) => validator === 0)?.rpc;
  if (baseUrl === undefined) return [];
  const [quote, metrics] = await Promise.all([
    createRpc({ baseUrl, deadlineMs: REQUEST_DEADLINE_MS }).fees(),
    fetch(`${baseUrl}/metrics`, { signal: AbortSignal.timeout(REQUEST_DEADLINE_MS) })
      .then((response) => response.text())
      .catch(() => ""),
  ]);
  const executed = EXECUTED.exec(metrics)?.[1];
  if (!quote.ok || executed === undefined) return [];
  const { prices, floors } = quote.value;
  return [{ atMs: nowMs(), floors: costAt(prices, 1, "open") / costAt(floors, 1, "open"), executed: Number(executed) }];
}

/** The counter begins again at 0 when the validator restarts. */
function useOf(samples: readonly Sample[], target: number): number | null {
  const ms = (samples.at(-1)?.atMs ?? 0) - (samples[0]?.atMs ?? 0);
  const count = samples.reduce((sum, { executed }, at) => sum + Math.max(0, executed - (samples[at - 1]?.executed ?? executed)), 0);
  return ms === 0 ? null : rounded((1_000 * count) / ms / target);
}

function quantileOf({ cancelsMs }: Timings, share: number): number | null {
  const ms = cancelsMs.toSorted((left, right) => left - right)[Math.ceil(share * cancelsMs.length) - 1];
  return ms === undefined ? null : Math.round(ms);
}

const rounded = (value: number): number => Math.round(100 * value) / 100;

function textOf({ pricePeak, useOverTarget, urgentP99Ms, calmP99Ms, urgentFailed }: FeesSummary): string {
  const cancels = urgentP99Ms === null ? "" : `; cancels p99 ${urgentP99Ms} ms, ${calmP99Ms ?? "-"} ms when calm, ${urgentFailed} failed`;
  return `prices rose to ${pricePeak} floors, use was ${useOverTarget ?? "-"} times the target in the second half${cancels}`;
}
