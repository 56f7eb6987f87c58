/** X285: while a mark stands still, what a position would lose at the price that waits backs no new position. */

import { type Account, type Contract, STATUS } from "./records.ts";
import type { Store } from "./store.ts";

/** Whether a far jump of the contract's index waits (X281). */
export const isFarJumpWaiting = ({ context: { oracles } }: Store, { perpetual: { status, listing } }: Contract): boolean =>
  status !== STATUS.live && oracles.latestPrice(listing.feed) !== oracles.price(listing.feed);

/** Gains do not count, since either price may be the wrong one. An option moves by at most as much as its underlying. */
export function doubtfulLossOf({ context: { changes, oracles } }: Store, { positions, isCovered }: Account): number {
  if (!changes.farJumpsWait || isCovered) return 0;
  let loss = 0;
  for (const { contract, size } of positions) {
    const { status, listing, price } = contract.perpetual;
    if (size === 0 || status === STATUS.live || status === STATUS.settling) continue;
    const mark = Math.floor((oracles.latestPrice(listing.feed) + Math.floor(listing.tick / 2)) / listing.tick);
    const change = size * (mark - price.mark) * listing.tickValue;
    if (!contract.isOption) loss += Math.max(0, -change);
    else loss += size < 0 ? Math.abs(change) : Math.min(Math.abs(change), size * contract.price.lotValue);
  }
  return loss;
}
