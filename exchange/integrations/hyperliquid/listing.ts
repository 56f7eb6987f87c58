/** HG5: the markets that clients see, with their numbers and names. */

import { type Catalog, isSettled, type MarketInfo, type TradedAsset } from "../../client/catalog.ts";
import { sizeDecimalsOf } from "./numbers.ts";
import { type ApiVersion, Refused } from "./requests.ts";
import type { Store } from "./store.ts";

export const QUOTE_NAME = "USDC";
export const SPOT_ASSET_FIRST = 10_000;
/** On Hyperliquid only this token's pair has a name, and clients have that built in. */
const NAMED_TOKEN = "PURR";

export interface Listed extends MarketInfo {
  /** Its name in requests, such as "BTC", "ETH/USDC" or "@0". */
  readonly coin: string;
  /** Its number in actions. */
  readonly asset: number;
  readonly szDecimals: number;
  readonly isDelisted: boolean;
}

/** Whether the market may have opened after the catalog was read. */
export const isNewerThan = ({ markets }: Pick<Catalog, "markets">, market: number): boolean => market > (markets.at(-1)?.market ?? 0);

export class Listing {
  perps: readonly Listed[] = [];
  spots: readonly Listed[] = [];
  /** The quote asset, and then the spot markets' base assets. A token's index is its position. */
  tokens: readonly TradedAsset[] = [];
  readonly quote: TradedAsset;
  readonly #store: Store;
  /** As they were when they were first seen. The catalog drops the terms of a settled contract, which its history needs. */
  readonly #stored: MarketInfo[];
  #byMarket = new Map<number, Listed>();
  /** The same markets with the names of each version of the API. */
  readonly under: Readonly<Record<ApiVersion, Listing>>;

  /** `first` is for the listing of `/v2`, which the first one makes and keeps up to date. */
  constructor(store: Store, quote: TradedAsset, first?: Listing) {
    this.under = first === undefined ? { 1: this, 2: new Listing(store, quote, this) } : { 1: first, 2: this };
    this.#store = store;
    this.quote = quote;
    this.#stored = store.all<{ json: string }>("SELECT json FROM listed ORDER BY position").map(({ json }) => JSON.parse(json));
  }

  /** Appends the catalog's new markets, and says if there were any. The store must then be committed before a client sees them. */
  update({ markets }: Pick<Catalog, "markets">): boolean {
    const [store, stored] = [this.#store, this.#stored];
    const known = new Set(stored.map(({ market }) => market));
    for (const info of markets.filter((each) => !known.has(each.market) && this.whyLeftOut(each) === undefined)) {
      store.write(() => store.run("INSERT INTO listed (json) VALUES (?)", JSON.stringify(info)));
      stored.push(info);
    }
    const current = new Map(markets.filter((each) => !isSettled(each)).map((each) => [each.market, each]));
    const all = stored.map((info) => ({
      ...(current.get(info.market) ?? info),
      szDecimals: sizeDecimalsOf(info) as number,
      isDelisted: !current.has(info.market),
    }));
    const [perps, spots] = [all.filter(({ isContract }) => isContract), all.filter(({ isContract }) => !isContract)];
    // As in the catalog, the plain name is that of the oldest open contract, and of the newest spot market.
    this.perps = perps.map((each, asset) => {
      const isNamed = perps.find(({ base, isDelisted }) => base.symbol === each.base.symbol && !isDelisted) === each;
      return { ...each, asset, coin: isNamed ? each.base.symbol : `${each.base.symbol}#${each.market}` };
    });
    this.spots = spots.map((each, index) => {
      const isNamed = spots.findLast(({ base }) => base.asset === each.base.asset) === each;
      return { ...each, asset: SPOT_ASSET_FIRST + index, coin: isNamed ? `${each.base.symbol}/${QUOTE_NAME}` : `@${index}` };
    });
    this.tokens = [{ ...this.quote, symbol: QUOTE_NAME }, ...new Map(spots.map(({ base }) => [base.asset, base])).values()];
    this.#byMarket = new Map([...this.perps, ...this.spots].map((each) => [each.market, each]));
    this.under[2].#nameByToken(this);
    return stored.length > known.size;
  }

  /** HG18: each token has one spot pair, which is its newest market. Its earlier markets share that number and name. */
  #nameByToken({ perps, spots, tokens }: Listing): void {
    const renamed = spots.map((each) => {
      const index = tokens.findIndex(({ asset }) => asset === each.base.asset) - 1;
      return {
        ...each,
        asset: SPOT_ASSET_FIRST + index,
        coin: each.base.symbol === NAMED_TOKEN ? `${NAMED_TOKEN}/${QUOTE_NAME}` : `@${index}`,
      };
    });
    this.perps = perps;
    this.tokens = tokens;
    this.spots = [...new Map(renamed.map((each) => [each.asset, each])).values()];
    this.#byMarket = new Map([...perps, ...renamed].map((each) => [each.market, each]));
  }

  whyLeftOut(info: MarketInfo): string | undefined {
    if (info.series !== undefined || isSettled(info)) return "it is an option, a dated future or settled";
    if (info.quote.asset !== this.quote.asset) return `it is not quoted in ${this.quote.symbol}`;
    if (!info.isContract && (!info.base.isNamed || info.base.symbol === QUOTE_NAME))
      return "its base asset has no name that clients can use";
    return sizeDecimalsOf(info) === undefined ? `its lot of ${info.lotSize} is not one of 1, 0.1, 0.01 and so on` : undefined;
  }

  ofMarket(market: number): Listed | undefined {
    return this.#byMarket.get(market);
  }

  /** Throws Refused, like `ofCoin`. */
  ofAsset(asset: number): Listed {
    const found = asset < SPOT_ASSET_FIRST ? this.perps[asset] : this.spots[asset - SPOT_ASSET_FIRST];
    if (found === undefined) throw new Refused(`Invalid asset: this gateway lists no market with the number ${asset}.`);
    return found;
  }

  /** The market in which an action with this number trades. Clients read the numbers once, and a new tick replaces a market. */
  tradedAs(asset: number): Listed {
    return this.successorOf(this.ofAsset(asset));
  }

  /** The market that has taken the name of a closed one, and otherwise the same. */
  successorOf(listed: Listed): Listed {
    const { isContract, isDelisted, state, base } = listed;
    if (isContract) return (isDelisted && this.perps.find(({ coin }) => coin === base.symbol)) || listed;
    return (state === "cancelsOnly" && this.spots.findLast((each) => each.base.asset === base.asset)) || listed;
  }

  ofCoin(coin: string): Listed {
    const found = [...this.perps, ...this.spots].find((each) => each.coin === coin);
    if (found === undefined) throw new Refused(`Unknown coin ${JSON.stringify(coin)}. The requests meta and spotMeta list the markets.`);
    return found;
  }
}
