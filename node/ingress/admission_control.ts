/** The door for our own clients' transactions of one lane: it refuses early and says when to come again, so that what is taken becomes final soon however much
 *  is offered. It never refuses what peers bring, and knows neither signatures nor state. Time and chance are arguments.
 *
 *  W1 it closes when the work ahead takes longer than a bound. W2 every refusal says how long to wait. W3 from half the bound on, whoever has more
 *  than twice an equal part waiting is refused first; beyond the bound only those get in who offer much more than the others. W5 without finality
 *  it lets in one more second's worth, and then says what finality waits for. */

import type { Refusal } from "../../types/application.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { createClientQueue, type Submission } from "./client_queue.ts";
import { createWorkRate } from "./work_rate.ts";

export interface AdmissionLimits {
  /** W1: the longest that a newcomer should have to wait for what is ahead of it. */
  readonly waitMsMax: number;
  /** What the chain is believed to do at least. */
  readonly workPerSecondMin: number;
  readonly rateWindowMs: number;
  /** W5: so much more is let in while nothing becomes final. */
  readonly standstillMs: number;
  /** Transactions of our clients whose senders are remembered. */
  readonly waitingMax: number;
}

export type Lane = "open" | "sealed";

export interface AdmissionControlOptions {
  readonly lane: Lane;
  readonly limits: AdmissionLimits;
  /** Transactions of the lane that are not executed yet, whoever brought them. */
  readonly waiting: () => { readonly count: number; readonly bytes: number };
  readonly validatorCount: number;
  /** The delay of messages that consensus reckons with. */
  readonly deltaMs: () => number;
  /** A sentence for people; null when nothing is known to be wrong. */
  readonly whyNotFinal: () => string | null;
  readonly nowMs: () => number;
  /** From 0 to 1. */
  readonly random: () => number;
}

/** One request. */
export interface AdmissionRequest {
  /** Undefined: it is in, and counts as ahead of others until `leave`. */
  enter(submission: Submission): Refusal | undefined;
}

export interface AdmissionControl {
  admissionRequest(): AdmissionRequest;
  /** What was let in has its verdict: `hash` when the pool took it. */
  leave(submission: Submission, hash: TransactionHash | undefined): void;
  /** What a large request hears before it is read: it needs half of the room. Undefined: it is welcome. */
  readonly refusal: Refusal | undefined;
  noteDropped(hash: TransactionHash): void;
  noteFinal(blocks: readonly FinalWork[]): void;
}

export interface FinalWork {
  readonly header: Pick<BlockHeader, "transactionCount" | "sealedCount" | "bodyBytes">;
  readonly receipts: readonly { readonly hash: TransactionHash }[];
}

/** Bytes that cost as much as a transaction. Seals and shares cost the same at any size. */
const WORK_UNIT_BYTES: Readonly<Record<Lane, number>> = { open: 256, sealed: 4_096 };
/** A request that finds less than this part of the bound ahead is let in whole: nobody is kept waiting by a burst on an idle chain. */
const IDLE_PART = 0.1;
/** W3: so many times an equal part; a few transactions more than others happen by chance. */
const EQUAL_PARTS_MAX = 2;
/** W3: what is offered beyond the bound, in means of what waits, and how far beyond it that leads. */
const OUTBID_MEANS_MIN = 2;
const OUTBID_BOUND_PART = 1.5;
/** W5, in delays of messages: longer than any view that succeeds. */
const STANDSTILL_DELTAS = 3;
/** W2: waits are spread by this part, so that those who are refused together do not come back together. */
const SPREAD_PART = 0.25;
const RETRY_MS_MIN = 10;
const RETRY_MS_MAX = 1_000;

/** In transactions of little size; measured, a transaction costs far more than one more operation in it. */
export const workOf = (lane: Lane, { count, bytes }: { readonly count: number; readonly bytes: number }): number =>
  count + bytes / WORK_UNIT_BYTES[lane];

