/** Admission control for our own clients' transactions in one lane. It rejects early and says when to retry, so that admitted
 *  transactions become final soon under any load. It never rejects transactions from peers, and knows neither signatures nor state. Time
 *  and randomness are arguments.
 *
 *  W1 it rejects when the backlog exceeds a time bound. W2 every rejection says how long to wait. W3 from half the bound on, it rejects
 *  clients with more than twice an equal share; beyond the bound it admits only transactions that offer much more than the others. W5
 *  while nothing becomes final it admits one more second of work, and then reports what finality waits for. W9 deferred
 *  transactions are no backlog, and no peer counts for more than an equal share of the bound. W12 work that turns out invalid
 *  suspends the admission of whole requests. */

import type { OpenWaiting } from "../../engine/mempool/waiting.ts";
import type { Refusal } from "../../types/application.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { type HashColumn, type HashedSequence, hashesOf } from "../../types/collections/hash_column.ts";
import { BELOW_PRICES } from "../../types/fees/refusals.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { createClientQueue, type Submission } from "./client_queue.ts";
import { createFloodWatch } from "./flood_watch.ts";
import { createWorkRate } from "./work_rate.ts";

export interface AdmissionLimits {
  /** W1: the longest backlog that a new transaction should wait behind. */
  readonly waitMsMax: number;
  /** The number of bytes that cost as much as one transaction. */
  readonly workUnitBytes: number;
  /** The assumed minimum throughput of the chain. */
  readonly workPerSecondMin: number;
  readonly rateWindowMs: number;
  /** The time of an empty block is estimated from means over about this many blocks. */
  readonly blocksAveraged: number;
  /** W5: the extra backlog that is admitted while nothing becomes final. */
  readonly standstillMs: number;
  /** The maximum number of client transactions whose senders are tracked. */
  readonly waitingMax: number;
}

export type Lane = "open" | "sealed";

export interface AdmissionControlOptions {
  readonly lane: Lane;
  readonly limits: AdmissionLimits;
  /** The lane's transactions that are not executed yet, from clients and from peers. */
  readonly waiting: () => OpenWaiting;
  /** W8: how many transactions have become urgent so far. Left out: the lane always keeps its bound. */
  readonly urgentTotal?: (() => number) | undefined;
  /** FE11: the urgent transactions per second to keep capacity for. Left out or undefined: the lane may use all of it. */
  readonly expectedUrgentPerSecond?: (() => number | undefined) | undefined;
  readonly validatorCount: number;
  /** W10: a proposer's share of the total weight. Left out: all have the same. */
  readonly weightShareOf?: ((proposer: number) => number) | undefined;
  /** The message delay that consensus assumes. */
  readonly deltaMs: () => number;
  /** A diagnostic message; null if nothing is known to be wrong. */
  readonly whyNotFinal: () => string | null;
  readonly nowMs: () => number;
  /** From 0 to 1. */
  readonly random: () => number;
}

/** Admission control for the transactions of one RPC request. */
export interface AdmissionRequest {
  /** Returns undefined if the transaction is admitted. It then counts as backlog until `leave`. */
  enter(submission: Submission): Refusal | undefined;
}

export interface AdmissionControl {
  admissionRequest(): AdmissionRequest;
  /** Call when an admitted transaction has its verdict. `hash` is set if the pool accepted it, and `refusal` if a check or the pool
   *  refused it (W12). */
  leave(submission: Submission, hash: TransactionHash | undefined, refusal?: Refusal): void;
  /** The pool has accepted these transactions of a batch that entered and left as one. `each` is the submission of one of them. */
  noteWaiting(hashes: HashColumn, each: Submission): void;
  /** Rejects a large request before its body is read, once the backlog is at half its bound. Undefined if the request may be read. */
  readonly refusal: Refusal | undefined;
  noteDropped(hash: TransactionHash): void;
  noteFinal(blocks: readonly FinalWork[]): void;
}

export interface FinalWork {
  readonly header: Pick<BlockHeader, "transactionCount" | "sealedCount" | "bodyBytes" | "proposer">;
  readonly receipts: HashedSequence<{ readonly hash: TransactionHash }>;
}

/** Below this fraction of the backlog bound a request is admitted whole, so a burst on an idle chain is not throttled. */
const IDLE_PART = 0.1;
/** W3: a client may have this multiple of an equal share, since small differences happen by chance. */
const EQUAL_PARTS_MAX = 2;
/** W3: a transaction that outbids the pending ones is admitted up to this multiple of the bound. */
const OUTBID_BOUND_PART = 1.5;
/** W12: no request is admitted whole for this multiple of the time that refused work stood for, and for a minute at most. */
const SUSPENSION = { factor: 10, msMax: 60_000 } as const;
/** W5: the chain counts as stalled after this many message delays, which is longer than any successful view. */
const STANDSTILL_DELTAS = 3;
/** W2: the jitter of retry delays, so that clients rejected together do not retry together. */
const SPREAD_PART = 0.25;
/** W6: the least throughput of sealed transactions that is assumed until one is refused. */
const SEALED_BURST_PER_MS = 0.2;
/** W8: the part of the backlog bound that a flood gets beside urgent work. */
const RESERVING_BOUND_PART = 0.1;
/** FE11: the least and the most of the capacity that is kept free for expected urgent work. */
const URGENT_PART = { min: 0.1, max: 0.5 } as const;
/** About the least work in a request that is refused unread. */
const UNREAD_WORK = 64;
const RETRY_MS_MIN = 10;
const RETRY_MS_MAX = 1_000;
const NOTHING = { count: 0, bytes: 0 };

