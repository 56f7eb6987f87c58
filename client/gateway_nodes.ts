/** CL11: which nodes a gateway asks, in which order, and whose response it passes on. Only a proof ends the search, so no unverified
 *  claim of one node keeps the others from being asked. */

import type { Progress } from "../types/rpc/progress.ts";
import { RETRY_AFTER_MS_MAX } from "./http.ts";
import { type JsonObject, objectOf } from "./json.ts";

export interface NodeResponse {
  readonly httpStatus: number;
  readonly json: JsonObject;
  readonly retryAfterMs?: number | undefined;
  readonly progress?: Progress | undefined;
}

/** The outcome of asking one node. proven: no other node could do better. partial: proven, but another node may prove more. unproven: an
 *  unverified success; a higher `rank` is more informative, and equal `claim`s agree. refused: the node says that a retry will not help.
 *  busy: it says that one may. failed: no response, or an invalid one. */
export type Attempt =
  | { readonly type: "proven" | "partial" | "busy"; readonly response: NodeResponse }
  | Claimed
  | { readonly type: "failed"; readonly reason: string; readonly retryAfterMs?: number | undefined; readonly isUnsent?: boolean };

interface Claimed {
  readonly type: "unproven" | "refused";
  readonly response: NodeResponse;
  readonly rank: number;
  readonly claim: string;
  /** For a batch: whether each of its transactions was accepted. */
  readonly accepted?: readonly boolean[] | undefined;
  /** For a batch: another node may accept what this one refused, so this response does not end the search. */
  readonly isPartlyBusy?: boolean;
}

export interface NodeFailure {
  readonly node: string;
  readonly reason: string;
}

export interface Asking {
  /** There is an unproven success already, so the node is not asked to wait. */
  readonly isSecondOpinion: boolean;
  /** There are enough unproven successes to pass one on, so the caller should not be kept waiting. */
  readonly isOptional: boolean;
}

export interface Search {
  /** Never rejects. */
  readonly ask: (node: string, how: Asking) => Promise<Attempt>;
  /** This many unproven successes of the highest rank end the search. */
  readonly successesEnough: number;
  /** Fewer unproven successes are not passed on. */
  readonly successesMin: number;
  /** The minimum that applies while a node rate-limits the gateway, which any caller can provoke. */
  readonly successesMinIfLimited: number;
  /** The request has an effect, also at a node whose response is lost. */
  readonly isSubmission?: boolean;
  readonly signal: AbortSignal | undefined;
}

interface Source {
  readonly node: string;
  /** 0 for a node in good standing. A paused node is asked last but never skipped, since a caller may have provoked the pause. */
  pausedUntilMs: number;
  /** The node's 429 with `Retry-After`. It is not asked at all until then. */
  limit: { readonly untilMs: number; readonly response: NodeResponse } | undefined;
}

interface Tried {
  readonly source: Source;
  readonly attempt: Attempt;
}

const PAUSE_MS = 10_000;

/** The result is the response to pass on, or why each node failed. */
export function createNodeSearch(nodes: readonly string[], nowMs: () => number): (search: Search) => Promise<NodeResponse | NodeFailure[]> {
  let sources = nodes.map((node): Source => ({ node, pausedUntilMs: 0, limit: undefined }));

  function note({ source, attempt }: Tried): void {
    const askedMs = attempt.type === "failed" ? attempt.retryAfterMs : attempt.response.retryAfterMs;
    const untilMs = nowMs() + Math.min(askedMs ?? PAUSE_MS, RETRY_AFTER_MS_MAX);
    if (attempt.type === "failed" || (attempt.type === "busy" && !isAboutRequest(attempt.response))) source.pausedUntilMs = untilMs;
    else if (isLate(attempt.response)) source.pausedUntilMs = untilMs;
    else if (attempt.type !== "refused" && attempt.type !== "busy") source.pausedUntilMs = 0;
    const isLimit = attempt.type === "busy" && attempt.response.httpStatus === 429 && askedMs !== undefined;
    if (isLimit) source.limit = { untilMs, response: attempt.response };
  }

  /** A refusal counts against a node only if another node proved it wrong, so that a bad request cannot pause honest nodes. */
  function pauseRefusers(tried: readonly Tried[]): void {
    for (const { source, attempt } of tried) if (attempt.type === "refused") source.pausedUntilMs = nowMs() + PAUSE_MS;
  }

  return async ({ ask, successesEnough, successesMin, successesMinIfLimited, isSubmission, signal }) => {
    const tried: Tried[] = [];
    const successes: Claimed[] = [];
    let needed = successesMin;
    let isFirst = true;
    for (const source of sources.toSorted((left, right) => left.pausedUntilMs - right.pausedUntilMs)) {
      const rankMax = Math.max(...successes.map(({ rank }) => rank));
      if (successes.some((each) => each.rank === rankMax && !each.isPartlyBusy && backersOf(each, successes) >= successesEnough)) break;
      const { limit } = source;
      if (limit !== undefined && limit.untilMs > nowMs()) {
        tried.push({ source, attempt: { type: "busy", response: { ...limit.response, retryAfterMs: limit.untilMs - nowMs() } } });
        needed = successesMinIfLimited;
        continue;
      }
      const attempt = await ask(source.node, { isSecondOpinion: successes.length > 0, isOptional: successes.length >= needed });
      if (signal?.aborted === true) break;
      note({ source, attempt });
      // Moves the node to the end, so that a caller who retries reaches another node first.
      if (isFirst && attempt.type !== "proven") sources = [...sources.filter((each) => each !== source), source];
      isFirst = false;
      if (attempt.type === "proven" || attempt.type === "partial") {
        pauseRefusers(tried);
        return attempt.response;
      }
      tried.push({ source, attempt });
      if (attempt.type === "unproven") successes.push(attempt);
      if (attempt.type === "busy" && attempt.response.httpStatus === 429) needed = successesMinIfLimited;
    }
    const attempts = tried.map(({ attempt }) => attempt);
    const failures = tried.map(({ source, attempt }) => ({ node: source.node, reason: reasonOf(attempt) }));
    const isInDoubt = isSubmission === true && attempts.some(mayHaveRequest);
    return choose(attempts, needed, { isInDoubt }) ?? failures.sort((left, right) => nodes.indexOf(left.node) - nodes.indexOf(right.node));
  };
}

