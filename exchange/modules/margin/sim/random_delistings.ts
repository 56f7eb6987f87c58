/** Random changes of tick (X274), settlements at a named price (X275) and withdrawals of funds (X335). Its feeds have two decimals. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { margin } from "../api.ts";
import { type Sending, VENUE } from "./chain.ts";
import type { Store } from "./model/store.ts";

export function randomDelisting(stream: Stream, store: Store): Sending {
  const { market, listing, state } = stream.pick(store.contracts);
  const withdrawals = store.funds.flatMap(({ feed, account }) => slotsOf(margin, "withdrawFund", { feed, asset: account.pool.asset }));
  // Every other draw needs some contracts.
  if (store.contracts.filter(({ status }) => status !== "settling").length <= 3 || stream.chance(0.75)) {
    const steps = { tick: stream.pick([5, 10, 10, 20, 30, 50, 10_000]), lot: listing.lot * stream.pick([1, 1, 2, 3]) };
    return {
      sender: VENUE,
      operations: [
        ...withdrawals,
        ...slotsOf(margin, "setTick", { market, ...steps, priceDecimals: 3, sizeDecimals: listing.sizeDecimals }),
      ],
    };
  }
  const { low = 1, high = 1 } = state ?? {};
  const prices = [Math.max(0, low - 1), high + 1, stream.pick([low, high])].map((mark) => mark * listing.tick);
  const settlements = prices.flatMap((price) => slotsOf(margin, "settleAt", { market, price, priceDecimals: 2 }));
  return { sender: VENUE, operations: [encodeMarketOperation({ type: "marketSet", market, state: "cancelsOnly" }), ...settlements] };
}
