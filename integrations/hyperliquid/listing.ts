/** HG5: the markets that clients see, with their numbers and names. */

import { type Catalog, isSettled, type MarketInfo, type TradedAsset } from "../../client/catalog.ts";
import { sizeDecimalsOf } from "./numbers.ts";
import { Refused } from "./requests.ts";
import type { Store } from "./store.ts";

export const QUOTE_NAME = "USDC";
export const SPOT_ASSET_FIRST = 10_000;

export interface Listed extends MarketInfo {
  /** Its name in requests, such as "BTC" or "ETH/USDC". */
  readonly coin: string;
  /** Its number in actions. */
  readonly asset: number;
  readonly szDecimals: number;
  readonly isDelisted: boolean;
}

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

  constructor(store: Store, quote: TradedAsset) {
    this.#store = store;
    this.quote = quote;
    this.#stored = store.all<{ json: string }>("SELECT json FROM listed ORDER BY position").map(({ json }) => JSON.parse(json));
  }

  /** Appends the catalog's new markets. The store must be committed before a client sees them. */
  update({ markets }: Pick<Catalog, "markets">): void {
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

  ofCoin(coin: string): Listed {
    const found = [...this.#byMarket.values()].find((each) => each.coin === coin);
    if (found === undefined) throw new Refused(`Unknown coin ${JSON.stringify(coin)}. The requests meta and spotMeta list the markets.`);
    return found;
  }
}