/** Work is counted in small transactions. Measurements show that a transaction costs far more than an extra operation in it. */
export const workOf = ({ workUnitBytes }: AdmissionLimits, { count, bytes }: { readonly count: number; readonly bytes: number }): number =>
  count + bytes / workUnitBytes;

function urgentPartOf(perSecond: number | undefined, { perMs }: { readonly perMs: number }): number {
  return perSecond === undefined ? 0 : Math.min(URGENT_PART.max, Math.max(URGENT_PART.min, perSecond / 1_000 / perMs));
}

/** W9: the work in the pools that counts as backlog, and our own clients' part of it. `clientWork` is all that they have waiting. */
function backlogOf(
  waiting: OpenWaiting,
  { limits, clientWork, peerWorkMax }: { readonly limits: AdmissionLimits; readonly clientWork: number; readonly peerWorkMax: number },
): { readonly all: number; readonly own: number } {
  const { deferred = NOTHING, ownDeferred = NOTHING, peers } = waiting;
  const ready = Math.max(0, workOf(limits, waiting) - workOf(limits, deferred));
  // Transactions that left the pool unreported must not keep admission closed.
  const own = Math.min(ready, Math.max(0, clientWork - workOf(limits, ownDeferred)));
  if (peers === undefined) return { all: ready, own };
  let [all, relayed] = [own, ready - own];
  for (const peer of peers) {
    const work = workOf(limits, peer);
    all += Math.min(work, peerWorkMax);
    relayed -= work;
  }
  return { all: Math.min(ready, all + Math.min(Math.max(0, relayed), peerWorkMax)), own };
}

