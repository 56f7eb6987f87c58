/** The assets that a chain begins with. The chain id covers their decimals and symbols, so a client needs no node's word for them. */

import type { AssetInfo } from "../../client/catalog.ts";
import { parseSymbolList, symbols } from "../../types/assets/symbols.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { Admission } from "../../types/markets/parameters.ts";
import { type Catalog, catalogOf } from "./catalog.ts";

/** For `findAsset`. A symbol never names a second asset (SY2), so those of genesis stay valid. `rpc.catalog()` also has later ones. */
export const assetsOfGenesis = (genesis: Genesis): { readonly assets: readonly AssetInfo[] } => catalogOfGenesis(genesis);

/** The assets and the spot markets that the chain begins with. */
export function catalogOfGenesis({ assets, parameters, plan, listings }: Genesis): Catalog {
  const planned = plan?.modules.find(({ id, version }) => id === symbols.id && version === symbols.version);
  const list = parseSymbolList((planned && symbols.parameters.decode(planned.parameters, 0)?.assets) ?? "") ?? [];
  const named = new Map(list.map(({ asset, symbol }) => [asset, symbol]));
  const listed = assets.map((asset) => ({ ...asset, symbol: named.get(asset.asset) ?? null }));
  const markets = (listings?.markets ?? []).map((terms, at) => ({ ...terms, market: at + 1 }));
  return catalogOfTerms({ feeAsset: parameters.feeAsset, assets: listed }, { markets, traded: listings?.assets ?? [] });
}

type MarketList = NonNullable<Parameters<typeof catalogOf>[1]>;
type Terms = Pick<MarketList["markets"][number], "market" | "base" | "quote" | "lot" | "tickValue" | "contract" | "series">;

/** A catalog without what changes from block to block: it has no prices, fees or minimums. */
export function catalogOfTerms(
  assets: Parameters<typeof catalogOf>[0],
  { markets, traded }: { readonly markets: readonly Terms[]; readonly traded: readonly Admission[] },
): Catalog {
  return catalogOf(assets, {
    markets: markets.map((terms) => ({ ...terms, state: "open", orderValueMin: 0, bandPpm: 0, bid: null, ask: null })),
    assets: traded.map((admission) => ({ ...admission, held: 0 })),
    feeLevels: [],
  });
}

/** CL21: whether a node's catalog agrees with what the genesis fixes for good: the asset of a symbol (SY2), the decimals of a named or
 *  admitted asset (SY4, X1), its scaled base unit, and the terms of a listed market (X2, X63). */
export function fitsGenesis({ assets, traded, markets }: Catalog, genesis: Genesis): boolean {
  const grains = new Map(genesis.listings?.assets.map(({ asset, grainDigits }) => [asset, grainDigits]));
  const lasting = assetsOfGenesis(genesis).assets.filter(({ asset, isNamed }) => isNamed || grains.has(asset));
  const numbers = new Map(lasting.map(({ asset, symbol }) => [symbol, asset]));
  const digits = new Map(lasting.map(({ asset, decimals }) => [asset, decimals]));
  const fits = (fixed: number | undefined, reported: number): boolean => fixed === undefined || fixed === reported;
  return (
    assets.every(({ asset, symbol, decimals }) => fits(numbers.get(symbol), asset) && fits(digits.get(asset), decimals)) &&
    traded.every(({ asset, grainDigits }) => fits(grains.get(asset), grainDigits)) &&
    markets.every(({ market, base, quote, lot, tickValue }) => {
      const listed = genesis.listings?.markets[market - 1];
      return (
        fits(listed?.base, base.asset) && fits(listed?.quote, quote.asset) && fits(listed?.lot, lot) && fits(listed?.tickValue, tickValue)
      );
    })
  );
}
