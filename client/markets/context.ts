/** What the methods of `client.markets` share: the cached catalog, the subaccount that an account trades for, and sending. */

import type { AccountId } from "../../types/ids.ts";
import { MARKET_CODE_DESCRIPTIONS, MARKET_CODES, type MarketCodeName } from "../../types/markets/codes.ts";
import type { SubaccountId } from "../../types/markets/markets.ts";
import { type Catalog, findMarket, isSettled, type MarketInfo } from "../catalog.ts";
import { fitsGenesis } from "../genesis_assets.ts";
import { type Answer, isNotFound, malformed } from "../http.ts";
import type { SubaccountAnswer } from "../market_answers.ts";
import { asInput } from "../modules/assets.ts";
import type { Client } from "../modules/client.ts";
import { ClientError, inputError, show } from "../modules/errors.ts";
import type { OperationOptions, ProvableReceipt, ReadOptions, TransactionOptions } from "../modules/interface.ts";
import { InputError } from "../units.ts";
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
  "onSigned",
  "signal",
] as const satisfies (keyof OperationOptions)[];

const CODES = Object.fromEntries(
  Object.entries(MARKET_CODES).map(([name, code]) => [name, { code, ...MARKET_CODE_DESCRIPTIONS[name as MarketCodeName] }]),
);

/** For so long a symbol is taken to name the same market, without asking. */
const SYMBOL_TRUSTED_MS = 1_000;

export class MarketsContext {
  readonly client: Client;
  #catalog: Catalog | undefined;
  #catalogMs = 0;
  /** By market, the last check of whether a successor has taken its symbol. */
  readonly #checks = new Map<number, { readonly atMs: number; readonly done: Promise<void> }>();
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
    return this.#keep(await this.#fetchCatalog(how));
  }

  async #fetchCatalog(how: ReadOptions | undefined): Promise<Catalog> {
    const { genesis } = await this.client.chain();
    return this.client.read(async (rpc) => {
      const answer = await rpc.catalog();
      return !answer.ok || fitsGenesis(answer.value, genesis) ? answer : malformed("its list of assets or markets contradicts the genesis");
    }, how);
  }

  #keep(catalog: Catalog): Catalog {
    this.#catalog = catalog;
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
    const atMs = performance.now();
    if (typeof name === "number" || known.series !== undefined || atMs - this.#catalogMs < SYMBOL_TRUSTED_MS) return known;
    const last = this.#checks.get(known.market);
    const check = last !== undefined && atMs - last.atMs < SYMBOL_TRUSTED_MS ? last : { atMs, done: this.#findSuccessor(known, how) };
    this.#checks.set(known.market, check);
    await check.done;
    return this.lookUp(find, how);
  }

  /** Runs `read` while the symbol is checked, which saves an order a round trip. It runs again if the market was replaced. */
  async readInMarket<T>(name: MarketName, read: (market: MarketInfo) => Promise<T>): Promise<T> {
    const known = this.#catalog?.markets.find(({ symbol }) => symbol === name);
    const early = known && read(known);
    const [market] = await Promise.all([this.market(name), Promise.allSettled([early])]);
    return early !== undefined && market.market === known?.market ? early : read(market);
  }

  /** A replaced market has no orders, so one short read rules out most. A failure is left to the caller's own request. */
  async #findSuccessor({ market, symbol }: MarketInfo, how: ReadOptions | undefined): Promise<void> {
    try {
      const book = await this.client.read(async (rpc) => orUndefined(await rpc.book({ market, depth: 1 })), how);
      if (book !== undefined && book.bids.length + book.asks.length > 0) return;
      const catalog = await this.#fetchCatalog(how);
      if (catalog.markets.some((each) => each.symbol === symbol && each.market > market)) this.#keep(catalog);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
    }
  }

  /** X10: the subaccount for which the account's orders count. For an agent that is the one that it serves. */
  async tradedFor(given: OfSubaccount, how?: ReadOptions): Promise<SubaccountId> {
    const own = this.own(given);
    const agent = await this.client.read(async (rpc) => orUndefined(await rpc.agent(own.owner)), how);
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
    return this.#quoteNumber > 0 && this.#version > 1 ? ++this.#quoteNumber : undefined;
  }

  own({ subaccount = 0 }: OfSubaccount): SubaccountId {
    return { owner: this.account, number: wholeNumberOf(subaccount, "subaccount", 2 ** 16) };
  }

  /** Undefined if it is not open. */
  subaccount(id: SubaccountId, how?: ReadOptions): Promise<SubaccountAnswer | undefined> {
    return this.client.read(async (rpc) => orUndefined(await rpc.subaccount(id)), how);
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

export function requireVersion2({ version = 1 }: Catalog, what: string): void {
  if (version < 2) throw inputError(`${what} need version 2 of the markets, which an upgrade plan activates. This chain has version 1.`);
}

export const orUndefined = <T>(answer: Answer<T>): Answer<T | undefined> => (isNotFound(answer) ? { ok: true, value: undefined } : answer);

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
