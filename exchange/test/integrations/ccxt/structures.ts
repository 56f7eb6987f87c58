/** Collects the responses of exchanges, and checks them with CCXT's structure tests. */

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { PEERS_FOLDER } from "../../../../test/support/peers.ts";

const PYTHON_FOLDER = join(PEERS_FOLDER, "python");

export const hasNoStructureTests = existsSync(join(PYTHON_FOLDER, "ccxt", "test", "exchange", "base"))
  ? false
  : `CCXT's structure tests are not installed in ${PYTHON_FOLDER}`;

const one = (answer) => [answer];
/** For each method, the test of its structure, and the structures in its response. */
const KINDS = {
  fetchBalance: ["balance", one],
  fetchOrderBook: ["order_book", one],
  fetchTicker: ["ticker", one],
  fetchTickers: ["ticker", Object.values],
  fetchOHLCV: ["ohlcv", Object.values],
  fetchTrades: ["trade", Object.values],
  fetchMyTrades: ["trade", Object.values],
  fetchPositions: ["position", Object.values],
  createOrder: ["order", one],
  editOrder: ["order", one],
  cancelOrder: ["order", one],
  fetchOrder: ["order", one],
  fetchOpenOrders: ["order", Object.values],
  createOrders: ["order", Object.values],
  fetchOrders: ["order", Object.values],
  fetchClosedOrders: ["order", Object.values],
  cancelAllOrders: ["order", Object.values],
};

export function recordResponses(exchange, answers: unknown[][]) {
  for (const [method, [kind, entriesOf]] of Object.entries(KINDS)) {
    const plain = exchange[method].bind(exchange);
    exchange[method] = async (...given) => {
      const answer = await plain(...given);
      const symbol = given.find((each) => typeof each === "string" && each.includes("/"));
      for (const entry of entriesOf(answer)) answers.push([kind, method, symbol, entry]);
      return answer;
    };
  }
  return exchange;
}

/** The messages of the tests that fail. The markets and currencies of `exchange` are checked too. */
export function failuresOf({ has, markets, currencies }, recorded: readonly unknown[][]): string[] {
  const answers = [
    ...Object.values(markets).map((entry) => ["market", "fetchMarkets", undefined, entry]),
    ...Object.values(currencies).map((entry) => ["currency", "fetchCurrencies", undefined, entry]),
    ...recorded,
  ];
  const input = JSON.stringify({ has, markets, currencies, answers }, (_, value) => value ?? null);
  const env = { ...process.env, PYTHONPATH: PYTHON_FOLDER };
  return JSON.parse(execFileSync("python3", [join(import.meta.dirname, "structures.py")], { input, env, encoding: "utf8" }));
}
