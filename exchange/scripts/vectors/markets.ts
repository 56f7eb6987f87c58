/** Measured data: order flow, prices, funding, options, and round trips between regions. */

import { gunzipSync, gzipSync, inflateRawSync } from "node:zlib";
import type { Download } from "../../../scripts/vectors/download.ts";
import type { Recipe } from "../../../scripts/vectors/provide.ts";
import { captures, converted, csvOf, linesOf, recordsOf, section } from "../../../scripts/vectors/text.ts";

const LOBSTER = "samdelaney42/L2_Order_Book_Handler/9650cff51703e5152d22a2e6b5784b53542b68f1";
const HYPERLIQUID = "hyperliquid-dex/hyperliquid-python-sdk/7ee976d123b1e04295e4a1e37a424ca6a13bef88";
const CRASH = "aaronwu2017/TheGlory/929fd9c335b1f53d31d5149d46b747f0440e271c";
const LEAN = "QuantConnect/Lean/24863901deffa9ec7985e21ef8fbdb0258efb9e4";

/** The first hour of the day, which the file of messages covers. */
const TOP_ROWS = 25_641;
/** 20:30 to 22:30 UTC on 10 October 2025. */
const CRASH_SECONDS = { first: 1_760_128_200, count: 7_200 };
const CRASH_TRADES = {
  btc_gemini: "BTC/gemini/gemini_trades_2025-10-10_BTCUSD",
  pol_binance: "POL/binance/binance_trades_2025-10-10_POLUSDT",
  pol_coinbase: "POL/coinbase/coinbase_trades_2025-10-10_POL-USD",
  pol_gemini: "POL/gemini/gemini_trades_2025-10-10_POLUSD",
  atom_coinbase: "ATOM/coinbase/coinbase_trades_2025-10-10_ATOM-USD",
  atom_gemini: "ATOM/gemini/gemini_trades_2025-10-10_ATOMUSD",
  atom_binance_perpetual: "coin_margined/binance-delivery_trades_2025-10-10_ATOMUSD_PERP",
};
/** 09:30 to 16:00 in New York. */
const TRADING_SECONDS = { first: 34_200, count: 23_400 };
const EXPIRIES = /-(22MAY20|29MAY20|26JUN20|25DEC20)-/;

export const MARKET_RECIPES: Readonly<Record<string, Recipe>> = {
  "markets/nasdaq-aapl-messages.csv.gz": converted(LOBSTER, "data/lobster/AAPL_2012-06-21_34200000_37800000_message_50.csv", gzipSync),
  "markets/nasdaq-aapl-top.csv.gz": converted(LOBSTER, "data/lobster/AAPL_2012-06-21_34200000_57600000_orderbook_1.csv", (text) =>
    gzipSync(`${linesOf(text).slice(0, TOP_ROWS).join("\n")}\n`),
  ),
  "markets/crash-2025-10-10-seconds.csv.gz": crashOf,
  "markets/adl-hyperliquid-accounts.csv.gz": converted(
    "ConejoCapital/HyperMultiAssetedADL/79bad0fae259fc1fcd9fce960953ae3b398f2db7",
    "data/canonical/cash-only balances ADL event orderbook 2025-10-10/adl_by_user_REALTIME.csv",
    deleveragedOf,
  ),
  "markets/funding-hyperliquid.csv": converted(HYPERLIQUID, "tests/cassettes/info_test/test_get_funding_history[None].yaml", fundingOf),
  "markets/margin-hyperliquid.json": converted(HYPERLIQUID, "tests/cassettes/info_test/test_get_user_state.yaml", lastResponseOf),
  "markets/options-deribit.csv": converted(
    "schepal/deribit_data_collector/8c22e83d265c21916959147a4df26626de8aa0b6",
    "examples/options_data.csv",
    optionsOf,
  ),
  "black-scholes.json": converted(
    "lballabio/QuantLib/2a13d455048c748b9fb5c2ff3bb4f4cf56dfb9a9",
    "test-suite/europeanoption.cpp",
    blackScholesOf,
  ),
  "scale/load/trades_per_second.csv": tradesPerSecondOf,
  "latency/aws-21-regions.json": converted(
    "relab/hotstuff/3179c6e62929294961acbfd9bf8445769716a121",
    "cmd/latencygen/latencies/aws.csv",
    latenciesOf,
  ),
};

const everySecond = <Row>(rows: readonly Row[]): Row[] => rows.filter((_, at) => at % 2 === 0);

