/** The process that runs the benchmark `orders` for one checkout, so that each run has a fresh SDK. Its argument is a `WorkerPlan` as JSON,
 *  and its last line the result. */

import process from "node:process";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE } from "../../../../command/run.ts";
import { describeWarmUp, type WarmUp } from "../../../../testnet/monitor/warm_up.ts";
import { type HoldPlan, hold } from "./hold.ts";
import { runStep, targetOf, warmUpStep } from "./measure.ts";
import { type StepResult, stepsFor, warmUpLoadOf } from "./steps.ts";
import { hasLinksIn, type Venue, withVenue } from "./venue.ts";

export interface StepsPlan {
  readonly steps: readonly string[];
  /** Of each step. */
  readonly seconds: number;
  readonly warmUpMsMax: number;
  readonly isWithoutThreads?: boolean | undefined;
}

export type WorkerPlan = { readonly root: string } & (StepsPlan | { readonly hold: HoldPlan });

export type WarmResults = Record<string, StepResult & { readonly warmUp: WarmUp }>;

const say = (line: string): void => void process.stderr.write(`${line}\n`);

let requestCount = 0;
const runtimeFetch = fetch;
globalThis.fetch = (...request) => {
  requestCount++;
  return runtimeFetch(...request);
};

async function runSteps(venue: Venue, { steps: names, seconds, warmUpMsMax }: StepsPlan): Promise<WarmResults> {
  const target = targetOf(venue);
  const results: WarmResults = {};
  /** By client and load, which steps may share. */
  const warmUps = new Map<string, WarmUp>();
  for (const [name, step] of stepsFor(names, venue)) {
    const load = JSON.stringify([step.client, warmUpLoadOf(step)]);
    const warmUp =
      warmUps.get(load) ?? (await warmUpStep(target, step, { msMax: warmUpMsMax, onEnd: (ended) => warmUps.set(load, ended) }));
    const result = await runStep(target, step, { seconds: (step.times ?? 1) * seconds, requests: () => requestCount });
    results[name] = { ...result, warmUp };
    const costs = `${result.blocks.toPrecision(2)} blocks and ${Math.round(result.validatorUs ?? Number.NaN)} µs of a validator for one`;
    const failures = result.failed === 0 ? "" : `; ${result.failed} failed, the first with ${result.firstFailure}`;
    const times = `median ${result.medianMs} ms, p99 ${result.p99Ms} ms`;
    say(`    ${name}: ${Math.round(result.perSecond)}/s, ${times}, ${costs}; ${describeWarmUp(warmUp)}${failures}`);
  }
  return results;
}

/** Steps without tables get a cluster of their own, after the first has stopped. */
async function runOnClusters(plan: StepsPlan & { readonly root: string }): Promise<WarmResults> {
  const { root } = plan;
  const wanted = stepsFor(plan.steps, { hasLinks: hasLinksIn(root) });
  const results: WarmResults = {};
  for (const [isWithoutTables, group] of Map.groupBy(wanted, ([, step]) => step.isWithoutTables === true)) {
    const steps = group.map(([name]) => name);
    Object.assign(results, await withVenue({ ...plan, isWithoutTables }, (venue) => runSteps(venue, { ...plan, steps })));
  }
  return results;
}

// Exit handlers end the validators and remove their files.
for (const name of END_SIGNALS) process.on(name, () => process.exit(INTERRUPTED_EXIT_CODE));
const plan = JSON.parse(process.argv[2] ?? "") as WorkerPlan;
const result =
  "hold" in plan
    ? await withVenue({ root: plan.root, isWithoutTables: false }, (venue) => hold(venue, plan.hold, say))
    : await runOnClusters(plan);
process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(0));
