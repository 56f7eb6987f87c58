/** Markets in decimals: from a genesis template to a ledger that trades, and the sizes that the ledger cannot represent. */

import t from "tap";
import { genesisOf } from "../../../../client/genesis.ts";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { findGenesisError } from "../../../../ledger/genesis_state.ts";
import { genesisToJson, readGenesis, writeGenesis } from "../../../../node/config/genesis_file.ts";
import { describeIssues } from "../../../../node/config/json_file.ts";
import { ALICE, BOB, FEE_ASSET, ISSUER, testGenesis } from "../../../../test/ledger/ledger_fixture.ts";
import { STATES } from "../../../../test/support/modules.ts";
import { fc } from "../../../../test/support/seeded.ts";
import { formatUnits, InputError, trimZeros } from "../../../../types/assets/units.ts";
import type { Genesis } from "../../../../types/genesis.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../../types/markets/parameters.ts";
import { catalogOf, formatPrice, formatSize, parsePrice, parseSize } from "../../../client/catalog.ts";
import { assetsOfGenesis } from "../../../client/genesis_catalog.ts";
import { planListings } from "../../../types/markets/listing.ts";
import { venueTemplateSchema } from "../../../venue_file/template_markets.ts";
import { describe, fillsOf, MarketFixture, order, VENUE } from "./market_fixture.ts";

const USD = { asset: FEE_ASSET, symbol: "USD", decimals: 6 };
const ETH = { asset: 2, symbol: "ETH", decimals: 18 };
const BTC = { asset: 3, symbol: "BTC", decimals: 8 };
const ETH_USD = { symbol: "ETH/USD", tick: "0.01", lot: "0.001" };

const templateOf = (markets: object = {}, more: object = {}) => ({
  parameters: { feeAsset: FEE_ASSET },
  assets: [USD, ETH, BTC].map((asset) => ({ ...asset, issuer: ISSUER })),
  balances: [ALICE, BOB].flatMap((account) => ["1000.5 USD", "10 eth"].map((amount) => ({ account, amount }))),
  markets: { venue: VENUE, list: [ETH_USD, { symbol: "eth-btc", tick: 0.00001, lot: "0.01", minimum: "0.0001" }], ...markets },
  ...more,
});

function genesisFrom(template: object): Genesis {
  const { parameters, assets, balances, markets, listings, plan } = venueTemplateSchema.parse(template);
  return { ...testGenesis({ assets, balances }), parameters, markets, listings, plan };
}

t.test("X63: the markets of a template are open in the first block, and its file and a snapshot give the same chain", async (t) => {
  const genesis = genesisFrom(templateOf({ fees: [{ taker: "0.05%", maker: "-0.01 %" }] }));
  t.same(genesis.markets?.feeLevels, [{ fromUnits: 0, takerPpm: 500, makerPpm: -100 }]);
  t.same(
    genesis.balances.slice(0, 2).map(({ amount }) => amount),
    [1_000_500_000n, 10n ** 19n],
  );
  t.same(
    assetsOfGenesis(genesis).assets.map(({ symbol }) => symbol),
    ["USD", "ETH", "BTC"],
  );
  const fixture = new MarketFixture({ genesis });
  t.same(fixture.markets.markets(), [
    { market: 1, base: 2, quote: FEE_ASSET, lot: 1_000, tickValue: 10, state: "open" },
    { market: 2, base: 2, quote: 3, lot: 10_000, tickValue: 10, state: "open" },
  ]);
  const twin = fixture.twin();
  const fund = (asset: number, grains: number) =>
    [
      { type: "subaccountOpen", subaccount: 0 },
      { type: "deposit", subaccount: 0, asset, grains },
    ] as const;
  const block = fixture.block({
    open: [
      [ALICE, ...fund(2, 1e6), order(1, "sell", 9_943, 500)],
      [BOB, ...fund(FEE_ASSET, 100e6), order(1, "buy", 9_943, 500)],
    ],
  });
  const result = fixture.ledger.execute(block);
  t.same(fillsOf(describe(result).events), ["buy 500 at 9943"]);
  t.equal(fixture.holding(BOB, FEE_ASSET).free, 100e6 - 49_715_000 - 24_857, "0.5 ETH at 99.43, and 0.05 %");
  t.equal(twin.execute(block).stateRoot, result.stateRoot);

  const file = `${t.testdir()}/genesis.json`;
  await writeGenesis(file, genesis);
  t.equal(chainIdOf(await readGenesis(file)), chainIdOf(genesis));
  t.equal(chainIdOf(genesisOf(JSON.parse(JSON.stringify(genesisToJson(genesis)))) as Genesis), chainIdOf(genesis), "as the SDK reads it");
  t.not(chainIdOf({ ...genesis, listings: undefined }), chainIdOf(genesis));
});

t.test("a template without symbols gets no plan and no listings", async (t) => {
  const assets = [{ asset: 0, decimals: 6, issuer: ISSUER }];
  const parsed = venueTemplateSchema.parse({ assets, balances: [{ account: ALICE, asset: 0, amount: "5" }], markets: { venue: VENUE } });
  t.same(Object.keys(parsed).sort(), ["application", "assets", "balances", "markets", "parameters"]);
  t.same([parsed.assets, parsed.balances], [assets, [{ account: ALICE, asset: 0, amount: 5n }]]);
});

