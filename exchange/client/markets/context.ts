/** What the methods of `client.markets` share: the cached catalog, the subaccount that an account trades for, and sending. */

import { malformed, orUndefined } from "../../../client/http.ts";
import { asInput } from "../../../client/modules/assets.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError, inputError, show } from "../../../client/modules/errors.ts";
import type { OperationOptions, ProvableReceipt, ReadOptions, TransactionOptions } from "../../../client/modules/interface.ts";
import { InputError } from "../../../client/units.ts";
import type { AccountId } from "../../../types/ids.ts";
import { MARKET_CODE_DESCRIPTIONS, MARKET_CODES, type MarketCodeName } from "../../../types/markets/codes.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { hasQuoteNumbersByMarket } from "../../../types/markets/versions.ts";
import { type Catalog, findMarket, isSettled, type MarketInfo } from "../catalog.ts";
import { fitsGenesis } from "../genesis_catalog.ts";
import type { SubaccountAnswer } from "../market_answers.ts";
import { type BestPrices, bestPricesIn, createPretradeReader, type Pretrade, type PretradeQuery } from "../pretrade.ts";
import { readMarkets } from "../terms.ts";
import { withExpiredSeries } from "./expired_series.ts";

/** A symbol such as "ETH/USD" in any case, or the market's number. */
export type MarketName = string | number;

export interface OfSubaccount {
  /** From 0 to 65,535; default: 0. */
  readonly subaccount?: number | undefined;
}

export const SEND_KEYS = [
  "sealed",
  "prove",
  "expiresAfter",
  "fee",
  "feeCap",
  "join",
  "onSigned",
  "signal",
] as const satisfies (keyof OperationOptions)[];

const CODES = Object.fromEntries(
  Object.entries(MARKET_CODES).map(([name, code]) => [name, { code, ...MARKET_CODE_DESCRIPTIONS[name as MarketCodeName] }]),
);

/** For so long a symbol is taken to name the same market, without asking. */
const SYMBOL_TRUSTED_MS = 1_000;
/** The shortest response that has the number of the last market. */
const ANY_PRICES = { market: 1 };

export class MarketsContext {
  readonly client: Client;
  #catalog: Catalog | undefined;
  #catalogMs = 0;
  /** The highest market of the chain when the catalog was last found complete. */
  #lastMarket = 0;
  #renewing: Promise<Catalog> | undefined;
  /** The last check of whether a successor has taken a symbol. */
  #check: { readonly atMs: number; readonly done: Promise<unknown> } | undefined;
  readonly #askPretrade = createPretradeReader();
  #quoteNumber = 0;
  /** Of the markets. Unlike the catalog it is not forgotten after a failure, since it never falls. */
  #version = 1;

  constructor(client: Client) {
    this.client = client;
  }

  /** Throws ClientError "badInput" for a client that only reads. */
  get account(): AccountId {
    if (this.client.account !== undefined) return this.client.account;
    throw inputError("This needs an account. Pass one to createClient, as in createClient({ url, account }).");
  }

  async readCatalog(how?: ReadOptions): Promise<Catalog> {
    const { genesis } = await this.client.chain();
    const catalog = await readMarkets(
      this.client,
      async (rpc) => {
        const answer = await rpc.catalog();
        return !answer.ok || fitsGenesis(answer.value, genesis)
          ? answer
          : malformed("its list of assets or markets contradicts the genesis");
      },
      how,
    );
    this.#catalog = catalog;
    this.#lastMarket = catalog.markets.at(-1)?.market ?? 0;
    this.#catalogMs = performance.now();
    this.#version = catalog.version ?? 1;
    return catalog;
  }

  forgetCatalog(): void {
    this.#catalog = undefined;
  }