/** The last price of each second on each venue, and nothing where none traded. */
async function crashOf(download: Download): Promise<Buffer> {
  const columns: Map<number, string | undefined>[] = [];
  for (const path of Object.values(CRASH_TRADES)) {
    const trades = recordsOf(gunzipSync(await download(CRASH, `analysis/spotandFutures/${path}.csv.gz`)).toString());
    columns.push(new Map(trades.map(({ timestamp, price }) => [Math.floor(Number(timestamp) / 1e6), price])));
  }
  const seconds = Array.from({ length: CRASH_SECONDS.count }, (_, at) => CRASH_SECONDS.first + at);
  const rows = seconds.map((second) => [second, ...columns.map((prices) => prices.get(second))]);
  return gzipSync(csvOf([["second", ...Object.keys(CRASH_TRADES)], ...rows]));
}

function deleveragedOf(text: string): Buffer {
  const cents = new Intl.NumberFormat("en", {
    useGrouping: false,
    minimumFractionDigits: 2,
    maximumFractionDigits: 2,
    roundingMode: "halfEven",
  });
  // With all its digits, a float is rounded as printf does it.
  const dollars = (cell: string | undefined): string => cents.format(Number(cell).toFixed(100) as `${number}`);
  const rows = everySecond(recordsOf(text)).map((row) => [
    ...[row.adl_notional, row.closed_pnl, row.account_value_realtime].map(dollars),
    row.num_adl_events,
  ]);
  return gzipSync(csvOf([["notional", "closedPnl", "accountValue", "events"], ...rows]));
}

function lastResponseOf(cassette: string): string {
  return captures(cassette, /^ +string: '(.*)'$/gm).at(-1) ?? "";
}

function fundingOf(cassette: string): string {
  const hours = JSON.parse(lastResponseOf(cassette)) as readonly Readonly<Record<string, string | number>>[];
  const rows = everySecond(hours).map(({ coin, time, premium, fundingRate }) => [coin, time, premium, fundingRate]);
  return csvOf([["coin", "timeMs", "premium", "rate"], ...rows]);
}

function optionsOf(text: string): string {
  const columns = {
    name: "instrument_name",
    type: "option_type",
    strike: "strike",
    expiryMs: "expiration_timestamp",
    timeMs: "timestamp",
    forward: "underlying_price",
    index: "index_price",
    markBtc: "mark_price",
    markIv: "mark_iv",
    bidIv: "bid_iv",
    askIv: "ask_iv",
  };
  const greeks = ["delta", "gamma", "vega", "theta"];
  const rows = recordsOf(text)
    .filter((row) => EXPIRIES.test(row.instrument_name ?? ""))
    .map((row) => [
      ...Object.values(columns).map((name) => row[name]),
      ...greeks.map((name) => captures(row.greeks ?? "", new RegExp(`'${name}': ([^,}]+)`, "g"))[0]),
    ]);
  const by = (at: number, left: (typeof rows)[number], right: typeof left): number => Number(left[at]) - Number(right[at]);
  rows.sort((left, right) => by(3, left, right) || by(2, left, right) || (left[1] === "call" ? -1 : 1));
  return csvOf([[...Object.keys(columns), ...greeks], ...rows]);
}

function blackScholesOf(text: string): string {
  const table = section(text, { start: "BOOST_AUTO_TEST_CASE(testValues)", end: "};" });
  const rows = everySecond(captures(table, /\{ Option::([^}]+)\}/g)).map((row) => {
    const [type = "", ...numbers] = row.split(",");
    const [strike, spot, dividendYield, rate, time, volatility, value, tolerance] = numbers.map(Number);
    return { type: type.toLowerCase(), strike, spot, dividendYield, rate, time, volatility, value, tolerance };
  });
  return JSON.stringify({ rows });
}

async function tradesPerSecondOf(download: Download): Promise<string> {
  const symbols = ["spy", "bac", "ibm", "aig"];
  const days: number[][][] = [];
  for (const day of ["07", "08", "09", "10", "11"]) {
    const counts = Array.from({ length: TRADING_SECONDS.count }, () => symbols.map(() => 0));
    for (const [column, symbol] of symbols.entries()) {
      const ticks = firstOfZip(await download(LEAN, `Data/equity/usa/tick/${symbol}/201310${day}_trade.zip`));
      for (const line of linesOf(ticks)) {
        const row = counts[Math.floor(Number.parseInt(line, 10) / 1_000) - TRADING_SECONDS.first];
        if (row !== undefined) row[column] = (row[column] ?? 0) + 1;
      }
    }
    days.push(counts);
  }
  return csvOf([symbols, ...days.flat()]);
}

/** The first file's deflated bytes follow a header of 30 bytes, its name and its extra fields. */
function firstOfZip(zip: Buffer): string {
  return inflateRawSync(zip.subarray(30 + zip.readUInt16LE(26) + zip.readUInt16LE(28))).toString();
}

function latenciesOf(text: string): string {
  const [, ...rows] = linesOf(text).map((line) => line.split(","));
  const regions = rows.map(([name = ""]) => name.split(" ").at(-1));
  return JSON.stringify({ unit: "ms", kind: "rtt", regions, matrix: rows.map((cells) => cells.slice(1).map(Number)) });
}
