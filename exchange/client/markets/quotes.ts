/** X17: quotes in decimals. X22: a side that slid is sent again at once, so that an order which is cancelled in the next block does not keep
 *  it away from its price. */

import { asInput } from "../../../client/modules/assets.ts";
import { ClientError, checkKeys } from "../../../client/modules/errors.ts";
import type { OperationOptions, ProvableReceipt } from "../../../client/modules/interface.ts";
import type { Side } from "../../../types/markets/terms.ts";
import { ORDER_ID_MAX, QUOTE_LAYERS, quoteOfOrderId } from "../../types/markets/markets.ts";
import { type MarketInfo, parsePrice, parseSize } from "../catalog.ts";
import { quoteLayer } from "../market_operations.ts";
import { decimalOf, type MarketName, type MarketsContext, type OfSubaccount, SEND_KEYS, wholeNumberOf } from "./context.ts";
import { type OpenOrderView, openOrderViewOf } from "./views.ts";

interface Offer {
  readonly price: string;
  readonly size: string;
}

export interface QuoteRequest extends OfSubaccount, OperationOptions {
  readonly market: MarketName;
  /** A side that is left out is empty afterwards. */
  readonly bid?: Offer | undefined;
  readonly ask?: Offer | undefined;
  /** 0 to 15; default: 0. */
  readonly layer?: number | undefined;
  /** The block time at which both sides expire, in ms since 1970. */
  readonly tillMs?: number | undefined;
  /** How often a quote that slid is sent again, with the sizes that are still open; default: 2. */
  readonly renewals?: number | undefined;
}

/** What rests in the book afterwards, by one node's word. A side is undefined if it was left out, was filled, or lacked money. */
export interface QuoteResult {
  readonly bid: OpenOrderView | undefined;
  readonly ask: OpenOrderView | undefined;
  readonly receipt: ProvableReceipt;
}

const KEYS = ["market", "bid", "ask", "layer", "tillMs", "renewals", "subaccount", ...SEND_KEYS];
const RENEWALS_END = 101;

export async function quote(context: MarketsContext, request: QuoteRequest): Promise<QuoteResult> {
  checkKeys(request, KEYS, 'quote({ market: "ETH/USD", bid: { price: "99.50", size: "2" } })');
  const { market: name, bid, ask, layer = 0, tillMs = 0, renewals = 2, subaccount, ...how } = request;
  // Taken before any request, so that the later of two overlapping calls wins. Renewals keep it, and so never replace a later quote.
  const number = context.nextQuoteNumber();
  const [market, owner] = await Promise.all([context.market(name), context.tradedFor({ subaccount, market: name })]);
  const terms = {
    subaccount: owner.number,
    market: market.market,
    layer: wholeNumberOf(layer, "layer", QUOTE_LAYERS),
    tillMs: wholeNumberOf(tillMs, "tillMs", ORDER_ID_MAX),
    number,
  };
  const wanted = { buy: offerIn(market, bid, "bid"), sell: offerIn(market, ask, "ask") };
  let left = wholeNumberOf(renewals, "renewals", RENEWALS_END);
  let receipt = await context.send([quoteLayer({ ...terms, bid: wanted.buy, ask: wanted.sell })], how);
  for (;;) {
    const { orders = [] } = (await context.subaccount(owner)) ?? {};
    const own = orders.filter((order) => order.market === market.market && quoteOfOrderId(order.id)?.layer === layer);
    const [buy, sell] = (["buy", "sell"] as const).map((side) => own.find((order) => order.side === side));
    const hasSlid = own.some(({ side, price }) => price !== wanted[side]?.price);
    if (!hasSlid || left-- === 0) return { bid: buy && openOrderViewOf(market, buy), ask: sell && openOrderViewOf(market, sell), receipt };
    // The open size is the node's word, so it can only lower what was asked for.
    const again = (side: Side, size = 0) =>
      size === 0 ? undefined : wanted[side] && { ...wanted[side], size: Math.min(size, wanted[side].size) };
    try {
      receipt = await context.send([quoteLayer({ ...terms, bid: again("buy", buy?.size), ask: again("sell", sell?.size) })], how);
    } catch (error) {
      if (!(error instanceof ClientError) || error.reason !== "quoteTooOld") throw error;
      left = 0;
    }
  }
}

function offerIn(market: MarketInfo, offer: Offer | undefined, name: string) {
  if (offer === undefined) return undefined;
  checkKeys(offer, ["price", "size"], `${name}: { price: "99.50", size: "2" }`);
  return asInput(() => ({
    price: parsePrice(market, decimalOf(offer.price, `${name}.price`)),
    size: parseSize(market, decimalOf(offer.size, `${name}.size`)),
  }));
}
