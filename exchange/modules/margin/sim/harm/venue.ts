/** X290: a venue with scaled-down block budgets, two perpetuals and a pegged asset as collateral, with its reporters and its maker. */

import { assert } from "../../../../../types/assert.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import type { InferShape } from "../../../../../types/schema/index.ts";
import type { MarketsReader, OpenOrder } from "../../../../types/markets/markets.ts";
import { lending } from "../../../lending/api.ts";
import { MARKET_LIMITS } from "../../../markets/limits.ts";
import { marketsOf } from "../../../markets/state/index.ts";
import { oracles } from "../../../oracles/api.ts";
import { encodePrices } from "../../../oracles/wire/feeds.ts";
import { margin } from "../../api.ts";
import { MARGIN_LIMITS } from "../../limits.ts";
import { NO_TRIGGER_OPTIONS } from "../../wire/trigger_options.ts";
import { BTC, DOLLAR, ETH, op, type order, type Plan, REPORTERS, SPOT, START_PRICE, slotsOf, USD } from "../fixture.ts";
import { SearchChain } from "../profit/chain.ts";
import { assertAccepted, opening } from "../profit/venue.ts";
import { OWNERS, type StepOf } from "./steps.ts";

type Place = ReturnType<typeof order>;
export type Health = InferShape<typeof margin.queries.health.output>;
export type Contract = InferShape<typeof margin.queries.contracts.output>["contracts"][number];
export type Feed = StepOf<"price">["feed"];
export type MarketName = StepOf<"book">["market"];
type Stop = Readonly<Record<"subaccount" | "market" | "triggerPrice" | "limit" | "size", number>> & { readonly side: Side };

/** Each shared budget is so many times smaller than on a real chain, and each operation of the group stands for so many. */
export const SCALE = 256;

const scaled = <Name extends string>(limits: Readonly<Record<NoInfer<Name>, number>>, names: readonly Name[]) =>
  Object.fromEntries(names.map((name) => [name, limits[name] / SCALE])) as Readonly<Record<Name, number>>;

export const MARKET_BUDGETS = scaled(MARKET_LIMITS, [
  "ordersMax",
  "ordersCrowded",
  "tradesMax",
  "marketTradesMax",
  "auctionTradesMax",
  "forcedTradesMax",
  "endsMax",
  "expiriesMax",
]);
export const MARGIN_BUDGETS = scaled(MARGIN_LIMITS, [
  "firedMax",
  "largeFiredMax",
  "forcedMax",
  "largeForcedMax",
  "impactSharedWork",
  "triggersMax",
]);
export const SCALED_SETTING = {
  limits: { ...MARGIN_LIMITS, ...MARGIN_BUDGETS },
  marketLimits: { ...MARKET_LIMITS, ...MARKET_BUDGETS },
  hasSpareWork: true,
};

export const MARKETS = { coin: BTC, token: ETH } as const;
export const MARKET_NAMES = ["coin", "token"] as const;
export const TRADERS = ["trader 1", "trader 2", "trader 3"] as const;
const FEEDS = ["coin", "token", "peg"] as const;
const DEPOSITS = { maker: 20e6, backstop: 10e6, long: 5e6, dealer: 20e6 };
const FUND_DOLLARS = 200_000;
const POOL_DOLLARS = 1_000_000;
const OPEN_DOLLARS = 1_000_000;
const FIRST_BOOK = { depth: 2_000_000, spread: 0.1 };
/** So low that one step of an honest trader can reach it. */
const SUBACCOUNT_ORDERS_MAX = 256;
const REPORT_EVERY_MS = 3_000;

export const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
export const sum = <Item>(items: readonly Item[], valueOfItem: (item: Item) => number): number =>
  items.reduce((total, item) => total + valueOfItem(item), 0);
