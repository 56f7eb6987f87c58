/** The benchmark `cpu-orders`: what an order costs each thread of a validator, alone or in alternating runs with another commit. */

import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../../../command/failure.ts";
import { PROJECT_ROOT } from "../../../../command/paths.ts";
import { type Checkout, INSTALL, withCheckout } from "../../../../scripts/bench/checkout.ts";
import { type ComparedRow, type Comparison, compareFigure, describeRows } from "../../../../scripts/bench/comparison.ts";
import { inDirectory, untilInterrupted } from "../../../../scripts/bench/harness.ts";
import { numberOf } from "../../../../scripts/bench/report.ts";
import { withCluster } from "./cluster.ts";
import type { Shape } from "./loads.ts";
import type { CpuOrdersOptions } from "./options.ts";
import { makePatchedCopy } from "./patched_copy.ts";
import { prepareChain } from "./prepared_chain.ts";
import { type RunResult, runAtBestRate, runAtLightLoad } from "./runs.ts";
import { runVotes } from "./votes.ts";

interface Plan extends CpuOrdersOptions {
  readonly against: string | undefined;
  readonly pairs: number;
  readonly cache: string | undefined;
  readonly say: (line: string) => void;
}

interface Side extends Checkout {
  readonly threads: number | undefined;
}

interface Setting {
  readonly ours: Side;
  readonly theirs: Side | undefined;
  /** Both sides run the chain that it writes, so that they follow the same rules. */
  readonly founder: Checkout;
  readonly cache: string;
  readonly signal: AbortSignal;
}

const RUNS = {
  mix: { load: "mix", run: runAtBestRate, about: "a market maker's mix on perpetuals, for one order and validator" },
  spot: { load: "spot", run: runAtBestRate, about: "crossing spot orders, for one order and validator" },
  light: { load: "spot", run: runAtLightLoad, about: "from sending a spot order to its result, and the processor time of a lone one" },
  votes: { load: "mix", run: runVotes, about: "from a proposal to a vote" },
} as const;

export function measureCpuOrders(plan: Plan): Promise<Comparison> {
  const { against, say, cache } = plan;
  return untilInterrupted((signal) => {
    const measure = (other?: Checkout) => inDirectory((directory) => measureIn(directory, plan, { other, signal }));
    return against === undefined
      ? measure()
      : withCheckout(against, { repository: PROJECT_ROOT, install: INSTALL, say, signal, cache }, measure);
  });
}

async function measureIn(directory: string, plan: Plan, given: { other: Checkout | undefined; signal: AbortSignal }): Promise<Comparison> {
  const { threads, otherThreads } = plan;
  if (plan.profile !== undefined) mkdirSync(plan.profile, { recursive: true });
  plan.say("patching and bundling temporary copies");
  const own = await makePatchedCopy({ name: "this checkout", root: PROJECT_ROOT }, join(directory, "ours"));
  const other = given.other && (await makePatchedCopy(given.other, join(directory, "theirs")));
  const ownWith = (count: number): Side => ({ ...own, name: `${count} threads`, threads: count });
  const commit = other && { ...other, threads: existsSync(join(other.root, "node", "threads")) ? threads : undefined };
  const theirs = otherThreads === undefined ? commit : ownWith(otherThreads);
  const setting = { ours: ownWith(threads), theirs, founder: other ?? own, cache: plan.cache ?? directory, signal: given.signal };
  const rows: ComparedRow[] = [];
  for (const kind of plan.loads) {
    const shapes = RUNS[kind].run === runAtBestRate ? plan.shapes : (["real"] as const);
    for (const shape of shapes) rows.push(await measureRow({ kind, shape }, plan, setting));
  }
  return { against: theirs?.name ?? "nothing", seconds: plan.seconds, rows };
}

/** Each side goes first in turn. A run that crashes ends the row, which keeps its complete pairs. */
async function measureRow({ kind, shape }: { kind: keyof typeof RUNS; shape: Shape }, plan: Plan, setting: Setting): Promise<ComparedRow> {
  const { ours, theirs, founder, signal } = setting;
  const { load, about, run } = RUNS[kind];
  const name = `${kind}-${shape}`;
  const chain = { load, directory: join(setting.cache, `${load}-${fileNameOf(founder)}`) };
  const pairs: { readonly ours: RunResult; readonly theirs: RunResult }[] = [];
  const failures: string[] = [];

  async function runSide(side: Side | undefined): Promise<RunResult> {
    if (side === undefined) return { figures: {} };
    const startMs = performance.now();
    const runPlan = { ...plan, ...side, chain, shape, signal, profile: plan.profile && join(plan.profile, `${name}-${fileNameOf(side)}`) };
    const result = await withCluster(runPlan, (cluster) => run(cluster, runPlan));
    const took = `${name}, ${side.name}: took ${numberOf((performance.now() - startMs) / 1_000)} s`;
    plan.say([took, result.remark ?? [], result.failure ?? []].flat().join("; "));
    if (result.failure !== undefined) failures.push(`${side.name}: ${result.failure}`);
    return result;
  }

  function rowOf(done: typeof pairs): ComparedRow {
    const names = new Set(done.flatMap((pair) => Object.keys({ ...pair.ours.figures, ...pair.theirs.figures })));
    const figures = [...names].map((figure) => compareFigure<RunResult>({ name: figure, read: (result) => result.figures[figure] }, done));
    return { name, about, args: [], pairs: done.length, figures, failure: failures.join("; ") || undefined };
  }

  try {
    await prepareChain(chain, founder, signal);
    while (pairs.length < (theirs === undefined ? 1 : plan.pairs)) {
      if (pairs.length % 2 === 0) pairs.push({ theirs: await runSide(theirs), ours: await runSide(ours) });
      else pairs.push({ ours: await runSide(ours), theirs: await runSide(theirs) });
      if (theirs !== undefined) plan.say(describeRows([rowOf(pairs.slice(-1))]));
    }
  } catch (error) {
    signal.throwIfAborted();
    failures.push(messageOf(error));
  }
  return rowOf(pairs);
}

const fileNameOf = ({ name }: Checkout): string => name.replace(/\W+/g, "-");
