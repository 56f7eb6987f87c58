/** The process that runs the benchmark `orders` for one checkout, so that each run has a fresh SDK. Its argument is a `WorkerPlan` as JSON,
 *  and its last line the result. */

import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE } from "../../../node/command/run.ts";
import { readThreadTimes } from "../thread_times.ts";
import { createSenders } from "./clients.ts";
import { findHeldRate } from "./held_rate.ts";
import { type HoldPlan, hold } from "./hold.ts";
import { runLoad, type SendOrder } from "./load.ts";
import { type ClientKind, type Step, type StepResults, stepsFor } from "./steps.ts";
import { describeResult, hasLinksIn, healthOf, type Venue, withVenue } from "./venue.ts";

export interface StepsPlan {
  readonly steps: readonly string[];
  /** Of each step. */
  readonly seconds: number;
  readonly warmUpSeconds: number;
  readonly isWithoutThreads?: boolean | undefined;
}

export type WorkerPlan = { readonly root: string } & (StepsPlan | { readonly hold: HoldPlan });

/** The next step waits this long at most for the indexes, whose catching up it would otherwise measure. */
const INDEX_WAIT = { withinMs: 10_000, lagMax: 8 } as const;

/** The warm-up runs the clients of the steps. For these, it runs another that uses the same code. */
const WARMED_BY: Partial<Record<ClientKind, ClientKind>> = { joined: "link", sealedJoined: "sealed", openBuy: "buy", provenOpenBuy: "buy" };

const say = (line: string): void => void process.stderr.write(`${line}\n`);

let requestCount = 0;
const runtimeFetch = fetch;
globalThis.fetch = (...request) => {
  requestCount++;
  return runtimeFetch(...request);
};

async function runSteps(venue: Venue, { steps: names, seconds, warmUpSeconds }: StepsPlan): Promise<StepResults> {
  const sendersOf = createSenders(venue);
  const steps = stepsFor(names, venue);
  const warming = warmUpSeconds === 0 ? [] : [...new Set(steps.map(([, { client }]) => WARMED_BY[client] ?? client))];
  for (const client of warming)
    await runLoad(sendersOf(client), {
      arrivals: { type: "closed", turns: client === "http" || client === "link" ? 2 : 1, orders: 1 },
      seconds: warmUpSeconds / warming.length,
      signal: venue.signal,
    });
  const results: Record<string, StepResults[string]> = {};
  for (const [name, step] of steps) {
    for (const endMs = performance.now() + INDEX_WAIT.withinMs; performance.now() < endMs; await pause(200))
      if (((await healthOf(venue, 0))?.lag ?? 0) <= INDEX_WAIT.lagMax) break;
    const result = await runStep(venue, step, { senders: sendersOf(step.client).slice(0, step.keys), seconds });
    results[name] = result;
    const costs = `${result.blocks.toPrecision(2)} blocks and ${Math.round(result.validatorUs ?? Number.NaN)} µs of a validator for one`;
    const failures = result.failed === 0 ? "" : `; ${result.failed} failed, the first with ${result.firstFailure}`;
    say(`    ${name}: ${Math.round(result.perSecond)}/s, median ${result.medianMs} ms, p99 ${result.p99Ms} ms, ${costs}${failures}`);
  }
  return results;
}

async function runStep(
  venue: Venue,
  { arrivals, times = 1 }: Step,
  { senders, seconds }: { readonly senders: readonly SendOrder[]; readonly seconds: number },
): Promise<StepResults[string]> {
  const { signal } = venue;
  let orderCount = 0;
  const counted = senders.map((send) => () => {
    orderCount++;
    return send();
  });
  // A client reads the genesis with its first order, which is no cost of an order.
  await Promise.allSettled(senders.map((send) => send()));
  const before = await usageOf(venue);
  requestCount = 0;
  const result = await (arrivals.type === "held"
    ? findHeldRate((perSecond) => runLoad(counted, { arrivals: { type: "random", perSecond }, seconds: seconds / 2, signal }))
    : runLoad(counted, { arrivals, seconds: times * seconds, signal }));
  const requests = requestCount / orderCount;
  const after = await usageOf(venue);
  const validatorUs = after.us === 0 ? null : (after.us - before.us) / orderCount;
  return { ...result, requests, blocks: (after.height - before.height) / orderCount, validatorUs };
}

/** The chain's height, and the mean processor time of a validator so far. */
async function usageOf({ urls, pidOf, rpcOf }: Venue): Promise<{ readonly height: number; readonly us: number }> {
  const threads = urls.flatMap((_, node) => [...(readThreadTimes(pidOf(node) as number)?.values() ?? [])]);
  const status = await rpcOf(0).status();
  if (!status.ok) throw new Error(`validator 0 gave no status: ${describeResult(status)}`);
  return { height: status.value.executedHeight, us: threads.reduce((sum, { us }) => sum + us, 0) / urls.length };
}

/** Steps without tables get a cluster of their own, after the first has stopped. */
async function runOnClusters(plan: StepsPlan & { readonly root: string }): Promise<StepResults> {
  const { root } = plan;
  const wanted = stepsFor(plan.steps, { hasLinks: hasLinksIn(root) });
  const results: Record<string, StepResults[string]> = {};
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
