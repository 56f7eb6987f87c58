/** The funding premium and the deleveraging of revision 0. */

import { mulDivFloor, PPM, sumOf } from "../state/numbers.ts";
import type { Contract, Position } from "../state/records.ts";
import type { Store } from "../state/store.ts";
import { holdersOf } from "../state/valuation.ts";

/** The premium from the mean prices of the best `lots` of each side, whether or not those orders could trade (X32). */
export function impactPremiumPpmOf(
  store: Store,
  { market }: Contract,
  { mark, lots }: { readonly mark: number; readonly lots: bigint },
): number {
  const { markets } = store.context;
  const atMark = lots * BigInt(mark);
  const costOf = (isSell: boolean): bigint => {
    let missing = lots;
    let sum = 0n;
    let price = markets.best(market, isSell);
    for (let level = 0; level < store.limits.impactLevelsMax && price !== 0; level++) {
      const size = BigInt(markets.sizeAt(market, isSell, price));
      if (size >= missing) return sum + missing * BigInt(price);
      sum += size * BigInt(price);
      missing -= size;
      price = markets.worse(market, isSell, price);
    }
    return atMark;
  };
  return Number((BigInt(PPM) * (positive(costOf(false) - atMark) - positive(atMark - costOf(true)))) / atMark);
}

const positive = (amount: bigint): bigint => (amount > 0n ? amount : 0n);

/** All holders of the other side close the same share of their lots (X46). `held` is the fund's position. */
export function cutInProportion(store: Store, contract: Contract, { held }: { readonly held: number }) {
  const holders = store.accountsAt(holdersOf(contract, ({ size }) => size * held < 0));
  const sizes = Float64Array.from(holders, (account) => Math.abs((account.positionIn(contract) as Position).size));
  return { holders, shares: sharesOf(sizes, Math.abs(held)) };
}

/** Divides `total` in proportion to the sizes. The odd lots go to the largest, and of equal ones to the first. */
export function sharesOf(sizes: Float64Array, total: number): Float64Array {
  const sum = sumOf(sizes);
  const shares = sizes.map((size) => mulDivFloor(size, total, sum));
  const odd = total - sumOf(shares);
  if (odd === 0) return shares;
  const least = sizes.toSorted()[sizes.length - odd] as number;
  let forEqual = odd - sizes.filter((size) => size > least).length;
  return shares.map((share, index) => {
    const size = sizes[index] as number;
    return size > least || (size === least && forEqual-- > 0) ? share + 1 : share;
  });
}
