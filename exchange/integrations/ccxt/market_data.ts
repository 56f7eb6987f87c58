/** Markets, currencies, books, tickers and funding rates as CCXT's structures. All of it is one node's word (CL6). */

import { formatGrains, formatPrice, formatSize, type MarketInfo, type TradedAsset } from "../../client/catalog.ts";
import { type BookView, bookViewOf, type LevelView, marketViewOf, tickerViewOf } from "../../client/markets/views.ts";
import { readMarkets } from "../../client/terms.ts";
import { contractViewOf, type StoredContract } from "../../modules/margin/client/views.ts";
import { BOOK_DEPTH_MAX } from "../../types/markets/routes.ts";
import { type Connection, countOf, isOffered, typeOf } from "./connection.ts";
import { Refusal } from "./errors.ts";
import { rateOf, type Structure, timeOf } from "./library.ts";

const BOOK_DEPTH = 100;
const [TICKS_MAX, LOTS_MAX] = [2 ** 30 - 1, 2 ** 32 - 1];

export async function fetchMarkets(connection: Connection): Promise<Structure[]> {
  const catalog = await connection.readCatalog();
  const listed = catalog.markets.filter((each) => isOffered(each) && (!each.isContract || connection.listing.currentOf(each) === each));
  const contracts = listed.some(({ isContract }) => isContract) ? await connection.margin.contracts() : [];
  const contractOf = ({ market }: MarketInfo) => contracts.find((each) => each.market === market);
  return listed.map((market) => marketOf(connection, market, contractOf(market)));
}

function marketOf(connection: Connection, market: MarketInfo, contract: StoredContract | undefined): Structure {
  const { exchange } = connection;
  const { base, quote, isContract = false, lotSize, tickSize } = market;
  const { takerPpm = 0, makerPpm = 0 } = market.feeLevels[0] ?? {};
  const number = (decimal: string | undefined) => exchange.parseNumber(decimal);
  // One contract is one unit of the underlying, so amounts mean the same as on a spot market.
  const ofContract = { settle: quote.symbol, settleId: quote.symbol, linear: true, inverse: false, contractSize: number("1") };
  return exchange.safeMarketStructure({
    id: market.symbol,
    numericId: market.market,
    symbol: connection.listing.symbolOf(market),
    base: base.symbol,
    baseId: base.symbol,
    quote: quote.symbol,
    quoteId: quote.symbol,
    type: typeOf(market),
    spot: !isContract,
    swap: isContract,
    contract: isContract,
    margin: false,
    future: false,
    option: false,
    ...(isContract ? ofContract : {}),
    active: market.state !== "cancelsOnly" && contract?.status !== "settling",
    taker: rateOf(exchange, takerPpm),
    maker: rateOf(exchange, makerPpm),
    precision: { amount: number(lotSize), price: number(tickSize) },
    limits: {
      amount: { min: number(lotSize), max: number(formatSize(market, LOTS_MAX)) },
      price: { min: number(tickSize), max: number(formatPrice(market, TICKS_MAX)) },
      cost: { min: number(market.minimum), max: undefined },
      leverage: { min: undefined, max: contract && number(String(leverageMaxOf(contract))) },
    },
    marginModes: { cross: isContract, isolated: isContract },
    info: contract === undefined ? marketViewOf(market) : contractViewOf(market, contract),
  });
}

export const leverageMaxOf = ({ currentInitialPpm }: StoredContract): number => Math.floor(100_000_000 / currentInitialPpm) / 100;

/** CCXT expects a currency for the underlying of a perpetual too, although the ledger does not have it. */
export async function fetchCurrencies({ exchange, markets }: Connection): Promise<Structure> {
  const catalog = await markets.readCatalog();
  const entryOf = (asset: TradedAsset, { isHeld }: { readonly isHeld: boolean }): [string, Structure] => [
    asset.symbol,
    exchange.safeCurrencyStructure({
      id: asset.symbol,
      code: asset.symbol,
      numericId: isHeld ? asset.asset : undefined,
      type: isHeld ? "crypto" : "other",
      active: true,
      deposit: isHeld,
      withdraw: isHeld,
      precision: exchange.parseNumber(formatGrains(asset, 1)),
      networks: {},
      info: isHeld ? asset : {},
    }),
  ];
  const underlyings = catalog.markets.filter((market) => market.isContract && isOffered(market));
  return Object.fromEntries([
    ...underlyings.map(({ base }) => entryOf(base, { isHeld: false })),
    ...catalog.traded.map((asset) => entryOf(asset, { isHeld: true })),
  ]);
}

