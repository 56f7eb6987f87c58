/** HO6 The price of an auction from the opened lots of its levels, and HO7 the lots of each level that fill. */

export interface Clearing {
  /** 0 if nothing trades. */
  readonly price: number;
  readonly volume: number;
  /** By level, like the sums. */
  readonly filled: readonly number[];
}

/** `sums` are the lots to buy at each price, then those to sell. `prices` ascend, and `mid` is the reference of X71. */
export function clear(sums: readonly number[], { prices, mid }: { readonly prices: readonly number[]; readonly mid: number }): Clearing {
  const [buys, sells] = [sums.slice(0, prices.length), sums.slice(prices.length)];
  const candidates = prices.map((price, index) => {
    const [demand, supply] = [sumOf(buys.slice(index)), sumOf(sells.slice(0, index + 1))];
    return { price, volume: Math.min(demand, supply), surplus: Math.abs(demand - supply), distance: Math.abs(price - mid) };
  });
  const { price, volume } = candidates.reduce((best, each) =>
    (best.volume - each.volume || each.surplus - best.surplus || each.distance - best.distance) < 0 ? each : best,
  );
  const filled = [...fillInOrder(buys.toReversed(), volume).reverse(), ...fillInOrder(sells, volume)];
  return { price: volume === 0 ? 0 : price, volume, filled };
}

const sumOf = (lots: readonly number[]): number => lots.reduce((sum, each) => sum + each, 0);

function fillInOrder(levels: readonly number[], volume: number): number[] {
  let left = volume;
  return levels.map((lots) => {
    const filled = Math.min(lots, left);
    left -= filled;
    return filled;
  });
}
