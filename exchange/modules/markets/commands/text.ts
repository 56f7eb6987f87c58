/** The output of the market commands in symbols and decimals. */

import type { Fill, IcebergProgress, OrderPreview, OrderResult, SubaccountAnswer } from "../../../../client/index.ts";
import { formatTable } from "../../../../command/result.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { MarketState, Side } from "../../../../types/markets/terms.ts";
import { type Catalog, findMarket, findTradedAsset, formatPrice, type MarketInfo } from "../../../client/catalog.ts";
import * as views from "../../../client/markets/views.ts";
import { totalHoldingsOf } from "../../../client/shards/holdings.ts";
import type { GoneReason } from "../../../types/markets/market_event.ts";

export const STATE_WORDS: Readonly<Record<MarketState, string>> = { open: "open", noTakers: "post-only", cancelsOnly: "cancel-only" };
export const NO_MARKETS =
  "No market is open. The venue opens one with: sealstone spot market open ETH/USD --tick 0.01 --lot 0.001 (on a testnet, with --from 0)";
const NONE = "-";

const WHY_GONE: Readonly<Record<GoneReason, string>> = {
  cancelled: "it was cancelled",
  time: "it expired",
  silence: "the height of cancelAfter passed",
  unfilled: "the book had no more at its price",
  wouldTake: "it was post-only and would have traded",
  band: "the next price was outside the market's price band",
  room: "the block or the book had no capacity left",
  sameOwner: "it met an order of the same owner",
  money: "the subaccount had too little money or margin, or the rest was below the minimum order",
  marketClosed: "the venue closed the market",
  paused: "the guards paused the subaccount; see sealstone guard",
  lossLimit: "its fill would have passed the loss limit; see sealstone guard",
};

export const timeOf = (ms: number | undefined): string => (ms === undefined ? NONE : new Date(ms).toISOString().replace(/\.\d+Z$/, "Z"));

export function describeMarkets(markets: readonly views.MarketView[]): string {
  const [first] = markets;
  if (first === undefined) return NO_MARKETS;
  const rows = markets.map(({ market, symbol, base, quote, bid = NONE, ask = NONE, tick, lot, minimum, ...view }) => {
    const name = /[/-]/.test(symbol) ? symbol : `${base}/${quote}`;
    return [String(market), name, bid, ask, tick, lot, `${minimum} ${quote}`, describeState(view)];
  });
  const table = formatTable([["#", "market", "bid", "ask", "tick", "lot", "minimum", "state"], ...rows], { right: [0, 2, 3, 4, 5, 6] });
  return `${table}\nFees: ${first.takerFee} for takers, ${first.makerFee} for makers.`;
}

function describeState({ state, conditions }: Pick<views.MarketView, "state" | "conditions">): string {
  const { auction, isHalted } = conditions ?? {};
  if (isHalted === true) return "halted by a failed check";
  if (auction === undefined) return STATE_WORDS[state];
  return `${STATE_WORDS[state]}, auction ${auction.batchMs === 0 ? `at ${timeOf(auction.atMs)}` : `every ${auction.batchMs} ms`}`;
}

export function describeTickers(tickers: readonly views.TickerView[]): string {
  if (tickers.length === 0) return NO_MARKETS;
  const rows = tickers.map(({ symbol, last, bid, ask, changePercent, open, high, low, volume }) => {
    const change = changePercent?.replace(/^(\d.*)/, "+$1").concat("%");
    return [symbol, last, bid, ask, change, open, high, low, volume].map((cell) => cell ?? NONE);
  });
  return formatTable([["market", "last", "bid", "ask", "24h change", "open", "high", "low", "volume"], ...rows], {
    right: [1, 2, 3, 4, 5, 6, 7, 8],
  });
}

export function describeBook({ symbol, height, timeMs, bids, asks }: views.BookView): string {
  const rows = [...asks.toReversed().map(({ price, size }) => ["", price, size]), ...bids.map(({ price, size }) => [size, price, ""])];
  const table = rows.length === 0 ? "The book is empty." : formatTable([["bids", "price", "asks"], ...rows], { right: [0, 1, 2] });
  return `${symbol} at height ${height}${timeMs === undefined ? "" : `, ${timeOf(timeMs)}`}\n${table}`;
}

