/** An attestation is a validator's statement that it has verified the signatures of a batch. This file keeps those of one epoch, and says
 *  which validators (the checkers) must verify an author's batches. Pure.
 *  A batch is attested once distinct validators with more than a third of the weight have attested it, since one of them is honest (SP11).
 *  After an author's checkers were late, nobody waits for them during the next 64 views (SP12). */

import { type BoundedMap, createBoundedMap } from "../../types/collections/bounded_map.ts";
import { type BatchId, type Epoch, ValidatorIndex, type View } from "../../types/ids.ts";
import { totalWeightOf, type ValidatorSet } from "../../types/votes/validator_set.ts";

/** The most attestations that are kept of one validator. Beyond that, its oldest are forgotten (SP11). */
export const ATTESTATIONS_MAX = 4_096;
export const LATE_VIEWS = 64;

/** A batch, and the validator that sent it to us. */
export interface AuthoredBatch {
  readonly id: BatchId;
  readonly author: ValidatorIndex;
}

export class Attestations {
  readonly epoch: Epoch;
  readonly #weights: readonly number[];
  readonly #totalWeight: number;
  readonly #attested = new Map<ValidatorIndex, BoundedMap<BatchId, true>>();
  /** Validators that have attested something since they were last late. One that is down or does not share checks is never among them. */
  readonly #active = new Set<ValidatorIndex>();
  /** The view in which an author's checkers were last late. It is kept by author, who can make them late by sending them nothing. */
  readonly #lateInView = new Map<ValidatorIndex, View>();

  constructor(set: ValidatorSet) {
    this.epoch = set.epoch;
    this.#weights = set.validators.map(({ weight }) => weight);
    this.#totalWeight = totalWeightOf(set);
  }

  /** The validators that follow the author in index order, until they and the author have more than a third of the weight. */
  checkersAfter(author: ValidatorIndex): readonly ValidatorIndex[] {
    const checkers: ValidatorIndex[] = [];
    for (let weight = this.#weightOf(author); !this.#isEnough(weight);) {
      const next = ValidatorIndex.of((author + checkers.length + 1) % this.#weights.length);
      checkers.push(next);
      weight += this.#weightOf(next);
    }
    return checkers;
  }

  add(validator: ValidatorIndex, id: BatchId): void {
    const own = this.#attested.get(validator) ?? createBoundedMap<BatchId, true>(ATTESTATIONS_MAX);
    this.#attested.set(validator, own.set(id, true));
    this.#active.add(validator);
  }

  /** The author attests a batch by sending it. */
  attestersOf({ id, author }: AuthoredBatch): readonly ValidatorIndex[] {
    const attesters = [author];
    for (const [validator, ids] of this.#attested) if (validator !== author && ids.has(id)) attesters.push(validator);
    return attesters;
  }

  isAttested(batch: AuthoredBatch): boolean {
    return this.#isEnough(this.attestersOf(batch).reduce((sum, validator) => sum + this.#weightOf(validator), 0));
  }

  /** Can the attestations of this author's batches be expected in time? */
  isExpected(author: ValidatorIndex, view: View): boolean {
    const lateInView = this.#lateInView.get(author);
    if (lateInView !== undefined && view - lateInView <= LATE_VIEWS) return false;
    return this.checkersAfter(author).every((checker) => this.#active.has(checker));
  }

  noteLate({ id, author }: AuthoredBatch, view: View): void {
    this.#lateInView.set(author, view);
    for (const checker of this.checkersAfter(author)) if (this.#attested.get(checker)?.has(id) !== true) this.#active.delete(checker);
  }

  #weightOf(validator: ValidatorIndex): number {
    return this.#weights[validator] as number;
  }

  #isEnough(weight: number): boolean {
    return 3 * weight > this.#totalWeight;
  }
}
