/** CL42: the markets behind CCXT's symbols. A new tick replaces a market, and its symbol then stands for both. */

import { nodeLacks } from "../../../client/http.ts";
import { orThrow } from "../../../client/modules/errors.ts";
import { type Catalog, isSettled, type MarketInfo } from "../../client/catalog.ts";
import type { MarginContext } from "../../modules/margin/client/context.ts";
import { hasContractStates } from "../../modules/margin/versions.ts";

/** `lot` and `sizeDecimals` are those of the old market. */
type TickChange = Readonly<Record<"successor" | "lot" | "sizeDecimals", number>>;

export class Listing {
  /** By ascending number. A replaced perpetual keeps its units, which the catalog drops. */
  markets: readonly MarketInfo[] = [];
  readonly #margin: MarginContext;
  /** By a perpetual's market. Undefined: it was settled without a successor. */
  readonly #changes = new Map<number, TickChange | undefined>();
  /** For each replaced market, the one that trades now. */
  #current = new Map<number, MarketInfo>();

  constructor(margin: MarginContext) {
    this.#margin = margin;
  }

  /** Throws ClientError, and then changes no market. */
  async update({ markets }: Catalog): Promise<void> {
    const undated = markets.filter(({ series }) => series === undefined);
    const newest = new Map(undated.map((each) => [plainSymbolOf(each), each]));
    const candidates = undated.filter((each) => isSettled(each) || newest.get(plainSymbolOf(each)) !== each);
    await this.#readChanges(candidates.filter(({ isContract, market }) => isContract && !this.#changes.has(market)));
    this.#current = new Map();
    for (const old of candidates.toReversed()) {
      if (isSettled(old) && this.#changes.get(old.market) === undefined) this.#inferChange(old, undated);
      const successor = this.#changes.get(old.market)?.successor;
      const next = isClosedSpot(old) ? newest.get(plainSymbolOf(old)) : undated.find(({ market }) => market === successor);
      const current = next && this.currentOf(next);
      if (current !== undefined && !isSettled(current)) this.#current.set(old.market, current);
    }
    this.markets = markets.map((each) => this.#withUnits(each));
  }

  /** Whether the market may have opened since the last update. */
  isNew(number: number): boolean {
    return number > (this.markets.at(-1)?.market ?? 0);
  }

  isReplaced(number: number): boolean {
    return this.#current.has(number);
  }

  currentOf(market: MarketInfo): MarketInfo {
    return this.#current.get(market.market) ?? market;
  }

  /** The markets that share this one's symbol. A spot market that is named by its number stands alone. */
  numbersOf(market: MarketInfo): readonly number[] {
    if (!market.isContract && market.symbol.includes("#")) return [market.market];
    const current = this.currentOf(market).market;
    return [current, ...[...this.#current].flatMap(([old, each]) => (each.market === current ? old : []))];
  }

  /** CCXT's unified symbol: "ETH/USD" or "BTC/USD:USD". A number is added where it must tell two markets apart. */
  symbolOf(market: MarketInfo): string {
    if (market.series !== undefined) return market.symbol;
    const plain = plainSymbolOf(market);
    const namesakes = this.markets.filter(
      (each) => !each.series && each.base.symbol === market.base.symbol && plainSymbolOf(each) === plain,
    );
    const first = market.isContract ? Math.min(...this.numbersOf(market)) : market.market;
    return namesakes.at(market.isContract ? 0 : -1)?.market === first ? plain : `${plain}#${first}`;
  }

  async #readChanges(perpetuals: readonly MarketInfo[]): Promise<void> {
    const { client, module } = this.#margin;
    if (perpetuals.length === 0 || !hasContractStates(await this.#margin.version())) return;
    // A node writes a block's events after its state has changed.
    const { executedHeight: minHeight } = await client.read((rpc) => rpc.status());
    for (const each of perpetuals) {
      const read = await module.events.tickSet({ where: { market: each.market }, count: 1 }, { minHeight });
      // A node that keeps no events must still serve a bot.
      if (nodeLacks(read)) return;
      const change = orThrow(read, { what: "The changes of ticks could not be read" }).value.events[0]?.fields;
      if (change !== undefined || isSettled(each)) this.#changes.set(each.market, change);
    }
  }

  /** A node may lack the event, as after a state sync. The successor is then the perpetual that has taken the old one's symbol. */
  #inferChange({ market }: MarketInfo, undated: readonly MarketInfo[]): void {
    const known = this.markets.find((each) => each.market === market && !isSettled(each));
    const next = known && undated.find((each) => each.market > market && plainSymbolOf(each) === plainSymbolOf(known));
    if (known === undefined || next === undefined) return;
    this.#changes.set(market, { successor: next.market, lot: known.lot, sizeDecimals: known.base.decimals });
  }

  #withUnits(market: MarketInfo): MarketInfo {
    const change = this.#changes.get(market.market);
    const base = this.#current.get(market.market)?.base;
    if (change === undefined || base === undefined) return market;
    return { ...market, symbol: `${base.symbol}-PERP#${market.market}`, base: { ...base, decimals: change.sizeDecimals }, lot: change.lot };
  }
}

/** X333: a new tick ends all orders, while a halt leaves them. */
const isClosedSpot = ({ isContract, state, bid, ask }: MarketInfo): boolean =>
  !isContract && state === "cancelsOnly" && (bid ?? ask) === undefined;

const plainSymbolOf = ({ base, quote, isContract }: MarketInfo): string =>
  `${base.symbol}/${quote.symbol}${isContract ? `:${quote.symbol}` : ""}`;
