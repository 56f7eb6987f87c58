/** `previewPosition` against what the real ledger then does. */

import t from "tap";
import { catalogOf, findMarket, formatGrains, parsePrice, parseSize } from "../../../client/catalog.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { leverageMaxOf, previewPosition } from "../client/preview.ts";
import { bracketIdsOf, bracketOf } from "../client/terms.ts";
import { revalue } from "../panel/screen/revalue.ts";
import { BTC, ETH, MarginFixture, order, USD } from "../sim/fixture.ts";

const FEES = { takerPpm: 450, makerPpm: 100, rebatePpm: 0 };
const listed = { market: BTC, base: USD, quote: USD, lot: 1, tickValue: 100, state: "open", orderValueMin: 1e7, bid: null, ask: null };
const market = findMarket(
  catalogOf(
    { feeAsset: USD, assets: [{ asset: USD, symbol: "USD", decimals: 6 }] },
    {
      markets: [{ ...listed, contract: { feed: "BTC/USD", sizeDecimals: 2, ...FEES } }],
      assets: [{ asset: USD, grainDigits: 0, unit: 1e6 }],
      feeLevels: [],
    },
  ),
  "BTC-PERP",
);

/** Alice has 1,000 dollars, and Bob offers three levels on each side. */
function openFixture(): MarginFixture {
  const fixture = new MarginFixture({ revision: 1, fees: FEES }).open("alice", 1_000).open("bob", 900_000).open("carol", 900_000);
  const levels = [3, 17, 40].flatMap((away) => [order("buy", away * 401, 10_000 - away), order("sell", away * 401, 10_000 + away)]);
  fixture.must(["bob", ...levels]);
  return fixture;
}

const stateOf = (fixture: MarginFixture) => ({
  market,
  contract: fixture.contract(),
  health: fixture.health("alice"),
  book: marketsOf(fixture.ledger).book({ market: BTC, depth: 100 }),
});

const CASES = {
  "a long by value": { terms: { side: "buy", value: "7000" } },
  "a short at 5x": { terms: { side: "sell", size: "100%", leverage: "5x" } },
  "the largest long": { terms: { side: "buy", size: "100%" } },
  "a long beside another position": {
    terms: { side: "buy", size: "40" },
    before: (fixture) => fixture.trade("carol", "alice", 3_000, { market: ETH }),
  },
  "a long that turns short": { terms: { side: "sell", size: "90.01" }, before: (fixture) => fixture.trade("alice", "carol", 2_000) },
};

for (const [name, { terms, before }] of Object.entries(CASES)) {
  t.test(`X235: ${name}: the fee is the ledger's, and liquidation begins at the previewed mark and not a tick earlier`, async (t) => {
    const fixture = openFixture();
    before?.(fixture);
    const preview = previewPosition(stateOf(fixture), terms);
    const { marketEvents } = fixture.must(["alice", order(terms.side, preview.lots, preview.ticks, { mode: "immediateOrCancel" })]);
    const fee = marketEvents.reduce((sum, each) => sum + (each[terms.side === "buy" ? "buyer" : "seller"]?.fee ?? 0), 0);
    const { positions, value, equity } = fixture.health("alice");
    const ticks = parsePrice(market, preview.liquidationPrice);
    t.same([preview.isCovered, preview.fee, ticks], [true, formatGrains(market.quote, fee), positions[0].liquidationPrice]);
    t.same([Number(preview.position), Number(preview.leverage)], [positions[0].size / 100, Math.floor((100 * value) / equity) / 100]);
    if (terms.leverage !== undefined) t.ok(value <= 5 * equity && value > 4.99 * equity);
    fixture.must(["bob", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }]);
    const isLiquidatedAt = (mark: number): boolean => {
      const { events } = fixture.second({ [BTC]: mark });
      t.equal(fixture.contract().mark, mark);
      return events.some((event) => event.name === "liquidating");
    };
    const safe = ticks + Math.sign(positions[0].size);
    t.same([Math.round((10_000 + safe) / 2), safe, ticks].map(isLiquidatedAt), [false, false, true]);
  });
}

