/** Admission control for our own clients' transactions in one lane. It rejects early and says when to retry, so that admitted
 *  transactions become final soon under any load. It never rejects transactions from peers, and knows neither signatures nor state. Time
 *  and randomness are arguments.
 *
 *  W1 it rejects when the backlog exceeds a time bound. W2 every rejection says how long to wait. W3 from half the bound on, it rejects
 *  clients with more than twice an equal share; beyond the bound it admits only transactions that offer much more than the others. W5
 *  while nothing becomes final it admits one more second of work, and then reports what finality waits for. W9 deferred
 *  transactions are no backlog, and no peer counts for more than an equal share of the bound. W12 after invalid work, an
 *  address that has not paid gets no request admitted whole, and its unchecked work keeps out no address that has. W13 another address
 *  counts for no more than the requester's own, or than a small share. */

import type { OpenWaiting } from "../../engine/mempool/waiting.ts";
import type { Refusal } from "../../types/application.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { type HashColumn, type HashedSequence, hashesOf } from "../../types/collections/hash_column.ts";
import { BELOW_PRICES } from "../../types/fees/refusals.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import { ADDRESSES_MAX, type AddressLoad, ClientAddresses, excessOf, RANKS, type Rank } from "./client_addresses.ts";
import { createClientQueue, type Submission } from "./client_queue.ts";
import { createPriorityWatch, FloodWatch } from "./flood_watch.ts";
import { backlogOf, workOf } from "./pooled_backlog.ts";
import type { CheckSource } from "./source_windows.ts";
import { createWorkRate, type WorkRate } from "./work_rate.ts";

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
  /** W8: how many transactions have gained priority so far. Left out: the lane always keeps its bound. */
  readonly urgentTotal?: (() => number) | undefined;
  /** FE11: the priority transactions per second to keep capacity for. Left out or undefined: the lane may use all of it. */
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
  /** W12: the window for the checks of what has entered. Undefined or left out: they have none. */
  readonly checkSource?: () => CheckSource | undefined;
}

export interface AdmissionControl {
  /** `address` is that of each of its submissions. */
  admissionRequest(address?: string): AdmissionRequest;
  /** Call when an admitted transaction has its result. `hash` is set if the pool accepted it, and `refusal` if a check or the pool
   *  refused it (W12). */
  leave(submission: Submission, hash: TransactionHash | undefined, refusal?: Refusal): void;
  /** The pool has accepted these transactions of a batch that entered and left as one. `each` is the submission of one of them. */
  noteWaiting(hashes: HashColumn, each: Submission): void;
  /** Rejects a large request before its body is read, once the backlog is at half its bound. Undefined if the request may be read. */
  refusalFor(address?: string): Refusal | undefined;
  /** Without `refusal`, it has left the pool because it was executed. */
  noteDropped(hash: TransactionHash, refusal?: Refusal): void;
  noteFinal(blocks: readonly FinalWork[]): void;
}

export interface FinalWork {
  readonly header: Pick<BlockHeader, "transactionCount" | "sealedCount" | "bodyBytes" | "proposer">;
  readonly receipts: HashedSequence<{ readonly hash: TransactionHash; readonly code: number }>;
}

/** Below this fraction of the backlog bound a request is admitted whole, so a burst on an idle chain is not throttled. */
const IDLE_PART = 0.1;
/** W3: a client may have this multiple of an equal share, since small differences happen by chance. */
const EQUAL_PARTS_MAX = 2;
/** W3: a transaction that outbids the pending ones is admitted up to this multiple of the bound. */
const OUTBID_BOUND_PART = 1.5;
/** W13: any address may count for one in so many parts of a validator's equal share of the bound. */
const ADDRESS_PARTS = 8;
/** W9: at a full node, gossip counts for no more than the work of so many final blocks. About three are under way at a time. */
const RECENT_BLOCKS = 4;
/** W12: drops that a client cannot foresee. */
const BLAMELESS_DROPS: ReadonlySet<string> = new Set(["evicted", "sealingKeyReplaced", BELOW_PRICES.code]);
/** W5: the chain counts as stalled after this many message delays, which is longer than any successful view. */
const STANDSTILL_DELTAS = 3;
/** W2: the jitter of retry delays, so that clients rejected together do not retry together. */
const SPREAD_PART = 0.25;
/** W6: the least throughput of sealed transactions that is assumed until one is refused. */
const SEALED_BURST_PER_MS = 0.2;
/** W8: the part of the backlog bound that a flood gets beside priority work. */
const RESERVING_BOUND_PART = 0.1;
/** FE11: the least and the most of the capacity that is kept free for expected priority work. */
const PRIORITY_PART = { min: 0.1, max: 0.5 } as const;
/** About the least work in a request that is refused unread. */
const UNREAD_WORK = 64;
const RETRY_MS_MIN = 10;
const RETRY_MS_MAX = 1_000;

