/** `createClient(…).use(markets)`: trading and running a venue in symbols and decimals. The methods throw ClientError. Receipts and the
 *  terms of assets and markets are proven (CL60). All else that is read is one node's word (CL6). */

import type { AssetCatalog, AssetInfo } from "../../../client/catalog.ts";
import type { ClientExtension } from "../../../client/modules/client.ts";
import type { OperationOptions, ProvableReceipt, Receipt } from "../../../client/modules/interface.ts";
import { joinable } from "../../../client/modules/turns.ts";
import type { MarketState, Side } from "../../../types/markets/terms.ts";
import { findMarket, findTradedAsset } from "../catalog.ts";
import type { CandleInterval } from "../market_answers.ts";
import type { OrderPreview } from "../market_preview.ts";
import { totalHoldingsOf } from "../shards/holdings.ts";
import { readMarkets } from "../terms.ts";
import { type Amendment, amend } from "./amend.ts";
import { type CancelAfterRequest, type CancelAfterResult, cancelAfter } from "./cancel_after.ts";
import { type MarketName, MarketsContext, type OfSubaccount, orUndefined } from "./context.ts";
import { type DepthOptions, followDepth } from "./depth.ts";
import { featuresOf, type TradingFeatures } from "./features.ts";
import { historyClientOf, type MarketsHistoryClient } from "./history.ts";
import { type IcebergProgress, type IcebergRequest, runIceberg } from "./iceberg.ts";
import * as orders from "./orders.ts";
import { type QuoteRequest, type QuoteResult, quote } from "./quotes.ts";
import * as venue from "./venue.ts";
import * as views from "./views.ts";

export interface MarketsClient extends MarketsHistoryClient {
  /** All assets of the ledger, also those that are not traded. */
  assets(): Promise<AssetCatalog>;
  /** All markets with their terms and best prices. */
  list(): Promise<readonly views.MarketView[]>;
  /** Which of the trading features of revision 1 the chain has. */
  features(): Promise<TradingFeatures>;
  /** `depth` is the number of prices on each side; default: 20. */
  book(market: MarketName, options?: { readonly depth?: number | undefined }): Promise<views.BookView>;
  /** Yields the book now, and after each block that changes its best `depth` prices, until the loop is left or `signal` aborts. */
  depth(market: MarketName, options?: DepthOptions): AsyncGenerator<views.BookView, void>;
  ticker(market: MarketName): Promise<views.TickerView>;
  /** The latest candles, the oldest first. `span` defaults to "1m". An interval without a trade has no candle. */
  candles(
    market: MarketName,
    options?: { readonly span?: CandleInterval | undefined; readonly count?: number | undefined; readonly beforeMs?: number | undefined },
  ): Promise<readonly views.CandleView[]>;

  /** The cost and the fees of an order. It sends nothing, and throws what `buy` or `sell` would throw for its price or size. */
  preview(order: orders.OrderTerms & { readonly side: Side }): Promise<OrderPreview>;
  /** Places an order, and returns what became of it in its block. */
  buy(order: orders.OrderRequest): Promise<orders.OrderResult>;
  sell(order: orders.OrderRequest): Promise<orders.OrderResult>;
  /** Changes the price or the size of an open order, and deposits what it then needs. A smaller size alone keeps its place. */
  amend(change: Amendment): Promise<orders.OrderResult>;
  /** Trades a size in slices, of which one rests at a time. It runs while the caller reads its progress; leaving the loop cancels it. */
  iceberg(order: IcebergRequest): AsyncGenerator<IcebergProgress, void>;
  /** Replaces the bid and the ask of one layer. It deposits nothing: what the subaccount's money does not cover is cut off. */
  quote(quote: QuoteRequest): Promise<QuoteResult>;
  /** Cancels one order, those of one market, or all. */
  cancel(orders?: orders.CancelRequest): Promise<ProvableReceipt>;
  /** A dead man's switch: the chain cancels all orders of the subaccount at this time, unless the call is repeated before. */
  cancelAfter(deadline?: CancelAfterRequest): Promise<CancelAfterResult>;
  /** Moves money from the account into its subaccount, and opens that if it is new. */
  deposit(movement: orders.Movement): Promise<Receipt>;
  /** Moves money back, and opens the account in that asset if it is new. */
  withdraw(movement: orders.Movement): Promise<Receipt>;

  /** Refuses the subaccount's orders above this value, also those of its agents; "0" removes the limit. In another quote asset the limit
   *  is the same multiple of the minimum order. */
  limitOrders(limit: orders.Movement): Promise<Receipt>;

  /** What the subaccount holds, on all shards together. */
  balances(options?: OfSubaccount): Promise<readonly views.HoldingView[]>;
  /** The subaccount's open orders. */
  orders(options?: OfSubaccount & { readonly market?: MarketName | undefined }): Promise<readonly views.OpenOrderView[]>;
  /** The status of an order, also after its end. Undefined if the node does not know it. */
  order(id: number, options?: OfSubaccount): Promise<views.OrderView | undefined>;
  /** The account's latest trades, the newest first. `count` is 1 to 100; default: 50. */
  fills(options?: { readonly count?: number | undefined }): Promise<readonly views.FillView[]>;