  /** Looks in the cached catalog, since terms never change (X2), and in a new one if `find` throws InputError there. */
  async lookUp<T>(find: (catalog: Catalog) => T, how?: ReadOptions): Promise<T> {
    try {
      if (this.#catalog !== undefined) return find(this.#catalog);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
    }
    const catalog = await this.readCatalog(how);
    return asInput(() => find(catalog));
  }

  /** `lookUp` for history, which may name futures and options that have expired. */
  async lookUpPast<T>(markets: readonly number[], find: (catalog: Catalog) => T): Promise<T> {
    const isKnown = (catalog: Catalog): boolean =>
      markets.every((number) => catalog.markets.some((each) => each.market === number && !isSettled(each)));
    const known = this.#catalog !== undefined && isKnown(this.#catalog) ? this.#catalog : await this.readCatalog();
    const catalog = await withExpiredSeries(this.client, known, markets);
    return asInput(() => find(catalog));
  }

  market(name: MarketName, how?: ReadOptions): Promise<MarketInfo> {
    return this.lookUpMarket(name, (catalog) => findMarket(catalog, name), how);
  }

  /** `lookUp` for a market's name. A new tick passes the symbol on to a new market, while a number keeps its meaning (X333). */
  async lookUpMarket(name: MarketName, find: (catalog: Catalog) => MarketInfo, how?: ReadOptions): Promise<MarketInfo> {
    const known = await this.lookUp(find, how);
    if (typeof name === "number" || known.series !== undefined) return known;
    await this.#checkCatalog(how);
    return this.lookUp(find, how);
  }

  /** A catalog that lacks at most the markets of the last second. */
  async currentCatalog(how?: ReadOptions): Promise<Catalog> {
    if (this.#catalog !== undefined) await this.#checkCatalog(how);
    return this.lookUp((catalog) => catalog, how);
  }

  async #checkCatalog(how: ReadOptions | undefined): Promise<void> {
    const atMs = performance.now();
    if (atMs - this.#catalogMs < SYMBOL_TRUSTED_MS) return;
    if (this.#check === undefined || atMs - this.#check.atMs >= SYMBOL_TRUSTED_MS) {
      // A failure is left to the caller's own request.
      const done = this.#readPretrade(ANY_PRICES, how).catch((error: unknown) =>
        error instanceof ClientError ? undefined : Promise.reject(error),
      );
      this.#check = { atMs, done };
    }
    await this.#check.done;
  }

  /** CL47: the best prices of a market, from a request that does not name it. */
  async bestPrices(market: number): Promise<BestPrices> {
    return bestPricesIn(await this.#readPretrade({}), market);
  }

  /** CL47: all that an order needs, in one request. Unless `isOpen`, that does not name the market. `share` may give the response of
   *  another call with the same key. */
  async readForOrder(
    order: OfSubaccount & { readonly market: MarketName },
    how: Pick<PretradeQuery, "needsMoney"> & {
      readonly isOpen: boolean;
      readonly share?: ((key: string, read: () => Promise<Pretrade>) => Promise<Pretrade>) | undefined;
    },
  ): Promise<Pretrade & { readonly market: MarketInfo; readonly book: BestPrices; readonly owner: SubaccountId }> {
    const { isOpen, needsMoney, share = (_, read) => read() } = how;
    const own = this.own(order);
    const read = (market: number | undefined) =>
      share(`${own.number} ${market} ${needsMoney}`, () => this.#readPretrade({ own, market, needsMoney }));
    const named = isOpen
      ? this.#catalog?.markets.find(({ symbol, market }) => order.market === symbol || order.market === market)
      : undefined;
    const asking = read(named?.market);
    const [{ markets }, [reading]] = await Promise.all([this.#catalog ?? this.#renewCatalog(), Promise.allSettled([asking])]);
    // On a chain without markets, the search says more than the failed read.
    if (markets.length === 0 && reading.status === "rejected") await this.market(order.market);
    const first = await asking;
    // The read has checked the symbol, so this makes no request.
    const market = await (isOpen ? this.market(order.market) : this.#listedMarket(order.market));
    const state = named === undefined || named.market === market.market ? first : await read(market.market);
    return { ...state, market, book: bestPricesIn(state, market.market), owner: state.serves ?? own };
  }

  /** CL47: call it first where an encrypted order needs its market before `readForOrder`. Later searches then make no request. */
  async prepareLookUp({
    market,
    sealed,
    mode,
  }: {
    readonly market: MarketName;
    readonly sealed?: boolean | undefined;
    readonly mode?: string | undefined;
  }) {
    if (!(sealed ?? mode !== "postOnly")) return;
    if (this.#catalog !== undefined) await this.#readPretrade(ANY_PRICES);
    await this.#listedMarket(market);
  }

  /** CL47: the market of an encrypted order. If only a second read of the catalog finds it, the node has seen that the order is in a market
   *  that it had left out. */
  async #listedMarket(name: MarketName): Promise<MarketInfo> {
    const { markets } = await this.lookUp((catalog) => catalog);
    const found = await this.market(name);
    if (markets.some(({ market, symbol }) => market === found.market && symbol === found.symbol)) return found;
    throw listedLate(found);
  }

  /** Reads the catalog again if the chain has a new market, whichever market the caller means. */
  async #readPretrade(query: PretradeQuery, how?: ReadOptions): Promise<Pretrade> {
    const state = await readMarkets(this.client, (rpc) => this.#askPretrade(rpc, query), how);
    if (this.#catalog === undefined) return state;
    const mayBeOlder = this.#renewing !== undefined;
    if (state.lastMarket !== this.#lastMarket) await this.#renewCatalog(how);
    // The catalog may leave out the last market.
    if (!mayBeOlder) this.#lastMarket = state.lastMarket;
    this.#catalogMs = performance.now();
    return state;
  }

  /** Orders that overlap share one read. A cancel makes its own, which waits for less (CL44). */
  #renewCatalog(how?: ReadOptions): Promise<Catalog> {
    if (how !== undefined) return this.readCatalog(how);
    this.#renewing ??= this.readCatalog().finally(() => {
      this.#renewing = undefined;
    });
    return this.#renewing;
  }

  /** X10: the subaccount for which the account's orders count. For an agent that is the one that it serves. */
  async tradedFor(given: OfSubaccount & { readonly market?: MarketName | undefined }, how?: ReadOptions): Promise<SubaccountId> {
    const own = this.own(given);
    const agent = await readMarkets(this.client, async (rpc) => orUndefined(await rpc.agent(own.owner)), how);
    return agent?.serves ?? own;
  }

  /** X17: the time in microseconds, and higher at each call. */
  nextQuoteNumber(): number {
    this.#quoteNumber = Math.max(this.#quoteNumber + 1, Date.now() * 1_000);
    return this.#quoteNumber;
  }

  /** X75: the number with which `cancelAll` refuses this client's quotes that are on their way. Undefined: it has not quoted, or the
   *  chain has version 1. */
  cancelNumber(): number | undefined {
    return this.#quoteNumber > 0 && hasQuoteNumbersByMarket(this.#version) ? ++this.#quoteNumber : undefined;
  }

  own({ subaccount = 0 }: OfSubaccount): SubaccountId {
    return { owner: this.account, number: wholeNumberOf(subaccount, "subaccount", 2 ** 16) };
  }

  /** Undefined if it is not open. */
  subaccount(id: SubaccountId, how?: ReadOptions): Promise<SubaccountAnswer | undefined> {
    return readMarkets(this.client, async (rpc) => orUndefined(await rpc.subaccount(id)), how);
  }

  /** Sends the operations atomically. They are not sealed unless `options` has the key `sealed`. */
  async send(operations: Parameters<Client["send"]>[0], options: TransactionOptions): Promise<ProvableReceipt> {
    try {
      return await this.client.send(operations, { sealed: false, ...options, codes: { ...CODES, ...options.codes } });
    } catch (error) {
      // The venue may have replaced a market by a later one with the same symbol.
      this.forgetCatalog();
      throw error;
    }
  }
}

/** CL47: for an encrypted order whose market was found only by a second read of the catalog. */
export function listedLate({ symbol }: MarketInfo): ClientError {
  const advice = `The node has only now listed ${symbol}, so it may know the market of this order. Nothing was sent. Make the call again.`;
  return new ClientError(advice, { type: "notSent", reason: "behind", advice });
}

export function requireRule({ version = 1 }: Catalog, hasRule: (version: number) => boolean, what: string): void {
  if (!hasRule(version))
    throw inputError(`${what} need version 2 of the markets, which an upgrade plan activates. This chain has version 1.`);
}

export { orUndefined };

/** A number is refused, because 2000 could be meant as lots or as whole units. */
export function decimalOf(value: string, name: string): string {
  if (typeof value === "string") return value;
  throw inputError(`\`${name}\` must be a decimal in a string, such as "12.5", not ${show(value)}.`);
}

export const isZero = (decimal: string): boolean => /^0+(\.0*)?$/.test(decimal.trim());

export function wholeNumberOf(value: number, name: string, end: number): number {
  if (Number.isInteger(value) && value >= 0 && value < end) return value;
  throw inputError(`\`${name}\` must be a whole number from 0 to ${end - 1}, not ${show(value)}.`);
}
