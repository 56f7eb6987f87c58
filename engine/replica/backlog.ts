/** M7: tells the waiting open transactions that the next blocks can take from those that a leader would pass over. It asks the leader's
 *  own rules (builders/promises.ts, offer_flow.ts) at the executed state. It removes nothing, and no vote depends on it.
 *  M8: it says when a sender has more than its share of the deferred ones. */

import type { ParsedTransaction } from "../../types/application.ts";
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
/** M7: while nothing is deferred, the pools are surveyed after this many executions. */
const SURVEY_EXECUTIONS = 4;
/** M7: after this many executions without a deferred transaction, arrivals are left to the next survey. Classifying each would add about
 *  a sixth to the replica's time for a transfer. */
export const ALERT_EXECUTIONS = 256;
/** M8: the deferred transactions may fill one part in this many of the pool before any is refused. */
const DEFERRED_POOL_PARTS = 16;
/** M8: every sender may have this many. */
export const SENDER_DEFERRED_MIN = 4;

/** What is known since the pools were last walked. Later arrivals are added to it, and nothing is taken out. */
interface Survey {
  readonly solvency: Solvency;
  readonly takeGas: ((transaction: ParsedTransaction) => boolean) | undefined;
  readonly deferred: Waiting;
  readonly ownDeferred: Waiting;
  readonly deferredByAuthor: Map<Waiting, Waiting>;
  readonly deferredBySender: Map<string, number>;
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
    return { ...batches.total, deferred: survey?.deferred, ownDeferred: survey?.ownDeferred, peers: isObserver ? undefined : peers };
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

  noteExecuted(): void {
    const survey = this.#survey;
    this.#calmCount++;
    if (survey === undefined || survey.deferred.count > 0 || ++survey.executionCount >= SURVEY_EXECUTIONS) this.#walk();
  }

  /** M8. */
  hasTooManyDeferred(sender: string): boolean {
    if (this.#survey === undefined) return false;
    const { deferred, deferredBySender } = this.#survey;
    const countMax = this.#context().config.pool.countMax / DEFERRED_POOL_PARTS;
    if (deferred.count < countMax) return false;
    return (deferredBySender.get(sender) ?? 0) >= Math.max(SENDER_DEFERRED_MIN, countMax / deferredBySender.size);
  }

  #begin(): Survey {
    const context = this.#context();
    this.#survey = {
      solvency: createSolvency(context, { parentHash: context.blocks.execution.final.blockHash, lane: [] }),
      takeGas: createGasBudget(context.application.query("gasCounter"), NEXT_BLOCKS),
      deferred: { count: 0, bytes: 0 },
      ownDeferred: { count: 0, bytes: 0 },
      deferredByAuthor: new Map(),
      deferredBySender: new Map(),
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
        this.#classify(survey, pooled, typeof pooled !== "number" && context.republisher.has(pooled.hash));
        return false;
      },
    });
  }

  #classify(survey: Survey, pooled: Pooled, isOwn: boolean): void {
    const { rows } = this.#context().batches;
    const isRow = typeof pooled === "number";
    const sender = isRow ? rows.senderOf(pooled) : pooled.sender;
    if (sender === "" || (!isRow && pooled.keygen !== undefined)) return;
    // The survey outlasts the step, so it keeps no view of a ring (SP7).
    if (!survey.solvency.isDeferred(sender) && this.#isTaken(survey, isRow ? rows.copyOf(pooled) : pooled)) return;
    const bytes = isRow ? rows.lengthOf(pooled) : pooled.bytes.length;
    survey.deferredBySender.set(sender, (survey.deferredBySender.get(sender) ?? 0) + 1);
    this.#calmCount = 0;
    add(survey.deferred, bytes);
    if (isOwn) add(survey.ownDeferred, bytes);
    if (!isRow) return;
    const { author } = rows.batchOf(pooled);
    survey.deferredByAuthor.set(author, add(survey.deferredByAuthor.get(author) ?? { count: 0, bytes: 0 }, bytes));
  }

  #isTaken(survey: Survey, transaction: ParsedTransaction): boolean {
    const { sender, changesCandidates } = transaction;
    if (changesCandidates && ++survey.memberCount > NEXT_BLOCKS * MEMBER_BLOCK_TRANSACTIONS_MAX) return false;
    if (this.#context().sealing?.pool.hasSender(sender) === true) survey.solvency.noteSealed(sender);
    return survey.solvency.check(transaction) === "pays" && survey.takeGas?.(transaction) !== false;
  }
}

function add(waiting: Waiting, bytes: number): Waiting {
  waiting.count++;
  waiting.bytes += bytes;
  return waiting;
}

/** Some of the deferred ones may have been evicted since they were counted. */
function without(all: Waiting, deferred: Waiting = { count: 0, bytes: 0 }): Waiting {
  return { count: Math.max(0, all.count - deferred.count), bytes: Math.max(0, all.bytes - deferred.bytes) };
}