/** L4, L14: the codes of an envelope that did not pass. */
const isUnpaidCode = (code: number): boolean =>
  (code >= TRANSACTION_CODES.wrongChain && code <= TRANSACTION_CODES.feeOverflow) || code === TRANSACTION_CODES.senderClosed;

function workRateOf(options: AdmissionControlOptions): WorkRate {
  const { rateWindowMs: windowMs, workPerSecondMin: perSecondMin, blocksAveraged } = options.limits;
  const weightShareOf = options.weightShareOf ?? (() => 1 / options.validatorCount);
  return createWorkRate({ windowMs, perSecondMin, blocksAveraged, weightShareOf });
}

function priorityPartOf(perSecond: number | undefined, { perMs }: { readonly perMs: number }): number {
  return perSecond === undefined ? 0 : Math.min(PRIORITY_PART.max, Math.max(PRIORITY_PART.min, perSecond / 1_000 / perMs));
}

/** W11: the windows of checks, by rank. */
const CHECK_SOURCES = [undefined, "unknown clients", "suspect clients"] as const;

/** How admission control has lately answered one address. */
interface Answers {
  readonly flood: FloodWatch;
  /** W6: until then the lane counts as overloaded for this address. */
  overloadEndsMs: number;
}

/** One request, while it is checked. */
interface Requester {
  readonly address: string;
  readonly answers: Answers;
  readonly arrivedAtMs: number;
  readonly isReserving: boolean;
  readonly waitMsMax: number;
  rank: Rank;
  /** W13: the other addresses above their share. They are looked up once, and only during a backlog. */
  heavier: readonly Readonly<AddressLoad>[] | undefined;
}