export const dollarsOf = ({ tickValue }: Contract, lots: number, ticks: number): number => (lots * ticks * tickValue) / DOLLAR;
export const lotsOf = (contract: Contract, dollars: number): number => Math.ceil(dollars / dollarsOf(contract, 1, contract.mark));
export const sizeOf = ({ positions }: Health, market: number): number => positions.find((each) => each.market === market)?.size ?? 0;
/** The price that is so many percent worse for this side. */
export const worsened = (price: number, side: Side, percent: number): number =>
  Math.max(1, Math.round(price * (1 + (side === "buy" ? percent : -percent) / 100)));

export class Venue {
  readonly chain: SearchChain;
  /** The true prices, in cents. */
  prices = { coin: START_PRICE, token: START_PRICE, peg: START_PRICE };
  books = { coin: FIRST_BOOK, token: FIRST_BOOK };
  readonly #version: number;
  #reported = { prices: this.prices, timeMs: 0 };
  #read: { readonly height: number; readonly contracts: readonly Contract[]; readonly healths: Map<string, Health> } | undefined;
  #lastId = 0;

  /** Before revision 2, margin has the version that was released with that revision. */
  constructor(revision: number) {
    this.#version = revision < 2 ? 1 : margin.version;
    this.chain = new SearchChain(revision, [...Object.keys({ ...DEPOSITS, ...OWNERS }), ...TRADERS, "lender"], {
      version: this.#version,
      marketLimits: { ...MARKET_BUDGETS, subaccountOrdersMax: SUBACCOUNT_ORDERS_MAX },
      limits: MARGIN_BUDGETS,
      secondTerms: { tick: "0.2" },
      moreFeeds: ["PEG/USD"],
      collateralFeed: "PEG/USD",
    });
    this.#open();
    this.chain.save();
  }

  /** Goes back to the first block of the first second. */
  restart(): void {
    this.chain.restore();
    this.prices = { coin: START_PRICE, token: START_PRICE, peg: START_PRICE };
    this.books = { coin: FIRST_BOOK, token: FIRST_BOOK };
    this.#reported = { prices: this.prices, timeMs: 0 };
    this.#read = undefined;
    this.#lastId = 0;
  }

  get markets(): MarketsReader {
    return marketsOf(this.chain.ledger) as MarketsReader;
  }

  get contracts(): readonly Contract[] {
    return this.#state.contracts;
  }

  contract(market: number): Contract {
    const contract = this.contracts.find((each) => each.market === market);
    assert(contract !== undefined, "nobody settles a perpetual");
    return contract;
  }

  health(name: string, subaccount = 0): Health {
    const { healths } = this.#state;
    const key = `${name}/${subaccount}`;
    if (!healths.has(key)) healths.set(key, this.chain.query(margin, "health", { owner: this.chain.idOf(name), subaccount }));
    return healths.get(key) as Health;
  }

  ordersOf(name: string, subaccount = 0): readonly OpenOrder[] {
    return this.markets.openOrders({ owner: this.chain.idOf(name), number: subaccount });
  }

  slotOf(name: string, subaccount = 0): number {
    return this.markets.subaccount({ owner: this.chain.idOf(name), number: subaccount })?.slot ?? 0;
  }

