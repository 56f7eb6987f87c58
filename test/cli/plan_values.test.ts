/** UP13: readable parameters give the bytes of the declaration's own form, and a mistake is named without a chain. */

import t from "tap";
import { MODULES } from "../../modules/index.ts";
import { encodeModules, plannableOf } from "../../node/config/named_modules.ts";
import { defaultParametersOf, planTermsOf } from "../../node/config/plan_defaults.ts";

const modules = await plannableOf(MODULES);
const assets = [
  { asset: 1, symbol: "USD", decimals: 6 },
  { asset: 2, symbol: "ETH", decimals: 18 },
];
const names = { feeAsset: 1, assets, markets: [{ market: 3, symbol: "ETH/USD" }], feeds: [{ feed: 1, symbol: "ETH/USD", decimals: 2 }] };
const terms = planTermsOf({ assets, parameters: { feeAsset: 1, feePerTransaction: 10, feePerOperation: 1 } });
const defaultsOf = ({ name }) =>
  defaultParametersOf(
    modules.findLast(({ api }) => api.name === name),
    terms,
  );
const encode = (name, parameters) => encodeModules([{ name, parameters }], { modules, names, defaultsOf });
const IDS = ["a1", "b2", "c3", "d4"].map((byte) => byte.repeat(32));
const [ID] = IDS;
const CONTRACT = { feed: "ETH/USD", quote: "USD", lot: 0.01, tick: "0.1" };
const TARGETS = { transactionTarget: 5, gasTarget: 5 };

t.test("UP13: a readable form encodes to the same bytes as the form of earlier releases", async (t) => {
  const cases = [
    ["symbols", { registrar: `0x${ID.toUpperCase()}`, assets: [{ asset: 7, symbol: "SOL" }] }, { registrar: ID, assets: "7=SOL" }],
    [
      "venue",
      { keys: [ID], threshold: 1, guardian: IDS[1], delay: "1h30m" },
      { keys: [ID], threshold: 1, guardian: IDS[1], delayMs: 5_400_000 },
    ],
    [
      "oracles",
      { reporters: IDS, feeds: [{ symbol: "btc/usd", decimals: 1, jumpLimit: "10%" }] },
      { reporters: IDS.join(""), feeds: "BTC/USD:1:10%" },
    ],
    ["oracles", { reporters: IDS.join(", "), feeds: [] }, { reporters: IDS.join(""), feeds: "" }],
    ["margin", { contracts: [CONTRACT], taker: "0.05%" }, { contracts: "ETH/USD:1:0.01:0.1:10%:10000000", takerPpm: 500 }],
    [
      "lending",
      { collateral: [{ feed: "ETH/USD", market: "ETH/USD" }], periodSeconds: "2m" },
      { collateral: "ETH/USD:3:20%:1000000", periodSeconds: 120 },
    ],
    ["hidden", { pools: [{ market: "ETH/USD", lots: 5, fee: "0.1%", feed: "ETH/USD" }] }, { pools: "3:5:1000:10000:1" }],
    [
      "fees",
      { ...TARGETS, gasFloor: "0.00002 USD", weights: { "oracles.report": 8 } },
      { ...TARGETS, gasFloor: 20, weights: "oracles.report=8" },
    ],
    ["programs", { deployers: [ID], deposit: "2.5 USD" }, { deployers: ID, deposit: "2500000" }],
    ["members", { epochMin: "10m", fine: "7%", bondMin: "1 USD" }, { epochMsMin: 600_000, finePercent: 7, bondMin: "1000000" }],
    [
      "markets",
      { venue: ID, band: "5%", fees: [{ taker: "0.05%", maker: "-0.01%" }] },
      { venue: ID, bandPpm: 50_000, feeLevels: [{ fromUnits: 0, takerPpm: 500, makerPpm: -100 }] },
    ],
  ];
  for (const [name, readable, released] of cases) {
    const [left, right] = [encode(name, readable), encode(name, released)];
    t.strictSame([left.mistakes, right.mistakes], [[], []], name);
    t.strictSame(left.planned, right.planned, name);
  }
});

t.test("UP13: a module knows the symbols that an earlier one of the plan gives, wherever it stands in the file", async (t) => {
  const margin = { name: "margin", parameters: { contracts: [{ ...CONTRACT, quote: "EUR" }] } };
  const symbols = { name: "symbols", parameters: { registrar: ID, assets: "9=EUR" } };
  const { planned } = encodeModules([margin, symbols], { modules, names, defaultsOf });
  t.strictSame(planned[1], encode("margin", { contracts: "ETH/USD:9:0.01:0.1:10%:10000000" }).planned[0]);
});

t.test("UP13: what would drop the plan on every chain is a mistake of the file", async (t) => {
  const cases = [
    ["margin", { contracts: "ETH/USD:USD:0.01:0.1:10%:2000000" }, /takes the number of an asset, not USD/],
    ["margin", { contracts: "garbage" }, /"contracts" must list/],
    ["margin", { contracts: [{ ...CONTRACT, quote: "USDD" }] }, /contracts\.0\.quote: no asset "USDD" .*did you mean "USD"/],
    ["margin", { contracts: [{ ...CONTRACT, tick: "0.001" }] }, /tick 0.001 is not a multiple of 0.01/],
    ["margin", { contracts: [{ ...CONTRACT, initialMargin: 0.1 }] }, /initialMargin: must be a percentage/],
    ["margin", { contracts: [CONTRACT], taker: "5%" }, /fees of ETH\/USD must be at most 1%/],
    ["margin", { taker: "0.1%", takerPpm: 5 }, /not both/],
    ["oracles", { feeds: "garbage" }, /"feeds" must read like/],
    ["oracles", { feeds: "BTC/USD:2", reporters: [ID, ID, ID, ID] }, /4 to 16 different accounts/],
    ["oracles", { feeds: "ETH/USD:3", reporters: IDS }, /has 2 decimals/],
    ["symbols", { registrar: ID, assets: "USD" }, /"assets" must be a list/],
    ["fees", { ...TARGETS, weights: "place=4" }, /"weights" must name/],
    ["fees", { ...TARGETS, weights: { "oracles.reprot": 4 } }, /did you mean "oracles.report"/],
    ["fees", { ...TARGETS, gasFloor: 0 }, /gasTarget needs a gasFloor/],
    ["lending", { collateral: "ETH/USD:3:5%" }, /haircut of ETH\/USD must be from 10% to 90%/],
    ["hidden", { pools: "ETH/USD:5" }, /is not MARKET:LOTS/],
    ["guards", { pause: 15 }, /pause: must be a duration with its unit/],
    ["guards", { pause: "1500ms" }, /whole number of seconds/],
    ["guards", { pause: "30d" }, /pauseSeconds must be from 1 to 604800/],
    ["rent", { day: "100d" }, /day: must be/],
    ["namespaces", { deposit: "1 ETH" }, /amount of the fee asset/],
    ["revision", { recordsMax: 2 ** 30 }, /recordsMax must be/],
  ];
  for (const [name, parameters, message] of cases) {
    const { mistakes } = encode(name, parameters);
    t.match(mistakes.map((each) => `${each.path.join(".")}: ${each.message}`).join("\n"), message);
    t.equal(mistakes.length, 1, String(message));
  }
});
