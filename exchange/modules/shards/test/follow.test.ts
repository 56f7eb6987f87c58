/** SH6: how much of a trader's money follows a market. */

import t from "tap";
import { followMoves } from "../../../client/shards/follow.ts";

t.test("SH6: one of two markets takes half of the money along, also if its announcement was missed", async (t) => {
  const asset = (number, symbol) => ({ asset: number, symbol, decimals: 0, grainDigits: 0 });
  const context = {
    tradedFor: async () => ({ owner: "00".repeat(32), number: 0 }),
    market: async (market) => ({ market, base: asset(market, "BASE"), quote: asset(0, "USD") }),
    subaccount: async () => ({ holdings: [{ asset: 0, free: 1_200 }] }),
    lookUp: async () => [],
    send: async () => undefined,
  };
  const shardsOfFirst = [0, 1];
  const raw = {
    status: async () => ({ ok: true, value: { moves: 1, market: 0 } }),
    placement: async () => ({
      ok: true,
      value: {
        markets: [
          { market: 1, shard: shardsOfFirst.shift() },
          { market: 2, shard: 0 },
        ],
      },
    }),
  };
  const { value } = await followMoves(context, raw, { markets: [1, 2] }).next();
  t.same([value.stage, value.amounts], ["moved", ["600 USD"]]);
});
