/** The lots of a bankrupt account that pass to the funds, and the equity that goes with them (X400, X401). */

import { abs, descending, divideUp, equityOf, max, min, notionalOf, positionValueOf, sum } from "./amounts.ts";
import type { Account, Model, Position, PricesOf } from "./store.ts";

/** `closed` has the signs of the positions. */
interface CloseOut {
  readonly closed: ReadonlyMap<Position, bigint>;
  readonly paid: bigint;
}

export function closeOutOf(model: Model, account: Account, next: PricesOf): CloseOut {
  const held = account.positions.filter(({ size }) => size !== 0n);
  const lossOf = (positions: readonly Position[]): bigint =>
    sum(positions, (position) => positionValueOf(position) - positionValueOf(position, next(position.contract)));
  const perpetualOf = ({ contract }: Position) => contract.series?.perpetual ?? contract;
  const underlyings = [...new Set(held.map(perpetualOf))]
    .map((perpetual) => held.filter((position) => perpetualOf(position) === perpetual))
    .sort((left, right) => descending(lossOf(left), lossOf(right)));
  const firstOf = (count: number): Position[] => underlyings.slice(0, count).flat();
  const count = 1 + underlyings.findIndex((_, index) => lossOf(firstOf(index + 1)) >= lossOf(held));
  const whole = firstOf(count - 1);
  const last = underlyings[count - 1] as Position[];
  const loss = lossOf(last);
  const least = (loss * 100n * BigInt(last.length) * account.pool.unit) / notionalOf(last);
  const wanted = max(lossOf(held) - lossOf(whole), least);
  const closeOutAt = (share: bigint, { isUp }: { readonly isUp: boolean }): CloseOut => {
    const closed = new Map(whole.map((position) => [position, position.size]));
    for (const position of last) {
      const product = abs(position.size) * min(share, loss);
      const lots = lossOf([position]) > 0n === isUp ? divideUp(product, loss) : product / loss;
      if (lots > 0n) closed.set(position, position.size > 0n ? lots : -lots);
    }
    const kept = held.map((each) => {
      const lots = closed.get(each);
      return lots === undefined ? each : { ...each, size: each.size - lots, fundingSum: each.contract.fundingSum };
    });
    return { closed, paid: equityOf(account) - max(0n, lossOf(kept)) };
  };
  if (wanted < loss) model.reach("X401 a share passes");
  const down = closeOutAt(wanted, { isUp: false });
  return down.paid >= 0n ? down : closeOutAt(wanted + 3n * BigInt(last.length), { isUp: true });
}
