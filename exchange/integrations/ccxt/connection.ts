/** The SDK client behind one instance of the exchange class, and how CCXT's symbols and account types map to markets and subaccounts. */

import { parseId } from "../../../client/keys.ts";
import { type Client, createClient } from "../../../client/modules/client.ts";
import { ClientError, show } from "../../../client/modules/errors.ts";
import type { ClientOptions } from "../../../client/modules/session.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { type Catalog, findMarket, isSettled, type MarketInfo } from "../../client/catalog.ts";
import { URGENT } from "../../client/markets/cancel.ts";
import { listedLate, MarketsContext } from "../../client/markets/context.ts";
import { flagOf, MarginContext } from "../../modules/margin/client/context.ts";
import { accountsBesideFirst } from "../../modules/margin/client/owned.ts";
import { ISOLATED_SUBACCOUNTS_FROM, subaccountFor } from "../../modules/margin/client/subaccounts.ts";
import { Lookup } from "../orders/lookup.ts";
import { SentOrders } from "../orders/sent_orders.ts";
import type { Rules } from "../orders/terms.ts";
import { rulesOf } from "../orders/venue.ts";
import { BookStreams } from "./book_streams.ts";
import { Refusal } from "./errors.ts";
import type { Exchange, Params } from "./library.ts";
import { Listing } from "./listing.ts";

export type MarketType = "spot" | "swap";

const PROXY_SETTINGS = ["proxy", "proxyUrl", "httpProxy", "httpsProxy", "socksProxy"];
const REQUEST_DEADLINE_MS = 5_000;
/** How long a read follows the pending orders that it concerns. */
const SETTLE_MS = 2_000;

const connections = new WeakMap<Exchange, { readonly settings: string; readonly connection: Connection }>();

/** CCXT lets a bot change its key, address and timeout at any time, so they are compared at each call. */
export function connectionOf(exchange: Exchange): Connection {
  const { urls, timeout, options } = exchange;
  const proxy = PROXY_SETTINGS.find((name) => Boolean(Reflect.get(exchange, name)));
  if (proxy !== undefined) throw new Refusal("InvalidProxySettings", `does not use \`${proxy}\`. Pass a \`fetch\` in \`options.client\`.`);
  const seed = exchange.privateKey || exchange.secret || undefined;
  const settings = JSON.stringify([urls.api, seed, timeout, options.chainId]);
  const known = connections.get(exchange);
  if (known?.settings === settings) return known.connection;
  if (seed !== undefined && parseId(seed) === undefined)
    throw new Refusal("AuthenticationError", "needs the seed of an account or an agent as `secret`: 64 hex digits.");
  const client = createClient({
    url: urls.api,
    account: seed,
    chainId: options.chainId as string | undefined,
    deadlineMs: timeout,
    requestDeadlineMs: Math.min(timeout, REQUEST_DEADLINE_MS),
    ...(options.client as ClientOptions | undefined),
  });
  closeStreams(exchange);
  const connection = new Connection(exchange, client, known?.connection.lookup.sent ?? new SentOrders());
  connections.set(exchange, { settings, connection });
  return connection;
}

export const closeStreams = (exchange: Exchange): void => connections.get(exchange)?.connection.books.close();

export class Connection {
  readonly exchange: Exchange;
  readonly client: Client;
  readonly lookup: Lookup;
  readonly rules: () => Promise<Rules>;
  readonly books: BookStreams;
  readonly markets: MarketsContext;
  readonly margin: MarginContext;
  /** CL23: the SDK forgets its catalog when a transaction fails, but an order must be reported also while no node answers. */
  readonly listing: Listing;
  #reloading: Promise<void> | undefined;

  constructor(exchange: Exchange, client: Client, sent: SentOrders) {
    this.exchange = exchange;
    this.client = client;
    this.lookup = new Lookup({ client, sent, settleMs: Math.ceil(Math.min(exchange.timeout, SETTLE_MS)) });
    this.markets = new MarketsContext(client);
    this.margin = new MarginContext(client);
    this.rules = rulesOf(this.markets);
    this.books = new BookStreams({ client, market: (symbol) => this.market(String(symbol)) });
    this.listing = new Listing(this.margin);
  }

  get prove(): boolean | undefined {
    return flagOf(this.exchange.options.prove as boolean | undefined, "options.prove");
  }

  /** CL42: the market that trades under this symbol now. Throws CCXT's BadSymbol or ArgumentsRequired. */
  async market(symbol: string | undefined): Promise<MarketInfo> {
    const unified = this.exchange.market(symbol);
    const loaded = await this.marketAt(unified.numericId);
    if (!loaded.isContract && unified.symbol.includes("#")) return loaded;
    if (await this.#hasLostSymbol(loaded)) await this.readCatalog();
    const current = this.listing.currentOf(loaded);
    if (current === loaded) return loaded;
    await this.#reload();
    return current;
  }

  /** CL47: `market` for an encrypted order. The lists are brought up to date whichever market it is in. */
  async marketOfEntry(symbol: string): Promise<MarketInfo> {
    const { exchange, listing } = this;
    exchange.market(symbol);
    const { markets } = await this.markets.currentCatalog();
    if (listing.isNew(markets.length)) await this.readCatalog();
    if (Object.values(exchange.markets ?? {}).some((each) => listing.isReplaced(each.numericId) && !each.symbol.includes("#")))
      await this.#reload();
    const isListed = (all: readonly MarketInfo[], number: number): boolean => all.some(({ market }) => market === number);
    const listed = listing.markets;
    const found = await this.market(symbol);
    if (isListed(markets, found.market) && isListed(listed, found.market)) return found;
    throw listedLate(found);
  }

  /** The SDK asks at most once a second. A node's failure is left to the call's own request (CL23). */
  async #hasLostSymbol({ market, symbol }: MarketInfo): Promise<boolean> {
    try {
      return (await this.markets.market(symbol, URGENT)).market !== market;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return error.reason === "badInput";
    }
  }

