/** The assets of a chain with their symbols and decimals. A catalog is plain data and loads no codec. It is what one node reports (CL6). */

import { assetsRoute } from "../types/assets/routes.ts";
import type { AccountId } from "../types/ids.ts";
import { meantHint } from "../types/near.ts";
import type { ResponseOf } from "../types/rpc/route.ts";
import { LIST_MAX } from "../types/rpc/values.ts";
import { type Answer, malformed } from "./http.ts";
import type { CallRoute } from "./route_caller.ts";
import { formatUnits, InputError } from "./units.ts";

export interface AssetInfo {
  readonly asset: number;
  /** Such as "USD". An asset without a symbol is called "asset 1". */
  readonly symbol: string;
  readonly isNamed: boolean;
  readonly decimals: number;
  readonly issuer: AccountId;
}

export interface AssetCatalog {
  readonly feeAsset: number;
  /** Every asset of the ledger, by ascending number. */
  readonly assets: readonly AssetInfo[];
}

export type AssetList = Pick<ResponseOf<typeof assetsRoute>, "feeAsset" | "assets">;

/** A message lists so many of the known names. */
const NAMES_SHOWN = 8;

/** Reads the assets from one node. Every gateway serves them. */
export async function fetchAssetCatalog(
  call: CallRoute,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<Answer<AssetCatalog>> {
  const assets = await fetchAssetList(call, signal);
  return assets.ok ? { ok: true, value: assetCatalogOf(assets.value) } : assets;
}

export const assetCatalogOf = ({ feeAsset, assets }: AssetList): AssetCatalog => ({
  feeAsset,
  assets: assets.map(({ symbol, ...asset }) => ({ ...asset, symbol: symbol ?? `asset ${asset.asset}`, isNamed: symbol !== null })),
});

/** Finds an asset by its symbol in any case, or by its number. Throws InputError. */
export function findAsset({ assets }: Pick<AssetCatalog, "assets">, name: string | number): AssetInfo {
  const text = String(name).trim().toUpperCase();
  const number = numberIn(text, "ASSET");
  const found = assets.find(({ asset, symbol }) => asset === number || symbol === text);
  if (found !== undefined) return found;
  const symbols = assets.flatMap(({ symbol, isNamed }) => (isNamed ? symbol : []));
  throw unknownName({ kind: "asset", text, names: symbols.length > 0 ? symbols : assets.map(({ symbol }) => symbol) });
}

/** Smallest units with the symbol, such as "1.5 USD". */
export const formatAmount = ({ decimals, symbol }: AssetInfo, units: bigint): string => `${formatUnits(units, decimals)} ${symbol}`;

/** The number in a name such as "7" or "ASSET 7", and otherwise NaN. */
export const numberIn = (text: string, word: string): number => Number(new RegExp(`^(?:${word} )?(\\d+)$`).exec(text)?.[1]);

/** The error for a name that the chain does not have. `ifNone` is added if it has nothing of that kind. */
export function unknownName(given: {
  readonly kind: string;
  readonly text: string;
  readonly names: readonly string[];
  readonly ifNone?: string;
}): InputError {
  const { kind, text, names, ifNone = "" } = given;
  const typed = text.slice(0, 64);
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : "";
  const known = names.length === 0 ? `it has no ${kind}s${ifNone}` : `it has ${names.slice(0, NAMES_SHOWN).join(", ")}${more}`;
  return new InputError(`the chain has no ${kind} ${JSON.stringify(typed)}${meantHint(typed, names)}; ${known}`);
}

export async function fetchAssetList(call: CallRoute, signal: AbortSignal | undefined): Promise<Answer<AssetList>> {
  const assets: AssetList["assets"][number][] = [];
  for (let from = 0; assets.length < LIST_MAX;) {
    const page = await call(assetsRoute, { from }, { signal });
    if (!page.ok) return page;
    const { feeAsset, next } = page.value;
    assets.push(...page.value.assets);
    if (next === null) return { ok: true, value: { feeAsset, assets } };
    if (page.value.assets.length === 0) break;
    from = next;
  }
  return malformed("the node's list of assets does not end");
}