export function createAdmissionControl(options: AdmissionControlOptions): AdmissionControl {
  const { lane, limits, nowMs } = options;
  const { waitMsMax } = limits;
  const rate = createWorkRate({ windowMs: limits.rateWindowMs, perSecondMin: limits.workPerSecondMin });
  const clients = createClientQueue(limits.waitingMax);
  /** Let in, and not in the pool yet. */
  let entering = 0;
  /** Since when there is a queue; undefined: there is none. */
  let queuedSinceMs: number | undefined;
  let lastQueueMs = Number.NEGATIVE_INFINITY;
  /** Of the last finality, or of the last moment at which nothing waited. */
  let progressMs = nowMs();

  /** W1. What other validators let in is seen late: while there is a queue, each keeps to its own part as well, which is an equal one at least. */
  function waitMsAt(now: number): number {
    const all = entering + workOf(lane, options.waiting());
    // What has left the pool without a word must not keep the door closed.
    const own = Math.min(all, entering + clients.work);
    const part = Math.max(rate.ownPart, 1 / options.validatorCount);
    // W6: a faulty validator can fill our pool with sealed transactions that nobody else lists, and that are never ordered.
    if (lane === "sealed") return Math.min(all, own / part) / rate.perMs;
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

  const isStill = (): boolean => nowMs() - progressMs > STANDSTILL_DELTAS * options.deltaMs();

  function retryAfter(ms: number): number {
    return Math.ceil(Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, ms)) * (1 - SPREAD_PART + 2 * SPREAD_PART * options.random()));
  }

  /** Undefined: there is room for anybody. */
  function closedAt(waitMs: number): Refusal | undefined {
    if (waitMs < waitMsMax) return undefined;
    if (!isStill()) return busy(waitMs);
    return waitMs < waitMsMax + limits.standstillMs ? undefined : standstill();
  }

  function busy(waitMs: number): Refusal {
    const retryAfterMs = retryAfter(waitMs - waitMsMax / 2);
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

  /** W3. */
  function hasTooMuch({ client, work }: Submission): boolean {
    const own = clients.workOf(client);
    if (own === 0) return false;
    return own + work > (EQUAL_PARTS_MAX * (clients.work + work)) / clients.clientCount;
  }

  function validate(submission: Submission): Refusal | undefined {
    const waitMs = waitMsNow();
    if (waitMs < waitMsMax / 2) return undefined;
    const closed = closedAt(waitMs);
    if (closed?.code === "busy" && waitMs < OUTBID_BOUND_PART * waitMsMax && submission.offer >= OUTBID_MEANS_MIN * clients.meanOffer)
      return undefined;
    return closed ?? (hasTooMuch(submission) ? busy(waitMs) : undefined);
  }

  return {
    admissionRequest() {
      const isIdle = waitMsNow() < IDLE_PART * waitMsMax;
      return {
        enter(submission) {
          const refusal = isIdle ? undefined : validate(submission);
          if (refusal === undefined) entering += submission.work;
          return refusal;
        },
      };
    },
    leave(submission, hash) {
      entering = Math.max(0, entering - submission.work);
      if (hash !== undefined) clients.add(hash, submission);
    },
    get refusal() {
      const waitMs = waitMsNow();
      return waitMs < waitMsMax / 2 ? undefined : (closedAt(waitMs) ?? busy(waitMs));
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
        if (count > 0) work += workOf(lane, { count, bytes: (bodyBytes * count) / transactionCount });
        if (clients.clientCount > 0) for (const { hash } of receipts) ownWork += clients.remove(hash);
      }
      // A standstill says nothing of what the chain can do.
      if (queuedSinceMs !== undefined && !isStill())
        rate.note({ count: blocks.length, work, ownWork, ms: Math.max(1, now - queuedSinceMs) });
      progressMs = now;
      queuedSinceMs = waitMsAt(now) >= waitMsMax / 4 ? now : undefined;
    },
  };
}
