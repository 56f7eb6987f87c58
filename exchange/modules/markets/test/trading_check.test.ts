/** When the markets of a testnet count as having worked. */

import t from "tap";
import { checkTrading } from "../sim/testnet/trading_check.ts";

t.test("VD7: a halt that nobody planted is violated, and a long run without a fill is inconclusive", async (t) => {
  const settings = { markets: 1, quotes: 0, makers: 1, takers: 1 };
  t.match(checkTrading(settings, { fills: 3, halted: 1 }, 0), [{ outcome: "violated" }]);
  t.same(checkTrading({ ...settings, hasPlantedBug: true }, { fills: 0, halted: 1 }, 30_000), []);
  t.match(checkTrading(settings, { fills: 0, halted: 0 }, 30_000), [{ outcome: "unchecked", isRequired: true }]);
  t.same(checkTrading(settings, { fills: 0, halted: 0 }, 29_999), []);
  t.same(checkTrading(settings, { fills: 1, halted: 0 }, 30_000), []);
  t.same(checkTrading({ ...settings, takers: 0 }, { fills: 0, halted: 0 }, 30_000), []);
});