t.test("X235: one lot beyond `sizeMax` does not fill, and open orders lower it", async (t) => {
  const fixture = openFixture();
  const sizeMaxOf = (side) => parseSize(market, previewPosition(stateOf(fixture), { side, size: "1" }).sizeMax);
  const buy = sizeMaxOf("buy");
  const sell = sizeMaxOf("sell");
  fixture.must(["alice", order("sell", 4_000, 10_500)]);
  t.same([sizeMaxOf("buy"), sell > 9_000, sizeMaxOf("sell")], [buy, true, 6_000]);
  t.equal(previewPosition(stateOf(fixture), { side: "buy", size: `${(buy + 1) / 100}` }).isCovered, false);
  fixture.run([["alice", order("buy", buy + 1, 10_100, { mode: "immediateOrCancel" })]]);
  t.ok(fixture.sizeOf("alice") <= buy);
});

t.test("X235: bad terms say what is wrong", async (t) => {
  const state = stateOf(openFixture());
  t.equal(leverageMaxOf(state.contract), 10);
  for (const [terms, message] of [
    [{}, /either a size or a value/],
    [{ size: "1", value: "5" }, /either a size or a value/],
    [{ value: "0.5" }, /0.5 USD is less than one lot/],
    [{ value: "1,000" }, /no separators/],
    [{ size: "101%" }, /below 100%/],
    [{ size: "1", leverage: "10.1" }, /above 0 and at most 10$/],
    [{ size: "50%", reduceOnly: true }, /less than one lot/],
  ])
    t.throws(() => previewPosition(state, { side: "buy", ...terms }), message);
  t.match(previewPosition({ ...state, health: undefined }, { side: "buy", size: "1" }), { sizeMax: "0.00", isCovered: false });
  const withCollateral = { ...state, health: { ...state.health, cash: 0 } };
  t.equal(previewPosition(withCollateral, { side: "buy", size: "50" }).liquidationPrice, undefined);
  const entry = { id: 2 ** 52 - 1, side: "sell", lots: 5, ticks: 10_200 };
  t.match(bracketOf(market, entry, { stopLoss: "103" }, 10_000), [
    { id: bracketIdsOf(entry.id).stop, side: "buy", size: 5, isReduceOnly: true },
  ]);
  t.equal(bracketIdsOf(entry.id).takeProfit, 2 ** 32 - 1);
  t.throws(() => bracketOf(market, entry, { stopLoss: "101" }, 10_000), /stop-loss must be above the order's price, 102/);
});

t.test("revalue: a page gets the ledger's figures at new marks, from an account as it was at the old ones", async (t) => {
  const fixture = new MarginFixture({ revision: 1, fees: FEES }).open("alice", 1_000).open("carol", 900_000);
  fixture.trade("alice", "carol", 2_000);
  fixture.trade("carol", "alice", 1_500, { market: ETH });
  fixture.must(["alice", order("buy", 300, 9_600)]);
  const read = fixture.health("alice");
  for (const marks of [{ [BTC]: 10_150 }, { [BTC]: 9_900, [ETH]: fixture.contract(ETH).mark + 70 }]) {
    fixture.second(marks);
    const contracts = [BTC, ETH].map((each) => fixture.contract(each));
    const markets = contracts.map((each) => ({ ...market, market: each.market, tickValue: each.tickValue }));
    const now = fixture.health("alice");
    // Funding is not revalued.
    const funded = read.positions.map((each, at) => ({
      ...each,
      fundingOwed: now.positions[at].fundingOwed,
      fundingPaid: now.positions[at].fundingPaid,
    }));
    const equity = funded.reduce((sum, each, at) => sum - each.fundingOwed + read.positions[at].fundingOwed, read.equity);
    t.not(now.value, read.value);
    t.same(revalue({ ...read, equity, positions: funded }, { markets }, contracts), now);
  }
});
