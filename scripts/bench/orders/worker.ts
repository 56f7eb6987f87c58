/** The process that runs the benchmark `orders` for one checkout, so that each run has a fresh SDK. Its argument is a `WorkerPlan` as JSON,
 *  and its last line the result. */

import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE } from "../../../node/command/run.ts";
import { createSenders } from "./clients.ts";
import { type HoldPlan, hold } from "./hold.ts";
import { runLoad } from "./load.ts";
import { type StepResults, stepsFor } from "./steps.ts";
import { hasLinksIn, healthOf, type Venue, withVenue } from "./venue.ts";

export interface StepsPlan {
  readonly steps: readonly string[];
  /** Of each step. */
  readonly seconds: number;
  readonly warmUpSeconds: number;
}

export type WorkerPlan = { readonly root: string } & (StepsPlan | { readonly hold: HoldPlan });

/** The next step waits this long at most for the indexes, whose catching up it would otherwise measure. */
const INDEX_WAIT = { withinMs: 10_000, lagMax: 8 } as const;

const say = (line: string): void => void process.stderr.write(`${line}\n`);

let requestCount = 0;
const runtimeFetch = fetch;
globalThis.fetch = (...request) => {
  requestCount++;
  return runtimeFetch(...request);
};

async function runSteps(venue: Venue, { steps, seconds, warmUpSeconds }: StepsPlan): Promise<StepResults> {
  const { signal } = venue;
  const sendersOf = createSenders(venue);
  const warming = warmUpSeconds === 0 ? [] : stepsFor(["HTTP", "links", ...steps.filter((name) => name === "buy()")], venue);
  for (const [, { client }] of warming)
    await runLoad(sendersOf(client), {
      arrivals: { type: "closed", turns: client === "buy" ? 1 : 2, orders: 1 },
      seconds: warmUpSeconds / warming.length,
      signal,
    });
  const results: Record<string, StepResults[string]> = {};
  for (const [name, { client, arrivals, times = 1 }] of stepsFor(steps, venue)) {
    for (const endMs = performance.now() + INDEX_WAIT.withinMs; performance.now() < endMs; await pause(200))
      if (((await healthOf(venue, 0))?.lag ?? 0) <= INDEX_WAIT.lagMax) break;
    let orderCount = 0;
    const counted = sendersOf(client).map((send) => () => {
      orderCount++;
      return send();
    });
    requestCount = 0;
    const result = await runLoad(counted, { arrivals, seconds: times * seconds, signal });
    results[name] = { ...result, requests: requestCount / orderCount };
    const failures = result.failed === 0 ? "" : `; ${result.failed} failed, the first with ${result.firstFailure}`;
    say(`    ${name}: ${Math.round(result.perSecond)}/s, median ${result.medianMs} ms, p99 ${result.p99Ms} ms${failures}`);
  }
  return results;
}

/** Steps without tables get a cluster of their own, after the first has stopped. */
async function runOnClusters(plan: StepsPlan & { readonly root: string }): Promise<StepResults> {
  const { root } = plan;
  const wanted = stepsFor(plan.steps, { hasLinks: hasLinksIn(root) });
  const results: Record<string, StepResults[string]> = {};
  for (const [isWithoutTables, group] of Map.groupBy(wanted, ([, step]) => step.isWithoutTables === true)) {
    const steps = group.map(([name]) => name);
    Object.assign(results, await withVenue({ root, isWithoutTables }, (venue) => runSteps(venue, { ...plan, steps })));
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
