/** A price that goes up and down at random, never far from where it began. */

const STEP = 0.0005;
/** Part of the way back that each step takes. */
const PULL = 0.01;

export function createRandomWalk(first: number): () => number {
  let price = first;
  return () => {
    price += price * STEP * (2 * Math.random() - 1) * 2 + (first - price) * PULL;
    return Math.max(1, Math.round(price));
  };
}
