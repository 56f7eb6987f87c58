/** Builds the exchange class on the copy of CCXT that the bot has loaded, so that `instanceof` holds for its errors. */

import { DEFAULT_URL } from "../../../client/testnet.ts";
import { fetchBalance, fetchPosition, fetchPositions, setLeverage, setMarginMode } from "./account.ts";
import { cancelAllOrders, cancelAllOrdersAfter, cancelOrder } from "./cancels.ts";
import { fetchOHLCV, TIMEFRAMES } from "./candles.ts";
import { type Connection, closeStreams, connectionOf } from "./connection.ts";
import { libraryErrorOf } from "./errors.ts";
import { fetchFundingHistory, fetchFundingRateHistory } from "./funding.ts";
import type { Exchange, Library, Structure } from "./library.ts";
import {
  fetchCurrencies,
  fetchFundingRate,
  fetchFundingRates,
  fetchMarkets,
  fetchOrderBook,
  fetchTicker,
  fetchTickers,
  unWatchOrderBook,
  watchOrderBook,
} from "./market_data.ts";
import { createOrder, createOrders, editOrder } from "./order_changes.ts";
import { fetchClosedOrders, fetchOpenOrders, fetchOrder, fetchOrders } from "./order_status.ts";
import { fetchMyTrades, fetchTrades } from "./trades.ts";

/** Each takes the arguments of CCXT's method with that name, in its order. */
type Method = (connection: Connection, ...given: never[]) => Promise<unknown>;

/** `loadMarkets` calls these. */
const LOADERS: Readonly<Record<string, Method>> = { fetchCurrencies, fetchMarkets };
/** These make no request of their own, so the rate limit does not delay them. */
const STREAMS: Readonly<Record<string, Method>> = { watchOrderBook, unWatchOrderBook };
const METHODS: Readonly<Record<string, Method>> = {
  ...LOADERS,
  ...STREAMS,
  fetchOrderBook,
  fetchTicker,
  fetchTickers,
  fetchOHLCV,
  fetchTrades,
  fetchFundingRate,
  fetchFundingRates,
  fetchFundingRateHistory,
  fetchFundingHistory,
  fetchBalance,
  fetchPositions,
  fetchPosition,
  setLeverage,
  setMarginMode,
  createOrder,
  createOrders,
  editOrder,
  cancelOrder,
  cancelAllOrders,
  cancelAllOrdersAfter,
  fetchOrder,
  fetchOpenOrders,
  fetchOrders,
  fetchClosedOrders,
  fetchMyTrades,
};
/** CCXT builds these on `createOrder`. */
const ORDER_KINDS = ["PostOnly", "ReduceOnly", "Trigger", "Stop", "StopLimit", "StopMarket", "StopLoss", "TakeProfit", "Limit", "Market"];

export function exchangeClassOf(library: Library): Library["Exchange"] {
  class sealstone extends library.Exchange {
    override describe(): Structure {
      return this.deepExtend(super.describe(), descriptionOf(library));
    }

    override close(...given: readonly unknown[]): Promise<unknown> {
      closeStreams(this);
      return super.close(...given);
    }

    checkRequiredCredentials(throws = true): boolean {
      const hasKey = Boolean(this.secret || this.privateKey || (this.options.client as Structure | undefined)?.account);
      if (!hasKey && throws) throw new library.AuthenticationError('sealstone requires "secret" credential');
      return hasKey;
    }
  }
  for (const [name, method] of Object.entries(METHODS)) {
    async function value(this: Exchange, ...given: readonly unknown[]): Promise<unknown> {
      try {
        // CCXT keeps a first attempt that failed, unless it is told to load again.
        if (!(name in LOADERS)) await this.loadMarkets(this.markets === undefined);
        if (this.enableRateLimit && !(name in STREAMS)) await this.throttle(1);
        return await method(connectionOf(this), ...(given.map((each) => each ?? undefined) as never[]));
      } catch (error) {
        throw libraryErrorOf(library, error);
      }
    }
    Object.defineProperty(sealstone.prototype, name, { value, writable: true, configurable: true });
  }
  return sealstone;
}

function descriptionOf({ TICK_SIZE }: Library): Structure {
  const supported = ["spot", "swap", "sandbox", "ws", ...Object.keys(METHODS), ...ORDER_KINDS.map((kind) => `create${kind}Order`)];
  return {
    id: "sealstone",
    name: "Sealstone",
    dex: true,
    pro: true,
    rateLimit: 20,
    timeout: 30_000,
    precisionMode: TICK_SIZE,
    has: { margin: false, future: false, option: false, ...Object.fromEntries(supported.map((name) => [name, true])) },
    timeframes: Object.fromEntries(TIMEFRAMES.map((name) => [name, name])),
    urls: { api: DEFAULT_URL, test: DEFAULT_URL },
    requiredCredentials: { apiKey: false, secret: true },
    fees: { trading: { tierBased: true, percentage: true, feeSide: "quote" } },
    options: { defaultType: "spot" },
  };
}
