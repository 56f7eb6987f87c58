/** Series while their feed's decimals and their perpetual's tick change. */

import t from "tap";
import { BTC, op, type Plan, REPORTERS, slotsOf } from "../../margin/sim/fixture.ts";
import { oracles } from "../../oracles/api.ts";
import { encodeSurfaces, SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, OptionsFixture, optionsOp } from "./options_fixture.ts";

t.test("X274, X276: a surface in the new decimals marks the old series, which must end before the tick changes", async (t) => {
  const fixture = new OptionsFixture({ revision: 2 });
  const [future = 0] = fixture.list();
  fixture.must(["venue", slotsOf(oracles, "setDecimals", { symbol: "BTC/USD", decimals: 4 })]);
  fixture.surface = undefined;
  const surfaces = encodeSurfaces([{ feed: 3, expiryMs: FAR_MS, forward: 1_000_345, volatilities: SURFACE_POINTS.map(() => 600_000) }]);
  fixture.must(...REPORTERS.map((name): Plan => [name, optionsOp("report", { timeMs: fixture.timeMs, surfaces })]));
  fixture.second();
  t.equal(fixture.series(future).mark, 10_003);
  const change = op("setTick", { market: BTC, tick: 1, priceDecimals: 3, lot: 1, sizeDecimals: 2 });
  t.equal(fixture.send("venue", change), "contractNotActive");
  fixture.must(["venue", optionsOp("settleExpiry", { perpetual: BTC, expiryMs: FAR_MS })]);
  fixture.second();
  t.equal(fixture.send("venue", change), "ok");
});
