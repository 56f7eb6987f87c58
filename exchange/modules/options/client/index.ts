/** `createClient(…).use(options)`: dated futures, options and vaults in symbols and decimals. The methods throw ClientError. Receipts are
 *  proven; all that is read is one node's word (CL6). Money is deposited and withdrawn with `client.use(margin)`. */

import type { ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleClient, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { joinable } from "../../../../client/modules/turns.ts";
import type { MarketName } from "../../../client/markets/context.ts";
import { type CancelRequest, cancel } from "../../../client/markets/orders.ts";
import { type QuoteRequest, type QuoteResult, quote } from "../../../client/markets/quotes.ts";
import type { MarginRequest, Moved } from "../../margin/client/accounts.ts";
import type { OfAnyAccount } from "../../margin/client/context.ts";
import * as orders from "../../margin/client/orders.ts";
import { cancelWhereOpen, inEvery } from "../../margin/client/owned.ts";
import { oracles } from "../../oracles/client/index.ts";
import type { Governed } from "../../venue/client/govern.ts";
import type { options as api } from "../api.ts";
import { type Expiry, expiryMsOf, OptionsContext, READ } from "./context.ts";
import { type CoverPreview, type CoverRequest, close, preview } from "./orders.ts";
import * as vaults from "./vaults.ts";
import * as venue from "./venue.ts";
import * as views from "./views.ts";

export interface ChainFilter {
  /** "BTC", or the symbol or number of a perpetual; default: all. */
  readonly underlying?: MarketName | undefined;
  readonly expiry?: Expiry | undefined;
}

/** A series is named by its symbol, such as "BTC-25DEC26-60000-C", or by its market's number. `subaccount` is a margin account. It
 *  defaults to 1 under portfolio margin, and to the one that `deposit({ for: "options" })` fills under segregated margin.
 *  `client.markets` has the books, tickers and candles of series. */
export interface OptionsClient {
  /** All expiries with their forwards and volatilities. */
  expiries(): Promise<readonly views.ExpiryView[]>;
  /** The option chain: for each expiry its future, and a call and a put at each strike, with marks, best prices and Greeks. */
  chain(filter?: ChainFilter): Promise<readonly views.ChainView[]>;
  series(market: MarketName): Promise<views.SeriesView>;
  /** Equity, margin, Greeks, and the positions in options, futures and perpetuals. Undefined if the subaccount is no margin account. */
  portfolio(account?: OfAnyAccount): Promise<views.PortfolioView | undefined>;
  /** A margin account's delta, gamma, vega and theta for each underlying. */
  greeks(account?: OfAnyAccount): Promise<readonly views.UnderlyingGreeks[]>;

  /** Under segregated margin: the cash that an order would tie up. It sends nothing. */
  preview(order: CoverRequest): Promise<CoverPreview>;
  /** Places an order, and returns what became of it in its block. */
  buy(order: orders.MarginOrder): Promise<orders.MarginOrderResult>;
  sell(order: orders.MarginOrder): Promise<orders.MarginOrderResult>;
  /** A reduce-only order against the position. */
  close(order: orders.Closing): Promise<orders.MarginOrderResult>;
  /** Replaces the bid and the ask of one layer. */
  quote(quote: QuoteRequest): Promise<QuoteResult>;
  /** Cancels one order, those of one series, or all, also those in perpetuals. */
  cancel(orders?: CancelRequest): Promise<Receipt>;

  vaults(): Promise<readonly views.VaultView[]>;
  /** A vault with the shares of `owner`, by default the client's account. */
  vault(vault: number, options?: { readonly owner?: string | undefined }): Promise<vaults.VaultHolding>;
  /** Buys shares with money of a margin account, while the vault has sold no puts. */
  joinVault(deposit: MarginRequest<{ readonly vault: number; readonly amount: string }>): Promise<Moved>;
  /** Gives shares back, by default all, while the vault has sold no puts. Their value goes to a margin account. */
  leaveVault(
    redemption: MarginRequest<{ readonly vault: number; readonly shares?: string | undefined }>,
  ): Promise<Receipt & { readonly shares: string }>;
  /** Opens a vault that this account manages. `vault` is undefined if no node said its number in time. */
  openVault(vault: vaults.NewVault): Promise<Moved & { readonly vault: number | undefined }>;
  /** For a vault's manager or its agent: offers puts in their next auction. It waits up to 10 s until a vault may order. */
  sellPuts(sale: vaults.PutSale): Promise<orders.MarginOrderResult>;

  /** For a key of the venue: lists series at once, or announces that. `symbols` includes those that were listed before. */
  list(series: venue.NewSeries): Promise<venue.Listed>;
  /** For the venue: closes all series of an expiry, or announces that. Covered ones pay their intrinsic values, others their marks. */
  settleExpiry(expiry: venue.OfExpiry & OperationOptions): Promise<Governed>;
  /** For a reporter: sends the forward and the volatilities of expiries. `timeMs` is when they held; default: now. It has priority (CL22).
   *  More than 32 expiries take several transactions, and the receipt is that of the last. */
  report(surfaces: readonly venue.SurfaceReport[], options?: OperationOptions & { readonly timeMs?: number | undefined }): Promise<Receipt>;

  /** The module's own operations, tables, queries and events, in ticks, lots and scaled base units. */
  readonly module: ModuleClient<typeof api>;
}

/** The extension for dated futures, options and vaults: `createClient(…).use(options)`. */
export const options: ClientExtension<"options", OptionsClient> = {
  name: "options",
  extend(client, session) {
    const context = new OptionsContext(client);
    const feedOf = client.use(oracles).oracles.feed;
    return {
      async expiries() {
        const stored = await context.expiries();
        return context.lookUp((catalog) => stored.map((each) => views.expiryViewOf(catalog, each)));
      },
      chain: (filter) => chain(context, filter),
      series: (name) => series(context, name),
      portfolio: (account) => portfolio(context, account),
      greeks: async (account) => (await portfolio(context, account))?.greeks ?? [],
      preview: (order) => preview(context, order),
      buy: joinable(session, "order", (order) => orders.place(context, "buy", order)),
      sell: joinable(session, "order", (order) => orders.place(context, "sell", order)),
      close: joinable(session, "order", (order) => close(context, order)),
      quote: joinable(session, "quote", (request) => quote(context, request)),
      cancel: (request = {}) => cancelOrders(context, request),
      vaults: () => vaults.vaults(context),
      vault: (number, { owner } = {}) => vaults.vault(context, number, owner),
      joinVault: async (request) => vaults.joinVault(context, await context.forOptions(request)),
      leaveVault: async (request) => vaults.leaveVault(context, await context.forOptions(request)),
      openVault: async (request) => vaults.openVault(context, await context.forOptions(request)),
      sellPuts: (request) => vaults.sellPuts(context, request),
      list: (request) => venue.list(context, request),
      settleExpiry: (request) => venue.settleExpiry(context, request),
      report: (surfaces, how) => venue.report({ context, feedOf }, surfaces, how),
      module: context.options,
    };
  },
};

/** X461: after a switch, series lie in two subaccounts. An order that no node lists is taken to be in the default one. */
function cancelOrders(context: OptionsContext, request: CancelRequest): Promise<Receipt> {
  if (!("id" in Object(request))) return inEvery(context, request, (each) => cancel(context, each));
  const send = async (each: CancelRequest) => cancel(context, each.market === undefined ? await context.forOptions(each) : each);
  return cancelWhereOpen(context, "order", request, send);
}

async function chain(context: OptionsContext, filter: ChainFilter = {}): Promise<readonly views.ChainView[]> {
  checkKeys(filter, ["underlying", "expiry"], 'chain({ underlying: "BTC", expiry: "25DEC26" })');
  const expiryMs = filter.expiry === undefined ? 0 : expiryMsOf(filter.expiry);
  const perpetual = filter.underlying === undefined ? 0 : (await context.perpetual(filter.underlying)).market;
  const stored = orThrow(await context.options.chain({ perpetual, expiryMs }), READ).value;
  return stored === undefined ? [] : context.lookUp((catalog) => views.chainViewOf(catalog, stored));
}

async function series(context: OptionsContext, name: MarketName): Promise<views.SeriesView> {
  const { market, symbol, series: terms } = await context.market(name);
  const [expiry] = await chain(context, { underlying: terms?.perpetual, expiry: terms?.expiryMs });
  const found = [expiry?.future, ...(expiry?.strikes ?? []).flatMap(({ call, put }) => [call, put])].find(
    (each) => each?.market === market,
  );
  if (found !== undefined) return found;
  context.forgetCatalog();
  throw inputError(`${symbol} has been settled.`);
}

async function portfolio(context: OptionsContext, given: OfAnyAccount = {}): Promise<views.PortfolioView | undefined> {
  checkKeys(given, ["owner", "subaccount"], "portfolio({ subaccount: 2 })");
  const id = await context.accountOf(await context.forOptions(given));
  const stored = await context.portfolio(id);
  return stored && context.lookUp((catalog) => views.portfolioViewOf(catalog, id, stored));
}
