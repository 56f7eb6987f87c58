/** Admission control for our own clients' transactions in one lane: open (unencrypted) or sealed (encrypted). It rejects early and says
 *  when to retry, so that admitted transactions become final soon under any load. It never rejects transactions from peers, and knows
 *  neither signatures nor state. Time and randomness are arguments.
 *
 *  *Work* is counted in small transactions, and backlog = pending work / throughput. The bound is `waitMsMax`.
 *  - Above the bound, transactions are rejected with the time to wait, unless they offer much more than the others (W1, W2, W3).
 *  - From half the bound on, a client with more than twice an equal share is rejected (W3).
 *  - While nothing becomes final, one more second of work is admitted. Then the rejection says what finality waits for (W5).
 *  - *Deferred* transactions, which wait for their sender's earlier ones, are no backlog. A peer counts for at most a share (W9).
 *  - Each address has a *rank*. All are trusted until admitted work proves invalid. For a while, addresses that have not paid fees are
 *    then unknown or suspect, and their unverified work is no backlog for better ranks, so it cannot keep out paying clients (W12).
 *  - Each other address's backlog is capped at the requester's, so heavy senders cannot starve light ones (W13).
 *  - Capacity is kept free for *priority* transactions such as cancels, which the code also calls urgent (W8). */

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
  /** The longest backlog that a new transaction should wait behind (W1). */
  readonly waitMsMax: number;
  /** The number of bytes that cost as much as one transaction. */
  readonly workUnitBytes: number;
  /** The assumed minimum throughput of the chain. */
  readonly workPerSecondMin: number;
  readonly rateWindowMs: number;
  /** The time of an empty block is estimated from means over about this many blocks. */
  readonly blocksAveraged: number;
  /** The extra backlog that is admitted while nothing becomes final (W5). */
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
  /** How many transactions have gained priority so far. Left out: the lane always keeps its bound (W8). */
  readonly urgentTotal?: (() => number) | undefined;
  /** The priority transactions per second to keep capacity for. Left out or undefined: the lane may use all of it (FE11). */
  readonly expectedUrgentPerSecond?: (() => number | undefined) | undefined;
  readonly validatorCount: number;
  /** A proposer's share of the total weight. Left out: all have the same (W10). */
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
  /** The source under which the admitted transactions queue for signature checks. Undefined: no per-source limit applies (W12). */
  readonly checkSource?: () => CheckSource | undefined;
}

export interface AdmissionControl {
  /** Begins the admission of one RPC request from this client address. */
  admissionRequest(address?: string): AdmissionRequest;
  /** Call when an admitted transaction has its result. `hash` is set if the pool accepted it, and `refusal` if a check or the pool
   *  refused it (W12). */
  leave(submission: Submission, hash: TransactionHash | undefined, refusal?: Refusal): void;
  /** The pool has accepted these transactions of a batch that entered and left as one. `each` is the submission of one of them. */
  noteWaiting(hashes: HashColumn, each: Submission): void;
  /** Rejects a large request before its body is read, once the backlog is at half its bound. Undefined if the request may be read. */
  refusalFor(address?: string): Refusal | undefined;
  /** Call when a transaction has left the pool. Without `refusal`, it left because it was executed. */
  noteDropped(hash: TransactionHash, refusal?: Refusal): void;
  noteFinal(blocks: readonly FinalWork[]): void;
}

export interface FinalWork {
  readonly header: Pick<BlockHeader, "transactionCount" | "sealedCount" | "bodyBytes" | "proposer">;
  readonly receipts: HashedSequence<{ readonly hash: TransactionHash; readonly code: number }>;
}

