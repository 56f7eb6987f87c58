/** The latest views as a node reports them, and a window over the last minutes. Times are by this browser's clock. */

import { latestViewsRoute } from "../../../types/rpc/views.ts";
import { type Infer, select } from "../../../types/schema/index.ts";

const VIEW = [
  "view",
  "startTimeMs",
  "why",
  "proposal?",
  "votesMs",
  "commitVotesMs",
  "timeoutsMs",
  "keepsMs?",
  "certifiedMs?",
  "finalMs?",
  "executed?",
] as const;
const latest = select(latestViewsRoute.response, ["timeMs", "finalHeight", "quietMs?", "whyNotFinal?", "weights", { views: VIEW }]);

export type SeenView = ReturnType<typeof seenViewOf>;

/** `nowMs` is when the response arrived. `lastFinalMs` is when the node last executed a block, or undefined if it has not since its start. */
export function latestViewsOf(json: unknown, nowMs: number) {
  const response = latest.read(json);
  if (response === undefined) return undefined;
  const { timeMs, finalHeight, quietMs, whyNotFinal, weights } = response;
  const views = response.views.map((view) => seenViewOf(view, { aheadMs: timeMs - nowMs, count: weights.length }));
  return { finalHeight, weights, views, whyNotFinal, lastFinalMs: quietMs === undefined ? undefined : nowMs - quietMs };
}

/** All other times count from `startMs`. */
function seenViewOf(reported: Infer<typeof latest>["views"][number], node: { readonly aheadMs: number; readonly count: number }) {
  const { startTimeMs, proposal, votesMs, commitVotesMs, timeoutsMs, keepsMs, ...rest } = reported;
  const indices = Array.from({ length: node.count }, (_, index) => index);
  return {
    ...rest,
    startMs: startTimeMs - node.aheadMs,
    leader: proposal?.leader,
    height: proposal?.height,
    proposedMs: proposal?.atMs,
    /** By validator: when its vote arrived, or else its commit vote. */
    votesMs: indices.map((index) => votesMs[index] ?? commitVotesMs[index]),
    gaveUp: indices.filter((index) => (timeoutsMs[index] ?? keepsMs?.[index]) !== undefined),
  };
}

/** The time from the proposal's arrival to a validator's vote. Undefined if no vote arrived. */
export function voteDelayMs({ votesMs, proposedMs }: SeenView, validator: number): number | undefined {
  const atMs = votesMs[validator];
  return atMs === undefined ? undefined : Math.max(0, atMs - (proposedMs ?? 0));
}

export interface ViewWindow {
  /** Ascending. */
  readonly views: readonly SeenView[];
  /** The lowest view for which more votes may still arrive. */
  readonly next: number;
  take(views: readonly SeenView[], nowMs: number): void;
}

/** A vote may arrive up to this many views late. */
const UNSETTLED = 12;

export function createViewWindow(spanMs: number): ViewWindow {
  let views: readonly SeenView[] = [];
  return {
    get views() {
      return views;
    },
    get next() {
      return Math.max(0, (views.at(-1)?.view ?? 0) - UNSETTLED);
    },
    take(latest, nowMs) {
      const first = latest[0]?.view ?? Number.POSITIVE_INFINITY;
      // A new chain at the same address starts with low views again.
      const known = views.filter(({ view, startMs }) => view < first && startMs > nowMs - spanMs);
      views = [...known, ...latest];
    },
  };
}

/** lost: the view timed out, or a later view has a final block. open: not decided yet. */
export type Outcome = "final" | "lost" | "open";

/** The outcome of each view, in the same order. */
export function outcomesOf(views: readonly SeenView[]): readonly Outcome[] {
  const last = views.findLastIndex(({ executed }) => executed !== undefined);
  return views.map(({ executed, certifiedMs, gaveUp }, index) => {
    if (executed !== undefined) return "final";
    return index < last || (certifiedMs === undefined && gaveUp.length > 0) ? "lost" : "open";
  });
}