  /** For the venue: opens a market, and admits its assets if they are new to the markets. */
  open(market: venue.NewMarket): Promise<venue.Sent<views.MarketView>>;
  /** For the venue. In "noTakers" only orders that rest are accepted, and in "cancelsOnly" none. */
  setState(
    change: { readonly market: MarketName; readonly state: MarketState } & venue.Auctions & OperationOptions,
  ): Promise<venue.Sent<views.MarketView>>;
  /** For the venue: admits an asset before its first market, to choose the minimum order of markets that will be quoted in it. */
  admit(admission: { readonly asset: string | number; readonly minimum: string } & OperationOptions): Promise<venue.Sent<AssetInfo>>;
  /** Registers an asset whose issuer is this account. The issuer issues it by paying it. */
  createAsset(asset: venue.NewAsset): Promise<venue.Sent<AssetInfo>>;
  /** For the registrar: gives an asset a symbol, or another one. */
  nameAsset(naming: { readonly asset: string | number; readonly symbol: string } & OperationOptions): Promise<venue.Sent<AssetInfo>>;
}

/** The extension for trading and for running a venue: `createClient(options).use(markets)`. */
export const markets: ClientExtension<"markets", MarketsClient> = {
  name: "markets",
  extend(client, session) {
    const context = new MarketsContext(client);
    return {
      ...marketReadsOf(context),
      ...accountReadsOf(context),
      ...historyClientOf(context),
      preview: (order) => orders.preview(context, order),
      buy: joinable(session, "order", (order) => orders.placeDecimalOrder(context, "buy", order)),
      sell: joinable(session, "order", (order) => orders.placeDecimalOrder(context, "sell", order)),
      amend: (change) => amend(context, change),
      iceberg: (request) => runIceberg(context, request, (side, order) => orders.placeDecimalOrder(context, side, order)),
      quote: joinable(session, "quote", (request) => quote(context, request)),
      cancel: (request) => orders.cancel(context, request),
      cancelAfter: (deadline) => cancelAfter(context, deadline),
      features: () => featuresOf(context),
      deposit: (movement) => orders.move(context, "deposit", movement),
      withdraw: (movement) => orders.move(context, "withdraw", movement),
      limitOrders: (limit) => orders.limitOrders(context, limit),
      open: (market) => venue.open(context, market),
      setState: (change) => venue.setState(context, change),
      admit: (admission) => venue.admit(context, admission),
      createAsset: (asset) => venue.createAsset(context, asset),
      nameAsset: (naming) => venue.nameAsset(context, naming),
    };
  },
};

function marketReadsOf(context: MarketsContext): Pick<MarketsClient, "assets" | "list" | "book" | "depth" | "ticker" | "candles"> {
  const { client } = context;
  return {
    assets: () => context.readCatalog().then(({ feeAsset, assets }) => ({ feeAsset, assets })),
    list: async () => (await context.readCatalog()).markets.map(views.marketViewOf),
    async book(name, { depth } = {}) {
      const market = await context.market(name);
      return views.bookViewOf(market, await readMarkets(client, (rpc) => rpc.book({ market: market.market, depth })));
    },
    depth: (name, options) => followDepth(context, name, options),
    async ticker(name) {
      const market = await context.market(name);
      return views.tickerViewOf(market, await readMarkets(client, (rpc) => rpc.ticker(market)));
    },
    async candles(name, { span = "1m", count, beforeMs } = {}) {
      const market = await context.market(name);
      const candles = await readMarkets(client, (rpc) => rpc.candles({ market: market.market, span, count, beforeMs }));
      return candles.map((candle) => views.candleViewOf(market, candle));
    },
  };
}

function accountReadsOf(context: MarketsContext): Pick<MarketsClient, "balances" | "orders" | "order" | "fills"> {
  const { client } = context;
  return {
    async balances(options = {}) {
      const holdings = totalHoldingsOf(await context.subaccount(await context.tradedFor(options)));
      return context.lookUp((catalog) => holdings.map((each) => views.holdingViewOf(findTradedAsset(catalog, each.asset), each)));
    },
    async orders(options = {}) {
      const only = options.market === undefined ? undefined : (await context.market(options.market)).market;
      const { orders: all = [] } = (await context.subaccount(await context.tradedFor(options))) ?? {};
      const open = all.filter(({ market }) => market === (only ?? market));
      return context.lookUp((catalog) => open.map((each) => views.openOrderViewOf(findMarket(catalog, each.market), each)));
    },
    async order(id, options = {}) {
      const owner = await context.tradedFor(options);
      const status = await readMarkets(client, async (rpc) => orUndefined(await rpc.order({ ...owner, id })));
      return status && context.lookUpPast([status.market], (catalog) => views.orderViewOf(findMarket(catalog, status.market), id, status));
    },
    async fills({ count } = {}) {
      const { owner } = await context.tradedFor({});
      const { fills } = await readMarkets(client, (rpc) => rpc.fills({ account: owner, count }));
      const named = fills.map(({ market }) => market);
      return context.lookUpPast(named, (catalog) => fills.map((each) => views.fillViewOf(findMarket(catalog, each.market), owner, each)));
    },
  };
}
