/** M7: tells the waiting open transactions that the next blocks can take from those that a leader would pass over. It asks the leader's
 *  own rules (builders/promises.ts, offer_flow.ts) at the executed state. It removes nothing, and no vote depends on it.
 *  M8: it says when a sender has more than its share of the deferred ones. */

import { Height } from "../../types/ids.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../types/members/members.ts";
import type { Waiting } from "../mempool/batch_rows.ts";
import { type Pooled, selectOpen } from "../mempool/selection.ts";
import type { BacklogTracker, OpenWaiting } from "../mempool/waiting.ts";
import { createSolvency, type Solvency } from "./builders/promises.ts";
import type { Context } from "./context.ts";
import { createGasBudget } from "./offer_flow.ts";

/** M7: what a block limits by gas or by kind is backlog up to the limits of so many blocks. */
export const NEXT_BLOCKS = 8;
/** M7: the pools are surveyed after this many executions. */
const SURVEY_EXECUTIONS = 4;
/** M7: after this many executions without a deferred transaction, arrivals are left to the next survey. Classifying each would add about
 *  a sixth to the replica's time for a transfer. */
export const ALERT_EXECUTIONS = 256;
/** M8: the deferred transactions may fill one part in this many of the pool before any is refused. */
const DEFERRED_POOL_PARTS = 16;
/** M8: every sender may have this many. */
const SENDER_DEFERRED_MIN = 4;

/** A deferred transaction. It may have left the pools since. */
interface Deferred {
  pooled: Pooled;
  readonly bytes: number;
  readonly isOwn: boolean;
  /** Undefined in the open pool. */
  readonly author: Waiting | undefined;
}

/** What is known since the pools were last walked. Later arrivals are added to it. Only senders with deferred transactions are kept up to
 *  date after an execution. */
interface Survey {
  readonly solvency: Solvency;
  readonly takeGas: ((pooled: Pooled) => boolean) | undefined;
  readonly deferred: Waiting;
  readonly ownDeferred: Waiting;
  readonly deferredByAuthor: Map<Waiting, Waiting>;
  readonly deferredBySender: Map<string, Deferred[]>;
  /** What is not deferred. It is sorted by sender only once something is, so a calm chain does not pay for that. */
  readonly unsorted: Pooled[];
  readonly readyBySender: Map<string, Pooled[]>;
  /** It replaces `solvency` for a sender that was classified again. */
  readonly solvencyBySender: Map<string, Solvency>;
  memberCount: number;
  arrivalCount: number;
  executionCount: number;
}

export class Backlog implements BacklogTracker {
  readonly #context: () => Context;
  #survey: Survey | undefined;
  /** Executions since a transaction was last deferred. */
  #calmCount = 0;

  constructor(context: () => Context) {
    this.#context = context;
  }

  get waiting(): OpenWaiting {
    const { batches, isObserver } = this.#context();
    const survey = this.#survey;
    const peers = batches.waitingByPeer.map((author) => without(author, survey?.deferredByAuthor.get(author)));
    return { ...batches.total, deferred: survey?.deferred, ownDeferred: survey?.ownDeferred, peers, isFullNode: isObserver };
  }

  get isAlert(): boolean {
    return this.#calmCount < ALERT_EXECUTIONS;
  }

