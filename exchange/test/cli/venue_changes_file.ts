/** A venue with every section, and a change of each of its fields, for venue_changes.test.ts. */

import { testnetAccount } from "../../../client/index.ts";

const address = (digit: number): string => `0x${`${digit}`.repeat(40)}`;

export const FIRST = `
name: changing
validators: 1
chain: { heartbeat: 100ms }
assets: { USD: {}, ETH: {}, BTC: {}, EUR: {}, USDC: {} }
accounts: { one: {}, two: {}, three: { balances: [100 USD] }, heir: {}, guardian: {}, venue: {} }
site: { url: "https://trade.example" }
spot:
  markets: { ETH/USD: { tick: 0.01 }, BTC/USD: { tick: 1 } }
  minimumOrders: [10 USD, 10 EUR]
  fees: [{ taker: 0.05%, maker: 0.01% }, { from: 1000, taker: 0.04%, maker: 0% }]
symbols: { registrar: venue }
keys: { signers: [one], delay: 1s }
feeds:
  prices: { BTC/USD: { decimals: 2 }, SOL/USD: { decimals: 2 }, OLD/USD: { decimals: 2 }, TIN/USD: { decimals: 2 } }
perpetuals:
  margin: portfolio
  contracts: { BTC/USD: { tick: 0.5 }, SOL/USD: { tick: 0.01 }, OLD/USD: { tick: 0.01 }, TIN/USD: { tick: 0.01 } }
  feeTiers: [{ from: 5000, taker: 0.03%, maker: 0% }]
maker: { capital: 50000 USD }
guards: {}
fees: {}
custody: { asset: USDC, evmChainId: 1, contract: "${address(1)}", witnesses: ["${address(2)}"] }
modules:
  { members: {}, builders: {}, options: {}, lending: {}, rent: {}, settlement: {}, namespaces: {}, statements: {}, bridges: {}, blobs: {},
    shards: { count: 1, planner: one }, programs: {}, channels: {}, rollups: {}, hidden: {}, revision: {} }
`;

const QUOTING = { spread: "0.07%", skew: "0.07%", layers: 2, size: 700, positionMax: 7_000, stressMove: "70%" };

