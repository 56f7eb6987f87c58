/** The symbols and units of assets and markets at the ledger's height. */

import type { LedgerReader } from "../../../../node/modules/service.ts";
import { assert } from "../../../../types/assert.ts";
import { symbols } from "../../../../types/assets/symbols.ts";
import type { Step } from "../../../../types/assets/units.ts";
import type { Market } from "../../../../types/markets/terms.ts";
import { margin } from "../../../modules/margin/api.ts";
import { options } from "../../../modules/options/api.ts";
import { type SeriesTerms, seriesSymbolOf } from "../../../types/markets/series_symbols.ts";
import { formatterOf } from "../decimals.ts";
import { activeOf, type MarginOutput, marketsOf, queryMargin } from "./modules.ts";

export interface Asset {
  readonly id: number;
  readonly symbol: string;
  readonly decimals: number;
}

export interface TradedAsset extends Asset {
  /** The smallest units in one scaled base unit. */
  readonly grain: bigint;
  /** The scaled base units that make about a dollar. */
  readonly unit: number;
  readonly format: (grains: number) => string;
}

export interface MarketTerms extends Pick<Market, "lot" | "tickValue"> {
  readonly id: number;
  readonly symbol: string;
  /** Undefined for a contract. */
  readonly base: TradedAsset | undefined;
  readonly quote: TradedAsset;
  /** The subaccount of a contract's insurance fund. */
  readonly fund: number | undefined;
  readonly price: (ticks: number) => string;
  readonly size: (lots: number) => string;
}

interface ContractTerms {
  readonly perpetual: MarginOutput<"contracts">["contracts"][number];
  readonly series: SeriesTerms | undefined;
}

/** A series with its expiry's ceiling, in ticks. */
type Covered = Readonly<Record<"market" | "ceiling", number>>;

export class Terms {
  readonly #ledger: LedgerReader;
  readonly #symbols = new Map<number, string>();
  readonly #traded = new Map<number, TradedAsset>();
  readonly #markets = new Map<number, MarketTerms>();
  /** The state forgets these in the block that settles a contract, and the rows of that block need them. */
  readonly #contracts = new Map<number, ContractTerms>();
  readonly #covered: Covered[] = [];
  #marketCount = 0;

  constructor(ledger: LedgerReader) {
    this.#ledger = ledger;
    this.readListings();
  }

  /** Call it after each block. Markets are numbered from 1, and no number is used twice. */
  readListings(): void {
    const ledger = this.#ledger;
    let perpetuals: readonly ContractTerms["perpetual"][] | undefined;
    for (;;) {
      const { market, clearing } = marketsOf(ledger)?.market(this.#marketCount + 1) ?? {};
      if (market === undefined) return;
      this.#marketCount = market;
      if (clearing !== margin.id) continue;
      perpetuals ??= queryMargin(ledger, "contracts")?.contracts;
      const tables = activeOf(ledger, options)?.tables;
      const series = tables?.series?.get({ market }) as SeriesTerms | undefined;
      const ceiling = series && tables?.ceilings?.get({ perpetual: series.perpetual, expiryMs: series.expiryMs })?.ceiling;
      if (typeof ceiling === "number") this.#covered.push({ market, ceiling });
      const perpetual = perpetuals?.find((each) => each.market === (series?.perpetual ?? market));
      if (perpetual !== undefined) this.#contracts.set(market, { perpetual, series });
    }
  }

  /** The covered series that were read since the last call. */
  takeCovered(): readonly Covered[] {
    return this.#covered.splice(0);
  }

  /** Reads the symbols again. Returns the assets in use whose symbol has changed. */
  readSymbols(): readonly { readonly id: number; readonly before: string; readonly symbol: string }[] {
    const known = [...this.#symbols];
    for (const cache of [this.#symbols, this.#traded, this.#markets]) cache.clear();
    return known.map(([id, before]) => ({ id, before, symbol: this.symbolOf(id) })).filter(({ before, symbol }) => before !== symbol);
  }

  symbolOf(asset: number): string {
    const read = () => String(activeOf(this.#ledger, symbols)?.tables.assets?.get({ asset })?.symbol ?? `asset ${asset}`);
    return this.#symbols.get(asset) ?? remember(this.#symbols, asset, read());
  }

  asset(id: number): Asset {
    const [found] = this.#ledger.query("assets", { from: id, count: 1 });
    assert(found?.asset === id, "an asset that somebody holds is registered");
    return { id, symbol: this.symbolOf(id), decimals: found.decimals };
  }

  traded(id: number): TradedAsset {
    return this.#traded.get(id) ?? remember(this.#traded, id, this.#readTraded(id));
  }

  market(id: number): MarketTerms {
    return this.#markets.get(id) ?? remember(this.#markets, id, this.#readMarket(id));
  }

  #readTraded(id: number): TradedAsset {
    const admitted = marketsOf(this.#ledger)
      ?.assets()
      .find(({ asset }) => asset === id);
    assert(admitted !== undefined, "the markets hold only admitted assets");
    const asset = this.asset(id);
    const grain = 10n ** BigInt(admitted.grainDigits);
    return { ...asset, grain, unit: admitted.unit, format: formatterOf(stepOf(grain, asset.decimals)) };
  }

  #readMarket(id: number): MarketTerms {
    const market = marketsOf(this.#ledger)?.market(id);
    assert(market !== undefined, "events name only markets that exist");
    const { lot, tickValue } = market;
    const { perpetual, series } = this.#contracts.get(id) ?? {};
    const quote = this.traded(market.quote);
    const base = market.clearing === undefined ? this.traded(market.base) : undefined;
    const size = base ? stepOf(BigInt(lot) * base.grain, base.decimals) : stepOf(BigInt(perpetual?.lot ?? 1), perpetual?.sizeDecimals ?? 0);
    const value = stepOf(BigInt(tickValue) * quote.grain, quote.decimals);
    const price = formatterOf({ numerator: value.numerator * size.denominator, denominator: value.denominator * size.numerator });
    const contract = perpetual === undefined ? `market ${id}` : `${perpetual.symbol.split("/")[0]}-PERP`;
    const symbol = base ? `${base.symbol}/${quote.symbol}` : series ? seriesSymbolOf(contract, series, price(series.strike)) : contract;
    return { id, symbol, base, quote, lot, tickValue, fund: perpetual?.fund.subaccount, price, size: formatterOf(size) };
  }
}

const stepOf = (units: bigint, decimals: number): Step => ({ numerator: units, denominator: 10n ** BigInt(decimals) });

export function remember<Key, Value>(cache: Map<Key, Value>, key: Key, value: Value): Value {
  cache.set(key, value);
  return value;
}