/** Below this fraction of the backlog bound a request is admitted whole, so a burst on an idle chain is not throttled. */
const IDLE_PART = 0.1;
/** A client may have this multiple of an equal share, since small differences happen by chance (W3). */
const EQUAL_PARTS_MAX = 2;
/** A transaction that outbids the pending ones is admitted up to this multiple of the bound (W3). */
const OUTBID_BOUND_PART = 1.5;
/** An address's backlog is never capped below bound / (validators × ADDRESS_PARTS) (W13). */
const ADDRESS_PARTS = 8;
/** At a full node, gossip counts for no more than the work of so many final blocks. About three are under way at a time (W9). */
const RECENT_BLOCKS = 4;
/** Drops that a client cannot foresee, and that therefore do not count as invalid work (W12). */
const BLAMELESS_DROPS: ReadonlySet<string> = new Set(["evicted", "sealingKeyReplaced", BELOW_PRICES.code]);
/** The chain counts as stalled after this many message delays, which is longer than any successful view (W5). */
const STANDSTILL_DELTAS = 3;
/** The jitter of retry delays, so that clients rejected together do not retry together (W2). */
const SPREAD_PART = 0.25;
/** The least throughput of sealed transactions that is assumed until one is refused (W6). */
const SEALED_BURST_PER_MS = 0.2;
/** While the chain has priority work, a flooding address gets only this fraction of the bound (W8). */
const RESERVING_BOUND_PART = 0.1;
/** The least and the most of the capacity that is kept free for expected priority work (FE11). */
const PRIORITY_PART = { min: 0.1, max: 0.5 } as const;
/** The work assumed for a request that is refused before its body is read. */
const UNREAD_WORK = 64;
const RETRY_MS_MIN = 10;
const RETRY_MS_MAX = 1_000;

/** Whether a receipt's code says that the transaction failed before it paid its fee, as with a bad nonce or no funds (L4, L14). */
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

/** The source of signature checks for each rank, so that untrusted clients share a limited window of the workers' queue (W11). */
const CHECK_SOURCES = [undefined, "unknown clients", "suspect clients"] as const;

/** How admission control has lately answered one address. */
interface Answers {
  readonly flood: FloodWatch;
  /** Until this time the lane counts as overloaded for this address (W6). */
  overloadEndsMs: number;
}

/** One request, while it is checked. */
interface Requester {
  readonly address: string;
  readonly answers: Answers;
  readonly arrivedAtMs: number;
  /** Whether the address floods while the chain has priority work, so that `waitMsMax` is reduced (W8). */
  readonly isReserving: boolean;
  readonly waitMsMax: number;
  rank: Rank;
  /** The other addresses above their share. They are looked up once, and only during a backlog (W13). */
  heavier: readonly Readonly<AddressLoad>[] | undefined;
}

