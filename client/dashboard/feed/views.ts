/** The latest views as a node tells them, and a window over the last minutes. Times are those of this browser's clock. */

import { integerOf, type JsonObject, listOf, objectOf, textOf } from "../../json.ts";
import { numberOf } from "../ask.ts";

export interface SeenView {
  readonly view: number;
  readonly startMs: number;
  readonly leader: number | undefined;
  readonly height: number | undefined;
  /** After the start of the view, as all that follows. */
  readonly proposedMs: number | undefined;
  /** By validator: when its vote came, or failing that its commit vote. */
  readonly votesMs: readonly (number | undefined)[];
  readonly gaveUp: readonly number[];
  readonly certifiedMs: number | undefined;
  readonly finalMs: number | undefined;
  readonly executed:
    | { readonly atMs: number; readonly transactionCount: number; readonly sealedCount: number; readonly isBuilt: boolean }
    | undefined;
  /** In a sentence. */
  readonly why: string;
}

export interface LatestViews {
  readonly finalHeight: number;
  /** When a block became final there last; undefined: none did since its start. */
  readonly lastFinalMs: number | undefined;
  readonly whyNotFinal: string | undefined;
  readonly weights: readonly number[];
  readonly views: readonly SeenView[];
}

const VIEWS_MAX = 4_096;
const VALIDATORS_MAX = 1_024;

/** `nowMs`: when the answer came. */
export function latestViewsOf(value: unknown, nowMs: number): LatestViews | undefined {
  const json = objectOf(value);
  const weights = listOf(json?.weights, integerOf, VALIDATORS_MAX);
  const [timeMs, finalHeight] = [numberOf(json?.timeMs), integerOf(json?.finalHeight)];
  if (json === undefined || weights === undefined || timeMs === undefined || finalHeight === undefined) return undefined;
  const views = listOf(json.views, (item) => viewOf(objectOf(item), { aheadMs: timeMs - nowMs, count: weights.length }), VIEWS_MAX);
  if (views === undefined) return undefined;
  const quietMs = numberOf(json.quietMs);
  return {
    ...{ finalHeight, weights, views, whyNotFinal: textOf(json.whyNotFinal) },
    lastFinalMs: quietMs === undefined ? undefined : nowMs - quietMs,
  };
}

function viewOf(json: JsonObject | undefined, node: { readonly aheadMs: number; readonly count: number }): SeenView | undefined {
  const [view, startTimeMs] = [integerOf(json?.view), numberOf(json?.startTimeMs)];
  if (json === undefined || view === undefined || startTimeMs === undefined) return undefined;
  const [proposal, executed] = [objectOf(json.proposal), objectOf(json.executed)];
  const [votes, commits, timeouts] = [json.votesMs, json.commitVotesMs, json.timeoutsMs].map((times) => objectOf(times) ?? {});
  const indices = Array.from({ length: node.count }, (_, index) => index);
  return {
    ...{ view, startMs: startTimeMs - node.aheadMs, why: textOf(json.why) ?? "" },
    ...{ leader: integerOf(proposal?.leader), height: integerOf(proposal?.height), proposedMs: numberOf(proposal?.atMs) },
    votesMs: indices.map((index) => numberOf(votes?.[index]) ?? numberOf(commits?.[index])),
    gaveUp: indices.filter((index) => timeouts?.[index] !== undefined),
    ...{ certifiedMs: numberOf(json.certifiedMs), finalMs: numberOf(json.finalMs) },
    executed: executed && {
      ...{ atMs: numberOf(executed.atMs) ?? 0, transactionCount: integerOf(executed.transactionCount) ?? 0 },
      ...{ sealedCount: integerOf(executed.sealedCount) ?? 0, isBuilt: executed.isBuilt === true },
    },
  };
}

/** How long a validator took to vote, from the moment on that the proposal was here. Undefined: no vote came. */
export function voteDelayMs({ votesMs, proposedMs }: SeenView, validator: number): number | undefined {
  const atMs = votesMs[validator];
  return atMs === undefined ? undefined : Math.max(0, atMs - (proposedMs ?? 0));
}

export interface ViewWindow {
  /** Ascending. */
  readonly views: readonly SeenView[];
  /** The lowest view of which more may be told. */
  readonly next: number;
  take(views: readonly SeenView[], nowMs: number): void;
}

/** Votes may come some views later. */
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
      // A chain that begins anew at the same address begins with low views again.
      const known = views.filter(({ view, startMs }) => view < first && startMs > nowMs - spanMs);
      views = [...known, ...latest];
    },
  };
}

/** lost: a later view has a final block, or this one was given up. open: nobody knows yet. */
export type Outcome = "final" | "lost" | "open";

/** Of each view, in the same order. */
export function outcomesOf(views: readonly SeenView[]): readonly Outcome[] {
  const last = views.findLastIndex(({ executed }) => executed !== undefined);
  return views.map(({ executed, certifiedMs, gaveUp }, index) => {
    if (executed !== undefined) return "final";
    return index < last || (certifiedMs === undefined && gaveUp.length > 0) ? "lost" : "open";
  });
}