export async function fetchOrderBook(connection: Connection, symbol: string, limit?: number): Promise<Structure> {
  const market = await connection.market(symbol);
  const depth = depthOf(limit);
  const book = await readMarkets(connection.client, (rpc) => rpc.book({ market: market.market, depth }));
  return bookOf(connection, symbol, bookViewOf(market, book));
}

/** The first call returns the present book, and each later one waits until those levels have changed. */
export async function watchOrderBook(connection: Connection, symbol: string, limit?: number): Promise<Structure> {
  const unified = connection.exchange.market(symbol);
  return bookOf(connection, symbol, await connection.books.next(unified.symbol, depthOf(limit)));
}

export async function unWatchOrderBook({ exchange, books }: Connection, symbol: string): Promise<boolean> {
  books.close(exchange.market(symbol).symbol);
  return true;
}

const depthOf = (limit: number | undefined): number => Math.min(countOf(limit, "limit") ?? BOOK_DEPTH, BOOK_DEPTH_MAX);

function bookOf({ exchange }: Connection, symbol: string, { bids, asks, height, timeMs }: BookView): Structure {
  const levelOf = ({ price, size }: LevelView) => [exchange.parseNumber(price), exchange.parseNumber(size)];
  const sides = { bids: bids.map(levelOf), asks: asks.map(levelOf) };
  return { symbol: exchange.market(symbol).symbol, ...sides, ...timeOf(exchange, timeMs), nonce: height };
}

export async function fetchTicker(connection: Connection, symbol: string): Promise<Structure> {
  const { exchange, client, margin } = connection;
  const market = await connection.market(symbol);
  const [ticker, contracts] = await Promise.all([
    readMarkets(client, (rpc) => rpc.ticker(market)),
    market.isContract ? margin.contracts() : [],
  ]);
  const info = tickerViewOf(market, ticker);
  const contract = contracts.find((each) => each.market === market.market);
  const mark = contract && contractViewOf(market, contract).mark;
  const { high, low, bid, ask, open, last, change, volume: baseVolume } = info;
  const quoteVolume = ticker.value === undefined ? undefined : formatGrains(market.quote, ticker.value * BigInt(market.tickValue));
  const unified = exchange.market(symbol);
  const prices = { high, low, bid, ask, open, last, close: last, change, markPrice: mark, indexPrice: mark };
  return exchange.safeTicker(
    { symbol: unified.symbol, ...timeOf(exchange, info.timeMs), ...prices, baseVolume, quoteVolume, info },
    unified,
  );
}

export async function fetchTickers(connection: Connection, symbols?: readonly string[]): Promise<Structure> {
  const wanted = symbols ?? Object.keys(connection.exchange.markets ?? {});
  return bySymbol(await Promise.all(wanted.map((symbol) => fetchTicker(connection, symbol))));
}

/** Funding is paid every second, so there is no time of the next payment. */
export async function fetchFundingRate(connection: Connection, symbol: string): Promise<Structure> {
  const { exchange } = connection;
  const { market, stored } = await contractIn(connection, symbol);
  const info = contractViewOf(market, stored);
  const mark = exchange.parseNumber(info.mark);
  const rate = {
    fundingRate: rateOf(exchange, stored.fundingPpm),
    interval: "8h",
    fundingTimestamp: undefined,
    fundingDatetime: undefined,
  };
  return { symbol: exchange.market(symbol).symbol, markPrice: mark, indexPrice: mark, ...rate, ...timeOf(exchange, undefined), info };
}

export async function fetchFundingRates(connection: Connection, symbols?: readonly string[]): Promise<Structure> {
  const all = Object.values(connection.exchange.markets ?? {}).flatMap(({ swap, symbol }) => (swap === true ? symbol : []));
  return bySymbol(await Promise.all((symbols ?? all).map((symbol) => fetchFundingRate(connection, symbol))));
}

export async function contractIn(connection: Connection, symbol: string | undefined) {
  return connection.margin.contract((await perpetualIn(connection, symbol)).market);
}

export async function perpetualIn(connection: Connection, symbol: string | undefined): Promise<MarketInfo> {
  const market = await connection.market(symbol);
  if (!market.isContract) throw new Refusal("BadSymbol", `${symbol} is no perpetual. Their symbols look like BTC/USD:USD.`);
  return market;
}

const bySymbol = (list: readonly Structure[]): Structure => Object.fromEntries(list.map((each) => [String(each.symbol), each]));
