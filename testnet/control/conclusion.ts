/** The final checks of a chaos run. The load stops, every submitted transaction must get its outcome, and all validators must report the
 *  same final blocks and state roots. */

import type { Violation } from "../../chaos/checks/checker.ts";
import type { Load } from "../load/load.ts";
import { describeWaiting, type Monitor } from "../monitor/monitor.ts";
import type { Cluster } from "../processes/cluster.ts";
import { describeDivergence } from "../verdict/observed_agreement.ts";

/** A violation, named like the simulator's invariants. */
export type Finding = Pick<Violation, "invariant" | "kind" | "validators" | "detail" | "counterexample"> & {
  /** When the violation was seen, in ms since 1970, and the event that revealed it. Absent if it was found at the end. */
  readonly timeMs?: number;
  readonly event?: string;
};

const GRAVITY = ["safety", "crash", "liveness"] as const satisfies readonly Finding["kind"][];

/** Sorts the gravest finding first, since it becomes the headline. A halted chain comes before the transactions that wait for it. */
export function gravestFirst<Found extends Pick<Finding, "kind"> & { readonly invariant: string }>(
  findings: readonly Found[],
): readonly Found[] {
  const rankOf = ({ kind, invariant }: Found): number => 2 * GRAVITY.indexOf(kind) + (invariant === "everyTransactionAnswered" ? 1 : 0);
  return findings.toSorted((left, right) => rankOf(left) - rankOf(right));
}

interface ConclusionContext {
  readonly cluster: Pick<Cluster, "serving" | "size">;
  readonly monitor: Monitor;
  readonly load: Load | undefined;
  /** Whether a validator is allowed to miss blocks. */
  readonly mayLag: (validator: number) => boolean;
  readonly untilMs: number;
  readonly nowMs: () => number;
}

const INTERVAL_MS = 100;
/** A killed validator loses what it had not gossiped, so clients resubmit after this long without an outcome. */
const ASK_AGAIN_MS = 3_000;

export async function concludeTestnet(context: ConclusionContext): Promise<readonly Finding[]> {
  const { monitor, load, untilMs, nowMs } = context;
  const ending = new AbortController();
  const stopped = load?.stop(ending.signal);
  try {
    let askedAtMs = nowMs();
    while (unansweredIn(context) > 0 && nowMs() < untilMs && monitor.agreement.divergences.length === 0) {
      await pause();
      await monitor.takeBlocks();
      if (nowMs() - askedAtMs < ASK_AGAIN_MS) continue;
      askedAtMs = nowMs();
      load?.resubmitAll();
    }
  } finally {
    ending.abort();
    await stopped;
  }
  const { finalHeight } = await monitor.sample();
  while (behind(context, finalHeight).length > 0 && nowMs() < untilMs && monitor.agreement.divergences.length === 0) {
    await pause();
    await monitor.takeBlocks();
  }
  return findings(context, finalHeight);
}

async function findings(context: ConclusionContext, finalHeight: number): Promise<readonly Finding[]> {
  const { monitor, load } = context;
  const { agreement } = monitor;
  const sample = await monitor.sample();
  const differing = agreement.divergences.map((divergence): Finding => {
    const validators = [divergence.first.validator, divergence.second.validator];
    const invariant = divergence.kind === "block" ? "agreement" : "stateRoots";
    return { invariant, kind: "safety", validators, detail: describeDivergence(divergence) };
  });
  const diverged = [...sample.statuses].flatMap(([validator, { hasDiverged }]): readonly Finding[] => {
    const detail = `validator ${validator} says that its state root differs from a certified one`;
    return hasDiverged ? [{ invariant: "stateRoots", kind: "safety", validators: [validator], detail }] : [];
  });
  if (differing.length + diverged.length > 0) return [...differing, ...diverged];
  const late = behind(context, finalHeight);
  const unanswered = unansweredIn(context);
  const heights = late.map((validator) => `validator ${validator} shows ${agreement.nextHeightOf(validator) - 1}`);
  const waiting = describeWaiting(sample).join("; ");
  const level: Finding = {
    invariant: "progress",
    kind: "liveness",
    validators: late,
    detail: `height ${finalHeight} is final, but not on all validators: ${heights.join(", ")}. ${waiting}`,
  };
  const answered: Finding = {
    invariant: "everyTransactionAnswered",
    kind: "liveness",
    validators: [],
    detail: `${unanswered} of ${load?.counters.submitted ?? 0} submitted transactions did not become final and were not refused. ${waiting}`,
  };
  return [...(late.length > 0 ? [level] : []), ...(unanswered > 0 ? [answered] : [])];
}

function unansweredIn({ load, monitor }: ConclusionContext): number {
  return load === undefined ? 0 : load.counters.submitted - load.counters.refused - monitor.agreement.transactions;
}

/** The validators that have not reported every block up to `height` with its state root. */
function behind({ cluster, monitor, mayLag }: ConclusionContext, height: number): readonly number[] {
  const all = Array.from({ length: cluster.size }, (_, validator) => validator);
  return all.filter((validator) => !mayLag(validator) && monitor.agreement.nextHeightOf(validator) <= height);
}

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
