/** A token bucket for each of several peers, all refilled from one rate. The refill goes in equal parts to the peers that have spent
 *  something, so one peer alone gets all of it, and any number together get no more (max-min fairness). Time is an argument. */

/** Refills by time are at least this far apart, since each visits every peer. */
const REFILL_MS_MIN = 5;

export class FairBudget<Key> {
  readonly #rate: { readonly perSecond: number; readonly isShared: boolean };
  /** What each peer has spent and not got back. */
  readonly #spent = new Map<Key, number>();
  #refilledAtMs = Number.NEGATIVE_INFINITY;

  /** Unless `isShared`, each peer gets the whole refill. */
  constructor(rate: { readonly perSecond: number; readonly isShared: boolean }) {
    this.#rate = rate;
  }

  spentBy(key: Key, nowMs: number): number {
    const elapsedMs = nowMs - this.#refilledAtMs;
    if (elapsedMs >= REFILL_MS_MIN) {
      this.#refilledAtMs = nowMs;
      this.refill((elapsedMs * this.#rate.perSecond) / 1_000);
    }
    return this.#spent.get(key) ?? 0;
  }

  spend(key: Key, cost: number, nowMs: number): void {
    this.#spent.set(key, this.spentBy(key, nowMs) + cost);
  }

  /** What one peer does not need of its part goes to the others. What nobody needs is lost. */
  refill(amount: number): void {
    if (this.#spent.size === 0) return;
    let left = amount;
    const ascending = [...this.#spent].sort(([, one], [, other]) => one - other);
    for (const [index, [key, spent]] of ascending.entries()) {
      const part = this.#rate.isShared ? left / (ascending.length - index) : amount;
      left -= Math.min(spent, part);
      if (spent > part) this.#spent.set(key, spent - part);
      else this.#spent.delete(key);
    }
  }
}
