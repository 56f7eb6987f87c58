/** Shared signature checks: decides for each batch of another validator whether we verify its signatures, or rely on other validators'
 *  attestations that they have. A batch waits here, outside the replica, until then. Pure: clock, timers and random numbers are the
 *  driver's.
 *  A batch is accepted if we have verified it, or if more than a third of the weight has attested it to us in this epoch (SP11).
 *  We verify it ourselves if we are one of its checkers, if it is sampled, if the attestations are late, or if a proposal waits for it.
 *  After a forgery we verify every batch (SP12).
 *
 *  A batch's *author* is the validator that sent it. Its *checkers* are the next validators in index order, until they and the author have
 *  more than a third of the weight, so that one of them is honest. */

import { columnOf, type HashColumn } from "../../types/collections/hash_column.ts";
import type { BatchId, Epoch, TransactionHash, ValidatorIndex, View } from "../../types/ids.ts";
import type { Sender } from "../../types/sender.ts";
import type { Attestation } from "../../types/transactions/attestation.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import { Attestations, type AuthoredBatch } from "./attestations.ts";

export type BatchResult = "valid" | "forged" | "busy";

/** A well-formed batch that the replica does not know yet. It ends with one call of `accept` or `drop`. */
export interface UncheckedBatch {
  readonly id: BatchId;
  readonly author: Sender;
  readonly hashes: HashColumn;
  readonly signatureCount: number;
  /** Verifies the signatures as one job, also after `accept`. A forgery lowers the author's score. "busy": the queue of checks is full. */
  check(done: (verdict: BatchResult) => void): void;
  /** `attestedIn` is given if we have not checked it. */
  accept(attestedIn?: Epoch): void;
  /** Dropping is safe: a transaction that a block names is fetched by its hash. */
  drop(): void;
}

/** The replica's current epoch, view and validator set. */
export interface CheckingContext {
  readonly set: ValidatorSet;
  readonly self: ValidatorIndex | undefined;
  readonly view: View;
  readonly deltaMs: number;
  /** Undefined unless the sender is a validator of `set` on its own link. */
  readonly indexOf: (sender: Sender) => ValidatorIndex | undefined;
}

export interface Forgery {
  readonly epoch: Epoch;
  readonly batchId: BatchId;
  /** The author, and then those whose attestations had arrived. */
  readonly attesters: readonly ValidatorIndex[];
}

export interface SharedChecksOptions {
  readonly context: () => CheckingContext;
  /** False if an earlier run has found a forgery. */
  readonly isTrusting: boolean;
  readonly samplesPerSecond: number;
  readonly nowMs: () => number;
  /** Uniform in [0, 1), and unpredictable for other validators. */
  readonly random: () => number;
  readonly after: (ms: number, act: () => void) => void;
  /** Sends the attestation to all validators. */
  readonly attest: (attestation: Attestation) => void;
  /** Called once, when trust ends. */
  readonly onForgery: (forgery: Forgery) => void;
}

/** checker: it is our turn. late: attestations are overdue, or not expected. untrusted: attestations do not count for this batch. */
export type CheckReason = "checker" | "sample" | "late" | "proposal" | "untrusted";

export const SAMPLES_PER_SECOND = 500;
/** The most batches of one author that may wait here. Further ones are dropped. */
export const HELD_BATCHES_MAX = 1_024;
const CHECK_MS_MAX = 1_000;
/** After each check: checkMs = max(its duration, CHECK_MS_DECAY × checkMs), up to CHECK_MS_MAX. */
const CHECK_MS_DECAY = 0.9;

interface Held extends AuthoredBatch {
  readonly batch: UncheckedBatch;
  /** The attestations of the epoch in which the batch arrived. */
  readonly attestations: Attestations;
  /** Once true it stays true. An attester's later attestations may displace this one, and nothing else would release the batch. */
  wasAttested: boolean;
  /** Why we check it; undefined if we do not. */
  reason: CheckReason | undefined;
  verdict: BatchResult | undefined;
  isReleased: boolean;
}

export class SharedChecks {
  /** Signatures in other validators' batches: those that we checked, and those that we took on attestations alone. */
  readonly checked: Record<CheckReason, number> = { checker: 0, sample: 0, late: 0, proposal: 0, untrusted: 0 };
  attested = 0;
  /** Attestations that arrived and counted. */
  attestationCount = 0;
  readonly #options: SharedChecksOptions;
  /** The waiting batches of each author, which are released in arrival order (M4). */
  readonly #queues = new Map<ValidatorIndex, Held[]>();
  #attestations: Attestations;
  #isTrusting: boolean;
  /** About how many signatures could have been sampled in the last second. */
  #sampling = { count: 0, atMs: 0 };
  #checkMs = 0;

  constructor(options: SharedChecksOptions) {
    this.#options = options;
    this.#isTrusting = options.isTrusting;
    this.#attestations = new Attestations(options.context().set);
  }

  get isTrusting(): boolean {
    return this.#isTrusting;
  }