const mayHaveRequest = (attempt: Attempt): boolean => attempt.type === "unproven" || (attempt.type === "failed" && !attempt.isUnsent);

/** CL43: such a node is asked last, and its response is the last choice. */
const isLate = ({ progress }: NodeResponse): boolean => progress?.isLate === true;

/** Whether the request itself is at fault, as with a nonce that is too far ahead. Any caller can cause that, so it must not pause the
 *  node. */
function isAboutRequest({ httpStatus, json }: NodeResponse): boolean {
  const code = objectOf(json.error)?.code;
  return httpStatus === 503 && code !== undefined && code !== "busy" && code !== "standstill";
}

/** A success claims no more than `successesMin` nodes confirm. A refusal makes the caller give up, so it needs half of the nodes, and
 *  more than report being busy. If a node may have accepted the submission, its status is 502, which no client takes as final. It keeps
 *  its code, from which a client learns of an expiry (CL17). */
function choose(
  attempts: readonly Attempt[],
  successesMin: number,
  { isInDoubt }: { readonly isInDoubt: boolean },
): NodeResponse | undefined {
  const success = mostCommon(attempts, "unproven", successesMin)[0];
  if (success !== undefined) return success;
  const busy = attempts.flatMap((attempt) => (attempt.type === "busy" ? [attempt.response] : []));
  const refusals = attempts.filter(({ type }) => type === "refused").length;
  const [refusal] = refusals > busy.length && 2 * refusals >= attempts.length ? mostCommon(attempts, "refused") : [];
  if (refusal !== undefined) return isInDoubt ? { ...refusal, httpStatus: 502 } : refusal;
  // The node that is ready first decides how long the caller waits.
  return busy.toSorted((left, right) => (left.retryAfterMs ?? 0) - (right.retryAfterMs ?? 0))[0];
}

/** Chooses by rank, then by how many nodes agree, then a current node, then by the order of asking. A rank that fewer than `countMin`
 *  nodes reach is ignored. */
function mostCommon(attempts: readonly Attempt[], type: "unproven" | "refused", countMin = 1): readonly NodeResponse[] {
  const said = attempts.flatMap((attempt) => (attempt.type === type ? [attempt] : []));
  const countOf = (claim: string): number => said.filter((each) => each.claim === claim).length;
  const lateness = ({ response }: Claimed): number => Number(isLate(response));
  const backed = said.filter((each) => backersOf(each, said) >= countMin);
  return backed
    .sort((left, right) => right.rank - left.rank || countOf(right.claim) - countOf(left.claim) || lateness(left) - lateness(right))
    .map(({ response }) => response);
}

/** How many of `all` claim as much. For a batch they must have accepted the same transactions, not just as many. */
function backersOf({ rank, accepted = [] }: Claimed, all: readonly Claimed[]): number {
  return all.filter((each) => each.rank >= rank && accepted.every((isAccepted, index) => !isAccepted || each.accepted?.[index])).length;
}

function reasonOf(attempt: Attempt): string {
  if (attempt.type === "failed") return attempt.reason;
  return attempt.type === "unproven" ? "unconfirmed" : `HTTP ${attempt.response.httpStatus}`;
}
