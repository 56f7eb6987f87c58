/** X310: random steps in one crowded perpetual. Random traders seldom build a wall, reach the cap in an auction, or send 17 closes. */

import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import type { Step } from "../sim/harm/steps.ts";
import { range } from "../sim/harm/venue.ts";

const EPISODES = 14;
const market = "coin";

export function crowdedPlanOf(seed: number): readonly Step[] {
  const stream = createStream(seed, "crowded perpetual");
  return range(EPISODES).flatMap(() => episodeOf(stream));
}

function episodeOf(stream: Stream): readonly Step[] {
  const who = stream.pick(["small", "medium", "large"] as const);
  const side = stream.pick(["buy", "sell"] as const);
  const position = { move: "position", who, market, side, leverage: stream.pick([1, 5, 9.5]), worse: 0.4 } as const;
  const orders = () =>
    ({
      move: "orders",
      who,
      market,
      side,
      mode: "limit",
      isReduceOnly: false,
      count: stream.between(1, 9),
      each: stream.pick([15, 400, 15_000]),
      worse: stream.between(-10, 90) / 10,
      lifeMs: stream.pick([0, 0, 1_500]),
      when: "once",
    }) as const;
  const closes = (): Step => ({ ...orders(), mode: "immediateOrCancel", isReduceOnly: true, count: 9, lifeMs: 0 });
  const wall = { ...orders(), who: "medium", mode: "atTouch", count: 168, each: 12, lifeMs: 0 } as const;
  const stop = stream.between(0, 1);
  const trader = { move: "trader", side, coin: 200_000, token: 20_000, leverage: 9.7, stop, resting: 0, restingKind: "exits" } as const;
  const percent = stream.pick([2, 6]) * (side === "buy" ? -1 : 1);
  const fall = { move: "price", feed: market, percent, seconds: 2, isAwaited: false } as const;
  const lossLimit = { move: "lossLimit", who: "medium", limit: 1, when: "once" } as const;
  return stream.pick<readonly Step[]>([
    [orders(), { ...orders(), who: "large", side: side === "buy" ? "sell" : "buy" }],
    [orders()],
    [position, closes(), closes(), closes()],
    [trader, fall],
    [trader, { ...position, who: "medium" }, lossLimit, wall, fall],
    [{ move: "auctions", market, batchSeconds: stream.between(1, 3) }],
    [stream.chance(0.5) ? { move: "cap", market } : { move: "cancel", who, when: "once" }],
    [{ move: "book", market, depth: stream.pick([0, 5_000, 2_000_000]), spread: stream.pick([0.1, 1]) }],
  ]);
}
