/** What the exchange class uses of CCXT. The library is an optional peer, so it is passed in and never imported here. */

export type Params = Readonly<Record<string, unknown>>;
/** One of CCXT's unified structures. */
export type Structure = Readonly<Record<string, unknown>>;

export interface UnifiedMarket extends Structure {
  readonly symbol: string;
  /** The market's number on the chain. */
  readonly numericId: number;
}

export interface Exchange {
  readonly urls: { readonly api: string | readonly string[] };
  readonly options: Params;
  readonly timeout: number;
  readonly enableRateLimit: boolean;
  readonly secret: string | undefined;
  readonly privateKey: string | undefined;
  readonly markets: Readonly<Record<string, UnifiedMarket>> | undefined;
  readonly currencies: Structure | undefined;
  describe(): Structure;
  deepExtend(...structures: readonly Structure[]): Structure;
  close(...given: readonly unknown[]): Promise<unknown>;
  throttle(cost: number): Promise<unknown>;
  loadMarkets(reload: boolean): Promise<unknown>;
  fetchMarkets(): Promise<readonly Structure[]>;
  setMarkets(markets: readonly Structure[], currencies: Structure | undefined): unknown;
  market(symbol: string | undefined): UnifiedMarket;
  amountToPrecision(symbol: string, amount: number | string): string;
  priceToPrecision(symbol: string, price: number | string): string;
  parseNumber(decimal: string | undefined): number | undefined;
  iso8601(timeMs: number | undefined): string | undefined;
  safeMarketStructure(market: Structure): Structure;
  safeCurrencyStructure(currency: Structure): Structure;
  safeTicker(ticker: Structure, market: UnifiedMarket): Structure;
  safeTrade(trade: Structure): Structure;
  safeOrder(order: Structure): Structure;
  safeBalance(balance: Structure): Structure;
  safePosition(position: Structure): Structure;
}

export type ErrorName =
  | "ExchangeError"
  | "AuthenticationError"
  | "PermissionDenied"
  | "ArgumentsRequired"
  | "BadRequest"
  | "BadSymbol"
  | "OperationRejected"
  | "MarketClosed"
  | "InsufficientFunds"
  | "InvalidOrder"
  | "OrderNotFound"
  | "OrderImmediatelyFillable"
  | "OrderNotFillable"
  | "DuplicateOrderId"
  | "NotSupported"
  | "InvalidProxySettings"
  | "RateLimitExceeded"
  | "ExchangeNotAvailable"
  | "InvalidNonce"
  | "RequestTimeout"
  | "BadResponse"
  | "CancelPending"
  | "ExchangeClosedByUser";

export interface Library extends Readonly<Record<ErrorName, new (message: string) => Error>> {
  readonly Exchange: new (config?: Params) => Exchange;
  readonly TICK_SIZE: number;
}

export const MISSING_LIBRARY =
  "sealstone/ccxt needs the package ccxt. Install it with `npm install ccxt`, or with `sealstone install ccxt` if your program does not import it.";

/** The two fields in which CCXT's structures carry a time. */
export const timeOf = (exchange: Exchange, timeMs: number | undefined): Structure => ({
  timestamp: timeMs,
  datetime: exchange.iso8601(timeMs),
});

/** Millionths as the decimal fraction in which CCXT gives rates. */
export const rateOf = (exchange: Exchange, ppm: number): number | undefined => exchange.parseNumber((ppm / 1_000_000).toFixed(6));
