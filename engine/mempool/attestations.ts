/** The attestations of one epoch: who checks whose batches, who has attested what, and whose attestations are worth waiting for. Pure.
 *  SP11 A batch is attested once validators with more than a third of the weight have attested it, each counted once.
 *  SP12 Checkers that were late are not waited for during the next 64 views. */

import { type BoundedMap, createBoundedMap } from "../../types/collections/bounded_map.ts";
import { type BatchId, type Epoch, ValidatorIndex, type View } from "../../types/ids.ts";
import { totalWeightOf, type ValidatorSet } from "../../types/votes/validator_set.ts";

/** SP11: of each validator. Beyond that its oldest are forgotten. */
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
  /** By author, since an author can make its checkers late by sending them nothing. */
  readonly #lateInView = new Map<ValidatorIndex, View>();

  constructor(set: ValidatorSet) {
    this.epoch = set.epoch;
    this.#weights = set.validators.map(({ weight }) => weight);
    this.#totalWeight = totalWeightOf(set);
  }

  /** The validators after the author, as many as give it more than a third of the weight. */
  checkersAfter(author: ValidatorIndex): readonly ValidatorIndex[] {
    const checkers: ValidatorIndex[] = [];
    for (let weight = this.#weightOf(author); !this.#isEnough(weight); ) {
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
