/** The assets that a chain begins with. The chain id covers their decimals and symbols, so a client needs no node's word for them. */

import { parseSymbolList, symbols } from "../types/assets/symbols.ts";
import type { Genesis } from "../types/genesis.ts";
import { type AssetInfo, catalogOf } from "./catalog.ts";

/** For `findAsset`. A symbol never names a second asset (SY2), so those of genesis stay valid. `rpc.catalog()` also has later ones. */
export function assetsOfGenesis({ assets, parameters, plan }: Genesis): { readonly assets: readonly AssetInfo[] } {
  const planned = plan?.modules.find(({ id, version }) => id === symbols.id && version === symbols.version);
  const list = parseSymbolList((planned && symbols.parameters.decode(planned.parameters, 0)?.assets) ?? "") ?? [];
  const named = new Map(list.map(({ asset, symbol }) => [asset, symbol]));
  const listed = assets.map((asset) => ({ ...asset, symbol: named.get(asset.asset) ?? null }));
  return catalogOf({ feeAsset: parameters.feeAsset, assets: listed }, undefined);
}
