/** X427: under segregated margin, the positions of an account with collateral only shrink. */

import { nameOf } from "../../margin/sim/invariants.ts";
import type { Books } from "./books.ts";

/** For a block before which the venue was segregated already. A change of tick moves lots to a market of the same fund (X274). */
export function findGrowthError({ before, after }: Readonly<Record<"before" | "after", Books>>): string | undefined {
  for (const holder of after.holders.values()) {
    if (holder.positions.length === 0 || after.isPool(holder) || after.holdingsOf(holder).length === 0) continue;
    const earlier = before.holders.get(nameOf(holder));
    const held = earlier !== undefined && before.holdingsOf(earlier).length > 0 ? earlier.positions : [];
    for (const { market, size } of holder.positions) {
      const fund = after.contracts.get(market)?.fund;
      const old = held.find((each) => each.market === market || (fund !== undefined && before.contracts.get(each.market)?.fund === fund));
      if (old === undefined || size * (size - old.size) > 0n)
        return `X427: ${nameOf(holder)} has collateral, and its position in market ${market} has gone from ${old?.size ?? "nothing"} to ${size}`;
    }
  }
  return undefined;
}