export function createAdmissionControl(options: AdmissionControlOptions): AdmissionControl {
  const { lane, limits, nowMs } = options;
  const flood = new FloodWatch("lane");
  const hasPriorityWork = createPriorityWatch(options.urgentTotal ?? (() => 0));
  /** The bound of W1, or that of W8. Each request sets it. */
  let { waitMsMax } = limits;
  const rate = workRateOf(options);
  const addresses = new ClientAddresses();
  const responsesByAddress = createBoundedMap<string, Answers>(ADDRESSES_MAX);
  const clients = createClientQueue(limits.waitingMax, addresses);
  /** The work of each of the latest blocks, and its sum. */
  const recentWork: number[] = [];
  let finalWork = 0;
  /** When the current backlog began; undefined if there is none. */
  let queuedSinceMs: number | undefined;
  let lastQueueMs = Number.NEGATIVE_INFINITY;
  /** W6: until then the lane counts as overloaded for all, because it has refused an address that had nothing pending. */
  let overloadEndsMs = Number.NEGATIVE_INFINITY;
  /** The same for the measurement of throughput, after any refusal. */
  let refusedUntilMs = Number.NEGATIVE_INFINITY;
  /** The last time that a block became final or the queue was empty. */
  let progressMs = nowMs();

  /** W1: estimates the backlog in ms. We see other validators' admissions late, so under load each validator also keeps to its own share
   *  of the throughput, which is at least an equal share. `excess` is our clients' work that W13 leaves out. */
  function waitMsAt(now: number, requester?: Requester, excess = 0): number {
    const peerWorkMax = (waitMsMax * rate.perMs) / (options.validatorCount + 1);
    const pooled = backlogOf(options.waiting(), { limits, clientWork: clients.work, peerWorkMax, finalWork });
    // The excess may be deferred work, which is left out already.
    const added = addresses.enteringFor(requester?.rank ?? RANKS.trusted) - Math.max(0, pooled.own - (clients.work - excess));
    const [all, own] = [added + pooled.all, added + pooled.own];
    const part = Math.max(rate.ownPart, 1 / options.validatorCount);
    // W6: the pool lacks what waits for its seal check, and a faulty validator can fill it with transactions that are never ordered.
    if (lane === "sealed")
      return isOverloaded(requester, now) ? own / part / rate.perMs : Math.min(all, own / part) / Math.max(rate.perMs, SEALED_BURST_PER_MS);
    const isBusy = now - lastQueueMs < limits.rateWindowMs;
    return Math.max(all, isBusy ? own / part : own) / rate.perMs;
  }

  const isOverloaded = (requester: Requester | undefined, now: number): boolean =>
    now < (requester === undefined ? refusedUntilMs : Math.max(overloadEndsMs, requester.answers.overloadEndsMs));

  function waitMsNow(requester: Requester): number {
    const now = nowMs();
    ({ waitMsMax } = requester);
    if (addresses.enteringFor(RANKS.suspect) + options.waiting().count === 0) progressMs = now;
    const waitMs = waitMsAt(now, requester);
    if (waitMs >= waitMsMax / 2) {
      queuedSinceMs ??= now;
      lastQueueMs = now;
    }
    return waitMs;
  }

  /** W13: the backlog as it counts against this requester. */
  function fairWaitMs(requester: Requester): number {
    const waitMs = waitMsNow(requester);
    if (waitMs < waitMsMax / 2) return waitMs;
    const { address, rank } = requester;
    const share = (waitMsMax * rate.perMs) / options.validatorCount / ADDRESS_PARTS;
    requester.heavier ??= addresses.heavierThan(share, { except: address });
    if (requester.heavier.length === 0) return waitMs;
    const own = addresses.loadOf(address);
    const workMax = Math.max(share, own === undefined ? 0 : own.entering + own.pooled);
    return waitMsAt(nowMs(), requester, excessOf(requester.heavier, { workMax, rank }));
  }

  function requesterAt(address: string): Requester {
    const now = nowMs();
    let answers = responsesByAddress.get(address);
    if (answers === undefined) {
      answers = { flood: new FloodWatch("address"), overloadEndsMs: Number.NEGATIVE_INFINITY };
      responsesByAddress.set(address, answers);
    }
    // W8. Each watch advances when it is asked, so all three are.
    const isReserving = [hasPriorityWork(now), flood.isFlooding(now), answers.flood.isFlooding(now)].every(Boolean);
    const part = isReserving ? RESERVING_BOUND_PART : 1 - priorityPartOf(options.expectedUrgentPerSecond?.(), rate);
    return { address, answers, arrivedAtMs: now, isReserving, waitMsMax: part * limits.waitMsMax, rank: RANKS.trusted, heavier: undefined };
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

  function validate(submission: Submission, requester: Requester): Refusal | undefined {
    const waitMs = fairWaitMs(requester);
    if (waitMs < waitMsMax / 2) return undefined;
    const closed = closedAt(waitMs);
    const mayOutbid = closed?.code === "busy" && waitMs < OUTBID_BOUND_PART * waitMsMax;
    const deferredWork = workOf(limits, options.waiting().ownDeferred ?? { count: 0, bytes: 0 });
    if (mayOutbid && clients.isOutbidBy(submission.offer, { deferredWork })) return undefined;
    return closed ?? (hasTooMuch(submission) ? busy(waitMs) : undefined);
  }

  function noteResult({ address, answers, rank }: Requester, refusal: Refusal | undefined, work: number): void {
    const result = refusal === undefined ? "admitted" : "refused";
    flood.note(result, work);
    answers.flood.note(result, work);
    if (refusal === undefined) return;
    refusedUntilMs = nowMs() + limits.rateWindowMs;
    answers.overloadEndsMs = refusedUntilMs;
    // W6: an address can cause its own refusal for free.
    if (addresses.loadOf(address) === undefined && rank === RANKS.trusted) overloadEndsMs = refusedUntilMs;
  }

  function noteInvalid({ address = "", work }: Submission): void {
    addresses.noteInvalid(address, { work, perMs: rate.perMs, nowMs: nowMs() });
  }

  function noteDropped(hash: TransactionHash, { isUnpaid }: { readonly isUnpaid: boolean }): void {
    const submission = clients.remove(hash);
    if (submission !== undefined && isUnpaid) noteInvalid(submission);
  }

  function noteFinal(blocks: readonly FinalWork[]): void {
    const now = nowMs();
    let work = 0;
    let ownWork = 0;
    for (const { header, receipts } of blocks) {
      const { transactionCount, sealedCount, bodyBytes } = header;
      const count = lane === "sealed" ? sealedCount : transactionCount - sealedCount;
      const blockWork = count > 0 ? workOf(limits, { count, bytes: (bodyBytes * count) / transactionCount }) : 0;
      work += blockWork;
      if (recentWork.push(blockWork) > RECENT_BLOCKS) recentWork.shift();
      // W12: a leader takes only open transactions that pay, but must take the sealed ones that are listed. They stand first (L14).
      if (lane === "sealed" && clients.clientCount > 0)
        for (const { hash, code } of receipts.slice(0, count)) if (isUnpaidCode(code)) noteDropped(hash, { isUnpaid: true });
      if (clients.clientCount > 0) ownWork += clients.removeAll(hashesOf(receipts));
    }
    finalWork = recentWork.reduce((sum, each) => sum + each, 0);
    // A stall says nothing about the chain's throughput.
    // W10: of blocks that become final together, the last one was waited for.
    const proposer = blocks.at(-1)?.header.proposer ?? 0;
    if (queuedSinceMs !== undefined && !isStill())
      rate.note({ count: blocks.length, work, ownWork, proposer, ms: Math.max(1, now - queuedSinceMs) });
    progressMs = now;
    queuedSinceMs = waitMsAt(now) >= waitMsMax / 4 ? now : undefined;
  }

  return {
    admissionRequest(address = "") {
      const requester = requesterAt(address);
      const { arrivedAtMs } = requester;
      // W6: one request of sealed transactions can be seconds of work.
      const mayBeWhole = lane === "open" ? !requester.isReserving : !isOverloaded(requester, arrivedAtMs);
      const isIdle = waitMsNow(requester) < IDLE_PART * waitMsMax && mayBeWhole;
      return {
        enter(submission) {
          const { work } = submission;
          requester.rank = addresses.rankOf(address, { work, nowMs: arrivedAtMs });
          const isWhole = isIdle && requester.rank === RANKS.trusted;
          const refusal = submission.isPricedOut === true ? BELOW_PRICES : isWhole ? undefined : validate(submission, requester);
          if (refusal === undefined) addresses.enter(address, work, requester.rank);
          noteResult(requester, refusal, work);
          return refusal;
        },
        checkSource: () => CHECK_SOURCES[addresses.loadOf(address)?.rank ?? RANKS.trusted],
      };
    },
    leave(submission, hash, refusal) {
      if (hash !== undefined) clients.add(hash, submission);
      addresses.leave(submission.address ?? "", submission.work);
      if (refusal !== undefined) noteInvalid(submission);
    },
    noteWaiting: clients.addAll,
    refusalFor(address = "") {
      const requester = requesterAt(address);
      requester.rank = addresses.rankOf(address, { work: UNREAD_WORK, nowMs: requester.arrivedAtMs });
      const waitMs = fairWaitMs(requester);
      if (waitMs < waitMsMax / 2) return undefined;
      for (const watch of [flood, requester.answers.flood]) watch.note("refused", UNREAD_WORK);
      return closedAt(waitMs) ?? busy(waitMs);
    },
    noteDropped: (hash, refusal) => noteDropped(hash, { isUnpaid: refusal !== undefined && !BLAMELESS_DROPS.has(refusal.code) }),
    noteFinal,
  };
}
