/** The price that a wallet offers for an opened position. */

import t from "tap";
import { offeredPriceOf } from "../client/bands.ts";
import { takerBandOf } from "../client/takeovers.ts";
import { edgesOf, takeoverPriceOf } from "../wire/terms.ts";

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

t.test(
  "HO40: a taker keeps its rate near the market's value, takes a higher one further away, and never changes a named one",
  async (t) => {
    const ratesAt = (isRateNamed: boolean) =>
      [100_000, 96_000, 90_000, 70_000, 130_000, 60_000].map(
        (value) => takerBandOf({ ...terms, lotValue: value }, at(value), { isRateNamed })?.rate,
      );
    t.strictSame(ratesAt(false), [10, 10, 20, 50, 50, undefined]);
    t.strictSame(ratesAt(true), [10, 10, undefined, undefined, undefined, undefined]);
  },
);