  order(fields: Pick<Place, "market" | "side" | "size" | "price"> & Partial<Place>): Place {
    return { type: "place", subaccount: 0, mode: "immediateOrCancel", tillMs: 0, id: ++this.#lastId, ...fields };
  }

  /** A reduce-only stop, as the SDK sends it to this version. */
  stop(fields: Stop): Plan[1] {
    const trigger = { ...fields, id: ++this.#lastId, kind: "stop", isReduceOnly: true } as const;
    if (this.#version === 1) return op("placeTrigger", trigger);
    return op("placeTriggerOrder", { ...trigger, ...NO_TRIGGER_OPTIONS, persists: true });
  }

  /** The maker's prices, which lie around the last reported price. */
  quotesOf(name: MarketName): Readonly<Record<Side, number>> {
    const ticks = this.#reported.prices[name] / this.contract(MARKETS[name]).tick;
    const half = this.books[name].spread / 200;
    return { buy: Math.max(1, Math.floor(ticks * (1 - half))), sell: Math.max(2, Math.ceil(ticks * (1 + half))) };
  }

  /** The maker renews what has changed, and takes orders that cross its prices. Only with `refills` does it replace what has traded. */
  quotes({ refills }: { readonly refills: boolean }): readonly Plan[] {
    const resting = this.ordersOf("maker");
    const operations = MARKET_NAMES.flatMap((name): Plan[1][] => {
      const market = MARKETS[name];
      const prices = this.quotesOf(name);
      const size = Math.ceil(this.books[name].depth / dollarsOf(this.contract(market), 1, prices.sell));
      const own = resting.filter((each) => each.market === market);
      const isWhole = sum(own, (each) => each.size) === 2 * size;
      if (own.every(({ side, price }) => price === prices[side]) && (isWhole || !refills)) return [];
      const sides = { bid: prices.buy, bidSize: size, ask: prices.sell, askSize: size };
      const quote = { type: "quote", subaccount: 0, market, layer: 0, ...sides, tillMs: 0, number: 0 } as const;
      const hasSlid = refills ? [] : own.filter(({ side, price }) => price !== prices[side]);
      return [quote, ...hasSlid.map(({ side }) => this.order({ market, side, size, price: prices[side] }))];
    });
    if (refills) operations.push(...this.#pegBid());
    return operations.map((operation) => ["maker", operation]);
  }

  /** The reports that are due in the last block of a second. */
  reports(timeMs: number): readonly Plan[] {
    const isLive = this.contracts.every(({ status }) => status === "live");
    if (isLive && this.prices === this.#reported.prices && timeMs - this.#reported.timeMs < REPORT_EVERY_MS) return [];
    this.#reported = { prices: this.prices, timeMs };
    const prices = encodePrices(FEEDS.map((name, at) => ({ feed: at + 1, price: this.prices[name] })));
    const report = slotsOf(oracles, "report", { timeMs, prices });
    return REPORTERS.slice(1).map((reporter) => [reporter, report]);
  }

  #pegBid(): readonly Plan[1][] {
    const bid = Math.max(1, Math.floor(0.999 * this.#reported.prices.peg));
    if (this.ordersOf("maker", 1)[0]?.price === bid) return [];
    return [{ type: "quote", subaccount: 1, market: SPOT, layer: 0, bid, bidSize: POOL_DOLLARS, ask: 0, askSize: 0, tillMs: 0, number: 0 }];
  }

  get #state() {
    const { height } = this.chain.ledger;
    if (this.#read?.height !== height)
      this.#read = { height, contracts: this.chain.query(margin, "contracts", {}).contracts, healths: new Map() };
    return this.#read;
  }

  #open(): void {
    const { chain } = this;
    const must = (plans: readonly Plan[]) => assertAccepted(chain.execute(plans, chain.timeMs + 1_000));
    must([
      ...this.reports(chain.timeMs + 1_000),
      ...Object.entries(DEPOSITS).map(([name, dollars]) => opening(name, dollars)),
      ...Object.entries(OWNERS).flatMap(([name, { accounts, dollars }]) => range(accounts).map((at) => opening(name, dollars, at))),
      ["maker", { type: "subaccountOpen", subaccount: 1 }, { type: "deposit", subaccount: 1, asset: USD, grains: 5e6 * DOLLAR }],
      ["lender", slotsOf(lending, "supply", { asset: USD, grains: POOL_DOLLARS * DOLLAR })],
      ["backstop", op("setBackstop", { grains: DEPOSITS.backstop * DOLLAR })],
      ...this.contracts.flatMap((contract): Plan[] => {
        const { market, mark } = contract;
        const terms = { market, size: lotsOf(contract, OPEN_DOLLARS), price: mark };
        return [
          ["venue", op("giveToFund", { market, grains: FUND_DOLLARS * DOLLAR })],
          ["dealer", this.order({ ...terms, side: "sell", mode: "postOnly" })],
          ["long", this.order({ ...terms, side: "buy" })],
        ];
      }),
    ]);
    must(this.quotes({ refills: true }));
  }
}
