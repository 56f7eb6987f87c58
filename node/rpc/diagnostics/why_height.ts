/** `GET /v1/views?height=H`: why a height took as long as it did, or is not final: who proposed, whose votes came when, who gave up. As this node saw it.
 *  `GET /v1/views/latest`: the same of the latest views, whatever became of them, for charts that are kept up to date. */

import type { Hono } from "hono";
import * as z from "zod";
import { Height, type ValidatorIndex } from "../../../types/ids.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import type { VoteKind } from "../../../types/votes/vote.ts";
import type { ViewRecord } from "../../driver/view_log.ts";
import type { NodeCore } from "../core.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import { HEIGHT_MAX, heightFrom, readParameters, wholeNumber } from "../http/parameters.ts";
import { whyNotFinalOf } from "./why_not_final.ts";

export const viewsParameters = {
  query: z.object({ height: heightFrom(1, "height must be a whole number from 1 on").optional() }),
};

const LATEST_MAX = 512;
const RANGE = `from must be a view and count from 1 to ${LATEST_MAX}`;
export const latestViewsParameters = {
  query: z.object({
    from: wholeNumber({ min: 0, max: HEIGHT_MAX, error: RANGE }).default(0),
    count: wholeNumber({ min: 1, max: LATEST_MAX, error: RANGE }).default(128),
  }),
};

export function addViewsRoute(app: Hono, core: NodeCore): void {
  app.get("/v1/views/latest", (context) => {
    const asked = readParameters(context, latestViewsParameters, "for example ?from=120&count=50; leave both out for the latest 128 views");
    if (asked instanceof Response) return asked;
    return context.json(latestViewsJson(core, core.views.latestFrom(asked.from, asked.count)));
  });

  app.get("/v1/views", (context) => {
    const asked = readParameters(context, viewsParameters, "for example ?height=12");
    if (asked instanceof Response) return asked;
    const height = asked.height ?? Height.next(core.replica.finalHeight);
    const views = core.viewsOf(height);
    if (views === undefined) {
      const advice = "ask a node that has run since then; only the latest views are remembered";
      return failureResponse(notFound(`this node has not seen a proposal of height ${height}, or has forgotten it`, advice));
    }
    return context.json({ height, ...explainViews(views, votersOf(core)) });
  });
}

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

/** Those of the present epoch. Views from before it are told by these, too. */
export const votersOf = ({ members, genesis }: NodeCore): Validators => members?.machine.state.set.validators ?? genesis.validators;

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

interface Telling {
  readonly startMs: number;
  readonly validators: Validators;
}

function messageFor(record: ViewRecord, telling: Telling): string {
  const { view, proposal, arrivals } = record;
  const { startMs, validators } = telling;
  const place = `view ${view}:`;
  const gaveUp = quorumMs(record, "timeout", validators);
  const lost = `${nameAll([...arrivals.timeout.keys()])} gave it up${gaveUp === undefined ? "" : ` after ${rounded(gaveUp - startMs)} ms`}`;
  if (proposal === undefined) return `${place} no proposal came; ${lost}`;
  const proposed = `${place} v${proposal.leader} proposed height ${proposal.height} after ${rounded(proposal.atMs - startMs)} ms`;
  const final = quorumMs(record, "commit", validators);
  // What is final was certified before, whoever has seen it.
  const certified = quorumMs(record, "vote", validators) ?? final;
  if (certified === undefined) return `${proposed}; ${missing(arrivals.vote, "vote", telling)}; ${lost}`;
  const votes = `${proposed}, had its votes after ${rounded(certified - startMs)} ms`;
  if (final === undefined) return `${votes}; ${missing(arrivals.commit, "commit vote", telling)}`;
  const late = missing(arrivals.commit, "commit vote", telling);
  return `${votes} and was final after ${rounded(final - startMs)} ms${late === "" ? "" : `; ${late}`}`;
}

/** A quorum's certificate may come before the last votes, and then they are not needed. */
function missing(arrivals: ReadonlyMap<ValidatorIndex, number>, kind: string, { validators }: Telling): string {
  const silent = validators.flatMap((_, index) => (arrivals.has(index as ValidatorIndex) ? [] : [index]));
  return silent.length === 0 ? "" : `no ${kind} came from ${nameAll(silent)}`;
}

/** Times count from `startMs` of the telling on. */
function viewJson(record: ViewRecord, { startMs: fromMs, validators }: Telling) {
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