export function createAdmissionControl(options: AdmissionControlOptions): AdmissionControl {
  const { lane, limits, nowMs } = options;
  const flood = new FloodWatch("lane");
  const hasPriorityWork = createPriorityWatch(options.urgentTotal ?? (() => 0));
  /** The backlog bound for the current request: the configured one (W1), less what is reserved for priority work (W8). */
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
  /** Until this time the lane counts as overloaded for all addresses, because it has refused one that had nothing pending (W6). */
  let overloadEndsMs = Number.NEGATIVE_INFINITY;
  /** Until this time the lane counts as overloaded when its throughput is measured. Any refusal extends it. */
  let refusedUntilMs = Number.NEGATIVE_INFINITY;
  /** The last time that a block became final or the queue was empty. */
  let progressMs = nowMs();

  /** Estimates the backlog in ms: all work / throughput. We see other validators' admissions late, so under load it is at least own work /
   *  (own share × throughput). The own share is our clients' part of the finalized work, and at least 1 / validators (W1). `excess` is our
   *  clients' work above the per-address cap, which is left out (W13). */
  function waitMsAt(now: number, requester?: Requester, excess = 0): number {
    // The bound is split among the validators and gossip, so a faulty third of the validators stays below half of it (W9).
    const peerWorkMax = (waitMsMax * rate.perMs) / (options.validatorCount + 1);
    const pooled = backlogOf(options.waiting(), { limits, clientWork: clients.work, peerWorkMax, finalWork });
    // Adds the admitted work that is not pooled yet, and subtracts the excess. `pooled.own` already lacks deferred work, which may be the
    // same work, so only its part above clients.work − excess is subtracted.
    const added = addresses.enteringFor(requester?.rank ?? RANKS.trusted) - Math.max(0, pooled.own - (clients.work - excess));
    const all = added + pooled.all;
    const own = added + pooled.own;
    const part = Math.max(rate.ownPart, 1 / options.validatorCount);
    // The sealed backlog never exceeds own / part, because a faulty validator can fill that pool with transactions that are never ordered.
    // Until a refusal, a higher throughput is assumed, so that bursts pass (W6).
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
    // The worst rank sees all admitted work. With none of it and an empty pool, the chain is idle and not stalled.
    if (addresses.enteringFor(RANKS.suspect) + options.waiting().count === 0) progressMs = now;
    const waitMs = waitMsAt(now, requester);
    if (waitMs >= waitMsMax / 2) {
      queuedSinceMs ??= now;
      lastQueueMs = now;
    }
    return waitMs;
  }

  /** The backlog in ms, with each other address capped at the requester's pending work (W13). */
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
    // Each of the three calls also ages its own counters, so none may be skipped by a short circuit (W8).
    const isReserving = [hasPriorityWork(now), flood.isFlooding(now), answers.flood.isFlooding(now)].every(Boolean);
    const part = isReserving ? RESERVING_BOUND_PART : 1 - priorityPartOf(options.expectedUrgentPerSecond?.(), rate);
    return { address, answers, arrivedAtMs: now, isReserving, waitMsMax: part * limits.waitMsMax, rank: RANKS.trusted, heavier: undefined };
  }

  const isStalled = (): boolean => nowMs() - progressMs > STANDSTILL_DELTAS * options.deltaMs();

  function retryAfter(ms: number): number {
    return Math.ceil(Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, ms)) * (1 - SPREAD_PART + 2 * SPREAD_PART * options.random()));
  }

  /** Returns undefined while the backlog is within its bound. */
  function closedAt(waitMs: number): Refusal | undefined {
    if (waitMs < waitMsMax) return undefined;
    if (!isStalled()) return busy(waitMs);
    return waitMs < waitMsMax + limits.standstillMs ? undefined : standstill();
  }

  function busy(waitMs: number): Refusal {
    // The backlog shrinks only when a block becomes final (W2).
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

  /** Whether this client would exceed its fair share (W3). */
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
    // An address can cause its own refusal for free, so only that of an idle, trusted address marks the lane as overloaded (W6).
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
      // A leader takes only open transactions that pay, but cannot refuse sealed ones that validators list. A sealed one that paid nothing
      // counts against its address. Their receipts are the first `count` of the block (W12, L14).
      if (lane === "sealed" && clients.clientCount > 0)
        for (const { hash, code } of receipts.slice(0, count)) if (isUnpaidCode(code)) noteDropped(hash, { isUnpaid: true });
      if (clients.clientCount > 0) ownWork += clients.removeAll(hashesOf(receipts));
    }
    finalWork = recentWork.reduce((sum, each) => sum + each, 0);
    // The time is attributed to the last block's proposer, since that block was waited for (W10). A stall is not measured: it says nothing
    // about throughput.
    const proposer = blocks.at(-1)?.header.proposer ?? 0;
    if (queuedSinceMs !== undefined && !isStalled())
      rate.note({ count: blocks.length, work, ownWork, proposer, ms: Math.max(1, now - queuedSinceMs) });
    progressMs = now;
    // Throughput is measured only during a backlog. That begins at half the bound and ends below a quarter, so it does not flap.
    queuedSinceMs = waitMsAt(now) >= waitMsMax / 4 ? now : undefined;
  }

  return {
    admissionRequest(address = "") {
      const requester = requesterAt(address);
      const { arrivedAtMs } = requester;
      // One request of sealed transactions can be seconds of work (W6).
      const mayBeWhole = lane === "open" ? !requester.isReserving : !isOverloaded(requester, arrivedAtMs);
      const isIdle = waitMsNow(requester) < IDLE_PART * waitMsMax && mayBeWhole;
      return {
        enter(submission) {
          const { work } = submission;
          requester.rank = addresses.rankOf(address, { work, nowMs: arrivedAtMs });
          const isWhole = isIdle && requester.rank === RANKS.trusted;
          // An offer below the present congestion prices is refused whatever the backlog.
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
