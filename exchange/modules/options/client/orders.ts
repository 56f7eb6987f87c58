/** Orders in series: the cover that one needs, and what its refusal means. */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { formatGrains, formatPrice, formatSize, parsePrice, parseSize } from "../../../client/catalog.ts";
import { decimalOf, type MarketName } from "../../../client/markets/context.ts";
import type { OfMarginAccount } from "../../margin/client/context.ts";
import * as orders from "../../margin/client/orders.ts";
import { type OptionsContext, READ } from "./context.ts";
import { coverNeededFor } from "./cover.ts";

export interface CoverRequest extends OfMarginAccount {
  readonly market: MarketName;
  readonly side: Side;
  readonly size: string;
  /** Default: the mark. */
  readonly price?: string | undefined;
}

/** Amounts are in `asset`. */
export interface CoverPreview extends Readonly<Record<"symbol" | "asset" | "size" | "price" | "ceiling", string>> {
  readonly subaccount: number;
  /** The cash that the order ties up if all of it trades, beside its fee. Negative if it frees some. */
  readonly coverNeeded: string;
  /** What the account's positions and open orders leave. */
  readonly available: string;
  readonly isCovered: boolean;
}

export async function preview(context: OptionsContext, request: CoverRequest): Promise<CoverPreview> {
  checkKeys(request, ["market", "side", "size", "price", "subaccount"], 'preview({ market, side: "sell", size: "0.5" })');
  const { side, size, price } = request;
  if (side !== "buy" && side !== "sell") throw inputError(`\`side\` must be "buy" or "sell", not ${show(side)}.`);
  const [market, id] = await Promise.all([context.market(request.market), context.accountOf(request)]);
  const { symbol, series, quote } = market;
  if (series?.ceiling === undefined) throw inputError(`${symbol} has portfolio margin, which only the chain computes.`);
  const lots = asInput(() => parseSize(market, decimalOf(size, "size")));
  const [portfolio, chain] = await Promise.all([context.portfolio(id), context.options.chain({ perpetual: 0, expiryMs: 0 })]);
  const mark = orThrow(chain, READ).value?.series.find((each) => each.market === market.market)?.mark ?? 0;
  const ticks = price === undefined ? mark : asInput(() => parsePrice(market, decimalOf(price, "price")));
  if (ticks === 0) throw inputError(`${symbol} has no mark yet. Name a price.`);
  const needed = coverNeededFor({ market, side, lots, ticks }, portfolio?.positions ?? []) as number;
  const available = portfolio?.asset === quote.asset ? Math.max(0, portfolio.equity - portfolio.initial) : 0;
  return {
    symbol,
    asset: quote.symbol,
    subaccount: id.subaccount,
    size: formatSize(market, lots),
    price: formatPrice(market, ticks),
    ceiling: formatPrice(market, series.ceiling),
    coverNeeded: formatGrains(quote, needed),
    available: formatGrains(quote, available),
    isCovered: needed <= available,
  };
}

/** X442: the chain accepts every order that closes a position, and would cancel it only at its fill. */
export async function close(context: OptionsContext, request: orders.Closing): Promise<orders.MarginOrderResult> {
  checkKeys(request, orders.ORDER_KEYS, 'close({ market: "BTC-25DEC26-60000-C" })');
  await context.prepareLookUp(request);
  const market = await context.market(request.market);
  const portfolio = market.series?.ceiling === undefined ? undefined : await context.portfolio(await context.accountOf(request));
  const position = portfolio?.positions.find((each) => each.market === market.market && each.size !== 0);
  if (portfolio?.cover !== undefined && position !== undefined) {
    const { size, price } = request;
    const lots = Math.min(
      Math.abs(position.size),
      size === undefined ? Infinity : asInput(() => parseSize(market, decimalOf(size, "size"))),
    );
    const ticks = price === undefined ? position.mark : asInput(() => parsePrice(market, decimalOf(price, "price")));
    const needed = coverNeededFor({ market, side: position.size > 0 ? "sell" : "buy", lots, ticks }, portfolio.positions) as number;
    const missing = `${formatGrains(market.quote, needed - portfolio.cover)} ${market.quote.symbol}`;
    if (needed > portfolio.cover)
      throw inputError(`${market.symbol} covers other positions of its expiry. Close those first, or deposit at least ${missing}.`);
  }
  return orders.close(context, request);
}