export function createAdmissionControl(options: AdmissionControlOptions): AdmissionControl {
  const { lane, limits, nowMs } = options;
  const flood = createFloodWatch(options.urgentTotal ?? (() => 0));
  /** The bound of W1, or that of W8. Each request sets it. */
  let { waitMsMax } = limits;
  const rate = createWorkRate({
    windowMs: limits.rateWindowMs,
    perSecondMin: limits.workPerSecondMin,
    blocksAveraged: limits.blocksAveraged,
    weightShareOf: options.weightShareOf ?? (() => 1 / options.validatorCount),
  });
  const clients = createClientQueue(limits.waitingMax);
  /** Work that is admitted and not in the pool yet. */
  let entering = 0;
  /** When the current backlog began; undefined if there is none. */
  let queuedSinceMs: number | undefined;
  let lastQueueMs = Number.NEGATIVE_INFINITY;
  /** W6: until then the lane counts as overloaded, because it has refused a transaction. */
  let overloadEndsMs = Number.NEGATIVE_INFINITY;
  /** W12: until then no request is admitted whole. */
  let suspendedUntilMs = Number.NEGATIVE_INFINITY;
  /** The last time that a block became final or the queue was empty. */
  let progressMs = nowMs();

  /** W1: estimates the backlog in ms. We see other validators' admissions late, so under load each validator also keeps to its own share
   *  of the throughput, which is at least an equal share. */
  function waitMsAt(now: number): number {
    const peerWorkMax = (waitMsMax * rate.perMs) / (options.validatorCount + 1);
    const pooled = backlogOf(options.waiting(), { limits, clientWork: clients.work, peerWorkMax });
    const [all, own] = [entering + pooled.all, entering + pooled.own];
    const part = Math.max(rate.ownPart, 1 / options.validatorCount);
    // W6: the pool lacks what waits for its seal check, and a faulty validator can fill it with transactions that are never ordered.
    if (lane === "sealed")
      return now < overloadEndsMs ? own / part / rate.perMs : Math.min(all, own / part) / Math.max(rate.perMs, SEALED_BURST_PER_MS);
    const isBusy = now - lastQueueMs < limits.rateWindowMs;
    return Math.max(all, isBusy ? own / part : own) / rate.perMs;
  }

  function waitMsNow(): number {
    const now = nowMs();
    if (entering + options.waiting().count === 0) progressMs = now;
    const waitMs = waitMsAt(now);
    if (waitMs >= waitMsMax / 2) {
      queuedSinceMs ??= now;
      lastQueueMs = now;
    }
    return waitMs;
  }

  /** W8. Returns whether the lower bound applies. */
  function setBound(): boolean {
    const isReserving = flood.isReserving(nowMs());
    const part = isReserving ? RESERVING_BOUND_PART : 1 - urgentPartOf(options.expectedUrgentPerSecond?.(), rate);
    waitMsMax = part * limits.waitMsMax;
    return isReserving;
  }

  const isStill = (): boolean => nowMs() - progressMs > STANDSTILL_DELTAS * options.deltaMs();

  function retryAfter(ms: number): number {
    return Math.ceil(Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, ms)) * (1 - SPREAD_PART + 2 * SPREAD_PART * options.random()));
  }

  /** Returns undefined while the backlog is within its bound. */
  function closedAt(waitMs: number): Refusal | undefined {
    if (waitMs < waitMsMax) return undefined;
    if (!isStill()) return busy(waitMs);
    return waitMs < waitMsMax + limits.standstillMs ? undefined : standstill();
  }

  function busy(waitMs: number): Refusal {
    // W2: the backlog shrinks only when a block becomes final.
    const retryAfterMs = retryAfter(Math.max(waitMs - waitMsMax / 2, rate.blockMs / 2));
    const advice = `this validator has work for ${Math.round(waitMs)} ms waiting; send the same bytes again in ${retryAfterMs} ms, or to another one`;
    return { code: "busy", canRetry: true, advice, retryAfterMs };
  }

  function standstill(): Refusal {
    const seconds = Math.round((nowMs() - progressMs) / 1_000);
    const retryAfterMs = retryAfter(limits.standstillMs);
    const why = options.whyNotFinal() ?? "the validators are slow to agree";
    const advice = `nothing has become final for ${seconds} s (${why}); send the same bytes again when that is over`;
    return { code: "standstill", canRetry: true, advice, retryAfterMs };
  }

  /** W3: whether this client would exceed its fair share. */
  function hasTooMuch({ client, work }: Submission): boolean {
    const own = clients.workOf(client);
    if (own === 0) return false;
    return own + work > (EQUAL_PARTS_MAX * (clients.work + work)) / clients.clientCount;
  }

  function validate(submission: Submission): Refusal | undefined {
    const waitMs = waitMsNow();
    if (waitMs < waitMsMax / 2) return undefined;
    const closed = closedAt(waitMs);
    if (closed?.code === "busy" && waitMs < OUTBID_BOUND_PART * waitMsMax && clients.isOutbidBy(submission.offer)) return undefined;
    return closed ?? (hasTooMuch(submission) ? busy(waitMs) : undefined);
  }

  return {
    admissionRequest() {
      const isReserving = setBound();
      // W6: one request of sealed transactions can be seconds of work.
      const mayBeWhole = nowMs() >= suspendedUntilMs && (lane === "open" ? !isReserving : nowMs() >= overloadEndsMs);
      const isIdle = waitMsNow() < IDLE_PART * waitMsMax && mayBeWhole;
      return {
        enter(submission) {
          const refusal = submission.isPricedOut === true ? BELOW_PRICES : isIdle ? undefined : validate(submission);
          if (refusal === undefined) entering += submission.work;
          else overloadEndsMs = nowMs() + limits.rateWindowMs;
          flood.note(refusal === undefined ? "admitted" : "refused", submission.work);
          return refusal;
        },
      };
    },
    leave(submission, hash, refusal) {
      entering = Math.max(0, entering - submission.work);
      if (hash !== undefined) clients.add(hash, submission);
      if (refusal === undefined) return;
      const now = nowMs();
      const untilMs = Math.max(now, suspendedUntilMs) + (SUSPENSION.factor * submission.work) / rate.perMs;
      suspendedUntilMs = Math.min(untilMs, now + SUSPENSION.msMax);
    },
    noteWaiting: clients.addAll,
    get refusal() {
      setBound();
      const waitMs = waitMsNow();
      if (waitMs < waitMsMax / 2) return undefined;
      flood.note("refused", UNREAD_WORK);
      return closedAt(waitMs) ?? busy(waitMs);
    },
    noteDropped(hash) {
      clients.remove(hash);
    },
    noteFinal(blocks) {
      const now = nowMs();
      let work = 0;
      let ownWork = 0;
      for (const { header, receipts } of blocks) {
        const { transactionCount, sealedCount, bodyBytes } = header;
        const count = lane === "sealed" ? sealedCount : transactionCount - sealedCount;
        if (count > 0) work += workOf(limits, { count, bytes: (bodyBytes * count) / transactionCount });
        if (clients.clientCount > 0) ownWork += clients.removeAll(hashesOf(receipts));
      }
      // A stall says nothing about the chain's throughput.
      // W10: of blocks that become final together, the last one was waited for.
      const proposer = blocks.at(-1)?.header.proposer ?? 0;
      if (queuedSinceMs !== undefined && !isStill())
        rate.note({ count: blocks.length, work, ownWork, proposer, ms: Math.max(1, now - queuedSinceMs) });
      progressMs = now;
      queuedSinceMs = waitMsAt(now) >= waitMsMax / 4 ? now : undefined;
    },
  };
}