t.test("a mistake in a template is named by its path, with the nearest valid values", async (t) => {
  const listing = (change: object) => templateOf({ list: [{ ...ETH_USD, ...change }] });
  const naming = (...symbols: string[]) => ({ assets: symbols.map((symbol, asset) => ({ asset, decimals: 0, issuer: ISSUER, symbol })) });
  const rows: readonly (readonly [object, RegExp])[] = [
    [
      listing({ tick: "0.0125" }),
      /markets.list: ETH\/USD: tick times lot must be a multiple of 0.000001 USD.* the nearest are 0.012 and 0.013$/,
    ],
    [listing({ tick: "0.0001" }), /the tick 0.0001 is not a multiple of 0.001; the smallest is 0.001$/],
    [listing({ symbol: "BTC/USD", lot: "0.000000015" }), /the lot 0.000000015 .* the nearest are 0.00000001 and 0.00000002$/],
    [listing({ lot: "0" }), /the lot must be at least 0.001$/],
    [listing({ tick: "0,01" }), /write a point/],
    [listing({ minimum: "0.000015" }), /the minimum in USD 0.000015 .* the nearest are 0.00001 and 0.00002$/],
    [listing({ symbol: "ETG/USD" }), /list\[0\].symbol: no asset .* "ETG" \(did you mean "ETH"\?\)/],
    [listing({ symbol: "ETH" }), /must be two symbols/],
    [listing({ symbol: "USD/USD" }), /two different assets/],
    [templateOf({ list: [ETH_USD, ETH_USD] }), /list\[1\].symbol: ETH\/USD is listed twice/],
    [
      templateOf({
        list: [
          { ...ETH_USD, minimum: 5 },
          { ...ETH_USD, symbol: "BTC/USD", minimum: 6 },
        ],
      }),
      /share one minimum, which is 5 USD/,
    ],
    [templateOf({ fees: [{ taker: 0.05, maker: "0%" }] }), /fees\[0\].taker: must be a percentage/],
    [templateOf({ fees: [{ taker: "0.00005%", maker: "0%" }] }), /the smallest is 0.0001$/],
    [templateOf({ fees: [{ taker: "1%", maker: "0%" }], feeLevels: DEFAULT_MARKET_FIGURES.feeLevels }), /not both/],
    [templateOf({}, { balances: [{ account: ALICE, amount: "0.0000001 USD" }] }), /balances\[0\].amount: .* the smallest is 0.000001$/],
    [templateOf({}, { balances: [{ account: ALICE, amount: "5" }] }), /balances\[0\].asset: must be a whole number/],
    [naming("usd"), /assets\[0\].symbol: must be 1 to 12 capital letters/],
    [naming("USD", "U5D"), /USD and U5D both look like USD/],
    [
      naming(...Array.from({ length: 200 }, (_, index) => `A${index}`.replace(/\d/g, (digit) => "CDEFGHJKLM"[Number(digit)] ?? ""))),
      /space for the first \d+ of/,
    ],
  ];
  for (const [template, expected] of rows) {
    const { error } = venueTemplateSchema.safeParse(template);
    t.match(error && describeIssues(error).join("\n"), expected);
  }
});

t.test("X63: a genesis is refused for listings that the venue's operations would refuse", async (t) => {
  const genesis = genesisFrom(templateOf());
  const { assets = [], markets = [] } = genesis.listings ?? {};
  const errorOf = (change: Partial<Genesis>) => findGenesisError({ ...genesis, ...change }, STATES);
  const withAsset = (change: object) => errorOf({ listings: { assets: [{ ...assets[0], ...change }, ...assets.slice(1)], markets } });
  const withMarket = (change: object) => errorOf({ listings: { assets, markets: [{ ...markets[0], ...change }] } });
  t.same([errorOf({}), errorOf({ markets: undefined }), withAsset({ unit: 0 })], [undefined, "listingsAlone", "listingsMarket"]);
  for (const change of [{ asset: 99 }, { asset: 2 }, { unit: 2 ** 40 }, { grainDigits: 39 }]) t.equal(withAsset(change), "listingsAsset");
  for (const change of [{ base: 99 }, { base: FEE_ASSET }, { lot: 0 }, { tickValue: 2 ** 52 }])
    t.equal(withMarket(change), "listingsMarket");
});

t.test("X2: a market that is planned reads back with exactly its tick and lot, and so does every price and size", async (t) => {
  const step = fc
    .tuple(fc.constantFrom(1, 1, 3, 5, 25, 70), fc.integer({ min: 0, max: 5 }))
    .map(([units, digits]) => formatUnits(units, digits));
  const decimals = fc.constantFrom(0, 2, 6, 8, 18, 38);
  let planned = 0;
  const property = fc.property(
    step,
    step,
    decimals,
    decimals,
    fc.integer({ min: 1, max: 2 ** 30 - 1 }),
    (tick, lot, ofBase, ofQuote, count) => {
      const base = { ...ETH, decimals: ofBase, issuer: ISSUER };
      const quote = { ...USD, decimals: ofQuote, issuer: ISSUER };
      let listings: ReturnType<typeof planListings>;
      try {
        listings = planListings([{ base, quote, tick, lot }], DEFAULT_MARKET_FIGURES);
      } catch (error) {
        return error instanceof InputError;
      }
      planned++;
      const listed = listings.markets.map((terms) => ({ ...terms, market: 1, state: "open", orderValueMin: 10 * listings.assets[0].unit }));
      const [market] = catalogOf(
        { feeAsset: 0, assets: [base, quote] },
        { assets: listings.assets, markets: listed, feeLevels: [] },
      ).markets;
      const isExact = trimZeros(market.tickSize) === tick && trimZeros(market.lotSize) === lot && market.minimum === "10";
      return isExact && parsePrice(market, formatPrice(market, count)) === count && parseSize(market, formatSize(market, count)) === count;
    },
  );
  await t.resolves(fc.assert(property, { numRuns: 500 }));
  t.ok(planned > 150, `${planned} were representable`);
});
