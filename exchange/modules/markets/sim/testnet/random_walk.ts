/** A mean-reverting random walk for prices. */

const STEP = 0.0005;
/** The fraction of the distance to the start that each step takes back. */
const PULL = 0.01;

export function createRandomWalk(first: number): () => number {
  let price = first;
  return () => {
    price += price * STEP * (2 * Math.random() - 1) * 2 + (first - price) * PULL;
    return Math.max(1, Math.round(price));
  };
}
