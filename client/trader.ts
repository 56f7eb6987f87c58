/** Trades for one account: signs market operations, sends them and follows them to their result. Orders that may trade at once are sealed
 *  against front-running. Operations that only rest, cancel or move funds are sent open, which is faster. */

import "./codecs.ts";

import { decodeMarketOperation, MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import type { Operation } from "../types/transactions/transaction.ts";
import { type NewOrder, placeOrder } from "./market_operations.ts";
import { priceBeyond, SLIPPAGE_PPM } from "./market_preview.ts";
import { createNonceSpan } from "./nonces.ts";
import { createSender, type SendError, type SenderOptions, type SendResult, unanswered, unsent } from "./sender.ts";
import { isCancelling } from "./sender_state.ts";

/** emptyBook: the other side of the book is empty. */
export type TradeFlaw = SendError | "emptyBook";
export type TradeResult = SendResult<TradeFlaw>;
export type TraderOptions = SenderOptions;

export interface SendOptions {
  /** By default a transaction is sealed if one of its operations may take liquidity. */
  readonly isSealed?: boolean | undefined;
}

export interface Trader {
  /** Sends all operations in one transaction; linked ones succeed or fail together. Calls may overlap, and are then executed in any
   *  order. */
  send(operations: readonly Operation[], options?: SendOptions): Promise<TradeResult>;
  /** A market order: trades at once, up to `slippagePpm` millionths beyond the best price. The default is 10,000, which is 1 %. */
  take(
    order: Omit<NewOrder, "price" | "mode" | "tillMs"> & { readonly slippagePpm?: number | undefined },
    options?: SendOptions,
  ): Promise<TradeResult>;
}

/** Creates a low-level trader, which signs, sends and follows the market operations of one account. */
export function createTrader(options: TraderOptions): Trader {
  const { rpc } = options;
  const sender = createSender(options);
  const inSpan = createNonceSpan();

  async function send(operations: readonly Operation[], { isSealed = operations.some(mayTake) }: SendOptions = {}): Promise<TradeResult> {
    async function sendNow(): Promise<TradeResult> {
      const transaction = await sender.prepare(operations, { isSealed });
      return "type" in transaction ? transaction : sender.follow(transaction, { via: rpc });
    }
    // CL25: a cancel never waits behind an order that is stuck.
    return isCancelling(operations) ? sendNow() : inSpan(sendNow);
  }

  return {
    send,
    async take({ slippagePpm = SLIPPAGE_PPM, ...order }, how) {
      const book = await rpc.book({ market: order.market, depth: 1 });
      if (!book.ok) return unanswered(book.failure);
      const [best] = order.side === "buy" ? book.value.asks : book.value.bids;
      if (best === undefined) return unsent("emptyBook");
      return send([placeOrder({ ...order, mode: "immediateOrCancel", price: priceBeyond(order.side, best.price, slippagePpm) })], how);
    },
  };
}

/** True for an order that may trade at once, which others could front-run. */
function mayTake(operation: Operation): boolean {
  if (operation.kind !== MARKET_OPERATION_KINDS.place) return false;
  const decoded = decodeMarketOperation(operation);
  return decoded?.type === "place" && decoded.mode !== "postOnly";
}
