/** The price that a wallet offers for an opened position. */

import t from "tap";
import { offeredPriceOf } from "../../../client/hidden/bands.ts";
import { edgesOf, takeoverPriceOf } from "../../../types/hidden/terms.ts";

const terms = { centre: 100_000, lotValue: 100_000, rate: 10 };
const band = { ...terms, ...edgesOf(terms) };
const at = (value: number) => ({ value, lotValue: value });

t.test("PM12: the price of a long and of a short brings a discount, and holds while v moves on towards the edge", async (t) => {
  for (const [value, later] of [
    [94_000, 93_150],
    [106_000, 106_950],
  ]) {
    for (const lots of [5, -5]) {
      const price = offeredPriceOf({ band, lots }, at(value));
      t.ok(lots * (value - price) > 0, `${lots} at ${value}: a discount`);
      t.ok(lots * (price - takeoverPriceOf(lots, band, at(later))) >= 0, `${lots} at ${value}: no worse for the owner than PM4 allows`);
    }
  }
});
