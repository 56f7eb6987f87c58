/** Limits the validators that a drawn scenario loses permanently, to a Byzantine strategy or to corruption. Together they stay strictly
 *  below a third of the weight, so that an honest quorum survives (SC1, SIM7). */

export interface LossBudget {
  /** Adds a validator if the budget allows. Returns true if it is included, now or from before. */
  take(validator: number): boolean;
  readonly taken: ReadonlySet<number>;
}

export function createLossBudget(weights: readonly number[]): LossBudget {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const taken = new Set<number>();
  let weightTaken = 0;
  return {
    taken,
    take(validator) {
      if (taken.has(validator)) return true;
      const weight = weights[validator] ?? total;
      if (3 * (weightTaken + weight) >= total) return false;
      weightTaken += weight;
      taken.add(validator);
      return true;
    },
  };
}

/** SC7: any `count` validators. */
export function createCountedBudget(count: number): LossBudget {
  const taken = new Set<number>();
  return {
    taken,
    take(validator) {
      if (taken.size < count) taken.add(validator);
      return taken.has(validator);
    },
  };
}