/** Each line is the path of a field and its new value. After `=>` stands the key under which the comparison reports it, if that differs. */
export const CHANGES = {
  never: `
name: other
assets.ETH.decimals: 8
accounts.one.balances: [5 USD]
feeds.reporterFunds: 7 => accounts.reporter-1.balances
${each("chain", { accountDeposit: 1, assetDeposit: 2, feeBurn: "10%", sealing: false, heartbeat: "1s" })}
${each("spot", { minimumOrders: "[20 USD, 20 EUR]", priceBand: "3%", subaccountFee: 1 })}
${each("custody", { asset: "BTC", evmChainId: 2 })}
${each("modules.members", { epochMin: "7m", answer: "47s", absent: "17h", voice: "5d", seatsMax: 33, evidence: "9d", jail: "5h" })}
${each("modules.members", { fine: "3%", absenceHeights: 7_777, bondMin: "7 USD" })}
modules.builders.bondMin: 7 USD

chain.feeAsset: EUR`,

  "by announcement": `
assets.ETH.issuer: heir
accounts.reporter-5.id: "${testnetAccount(5).id}" => accounts.reporter-5
feeds.reporters: 5 => feeds.prices.BTC/USD.reporters
spot.account: heir
${each("spot.fees.1", { from: 2_000, taker: "0.03%", maker: "-0.001%" }, "spot.fees")}
${each("spot.markets.ETH/USD", { tick: 0.1, lot: 0.01 })}
${each("keys", { signers: "[two, three]", threshold: 2, guardian: "one" })}
${each("feeds.prices.BTC/USD", { decimals: 3, jumpLimit: "6%" })}
${each("perpetuals.contracts.BTC/USD", { tick: 0.1, lot: 0.01, initialMargin: "20%", openInterestCap: 5_000_000 })}
perpetuals.takerFee: 0.05% => perpetuals.contracts.BTC/USD.takerFee
perpetuals.makerFee: 0.02% => perpetuals.contracts.BTC/USD.makerFee
perpetuals.contracts.SOL/USD.asset: EUR => perpetuals.contracts.SOL/USD
perpetuals.contracts.SOL/USD.isolated: true => perpetuals.contracts.SOL/USD
${each("perpetuals", { margin: "segregated", lastDay: new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10) }, "perpetuals.margin")}
perpetuals.contracts.TIN/USD.settleAt: 2 => perpetuals.contracts.TIN/USD
${each("perpetuals.feeTiers.0", { from: 6_000, taker: "0.02%", maker: "-0.001%" }, "perpetuals.feeTiers")}
modules.lending.collateral: [{ feed: BTC/USD, market: BTC/USD, haircut: 30% }]`,

  "by plan": `
rekey: {}
modules.fastFinality: {}
${each("chain", { transactionFee: "0.00002", gasFee: "0.000002" })}
symbols.registrar: heir
keys.delay: 2s
${each("guards", { pause: "7m", lossLimitMin: 70, changeDelay: "7h", washVolume: 70, frontRunnerSealing: "7h" })}
${each("fees", { transactionsPerSecond: 700, gasPerSecond: 70_000, sealedPerSecond: 70, sealedFee: 0.001, weights: "{ markets.place: 7 }" })}
${each("custody", { token: address(3), withdrawalFee: 2, withdrawalFeeMax: 7, feeAccount: "two", witnesses: `[${address(4)}]`, dailyLimit: 700 })}
${each("modules.options", { window: "7m", rest: "7s" })}
modules.lending.period: 7m
${each("modules.rent", { rentPerDay: "0.00007 USD", day: "25h" })}
${each("modules.settlement", { offerDeposit: "7 USD", notice: "2d", allowsShortNotice: true })}
modules.namespaces.deposit: 7 USD
modules.statements.watchDeposit: 7 USD
${each("modules.bridges", { packetFee: "0.00007 USD", gasFee: "0.00007 USD", hold: "7m" })}
${each("modules.blobs", { feePerKib: "0.00007 USD", certify: "2m", keep: "2d" })}
${each("modules.shards", { count: 2, planner: "two", notice: "17s", gap: "7m" })}
${each("modules.programs", { deposit: "7 USD", byteDeposit: "0.00007 USD", cellDeposit: "0.00007 USD", isOpen: true, deployers: "[two]" })}
${each("modules.channels", { deposit: "7 USD", periodMin: "7h" })}
${each("modules.rollups", { bondMin: "700 USD", periodMin: "7h", recordFee: "0.00007 USD", gasFee: "0.00007 USD" })}
${each("modules.hidden", { accountFee: "7 USD", patience: "7m", pools: "2:1" })}
${each("modules.revision", { recordDeposit: "0.00007 USD", recordsMax: 7_000_000 })}`,

  "at once": `
hosts: [127.0.0.1]
${each("site", { nodes: "[https://rpc.example]", name: "Other", colour: '"#0b7a75"', darkColour: '"#7a0b75"' })}
accounts.one.testnetBalances: [5 USD]
spot.markets.ETH/USD.mockPrice: 3000
feeds.prices.BTC/USD.mockPrice: 60000
feeds.sourcesMin: 2
feeds.prices.BTC/USD.sources.kraken.pair: BTC/USD
${each("feeds.prices.BTC/USD.sources.polled", { http: "https://prices.example", path: "last", times: 10, headers: "{ accept: text/json }" })}
${each("feeds.prices.BTC/USD.sources.pushed", { webSocket: "wss://prices.example", path: "last", subscribe: "['{}']", ping: "'{}'", heartbeat: "beat" })}
${each("feeds.prices.BTC/USD.sources.replayed", { csv: "prices.csv", path: "close" })}
${each("maker", { account: "three", subaccount: 2, capital: "60000 USD", lossLimit: 7_000, backstop: "7%", ...QUOTING })}
${each("maker", { slippage: "0.7%", priceAgeMax: "7s", cancelAfter: "17s" })}
${each("maker.markets.BTC/USD", QUOTING)}
${each("custody", { etherPrice: 7_000, relayers: 2, watchers: 1, watcherHosts: "[watch.example]" })}
indexer.host: index.example`,
};

function each(prefix: string, values: Readonly<Record<string, unknown>>, key?: string): string {
  return Object.entries(values)
    .map(([name, value]) => `${prefix}.${name}: ${value}${key === undefined ? "" : ` => ${key}`}`)
    .join("\n");
}