  /** Gives CCXT the new precision. A `loadMarkets` that failed would fail every later call too. */
  #reload(): Promise<void> {
    const { exchange } = this;
    const reload = async (): Promise<void> => void exchange.setMarkets(await exchange.fetchMarkets(), exchange.currencies);
    this.#reloading ??= reload().finally(() => {
      this.#reloading = undefined;
    });
    return this.#reloading;
  }

  /** For an argument that may be left out. */
  async filter(symbol: string | undefined): Promise<MarketInfo | undefined> {
    return symbol === undefined || symbol === null ? undefined : await this.market(symbol);
  }

  async marketAt(number: number): Promise<MarketInfo> {
    const known = this.listing.markets.find(({ market }) => market === number);
    if (known !== undefined) return known;
    await this.readCatalog();
    return findMarket(this.listing, number);
  }

  /** With `only`, the market must also share that one's symbol. False for a future or an option that has expired, which the catalog may
   *  no longer list. */
  async isOffered(number: number, only?: MarketInfo): Promise<boolean> {
    const { listing } = this;
    if (listing.isNew(number)) await this.readCatalog();
    return this.mayBeIn(number, only) && listing.markets.some((each) => each.market === number && isOffered(each));
  }

  /** False if the market is known to have another symbol than `only`. */
  mayBeIn(number: number, only: MarketInfo | undefined): boolean {
    return only === undefined || this.listing.isNew(number) || this.listing.numbersOf(only).includes(number);
  }

  async isIn(number: number, only: MarketInfo | undefined): Promise<boolean> {
    return only === undefined || only.market === number || (await this.isOffered(number, only));
  }

  async readCatalog(): Promise<Catalog> {
    const catalog = await this.markets.readCatalog();
    await this.listing.update(catalog);
    return catalog;
  }

  /** Each explains the result codes in its own terms. */
  async contextOf(market: number): Promise<MarketsContext> {
    return (await this.marketAt(market)).isContract ? this.margin : this.markets;
  }

  symbolOf(market: MarketInfo): string {
    return this.listing.symbolOf(this.listing.currentOf(market));
  }

  /** X10: an agent has one subaccount for both types. Cancels need this read too, so it is urgent (CL44). */
  async account(of: MarketType | MarketInfo, params: Params): Promise<SubaccountId> {
    if (this.client.account === undefined) throw new Refusal("AuthenticationError", "needs a seed as `secret` for this call.");
    const { spotSubaccount = 0, swapSubaccount = subaccountFor(typeof of === "string" ? "perpetuals" : of) } = this.exchange.options;
    const subaccount = params.subaccount ?? ((typeof of === "string" ? of : typeOf(of)) === "spot" ? spotSubaccount : swapSubaccount);
    const account = await this.markets.tradedFor({ subaccount: subaccount as number }, URGENT);
    if (account.number === (params.subaccount ?? account.number)) return account;
    throw new Refusal("PermissionDenied", `has the key of an agent that serves subaccount ${account.number}, not ${show(subaccount)}.`);
  }

  /** The subaccount of the market, or without one those of both types. */
  async accounts(market: MarketInfo | undefined, params: Params, how = URGENT): Promise<readonly SubaccountId[]> {
    if (market !== undefined) return [await this.account(market, params)];
    const [spot, swaps] = await Promise.all([this.account("spot", params), this.swapAccounts(params, how)]);
    return [spot, ...swaps.filter(({ number }) => number !== spot.number)];
  }

  /** X461: the subaccount for perpetuals, and unless the bot has chosen that, those that it has for isolated contracts. */
  async swapAccounts(params: Params, how = URGENT): Promise<readonly [SubaccountId, ...SubaccountId[]]> {
    const first = await this.account("swap", params);
    const { owner } = first;
    if ((params.subaccount ?? this.exchange.options.swapSubaccount) !== undefined || owner !== this.client.account) return [first];
    const owned = await accountsBesideFirst(this.margin, owner, how);
    const isolated = owned.filter(({ subaccount }) => subaccount >= ISOLATED_SUBACCOUNTS_FROM);
    return [first, ...isolated.map(({ subaccount: number }) => ({ owner, number }))];
  }
}

export const typeOf = ({ isContract }: MarketInfo): MarketType => (isContract ? "swap" : "spot");

/** The class has spot markets and perpetuals. It leaves out settled perpetuals, dated futures and options, with their orders and trades. */
export const isOffered = (market: MarketInfo): boolean => !isSettled(market) && market.series === undefined;

/** `since`, `until` and `limit`. CCXT's callers pass null as well as undefined. */
export function countOf(value: unknown, name: string): number | undefined {
  if (value === undefined || value === null) return undefined;
  const least = name === "limit" ? 1 : 0;
  if (typeof value === "number" && value >= least && value <= Number.MAX_SAFE_INTEGER) return Math.floor(value);
  throw new Refusal("BadRequest", `needs a number from ${least} on as \`${name}\`, not ${show(value)}.`);
}
