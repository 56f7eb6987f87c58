/** X291: the transactions of the group's steps. */

import { unreachable } from "../../../../../types/assert.ts";
import { ALL_MARKETS } from "../../../../types/markets/markets.ts";
import { guards } from "../../../guards/api.ts";
import { lending } from "../../../lending/api.ts";
import { DOLLAR, op, type Plan, SPOT, slotsOf, USD } from "../fixture.ts";
import { type GroupStep, OWNERS, oppositeOf, orderSideOf, type StepOf } from "./steps.ts";
import { lotsOf, MARKETS, range, sum, type Venue, worsened } from "./venue.ts";

const OFFER_DOLLARS = 5_000_000;
const STOP_DOLLARS = 10;

export function transactionsOf(venue: Venue, step: GroupStep): readonly Plan[] {
  if (step.move === "position") return openPosition(venue, step);
  const { accounts } = OWNERS[step.who];
  return [[step.who, ...range("count" in step ? step.count : accounts).map((at) => operationOf(venue, step, at % accounts))]];
}

/** The partner offers the other side. Beyond the maker's price, the owner trades with the maker. */
function openPosition(venue: Venue, { who, side, leverage, worse, ...step }: StepOf<"position">): readonly Plan[] {
  const contract = venue.contract(MARKETS[step.market]);
  const terms = { market: contract.market, price: worsened(contract.mark, side, worse) };
  const orders = range(OWNERS[who].accounts).map((subaccount) => {
    const dollars = Math.max(1, (leverage * venue.health(who, subaccount).equity) / DOLLAR);
    return venue.order({ ...terms, subaccount, side, size: Math.min(2 ** 27, lotsOf(contract, dollars)) });
  });
  const size = sum(orders, (order) => order.size);
  const auctionMs = venue.markets.conditions({ market: terms.market, timeMs: venue.chain.timeMs })?.auction?.atMs ?? 0;
  const tillMs = Math.max(auctionMs, venue.chain.timeMs) + 1_100;
  return [
    ["partner", venue.order({ ...terms, side: oppositeOf(side), size, mode: "postOnly", tillMs })],
    [who, ...orders],
  ];
}

function operationOf(venue: Venue, step: Exclude<GroupStep, StepOf<"position">>, subaccount: number): Plan[1] {
  switch (step.move) {
    case "orders": {
      const { isReduceOnly, lifeMs } = step;
      const side = orderSideOf(step);
      const contract = venue.contract(MARKETS[step.market]);
      const touch = Math.max(1, venue.quotesOf(step.market)[oppositeOf(side)] + (side === "buy" ? -1 : 1));
      const price = step.mode === "atTouch" ? touch : worsened(contract.mark, side, step.worse);
      const mode = step.mode === "atTouch" ? "postOnly" : step.mode;
      const tillMs = lifeMs === 0 ? 0 : venue.chain.timeMs + lifeMs;
      const size = lotsOf(contract, step.each);
      return venue.order({ subaccount, market: contract.market, side, size, price, mode, tillMs, ...(isReduceOnly && { isReduceOnly }) });
    }
    case "stops": {
      const side = oppositeOf(step.side);
      const contract = venue.contract(MARKETS[step.market]);
      const triggerPrice = worsened(contract.mark, side, step.distance);
      const limit = worsened(triggerPrice, side, step.worse);
      return venue.stop({ subaccount, market: contract.market, side, triggerPrice, limit, size: lotsOf(contract, STOP_DOLLARS) });
    }
    case "cancel":
      return { type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" };
    case "lossLimit":
      return slotsOf(guards, "setLimits", {
        owner: venue.chain.idOf(step.who),
        subaccount,
        lossUnits: step.limit,
        monitor: "0".repeat(64),
      });
    case "deposit":
      return op("deposit", { subaccount, asset: USD, grains: step.dollars * DOLLAR });
    case "withdraw":
      // The rest covers the funding of the next block.
      return op("withdraw", { subaccount, grains: Math.floor(0.999 * venue.health(step.who, subaccount).withdrawable) });
    case "post":
      return slotsOf(lending, "post", { subaccount, market: SPOT, lots: step.dollars });
    case "backstop":
      return op("setBackstop", { subaccount, grains: OFFER_DOLLARS * DOLLAR });
    default:
      return unreachable(step);
  }
}
