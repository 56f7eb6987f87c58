/** X481: a venue with two perpetuals on separate feeds, series and collateral on the first feed, and reporters who send what a plan
 *  says. Its funds and its pool begin empty, and it has no maker and no backstop until a plan brings them. */

import type { Side } from "../../../../../../types/markets/terms.ts";
import { changesOf } from "../../../../../../types/revisions.ts";
import { ALL_MARKETS } from "../../../../../types/markets/markets.ts";
import { guards } from "../../../../guards/api.ts";
import { options } from "../../../../options/api.ts";
import { encodeStrikes, encodeSurfaces, REPORT_SURFACES_MAX, SURFACE_POINTS } from "../../../../options/wire/series.ts";
import { oracles } from "../../../../oracles/api.ts";
import { encodePrices } from "../../../../oracles/wire/feeds.ts";
import { BTC, DOLLAR, ETH, type order, type Plan, REPORTERS, SPOT, START_PRICE, slotsOf, USD } from "../../fixture.ts";
import { type Block, eventsOf, SearchChain } from "../chain.ts";
import { assertAccepted, opening } from "../venue.ts";
import { ACCOUNTS, type Contract, isPerpetual, type StepOf } from "./steps.ts";

type Place = ReturnType<typeof order>;
type Surface = Omit<StepOf<"surface">, "move">;

export interface Terms {
  readonly revision: number;
  readonly margin: "portfolio" | "segregated";
  /** Of ETH. */
  readonly isIsolated: boolean;
}

export const MARKETS = { BTC, ETH } as const;
export const SAVER_DOLLARS = 1_000_000;
/** The maker and the backstop have a margin account for each perpetual, whose number is that of the market. */
export const HELPERS = ["maker", "backstop"].flatMap((name) => [BTC, ETH].map((subaccount) => ({ name, subaccount })));

const GROUP_DOLLARS = 2_000_000;
const HELPER_DOLLARS = 3_000_000;
const LOSS_LIMIT_DOLLARS = 100_000_000;
const FIRST_SURFACE: Surface = { basis: 0, volatility: 60, skew: 0 };
const DAY_SECONDS = 86_400;
const EXPIRY_SECONDS = { minute: 60, month: 30 * DAY_SECONDS, auction: 31 * DAY_SECONDS, year: 365 * DAY_SECONDS };
const WINDOW_SECONDS = 15;
/** X48, X49: a report that is dated ahead counts for nearly ten seconds. */
const REPORT_AHEAD_MS = 4_500;
const REPORT_LASTS_MS = 9_000;

export class Venue {
  readonly chain: SearchChain;
  /** False before the revision that has these choices. The venue then runs as it would without them. */
  readonly hasChoices: boolean;
  /** By market, the true prices in ticks. */
  prices = new Map<number, number>();
  /** The market whose feed is not reported, or 0. */
  silent = 0;
  surface = FIRST_SURFACE;
  makerLots = 0;
  /** Gets each block, and the names of the users who have sent in it. */
  #observe: (block: Block, senders: readonly string[]) => void = () => undefined;
  #sent = { atMs: 0, content: "" };
  #quoted = "";
  #lastId = 0;
  #series = new Map<string, number>();
  #expiries: number[] = [];
  readonly #startMs: number;

  constructor({ revision, margin, isIsolated }: Terms) {
    this.hasChoices = changesOf(revision).segregatedMargin;
    const choices = this.hasChoices ? { margin, secondTerms: { isIsolated } } : {};
    this.chain = new SearchChain(revision, [...ACCOUNTS, "maker", "backstop", "lender", "saver"], {
      ...choices,
      windowSeconds: WINDOW_SECONDS,
    });
    const limitOf = (name: string, subaccount: number): Plan => {
      const limits = { owner: this.chain.idOf(name), subaccount, lossUnits: LOSS_LIMIT_DOLLARS, monitor: "0".repeat(64) };
      return [name, slotsOf(guards, "setLimits", limits)];
    };
    assertAccepted(
      this.send([
        ...ACCOUNTS.flatMap((name) => [opening(name, GROUP_DOLLARS), opening(name, 10, 1), limitOf(name, 0)]),
        ...HELPERS.flatMap(({ name, subaccount }) => [opening(name, HELPER_DOLLARS, subaccount), limitOf(name, subaccount)]),
        ["maker", { type: "subaccountOpen", subaccount: SPOT }],
        ["maker", { type: "deposit", subaccount: SPOT, asset: USD, grains: 10 * HELPER_DOLLARS * DOLLAR }],
        opening("saver", SAVER_DOLLARS),
      ]),
    );
    this.chain.save();
    this.#startMs = 1_000 * Math.floor(this.chain.timeMs / 1_000);
  }

  /** Goes back to the first state, and lists the series among these contracts. */
  restart(contracts: readonly Contract[]): void {
    this.chain.restore();
    this.#observe = () => undefined;
    this.prices = new Map([BTC, ETH].map((market) => [market, START_PRICE]));
    this.silent = 0;
    this.surface = FIRST_SURFACE;
    this.makerLots = 0;
    this.#sent = { atMs: 0, content: "" };
    this.#quoted = "";
    this.#lastId = 0;
    this.#list(contracts);
    this.second();
  }

  listen(observe: (block: Block, senders: readonly string[]) => void): void {
    this.#observe = observe;
  }

  get isSurfaceWrong(): boolean {
    return Object.values(this.surface).join() !== Object.values(FIRST_SURFACE).join();
  }

