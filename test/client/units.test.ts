/** Decimals and the catalog's lookups, and the preview of an order against what the ledger does with it. */

import t from "tap";
import { findAsset } from "../../client/catalog.ts";
import { formatUnits, InputError, parseUnits } from "../../client/units.ts";
import { catalogOf, findMarket, formatPrice, parsePrice, parseSize } from "../../exchange/client/catalog.ts";
import { previewOrder } from "../../exchange/client/market_preview.ts";
import { CASH, COIN, GRAINS, MARKET, MarketFixture, order, PARAMETERS } from "../../exchange/modules/markets/test/market_fixture.ts";
import { ALICE, BOB, ISSUER } from "../ledger/ledger_fixture.ts";
import { fc } from "../support/seeded.ts";

function catalogWith(symbols: readonly (string | null)[], ...terms: readonly object[]) {
  const assets = [COIN, CASH].map((asset, index) => ({ asset, symbol: symbols[index], decimals: 2, issuer: ISSUER }));
  const markets = terms.map((each, index) => ({
    market: index + 1,
    base: COIN,
    quote: CASH,
    lot: 1,
    tickValue: 1,
    orderValueMin: 100,
    ...each,
  }));
  const admitted = assets.map(({ asset }) => ({ asset, grainDigits: 0, unit: 10 }));
  return catalogOf({ feeAsset: CASH, assets }, { markets, assets: admitted, feeLevels: PARAMETERS.feeLevels });
}

t.test("parseUnits: ordinary spellings are exact, and anything else says what is wrong", async (t) => {
  for (const text of ["1.5", " 1.5\r\n", "01.500000000", "\uFEFF1.5", 1.5]) t.equal(parseUnits(text, 6), 1_500_000n);
  t.same(
    [".5", "5.", "0"].map((text) => parseUnits(text, 1)),
    [5n, 50n, 0n],
  );
  t.equal(parseUnits("9007199254740993.000000000000000001", 18), 9007199254740993000000000000000001n);
  for (const text of ["", ".", "-1", "1e6", "0x10", "1.2.3", "1 000", "١", "1".repeat(81), Number.NaN, 1e21, 5n, null])
    t.throws(() => parseUnits(text, 6), { name: "InputError", message: /must be a decimal number/ });
  t.throws(() => parseUnits("1,5", 6), /write a point/);
  t.throws(() => parseUnits(0.1 + 0.2, 18), /pass it as a string/);
  t.throws(() => parseUnits("1.005", 2), /the nearest are 1 and 1.01$/);
  t.same(
    [formatUnits(-1_500n, 3), formatUnits(100n, 0), formatUnits(100n, 1), formatUnits(0n, 6), formatUnits(1, 6)],
    ["-1.5", "100", "10", "0", "0.000001"],
  );
  const inverts = fc.property(
    fc.bigInt({ min: 0n, max: 2n ** 128n }),
    fc.nat(38),
    (units, decimals) => parseUnits(formatUnits(units, decimals), decimals) === units,
  );
  await t.resolves(fc.assert(inverts));
});

t.test("catalog: finds by symbol in any case and by number, also on a chain without symbols", async (t) => {
  const catalog = catalogWith(["ETH", "USD"], {}, {});
  for (const name of ["usd", " USD ", 2, "2", "asset 2"]) t.equal(findAsset(catalog, name).asset, CASH);
  t.same(
    ["eth/usd", "ETH-USD", "ETH/USD#2", "ETH/USD#1", 1].map((name) => findMarket(catalog, name).market),
    [2, 2, 2, 1, 1],
  );
  t.throws(() => findAsset(catalog, "USDT"), /no asset "USDT" \(did you mean "USD"\?\); it has ETH, USD$/);
  t.match(findMarket(catalogWith([null, "USD"], {}), "market 1"), { symbol: "market 1", base: { symbol: "asset 1" } });
});

t.test("catalog: prices and sizes keep their decimals, and a tick without an exact decimal reads back", async (t) => {
  const [plain, thirds] = catalogWith(["ETH", "USD"], { lot: 2_000 }, { lot: 300 }).markets;
  t.same(
    [200, 200.5, 200.123].map((ticks) => formatPrice(plain, ticks)),
    ["0.1000", "0.10025", "0.10006"],
  );
  t.throws(() => parseSize(plain, "30"), /the size 30 is not a multiple of 20; the nearest are 20 and 40/);
  t.throws(() => parsePrice(plain, "0"), /at least 0.0005/);
  t.throws(() => parsePrice(plain, "536870.912"), /at most 536870.9115/);
  t.equal(thirds.tickSize, "0.003333");
  for (const ticks of [1, 2, 3, 9_943, 2 ** 30 - 1]) t.equal(parsePrice(thirds, formatPrice(thirds, ticks)), ticks);
});

t.test("X11, X27: previewOrder refuses, reserves and charges what the ledger does, in every fee tier that is reached", async (t) => {
  const [market] = catalogWith(["ETH", "USD"], {}).markets;
  const fixture = new MarketFixture({ revision: 0 }).open();
  const seen = new Set<string>();
  const drawn = fc.tuple(
    fc.integer({ min: 1, max: 5_000 }),
    fc.oneof(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1_000, max: 4_000 })),
  );
  for (const [ticks, lots] of (await fc.sample(drawn, { numRuns: 60 })).concat([
    [99, 1],
    [100, 1],
  ])) {
    const holding = fixture.holding(ALICE, CASH);
    const book = { bids: [], asks: [{ price: ticks, size: lots, orders: 1 }] };
    const previewed = () =>
      previewOrder(market, { side: "buy", price: formatPrice(market, ticks), size: formatUnits(lots, 2), book, holding });
    const { codes } = fixture.run({ open: [[ALICE, order(1, "buy", ticks, lots)]] });
    seen.add(String(codes));
    if (String(codes) === "orderTooSmall") {
      t.throws(previewed, InputError);
      continue;
    }
    const { reserve, takerFee, immediate } = previewed();
    const { reserved } = fixture.holding(ALICE, CASH);
    fixture.mustRun({
      open: [
        [ALICE, { type: "cancel", subaccount: 0, market: MARKET, id: 1, openSize: 0 }],
        [BOB, order(1, "sell", ticks, lots, { mode: "postOnly" })],
      ],
    });
    fixture.mustRun({ open: [[ALICE, order(1, "buy", ticks, lots)]] });
    const paid = holding.free - fixture.holding(ALICE, CASH).free;
    t.same([reserve.grains, immediate?.total, takerFee], [reserved, formatUnits(paid, 2), formatUnits(paid - ticks * lots, 2)]);
  }
  t.same([...seen].sort(), ["ok", "orderTooSmall"]);
  t.ok(GRAINS - fixture.holding(ALICE, CASH).free > 10 * PARAMETERS.feeLevels[1].fromUnits + 20e6, "the second tier was reached");
});
