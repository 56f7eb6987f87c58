/** `GET /v1/views?height=H` explains why a height was slow or is not final: who proposed, and when this node received each vote and timeout.
 *  `GET /v1/views/latest` gives the same for the latest views, for live charts. */

import { Height, type ValidatorIndex } from "../../../types/ids.ts";
import { latestViewsRoute, viewsRoute } from "../../../types/rpc/views.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import type { VoteKind } from "../../../types/votes/vote.ts";
import type { ViewRecord } from "../../driver/view_log.ts";
import type { NodeCore } from "../core.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { whyNotFinalOf } from "./why_not_final.ts";

export const viewRoutes = (core: NodeCore): ServedRoute[] => [
  serve(latestViewsRoute, ({ from, count }) => latestViewsJson(core, core.views.latestFrom(from, count))),

  serve(viewsRoute, ({ height = Height.next(core.replica.finalHeight) }) => {
    const views = core.viewsOf(height);
    if (views === undefined) {
      const advice = "ask a node that has run since then; only the latest views are remembered";
      return failureResponse(notFound(`this node has not seen a proposal of height ${height}, or has forgotten it`, advice));
    }
    return { height, ...explainViews(views, votersOf(core)) };
  }),
];

function latestViewsJson(core: NodeCore, records: readonly ViewRecord[]) {
  const { replica, views } = core;
  const validators = votersOf(core);
  return {
    timeMs: Date.now(),
    finalHeight: replica.executedHeight,
    quietMs: views.executedAtMs === undefined ? null : rounded(performance.now() - views.executedAtMs),
    whyNotFinal: whyNotFinalOf(core),
    weights: validators.map(({ weight }) => weight),
    views: records.map((record) => ({
      ...viewJson(record, { startMs: record.startMs, validators }),
      startTimeMs: record.startWallMs,
      why: messageFor(record, { startMs: record.startMs, validators }),
    })),
  };
}

type Validators = readonly { readonly weight: number }[];

/** The validators of the current epoch. Views of earlier epochs are explained with these weights too. */
export const votersOf = ({ epochs, genesis }: NodeCore): Validators => epochs?.machine.state.set.validators ?? genesis.validators;

export function explainViews(views: readonly ViewRecord[], validators: Validators) {
  const startMs = views[0]?.startMs ?? 0;
  const last = views.at(-1);
  const finalMs = last === undefined ? undefined : quorumMs(last, "commit", validators);
  return {
    startTimeMs: views[0]?.startWallMs ?? null,
    tookMs: finalMs === undefined ? null : rounded(finalMs - startMs),
    why: views.map((record) => messageFor(record, { startMs, validators })),
    views: views.map((record) => viewJson(record, { startMs, validators })),
  };
}

/** When the votes had the weight of a quorum, or a certificate said so. */
export function quorumMs({ arrivals, certificates }: ViewRecord, kind: VoteKind, validators: Validators): number | undefined {
  const total = weightOf(
    validators.map((_, index) => index),
    validators,
  );
  let weight = 0;
  const certifiedMs = certificates[kind] ?? Number.POSITIVE_INFINITY;
  for (const [validator, atMs] of byTime(arrivals[kind])) {
    weight += validators[validator]?.weight ?? 0;
    if (isQuorum(weight, total)) return Math.min(atMs, certifiedMs);
  }
  return certificates[kind];
}

interface Timeline {
  readonly startMs: number;
  readonly validators: Validators;
}

function messageFor(record: ViewRecord, timeline: Timeline): string {
  const { view, proposal, arrivals } = record;
  const { startMs, validators } = timeline;
  const prefix = `view ${view}:`;
  const gaveUp = quorumMs(record, "timeout", validators);
  const lost = `${nameAll([...arrivals.timeout.keys()])} gave it up${gaveUp === undefined ? "" : ` after ${rounded(gaveUp - startMs)} ms`}`;
  if (proposal === undefined) return `${prefix} no proposal came; ${lost}`;
  const proposed = `${prefix} v${proposal.leader} proposed height ${proposal.height} after ${rounded(proposal.atMs - startMs)} ms`;
  const final = quorumMs(record, "commit", validators);
  // A final block was certified, even if this node did not see the votes.
  const certified = quorumMs(record, "vote", validators) ?? final;
  if (certified === undefined) return `${proposed}; ${missing(arrivals.vote, "vote", timeline)}; ${lost}`;
  const votes = `${proposed}, had its votes after ${rounded(certified - startMs)} ms`;
  if (final === undefined) return `${votes}; ${missing(arrivals.commit, "commit vote", timeline)}`;
  const late = missing(arrivals.commit, "commit vote", timeline);
  return `${votes} and was final after ${rounded(final - startMs)} ms${late === "" ? "" : `; ${late}`}`;
}

/** A quorum's certificate may come before the last votes, and then they are not needed. */
function missing(arrivals: ReadonlyMap<ValidatorIndex, number>, kind: string, { validators }: Timeline): string {
  const silent = validators.flatMap((_, index) => (arrivals.has(index as ValidatorIndex) ? [] : [index]));
  return silent.length === 0 ? "" : `no ${kind} came from ${nameAll(silent)}`;
}

/** Times are relative to the timeline's `startMs`. */
function viewJson(record: ViewRecord, { startMs: fromMs, validators }: Timeline) {
  const { view, startMs, proposal, arrivals, executed } = record;
  const sinceThen = (atMs: number | undefined): number | null => (atMs === undefined ? null : rounded(atMs - fromMs));
  const times = (kind: VoteKind) =>
    Object.fromEntries(byTime(arrivals[kind]).map(([validator, atMs]) => [validator, rounded(atMs - fromMs)]));
  const led = proposal === undefined ? null : { leader: proposal.leader, height: proposal.height, atMs: rounded(proposal.atMs - fromMs) };
  return {
    view,
    startMs: rounded(startMs - fromMs),
    proposal: led,
    votesMs: times("vote"),
    commitVotesMs: times("commit"),
    timeoutsMs: times("timeout"),
    certifiedMs: sinceThen(quorumMs(record, "vote", validators)),
    finalMs: sinceThen(quorumMs(record, "commit", validators)),
    executed: executed === undefined ? null : { ...executed, atMs: rounded(executed.atMs - fromMs) },
  };
}

const byTime = (arrivals: ReadonlyMap<ValidatorIndex, number>): readonly (readonly [ValidatorIndex, number])[] =>
  [...arrivals].sort(([, left], [, right]) => left - right);
const weightOf = (indices: readonly number[], validators: Validators): number =>
  indices.reduce((sum, index) => sum + (validators[index]?.weight ?? 0), 0);
const nameAll = (validators: readonly number[]): string =>
  validators.length === 0 ? "nobody" : validators.map((index) => `v${index}`).join(", ");
const rounded = (ms: number): number => Math.round(ms * 10) / 10;