  marketOf(contract: Contract): number {
    return isPerpetual(contract.kind) ? MARKETS[contract.kind] : (this.#series.get(keyOf(this.#termsOf(contract))) ?? 0);
  }

  expiryMsOf({ expiry }: Contract): number {
    return this.#startMs + 1_000 * EXPIRY_SECONDS[expiry];
  }

  order(side: Side, size: number, price: number, fields: Partial<Place>): Place {
    return { type: "place", subaccount: 0, market: BTC, side, mode: "limit", price, size, tillMs: 0, id: ++this.#lastId, ...fields };
  }

  /** A block within this second. */
  send(plans: readonly Plan[]): Block {
    const senders = plans.map(([name]) => name);
    return this.#execute(plans, this.chain.timeMs + 1, senders);
  }

  /** The first block of a later second, in which the present prices and surface count. */
  second(seconds = 1): Block {
    const timeMs = 1_000 * (Math.floor(this.chain.timeMs / 1_000) + seconds);
    const content = `${[...this.prices.values()]} ${this.silent} ${Object.values(this.surface)} ${this.#expiries.length}`;
    if (content !== this.#sent.content || timeMs > this.#sent.atMs + REPORT_LASTS_MS) {
      this.#sent = { atMs: this.chain.timeMs + 1, content };
      this.#execute(this.#reports(this.#sent.atMs + REPORT_AHEAD_MS), this.#sent.atMs, []);
    }
    // Renewing the reports in this block saves one of their own.
    const isDue = timeMs + 1_000 * seconds > this.#sent.atMs + REPORT_LASTS_MS;
    if (isDue) this.#sent = { atMs: timeMs, content };
    return this.#execute([...this.#quotes(), ...(isDue ? this.#reports(timeMs + REPORT_AHEAD_MS) : [])], timeMs, []);
  }

  #execute(plans: readonly Plan[], timeMs: number, senders: readonly string[]): Block {
    const block = this.chain.execute(plans, timeMs);
    if (block.marketEvents.some(({ type }) => type === "fill")) this.#quoted = "";
    this.#observe(block, senders);
    return block;
  }

  /** The maker renews its quotes after each move and each fill, and every half minute in case they were refused. */
  #quotes(): readonly Plan[] {
    const content = `${[...this.prices.values()]} ${Math.floor(this.chain.timeMs / 30_000)}`;
    if (this.makerLots === 0 || content === this.#quoted) return [];
    this.#quoted = content;
    const operations = [SPOT, BTC, ETH].flatMap((market) => {
      const price = this.prices.get(market === SPOT ? BTC : market) as number;
      const fields = { subaccount: market, market };
      const bid = this.order("buy", this.makerLots, Math.floor(0.999 * price), fields);
      const asks = market === SPOT ? [] : [this.order("sell", this.makerLots, Math.ceil(1.001 * price), fields)];
      return [cancelAllOf(market), bid, ...asks];
    });
    return [["maker", ...operations]];
  }

  #reports(timeMs: number): readonly Plan[] {
    const prices = [...this.prices].flatMap(([market, price]) => (market === this.silent ? [] : [{ feed: market - SPOT, price }]));
    const slots = [slotsOf(oracles, "report", { timeMs, prices: encodePrices(prices) })];
    const { basis, volatility, skew } = this.surface;
    const forward = Math.round(((this.prices.get(BTC) as number) * (100 + basis)) / 100);
    const volatilities = SURFACE_POINTS.map((_, at) => 100 * volatility * (100 + skew * (at % 3)));
    const expiries = volatility === 0 ? [] : this.#expiries.filter((expiryMs) => expiryMs > timeMs);
    const surfaces = expiries.map((expiryMs) => ({ feed: 1, expiryMs, forward, volatilities }));
    for (let at = 0; at < surfaces.length; at += REPORT_SURFACES_MAX)
      slots.push(slotsOf(options, "report", { timeMs, surfaces: encodeSurfaces(surfaces.slice(at, at + REPORT_SURFACES_MAX)) }));
    return REPORTERS.slice(1).map((reporter): Plan => [reporter, ...slots]);
  }

  #termsOf(contract: Contract) {
    return { kind: contract.kind, expiryMs: this.expiryMsOf(contract), strike: contract.kind === "future" ? 0 : 100 * contract.strike };
  }

  #list(contracts: readonly Contract[]): void {
    const series = new Map(contracts.filter(({ kind }) => !isPerpetual(kind)).map((each) => [keyOf(this.#termsOf(each)), each]));
    const listings = [...series.values()].map((contract): Plan => {
      const { kind, expiryMs, strike } = this.#termsOf(contract);
      const terms = { perpetual: BTC, expiryMs, batchMs: contract.expiry === "auction" ? 1_000 : 0, hasFuture: kind === "future" };
      const strikes = encodeStrikes(kind === "future" ? [] : [strike]);
      return ["venue", slotsOf(options, "list", { ...terms, kinds: kind === "call" ? "calls" : "puts", strikes })];
    });
    const listed = eventsOf(assertAccepted(this.send(listings)), options, "seriesListed");
    this.#series = new Map(listed.map((each) => [keyOf(each), each.market as number]));
    this.#expiries = [...new Set(listed.map(({ expiryMs }) => expiryMs as number))].sort((left, right) => left - right);
  }
}

export const cancelAllOf = (subaccount: number) => ({ type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" }) as const;

const keyOf = ({ kind, expiryMs, strike }: Readonly<Record<string, unknown>>): string => `${kind} ${expiryMs} ${strike}`;