/** A further line for each covered series among these markets, since its symbol does not show its ceiling. */
export function describeCeilings(catalog: Catalog, rows: readonly { readonly market: number }[]): string {
  const lines = catalog.markets.flatMap((each) => {
    const ceiling = each.series?.ceiling;
    if (ceiling === undefined || !rows.some(({ market }) => market === each.market)) return [];
    return `\nThe ceiling of ${each.symbol} is ${formatPrice(each, ceiling)}.`;
  });
  return lines.join("");
}

export function describeSubaccount(catalog: Catalog, subaccount: Pick<SubaccountAnswer, "holdings" | "shardHoldings" | "orders">): string {
  const { orders } = subaccount;
  const money = totalHoldingsOf(subaccount).map((each) => views.holdingViewOf(findTradedAsset(catalog, each.asset), each));
  const open = orders.map((each) => views.openOrderViewOf(findMarket(catalog, each.market), each));
  const rows = open.map(({ id, layer, symbol, side, size, price, placedMs }) => [
    layer === undefined ? String(id) : `quote ${layer}`,
    symbol,
    side,
    size,
    price,
    timeOf(placedMs),
  ]);
  const held = formatTable([["asset", "free", "reserved"], ...money.map(({ symbol, free, reserved }) => [symbol, free, reserved])], {
    right: [1, 2],
  });
  return `${held}\n\n${rows.length === 0 ? "no open orders" : formatTable([["id", "market", "side", "size", "price", "placed"], ...rows], { right: [3, 4] })}${describeCeilings(catalog, orders)}`;
}

export function describeFill(catalog: Catalog, owner: AccountId, fill: Fill): string {
  const market = findMarket(catalog, fill.market);
  const { side, size, price, fee, timeMs, height, index } = views.fillViewOf(market, owner, fill);
  return `${height}.${index}  ${timeOf(timeMs)}  ${describeTrade(market, { side, size, price, fee })}`;
}

/** What became of an order, such as "order 7 is filled: bought 0.5 ETH at 99.43 USD, fee 0.02 USD". */
export function describeOutcome(market: MarketInfo, order: Omit<OrderResult, "receipt" | "deposited">): string {
  const { id, side, status, why, filled = "", remaining, averagePrice, fee = "" } = order;
  if (status === "accepted") return `order ${id} was accepted`;
  const traded = averagePrice === undefined ? [] : [describeTrade(market, { side, size: filled, price: averagePrice, fee })];
  const rest = `${remaining} ${market.base.symbol}`;
  if (status === "filled") return `order ${id} is filled: ${traded}`;
  if (status === "open") return `order ${id} is open: ${[...traded, `${rest} rests in the book`].join("; ")}`;
  return `order ${id} has ended: ${[...traded, `${rest} did not trade${why === undefined ? "" : `, because ${WHY_GONE[why]}`}`].join("; ")}`;
}

/** Such as "slice 3, order 7: bought 4 ETH at 99.43 USD, fee 0.18 USD; 6 ETH remain". */
export function describeIceberg(market: MarketInfo, side: Side, progress: IcebergProgress): string {
  const { slices, id, status, why, filled, remaining, averagePrice, fee } = progress;
  const traded = averagePrice === undefined ? [] : [describeTrade(market, { side, size: filled, price: averagePrice, fee })];
  const rest = `${remaining} ${market.base.symbol} ${why === undefined ? "remain" : `did not trade, because ${WHY_GONE[why]}`}`;
  return `slice ${slices}, order ${id}: ${[...traded, status === "filled" ? "all is filled" : rest].join("; ")}`;
}

export function describePreview(
  { base, quote }: MarketInfo,
  { size, price, value, takerFee, makerFee, reserve, immediate }: OrderPreview,
): string {
  const now =
    immediate &&
    `${immediate.size} ${base.symbol} at ${immediate.averagePrice}: ${immediate.total} ${quote.symbol} after a fee of ${immediate.fee}`;
  return formatTable([
    ["Value", `${value} ${quote.symbol} for ${size} ${base.symbol} at the limit of ${price}`],
    ["Fee", `${takerFee} ${quote.symbol} as a taker, ${makerFee} as a maker`],
    ["Reserves", `${reserve.amount} ${reserve.asset.symbol}`],
    ["Trades now", now ?? "nothing"],
  ]);
}

function describeTrade(
  { base, quote }: MarketInfo,
  { side, size, price, fee }: Readonly<Record<"side" | "size" | "price" | "fee", string>>,
): string {
  return `${side === "buy" ? "bought" : "sold"} ${size} ${base.symbol} at ${price} ${quote.symbol}, fee ${fee} ${quote.symbol}`;
}
