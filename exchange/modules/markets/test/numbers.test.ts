/** Exact arithmetic (X2, X3), and the trees that find the best price (X6), against BigInt and sorted lists. */

import * as fc from "fast-check";
import t from "tap";
import { ALICE, BOB } from "../../../../test/ledger/ledger_fixture.ts";
import { integersFrom } from "../../../../test/support/arbitraries.ts";
import { holds } from "../../../../test/support/property.ts";
import { mulDivCeil, mulDivFloor, PPM } from "../state/integers.ts";
import { PriceTrees } from "../state/price_trees.ts";
import { CASH, COIN, GRAINS, MARKET, MarketFixture, marketGenesis, order, rests, VENUE } from "./market_fixture.ts";

t.test("X3: mulDivFloor and mulDivCeil are exact for every balance and rate", async (t) => {
  const amounts = fc.oneof(
    integersFrom(0, 2 ** 52 - 1),
    integersFrom(0, 2 ** 20).map((count) => count * PPM),
    integersFrom(2 ** 52 - 9, 2 ** 52 - 1),
  );
  const property = fc.property(amounts, integersFrom(0, PPM), integersFrom(PPM, 2 * PPM), (amount, rate, divisor) => {
    const product = BigInt(amount) * BigInt(rate);
    const floor = product / BigInt(divisor);
    const ceil = (product + BigInt(divisor) - 1n) / BigInt(divisor);
    return BigInt(mulDivFloor(amount, rate, divisor)) === floor && BigInt(mulDivCeil(amount, rate, divisor)) === ceil;
  });
  await holds(t, property, 2_000);
});

t.test("X2: lots and ticks of any worth trade without rounding", async (t) => {
  const fixture = new MarketFixture({ genesis: marketGenesis() });
  fixture.mustRun({
    open: [
      [
        VENUE,
        { type: "assetAdmit", asset: COIN, grainDigits: 0, unit: 0 },
        { type: "assetAdmit", asset: CASH, grainDigits: 0, unit: 1 },
        { type: "marketOpen", market: MARKET, base: COIN, quote: CASH, lot: 1_000, tickValue: 7 },
      ],
      ...[ALICE, BOB].map(
        (trader) =>
          [
            trader,
            { type: "subaccountOpen", subaccount: 0 },
            { type: "deposit", subaccount: 0, asset: COIN, grains: GRAINS },
            { type: "deposit", subaccount: 0, asset: CASH, grains: GRAINS },
          ] as const,
      ),
    ],
  });
  fixture.mustRun({ open: [[ALICE, rests(1, "sell", 13, 11)]] });
  fixture.mustRun({ open: [[BOB, order(1, "buy", 13, 11)]] });
  t.equal(fixture.holding(BOB, COIN).free - GRAINS, 11_000);
  t.equal(GRAINS - fixture.holding(BOB, CASH).free, 13 * 11 * 7, "the fee is below one grain");
});

t.test("X6: PriceTrees finds best, next and removed prices like a sorted list", async (t) => {
  const prices = fc.oneof(integersFrom(1, 40), integersFrom(1, 2 ** 30 - 1), integersFrom(2 ** 30 - 40, 2 ** 30 - 1));
  const property = fc.property(fc.array(prices, { minLength: 1, maxLength: 60 }), (steps) => {
    const trees = new PriceTrees();
    const root = trees.create();
    const other = trees.create();
    trees.set(other, 5, 99);
    const expected = new Set<number>();
    for (const [index, price] of steps.entries()) {
      if (expected.delete(price)) trees.remove(root, price);
      else {
        expected.add(price);
        trees.set(root, price, index + 1);
      }
      const sorted = [...expected].sort((left, right) => left - right);
      if (trees.lowest(root) !== (sorted[0] ?? 0) || trees.highest(root) !== (sorted.at(-1) ?? 0)) return false;
      for (const [place, each] of sorted.entries()) {
        if (trees.next(root, each, true) !== (sorted[place + 1] ?? 0) || trees.next(root, each, false) !== (sorted[place - 1] ?? 0))
          return false;
      }
      if ((trees.get(root, price) !== 0) !== expected.has(price)) return false;
    }
    return trees.get(other, 5) === 99 && trees.lowest(other) === 5;
  });
  await holds(t, property, 200);
});
