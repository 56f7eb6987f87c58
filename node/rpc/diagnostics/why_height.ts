/** `GET /v1/views?height=H` explains why a height was slow or is not final: who proposed, and when this node received each vote and timeout.
 *  `GET /v1/views/latest` gives the same for the latest views, for live charts. */

import { Height, type ValidatorIndex } from "../../../types/ids.ts";
import { latestViewsRoute, viewsRoute } from "../../../types/rpc/views.ts";
import type { VoteKind } from "../../../types/votes/vote.ts";
import type { ViewRecord } from "../../driver/view_log.ts";
import { ask } from "../../threads/ask.ts";
import type { NodeCore } from "../core.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { prefetcherOf } from "../http/serve_polled.ts";
import { byTime, certifiedMs, fastFinalMs, finalMs, knownFinalMs, quorumMs, type Validators } from "./view_times.ts";
import { whyNotFinalOf } from "./why_not_final.ts";

const LOST_VIEWS_MAX = 128;
const GIVING_UP = ["timeout", "keep"] as const;

export function viewRoutes(core: NodeCore): ServedRoute[] {
  const prefetched = prefetcherOf(core);
  return [
    serve(latestViewsRoute, async ({ from, count }) => {
      const records = await ask(core.views, "latestFrom", from, count);
      return prefetched(() => latestViewsJson(core, records));
    }),

    serve(viewsRoute, async (query) => {
      const { finalHeight, voters } = await prefetched(() => ({ finalHeight: core.replica.finalHeight, voters: votersOf(core) }));
      const awaited = Height.next(finalHeight);
      const { height = awaited } = query;
      const views = (await ask(core, "viewsOf", height)) ?? (height === awaited ? await latestLostViews(core, voters) : undefined);
      const explained = views && explainViews(views, voters);
      if (height <= finalHeight && (explained?.tookMs ?? null) === null) {
        const advice = "ask a node that has run since then; only the latest views are remembered";
        return failureResponse(notFound(`this node did not see height ${height} become final, or has forgotten it`, advice));
      }
      if (explained !== undefined) return { height, ...explained };
      const advice = `ask about height ${awaited}, the first that is not final here`;
      return failureResponse(notFound(`this node has not seen a proposal of height ${height}`, advice));
    }),
  ];
}

/** A timeout names no height. So a height without a proposal has the views that validators gave up since the last block. */
async function latestLostViews(core: NodeCore, validators: Validators): Promise<readonly ViewRecord[]> {
  const records = await ask(core.views, "latestFrom", 0, LOST_VIEWS_MAX);
  const hasBlock = (record: ViewRecord): boolean => record.proposal !== undefined || knownFinalMs(record, validators) !== undefined;
  const isGivenUp = ({ arrivals, certificates }: ViewRecord): boolean =>
    GIVING_UP.some((kind) => arrivals[kind].size > 0 || certificates[kind] !== undefined);
  return records.slice(records.findLastIndex(hasBlock) + 1).filter(isGivenUp);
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

/** The validators of the current epoch. Views of earlier epochs are explained with these weights too. */
export const votersOf = ({ epochs, genesis }: NodeCore): Validators => epochs?.machine.state.set.validators ?? genesis.validators;

export function explainViews(views: readonly ViewRecord[], validators: Validators) {
  const [first] = views.toSorted((one, other) => one.startMs - other.startMs);
  const startMs = first?.startMs ?? 0;
  const last = views.at(-1);
  const endMs = last && knownFinalMs(last, validators);
  return {
    startTimeMs: first?.startWallMs ?? null,
    tookMs: endMs === undefined ? null : rounded(endMs - startMs),
    why: views.map((record) => messageFor(record, { startMs, validators })),
    views: views.map((record) => viewJson(record, { startMs, validators })),
  };
}

interface Timeline {
  readonly startMs: number;
  readonly validators: Validators;
}

function messageFor(record: ViewRecord, timeline: Timeline): string {
  const { view, proposal } = record;
  const final = knownFinalMs(record, timeline.validators);
  if (final === undefined) return votesMessage(record, timeline);
  const after = `after ${rounded(final - timeline.startMs)} ms`;
  if (proposal === undefined) return `view ${view}: this node missed the proposal, and the block was final ${after}`;
  const votes = votesMessage(record, timeline);
  return finalMs(record, timeline.validators) === undefined ? `${votes}; this node executed its block ${after}` : votes;
}

function votesMessage(record: ViewRecord, timeline: Timeline): string {
  const { view, proposal, arrivals } = record;
  const { startMs, validators } = timeline;
  const prefix = `view ${view}:`;
  const lost = lostMessage(record, timeline);
  if (proposal === undefined) return `${prefix} no proposal came; ${lost}`;
  const proposed = `${prefix} v${proposal.leader} proposed height ${proposal.height} after ${rounded(proposal.atMs - startMs)} ms`;
  const final = finalMs(record, validators);
  // A final block was certified, even if this node did not see the votes.
  const certified = certifiedMs(record, validators) ?? final;
  const silent = missing(new Map([...arrivals.vote, ...arrivals.fastVote]), "vote", timeline);
  if (certified === undefined) return [proposed, silent || "the votes were split", lost].join("; ");
  const votes = `${proposed}, had its votes after ${rounded(certified - startMs)} ms`;
  const isFast = final !== undefined && final === fastFinalMs(record, validators);
  const late = isFast ? silent : missing(arrivals.commit, "commit vote", timeline);
  if (final === undefined) return `${votes}; ${late}`;
  return `${votes} and was final${isFast ? " by fast votes" : ""} after ${rounded(final - startMs)} ms${late === "" ? "" : `; ${late}`}`;
}

/** FF4, FF8: a validator that has cast a fast vote gives up with a keep. */
function lostMessage(record: ViewRecord, { startMs, validators }: Timeline): string {
  const { timeout, keep } = record.arrivals;
  const [timedOut, kept] = [quorumMs(record, "timeout", validators), quorumMs(record, "keep", validators)];
  const who = nameAll([...new Set([...timeout.keys(), ...keep.keys()])]);
  const gaveUp = `${who} gave it up${timedOut === undefined ? "" : ` after ${rounded(timedOut - startMs)} ms`}`;
  if (kept !== undefined) return `${gaveUp}; a quorum kept its block for the next leader after ${rounded(kept - startMs)} ms`;
  return keep.size === 0 || timedOut !== undefined ? gaveUp : `${gaveUp}; keeps came from ${nameAll([...keep.keys()])}`;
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
    votesMs: { ...times("fastVote"), ...times("vote") },
    commitVotesMs: times("commit"),
    timeoutsMs: times("timeout"),
    certifiedMs: sinceThen(certifiedMs(record, validators)),
    finalMs: sinceThen(finalMs(record, validators)),
    ...((record.fast !== undefined || record.certificates.keep !== undefined) && {
      keepsMs: times("keep"),
      keptMs: sinceThen(quorumMs(record, "keep", validators)) ?? undefined,
      fastFinalMs: sinceThen(fastFinalMs(record, validators)) ?? undefined,
    }),
    executed: executed === undefined ? null : { ...executed, atMs: rounded(executed.atMs - fromMs) },
  };
}

const nameAll = (validators: readonly number[]): string =>
  validators.length === 0 ? "nobody" : validators.map((index) => `v${index}`).join(", ");
const rounded = (ms: number): number => Math.round(ms * 10) / 10;
