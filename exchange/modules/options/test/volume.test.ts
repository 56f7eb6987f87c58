/** X257: what an option adds to the volume that selects a fee tier. */

import t from "tap";
import { DOLLAR, idOf, op } from "../../margin/test/margin_fixture.ts";
import { tierFieldsOf } from "../../margin/wire/fee_tiers.ts";
import { OptionsFixture } from "./options_fixture.ts";

t.test("X257: an option counts with its premium, but from revision 2 with at most its forward", async (t) => {
  const volumes = [1, 2].map((revision) => {
    const world = new OptionsFixture({ revision, fees: { takerPpm: 450, makerPpm: 100 } }).open("alice", 50_000).open("bob", 50_000);
    world.must(["venue", op("setFeeTier", tierFieldsOf({ fromUnits: 100_000, takerPpm: 400, makerPpm: 50 }))]);
    return world.list({ strikes: [15_000, 40_000], kinds: "puts", hasFuture: false }).map((market, at) => {
      world.tradeIn(market, ["alice", "bob"], 100, [5_000, 30_000][at]);
      return world.query("feeTiers", { owner: idOf("alice"), subaccount: 0 }).volume / DOLLAR;
    });
  });
  t.same(volumes[0], [50, 350]);
  t.same(volumes[1], [50, 150]);
});