  take(batch: UncheckedBatch): void {
    if (batch.signatureCount === 0) return batch.accept();
    const { self, indexOf, view, deltaMs } = this.#followEpoch();
    const author = indexOf(batch.author);
    if (author === undefined || self === undefined) {
      this.checked.untrusted += batch.signatureCount;
      return batch.check((verdict) => (verdict === "valid" ? batch.accept() : batch.drop()));
    }
    const queue = this.#queues.get(author) ?? [];
    if (queue.length >= HELD_BATCHES_MAX) return batch.drop();
    const attestations = this.#attestations;
    const { id } = batch;
    const held: Held = { id, author, batch, attestations, wasAttested: false, reason: undefined, verdict: undefined, isReleased: false };
    queue.push(held);
    this.#queues.set(author, queue);
    if (attestations.checkersAfter(author).includes(self)) this.#check(held, "checker");
    else if (!this.#isTrusting) this.#check(held, "untrusted");
    else if (this.#isSampled(batch.signatureCount)) this.#check(held, "sample");
    else if (this.#isAttested(held)) this.#release(author);
    else if (!attestations.isExpected(author, view)) this.#check(held, "late");
    // An attestation is due after the time that a check takes, for which our own checks are the measure.
    else this.#awaitAttestations(held, this.#checkMs + deltaMs / 4);
  }

  onAttestation(from: Sender, { epoch, batchId }: Attestation): void {
    const validator = this.#followEpoch().indexOf(from);
    if (validator === undefined || epoch !== this.#attestations.epoch) return;
    this.#attestations.add(validator, batchId);
    this.attestationCount++;
    for (const [author, [first]] of this.#queues) if (first?.id === batchId) this.#release(author);
  }

  /** A proposal waits for these transactions. Their batches are checked, and so are the author's earlier ones, which leave first. */
  onWanted(hashes: readonly TransactionHash[]): void {
    this.#followEpoch();
    const wanted = columnOf(hashes);
    for (const queue of this.#queues.values()) {
      const count = queue.findLastIndex(({ batch }) => hasAny(wanted, batch.hashes)) + 1;
      for (const held of queue.slice(0, count)) if (!this.#isAttested(held)) this.#check(held, "proposal");
    }
  }

  /** Attestations end with their epoch (SP11). */
  #followEpoch(): CheckingContext {
    const context = this.#options.context();
    if (context.set.epoch === this.#attestations.epoch) return context;
    this.#attestations = new Attestations(context.set);
    this.#checkAllHeld();
    return context;
  }

  #isAttested(held: Held): boolean {
    held.wasAttested ||= held.attestations.isAttested(held);
    return this.#isTrusting && held.attestations === this.#attestations && held.wasAttested;
  }

  /** Whole batches are sampled, each with the same chance, so an author cannot use up the samples before it sends a forgery. */
  #isSampled(signatureCount: number): boolean {
    const { nowMs, random, samplesPerSecond } = this.#options;
    const atMs = nowMs();
    const count = this.#sampling.count * Math.max(0, 1 - (atMs - this.#sampling.atMs) / 1_000) + signatureCount;
    this.#sampling = { count, atMs };
    return random() * count < samplesPerSecond;
  }

  /** The checkers count as late only after twice the wait. Otherwise one slow moment would add to everybody's load for 64 views. */
  #awaitAttestations(held: Held, waitMs: number): void {
    const { after } = this.#options;
    after(waitMs, () => {
      this.#followEpoch();
      if (this.#isAttested(held)) return;
      this.#check(held, "late");
      after(waitMs, () => {
        if (!held.attestations.isAttested(held)) held.attestations.noteLate(held, this.#options.context().view);
      });
    });
  }

  #checkAllHeld(): void {
    for (const held of [...this.#queues.values()].flat()) this.#check(held, "untrusted");
  }

  #check(held: Held, reason: CheckReason): void {
    if (held.reason !== undefined || held.isReleased) return;
    const { nowMs, attest } = this.#options;
    const startMs = nowMs();
    held.reason = reason;
    this.checked[reason] += held.batch.signatureCount;
    held.batch.check((verdict) => {
      held.verdict = verdict;
      this.#checkMs = Math.min(CHECK_MS_MAX, Math.max(nowMs() - startMs, CHECK_MS_DECAY * this.#checkMs));
      if (verdict === "forged") this.#distrust(held);
      this.#followEpoch();
      if (verdict === "valid" && reason === "checker") attest({ epoch: this.#attestations.epoch, batchId: held.id });
      this.#release(held.author);
    });
  }

  #distrust(held: Held): void {
    if (!this.#isTrusting) return;
    this.#isTrusting = false;
    this.#options.onForgery({ epoch: held.attestations.epoch, batchId: held.id, attesters: held.attestations.attestersOf(held) });
    this.#checkAllHeld();
  }

  /** Ends the author's batches from the oldest on, as far as they are decided. */
  #release(author: ValidatorIndex): void {
    const queue = this.#queues.get(author) ?? [];
    for (let [held] = queue; held !== undefined; [held] = queue) {
      const { batch, reason, verdict } = held;
      // Attestations may overtake a check that began only because they were missing.
      const isTrusted = reason !== "checker" && reason !== "sample" && this.#isAttested(held);
      if (verdict === undefined && !isTrusted) return;
      queue.shift();
      held.isReleased = true;
      if (reason === undefined) this.attested += batch.signatureCount;
      if (verdict === "valid") batch.accept();
      else if (isTrusted) batch.accept(held.attestations.epoch);
      else batch.drop();
    }
  }
}

function hasAny(wanted: HashColumn, hashes: HashColumn): boolean {
  for (let position = 0; position < hashes.length; position++) if (wanted.hasAt(hashes, position)) return true;
  return false;
}
