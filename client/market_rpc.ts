/** The questions about markets that a node answers. */

import type { AccountId, TransactionHash } from "../types/ids.ts";
import type { SubaccountId } from "../types/markets/markets.ts";
import type { CertifiedAccount } from "./answers.ts";
import type { Answer } from "./http.ts";
import {
  type BookAnswer,
  bookOf,
  type Candle,
  type CandleSpan,
  candlesOf,
  type FillsPage,
  fillsPageOf,
  type MarketList,
  marketListOf,
  marketProofOf,
  type OrderStatus,
  orderStatusOf,
  type SubaccountAnswer,
  subaccountOf,
} from "./market_answers.ts";

interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

/** Chains without markets refuse all of it with the code "notFound", and so do nodes without a history what is no newest state. */
export interface MarketRpc {
  markets(options?: CallOptions): Promise<Answer<MarketList>>;
  /** `depth`: prices of each side; left out: 20. */
  book(query: { readonly market: number; readonly depth?: number | undefined }, options?: CallOptions): Promise<Answer<BookAnswer>>;
  /** The last ones, in their order; `beforeMs`: those that begin before. A span without a trade has none. */
  candles(
    query: {
      readonly market: number;
      readonly span: CandleSpan;
      readonly beforeMs?: number | undefined;
      readonly count?: number | undefined;
    },
    options?: CallOptions,
  ): Promise<Answer<readonly Candle[]>>;
  /** What it holds and has open. Refused with the code "notFound" where it is not open. */
  subaccount(id: SubaccountId, options?: CallOptions): Promise<Answer<SubaccountAnswer>>;
  /** What became of an order, a moment after its block. */
  order(order: SubaccountId & { readonly id: number }, options?: CallOptions): Promise<Answer<OrderStatus>>;
  /** Trades of all subaccounts of an account. `before`: the `next` of the page before. */
  fills(
    query: { readonly account: AccountId; readonly before?: string | undefined; readonly count?: number | undefined },
    options?: CallOptions,
  ): Promise<Answer<FillsPage>>;
  /** For `verifyMarketEvent`. Refused with "busy" until validators have certified a state that has it: a few blocks later. */
  marketEvent(place: { readonly height: number; readonly index: number }, options?: CallOptions): Promise<Answer<CertifiedAccount>>;
  /** For `verifyReceipt`, and refused alike. */
  receiptProof(hash: TransactionHash, options?: CallOptions): Promise<Answer<CertifiedAccount>>;
  /** For `verifyOpenOrder`, and refused alike. */
  orderProof(order: SubaccountId & { readonly id: number }, options?: CallOptions): Promise<Answer<CertifiedAccount>>;
}

type Get = <Value>(path: string, read: (json: unknown) => Value | undefined, options: CallOptions | undefined) => Promise<Answer<Value>>;

export function createMarketRpc(get: Get): MarketRpc {
  return {
    markets: (options) => get("/markets", marketListOf, options),
    book: ({ market, depth }, options) => get(`/markets/${market}/book${queryOf({ depth })}`, bookOf, options),
    candles: ({ market, span, beforeMs, count }, options) =>
      get(`/markets/${market}/candles${queryOf({ span, before: beforeMs, count })}`, candlesOf, options),
    subaccount: ({ owner, number }, options) => get(`/accounts/${owner}/subaccounts/${number}`, subaccountOf, options),
    order: ({ owner, number, id }, options) => get(`/accounts/${owner}/subaccounts/${number}/orders/${id}`, orderStatusOf, options),
    fills: ({ account, before, count }, options) => get(`/accounts/${account}/fills${queryOf({ before, count })}`, fillsPageOf, options),
    marketEvent: ({ height, index }, options) => get(`/markets/events/${height}.${index}`, marketProofOf, options),
    receiptProof: (hash, options) => get(`/transactions/${hash}/proof`, marketProofOf, options),
    orderProof: ({ owner, number, id }, options) =>
      get(`/accounts/${owner}/subaccounts/${number}/orders/${id}/proof`, marketProofOf, options),
  };
}

function queryOf(fields: Readonly<Record<string, string | number | undefined>>): string {
  const given = Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
  return given.length === 0 ? "" : `?${new URLSearchParams(given)}`;
}