  noteArrival(pooled: Pooled, { isOwn }: { readonly isOwn: boolean }): void {
    if (!this.isAlert) return;
    const survey = this.#survey ?? this.#begin();
    this.#classify(survey, pooled, isOwn);
    // Without executions, evictions and arrivals would grow the survey for ever.
    if (++survey.arrivalCount > this.#context().config.pool.countMax) this.#walk();
  }

  noteMoved(objects: ReadonlyMap<Pooled, Pooled>): void {
    if (this.#survey === undefined) return;
    const { unsorted, readyBySender, deferredBySender } = this.#survey;
    for (const ready of [unsorted, ...readyBySender.values()])
      for (const [index, pooled] of ready.entries()) ready[index] = objects.get(pooled) ?? pooled;
    for (const queue of deferredBySender.values()) for (const entry of queue) entry.pooled = objects.get(entry.pooled) ?? entry.pooled;
  }

  noteExecuted(): void {
    const survey = this.#survey;
    this.#calmCount++;
    if (survey === undefined || ++survey.executionCount >= SURVEY_EXECUTIONS) this.#walk();
    else if (survey.deferred.count > 0) this.#update(survey);
  }

  /** Whether the sender has used up its share of the deferred transactions (M8). */
  hasTooManyDeferred(sender: string): boolean {
    if (this.#survey === undefined) return false;
    const { deferred, deferredBySender } = this.#survey;
    const countMax = this.#context().config.pool.countMax / DEFERRED_POOL_PARTS;
    if (deferred.count < countMax) return false;
    return (deferredBySender.get(sender)?.length ?? 0) >= Math.max(SENDER_DEFERRED_MIN, countMax / deferredBySender.size);
  }

  #begin(): Survey {
    const context = this.#context();
    this.#survey = {
      solvency: solvencyAtExecuted(context),
      takeGas: createGasBudget(context.application.query("gasCounter"), NEXT_BLOCKS, undefined, context.batches.rows),
      deferred: { count: 0, bytes: 0 },
      ownDeferred: { count: 0, bytes: 0 },
      deferredByAuthor: new Map(),
      deferredBySender: new Map(),
      unsorted: [],
      readyBySender: new Map(),
      solvencyBySender: new Map(),
      memberCount: 0,
      arrivalCount: 0,
      executionCount: 0,
    };
    return this.#survey;
  }

  /** Visits all that waits in the order in which a leader would. */
  #walk(): void {
    const context = this.#context();
    const survey = this.#begin();
    if (context.pool.count === 0 && !context.batches.rows.hasSenders) return;
    selectOpen(context, {
      countMax: Number.POSITIVE_INFINITY,
      bytesMax: Number.POSITIVE_INFINITY,
      height: Height.ZERO,
      isCarried: () => false,
      isWorthy: (pooled) => {
        this.#classify(
          survey,
          pooled,
          typeof pooled === "number" ? context.batches.rows.isOwn(pooled) : context.republisher.has(pooled.hash),
        );
        return false;
      },
    });
  }

  #classify(survey: Survey, pooled: Pooled, isOwn: boolean): void {
    const { rows } = this.#context().batches;
    const isRow = typeof pooled === "number";
    const sender = isRow ? rows.senderOf(pooled) : pooled.sender;
    if (sender === "" || (!isRow && pooled.keygen !== undefined)) return;
    const solvency = (survey.solvencyBySender.size > 0 ? survey.solvencyBySender.get(sender) : undefined) ?? survey.solvency;
    if (!solvency.isDeferred(sender) && this.#take(survey, solvency, pooled)) return;
    const bytes = isRow ? rows.lengthOf(pooled) : pooled.bytes.length;
    const entry = { pooled, bytes, isOwn, author: isRow ? rows.batchOf(pooled).author : undefined };
    const queue = survey.deferredBySender.get(sender);
    if (queue === undefined) survey.deferredBySender.set(sender, [entry]);
    else queue.push(entry);
    this.#calmCount = 0;
    count(survey, entry, 1);
  }

  /** Counts the transaction as ready if the next blocks can take it. */
  #take(survey: Survey, solvency: Solvency, pooled: Pooled): boolean {
    const { batches, sealing } = this.#context();
    const sender = typeof pooled === "number" ? batches.rows.senderOf(pooled) : pooled.sender;
    const changesCandidates = typeof pooled !== "number" && pooled.changesCandidates;
    if (changesCandidates && ++survey.memberCount > NEXT_BLOCKS * MEMBER_BLOCK_TRANSACTIONS_MAX) return false;
    if (sealing?.pool.hasSender(sender) === true) solvency.noteSealed(sender);
    if (solvency.check(pooled) !== "pays" || survey.takeGas?.(pooled) === false) return false;
    survey.unsorted.push(pooled);
    return true;
  }

  /** Classifies again the senders with deferred transactions that have lost a transaction, each up to its first that stays deferred. */
  #update(survey: Survey): void {
    const context = this.#context();
    const { readyBySender } = survey;
    for (const transaction of survey.unsorted.splice(0)) {
      const sender = typeof transaction === "number" ? context.batches.rows.senderOf(transaction) : transaction.sender;
      const ready = readyBySender.get(sender);
      if (ready === undefined) readyBySender.set(sender, [transaction]);
      else ready.push(transaction);
    }
    const solvency = solvencyAtExecuted(context);
    for (const [sender, queue] of survey.deferredBySender) {
      const before = readyBySender.get(sender) ?? [];
      const waitingCount = context.pool.countOf(sender) + (context.batches.rows.noncesOf(sender)?.size ?? 0);
      if (waitingCount === before.length + queue.length) continue;
      const ready = before.filter((transaction) => this.#isWaiting(transaction, sender));
      readyBySender.set(sender, ready);
      survey.solvencyBySender.set(sender, solvency);
      for (const transaction of ready) solvency.check(transaction);
      const left: Deferred[] = [];
      for (const entry of queue) {
        const stays = this.#isWaiting(entry.pooled, sender) && (left.length > 0 || !this.#take(survey, solvency, entry.pooled));
        if (stays) left.push(entry);
        else count(survey, entry, -1);
      }
      if (left.length === 0) survey.deferredBySender.delete(sender);
      else survey.deferredBySender.set(sender, left);
    }
    if (survey.deferred.count > 0) this.#calmCount = 0;
  }

  /** A row may belong to another transaction by now. If that has the same sender, it is miscounted until the next walk. */
  #isWaiting(pooled: Pooled, sender: string): boolean {
    const { pool, batches } = this.#context();
    if (typeof pooled === "number") return batches.rows.isWaiting(pooled) && batches.rows.senderOf(pooled) === sender;
    return pool.has(pooled.hash) || batches.has(pooled.hash);
  }
}

const solvencyAtExecuted = (context: Context): Solvency =>
  createSolvency(context, { parentHash: context.blocks.execution.final.blockHash, lane: [] });

function count(survey: Survey, { bytes, isOwn, author }: Deferred, sign: 1 | -1): void {
  const add = (waiting: Waiting): Waiting => {
    waiting.count += sign;
    waiting.bytes += sign * bytes;
    return waiting;
  };
  add(survey.deferred);
  if (isOwn) add(survey.ownDeferred);
  if (author !== undefined) survey.deferredByAuthor.set(author, add(survey.deferredByAuthor.get(author) ?? { count: 0, bytes: 0 }));
}

/** Some of the deferred ones may have been evicted since they were counted. */
function without(all: Waiting, deferred: Waiting = { count: 0, bytes: 0 }): Waiting {
  return { count: Math.max(0, all.count - deferred.count), bytes: Math.max(0, all.bytes - deferred.bytes) };
}
