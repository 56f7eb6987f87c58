/** The SDK's methods for the RPC routes of markets. */

import type { CertifiedAccount } from "../../client/answers.ts";
import type { Answer } from "../../client/http.ts";
import { objectOf } from "../../client/json.ts";
import type { AccountId, TransactionHash } from "../../types/ids.ts";
import type { SubaccountId } from "../../types/markets/terms.ts";
import { type ArgumentsOf, type ResponseOf, type Route, urlOf } from "../../types/rpc/route.ts";
import * as routes from "../types/markets/routes.ts";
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

interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

/** CL28: an order whose status should come with the proof of its transaction. */
export interface WantedOrder extends SubaccountId {
  readonly id: number;
  /** The status is not proven. It is undefined if the node sent none, as one of release 0.5.0 does. */
  onStatus(status: OrderStatus | undefined): void;
}

interface ProofOptions extends CallOptions {
  readonly waitMs?: number | undefined;
  readonly order?: WantedOrder | undefined;
}

/** A chain without markets refuses every call with the code "notFound". So does a node without history, for all but the newest state.
 *  A thing is absent only if the failure names it in `missing`. */
export interface MarketRpc {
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
  /** The proof for `verifyReceipt`. Fails like `marketEvent`, after waiting for up to `waitMs`, which must be below the request's deadline. */
  receiptProof(hash: TransactionHash, options?: ProofOptions): Promise<Answer<CertifiedAccount>>;
  /** The proof for `verifyOpenOrder`. Fails like `marketEvent`. */
  orderProof(order: SubaccountId & { readonly id: number }, options?: CallOptions): Promise<Answer<CertifiedAccount>>;
}

/** `path` is what follows `/v1`. */
type Get = <Value>(path: string, read: (json: unknown) => Value | undefined, options: CallOptions | undefined) => Promise<Answer<Value>>;

const pathOf = <R extends Route>(route: R, given: ArgumentsOf<R>): string => urlOf(route, given).slice("/v1".length);

export function createMarketRpc(get: Get): MarketRpc {
  return {
    markets: (options) => get(pathOf(routes.marketsRoute, {}), marketListOf, options),
    book: (query, options) => get(pathOf(routes.bookRoute, query), bookOf, options),
    ticker: (query, options) => get(pathOf(routes.tickerRoute, query), routes.tickerRoute.response.read, options),
    candles: (query, options) => get(pathOf(routes.candlesRoute, { ...query, before: query.beforeMs }), candlesOf, options),
    subaccount: ({ owner, number }, options) => get(pathOf(routes.subaccountRoute, { id: owner, number, fast: 1 }), subaccountOf, options),
    agent: (id, options) => get(pathOf(routes.agentRoute, { id }), routes.agentRoute.response.read, options),
    order: ({ owner, number, id, from }, options) =>
      get(pathOf(routes.orderRoute, { id: owner, number, order: id, from }), orderStatusOf, options),
    fills: (query, options) => get(pathOf(routes.fillsRoute, { ...query, id: query.account }), fillsPageOf, options),
    latestFills: ({ market }, options) => get(pathOf(routes.latestFillsRoute, { market }), latestFillsOf, options),
    marketEvent: ({ height, index }, options) =>
      get(pathOf(routes.marketEventRoute, { place: `${height}.${index}`, fast: 1 }), marketProofOf, options),
    receiptProof(hash, options) {
      const { waitMs, order } = options ?? {};
      const named = { account: order?.owner, subaccount: order?.number, order: order?.id };
      function read(json: unknown): CertifiedAccount | undefined {
        order?.onStatus(orderStatusOf(objectOf(json)?.order));
        return marketProofOf(json);
      }
      return get(pathOf(routes.receiptProofRoute, { hash, waitMs, ...named, fast: 1 }), read, options);
    },
    orderProof: ({ owner, number, id }, options) =>
      get(pathOf(routes.orderProofRoute, { id: owner, number, order: id, fast: 1 }), marketProofOf, options),
  };
}
