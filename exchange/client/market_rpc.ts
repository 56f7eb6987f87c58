/** The SDK's methods for the RPC routes of markets. */

import type { CertifiedAccount } from "../../client/answers.ts";
import type { Answer } from "../../client/http.ts";
import { objectOf } from "../../client/json.ts";
import type { CallRoute } from "../../client/route_caller.ts";
import { type CallOptions, createRpc as createClusterRpc, type Rpc, type RpcOptions, type WantedOrder } from "../../client/rpc.ts";
import type { AccountId } from "../../types/ids.ts";
import type { SubaccountId } from "../../types/markets/terms.ts";
import type { ArgumentsOf, ResponseOf, Route } from "../../types/rpc/route.ts";
import * as routes from "../types/markets/routes.ts";
import { type Catalog, fetchCatalog } from "./catalog.ts";
import {
  type BookAnswer,
  bookOf,
  type Candle,
  type CandleInterval,
  candlesOf,
  type Fill,
  type FillsPage,
  fillsPageOf,
  latestFillsOf,
  type MarketList,
  marketListOf,
  marketProofOf,
  type OrderStatus,
  orderStatusOf,
  type SubaccountAnswer,
  subaccountOf,
  type TickerAnswer,
} from "./market_answers.ts";

export type ExchangeRpc = Rpc & MarketRpc;

/** A chain without markets refuses every call with the code "notFound". So does a node without history, for all but the newest state.
 *  A thing is absent only if the failure names it in `missing`. */
export interface MarketRpc {
  /** All assets and markets with their symbols and decimals. Unlike the others, it also works on a chain without markets. */
  catalog(options?: CallOptions): Promise<Answer<Catalog>>;
  markets(options?: CallOptions): Promise<Answer<MarketList>>;
  /** `depth` is the number of price levels per side, 20 by default. */
  book(query: { readonly market: number; readonly depth?: number | undefined }, options?: CallOptions): Promise<Answer<BookAnswer>>;
  /** The last price, the best prices, and the trades of the last 24 hours. */
  ticker(query: { readonly market: number }, options?: CallOptions): Promise<Answer<TickerAnswer>>;
  /** The latest candles in order, or those that begin before `beforeMs`. An interval without a trade has no candle. */
  candles(
    query: {
      readonly market: number;
      readonly span: CandleInterval;
      readonly beforeMs?: number | undefined;
      readonly count?: number | undefined;
    },
    options?: CallOptions,
  ): Promise<Answer<readonly Candle[]>>;
  /** A subaccount's holdings and open orders. Fails with the code "notFound" if it is not open. */
  subaccount(id: SubaccountId, options?: CallOptions): Promise<Answer<SubaccountAnswer>>;
  /** The subaccount that an account trades for. Fails with the code "notFound" unless it is an agent. */
  agent(account: AccountId, options?: CallOptions): Promise<Answer<ResponseOf<typeof routes.agentRoute>>>;
  /** An order's status, available a moment after its block. With `from`, the height that placed it, it is available at once. */
  order(
    order: SubaccountId & { readonly id: number; readonly from?: number | undefined },
    options?: CallOptions,
  ): Promise<Answer<OrderStatus>>;
  /** The trades of all subaccounts of an account. `before` is the previous page's `next`. */
  fills(
    query: { readonly account: AccountId; readonly before?: string | undefined; readonly count?: number | undefined },
    options?: CallOptions,
  ): Promise<Answer<FillsPage>>;
  /** Up to 1,000 trades of a market in the last 64 blocks, the oldest first. */
  latestFills(query: { readonly market: number }, options?: CallOptions): Promise<Answer<readonly Fill[]>>;
  /** The proof for `verifyMarketEvent`. Fails with "busy" for a few blocks, until the validators have certified a state that contains the
   *  event. */
  marketEvent(place: { readonly height: number; readonly index: number }, options?: CallOptions): Promise<Answer<CertifiedAccount>>;
  /** The proof for `verifyOpenOrder`. Fails like `marketEvent`. */
  orderProof(order: SubaccountId & { readonly id: number }, options?: CallOptions): Promise<Answer<CertifiedAccount>>;
}

/** Creates a typed client for one node's routes. It neither retries nor verifies. */
export const createRpc = (options: RpcOptions): ExchangeRpc => withMarkets(createClusterRpc(options));

/** Adds the methods of the markets that `rpc` lacks. */
export const withMarkets = (rpc: Rpc): ExchangeRpc => ({ ...createMarketRpc(rpc.call), ...rpc });

/** CL28: an order whose status should come with the proof of its transaction. The status is not proven, and undefined if there is none. */
export const wantedOrder = (
  { owner, number, id }: SubaccountId & { readonly id: number },
  onStatus: (status: OrderStatus | undefined) => void,
): WantedOrder => ({
  fetchProof(call, query, { signal }) {
    function read(json: unknown): CertifiedAccount | undefined {
      onStatus(orderStatusOf(objectOf(json)?.order));
      return marketProofOf(json);
    }
    return call(routes.receiptProofRoute, { ...query, account: owner, subaccount: number, order: id }, { read, signal });
  },
  discard: () => onStatus(undefined),
});

function createMarketRpc(call: CallRoute): MarketRpc {
  const get = <R extends Route, Value>(
    route: R,
    given: ArgumentsOf<R>,
    read: (json: unknown) => Value | undefined,
    options?: CallOptions,
  ) => call(route, given, { read, signal: options?.signal });
  return {
    catalog: (options) => fetchCatalog(call, options),
    markets: (options) => get(routes.marketsRoute, {}, marketListOf, options),
    book: (query, options) => get(routes.bookRoute, query, bookOf, options),
    ticker: (query, options) => get(routes.tickerRoute, query, routes.tickerRoute.response.read, options),
    candles: (query, options) => get(routes.candlesRoute, { ...query, before: query.beforeMs }, candlesOf, options),
    subaccount: ({ owner, number }, options) => get(routes.subaccountRoute, { id: owner, number, fast: 1 }, subaccountOf, options),
    agent: (id, options) => get(routes.agentRoute, { id }, routes.agentRoute.response.read, options),
    order: ({ owner, number, id, from }, options) => get(routes.orderRoute, { id: owner, number, order: id, from }, orderStatusOf, options),
    fills: (query, options) => get(routes.fillsRoute, { ...query, id: query.account }, fillsPageOf, options),
    latestFills: ({ market }, options) => get(routes.latestFillsRoute, { market }, latestFillsOf, options),
    marketEvent: ({ height, index }, options) =>
      get(routes.marketEventRoute, { place: `${height}.${index}`, fast: 1 }, marketProofOf, options),
    orderProof: ({ owner, number, id }, options) =>
      get(routes.orderProofRoute, { id: owner, number, order: id, fast: 1 }, marketProofOf, options),
  };
}
