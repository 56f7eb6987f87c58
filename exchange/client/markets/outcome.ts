/** CL28: what has become of an order whose transaction has succeeded. It is one node's word. */

import type { OperationResult, Receipt } from "../../../client/modules/interface.ts";
import type { Side, SubaccountId } from "../../../types/markets/terms.ts";
import type { MarketInfo } from "../catalog.ts";
import type { OrderStatus } from "../market_answers.ts";
import { wantedOrder } from "../market_rpc.ts";
import { readMarkets } from "../terms.ts";
import { type MarketsContext, orUndefined } from "./context.ts";
import { type OrderView, orderViewOf } from "./views.ts";

/** The order was accepted, but no node said in time what became of it. `order` may say it later. */
export type UnindexedOrder = Pick<OrderView, "market" | "symbol" | "id" | "side"> & { readonly status: "accepted" } & {
  readonly [K in Exclude<keyof OrderView, "market" | "symbol" | "id" | "side" | "status">]?: undefined;
};

const INDEX_POLLING = { countMax: 40, pauseMs: 50 };

/** CL28: a node answers from the events of the order's block. One that lags may report
 *  an earlier order with the same id. */
export async function outcomeOf(
  { client }: MarketsContext,
  market: MarketInfo,
  order: SubaccountId & { readonly id: number; readonly side: Side; readonly height: number },
): Promise<OrderView | UnindexedOrder> {
  const { id, side } = order;
  for (let count = 0; count < INDEX_POLLING.countMax; count++) {
    // The order is placed, so a read that fails must not look like an order that failed.
    const status = await readMarkets(client, async (rpc) => orUndefined(await rpc.order({ ...order, from: order.height }))).catch(
      () => null,
    );
    if (status === null) break;
    if (status !== undefined && status.height >= order.height) return orderViewOf(market, id, status);
    await new Promise((resolve) => setTimeout(resolve, INDEX_POLLING.pauseMs));
  }
  return { market: market.market, symbol: market.symbol, id, side, status: "accepted" };
}

/** CL28: takes the order's outcome from the response that has the proof. An order that shares its ciphertext reads it as soon as a node
 *  reports its block. Send with `options`, and give the receipt to `after`. */
export function followOutcome(context: MarketsContext, market: MarketInfo, order: Omit<Parameters<typeof outcomeOf>[2], "height">) {
  let early: { readonly height: number; readonly outcome: ReturnType<typeof outcomeOf> } | undefined;
  let sent: OrderStatus | undefined;
  function onStatus(status: OrderStatus | undefined): void {
    sent = status;
  }
  async function after({ height }: Pick<Receipt, "height">): ReturnType<typeof outcomeOf> {
    if (sent !== undefined && sent.height >= height) return orderViewOf(market, order.id, sent);
    return early?.height === height ? early.outcome : outcomeOf(context, market, { ...order, height });
  }
  function onReported(result: OperationResult): void {
    if (!result.ok) return;
    early = { height: result.height, outcome: after(result) };
    // Nobody awaits it if the report was false.
    void Promise.allSettled([early.outcome]);
  }
  return { options: { order: wantedOrder(order, onStatus), onReported }, after };
}
