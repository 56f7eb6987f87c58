/** Formats amounts with the symbols and decimals of a catalog. Only what the catalog lacks is shown in the ledger's units. */

import type { AssetCatalog } from "../catalog.ts";
import type { Operation } from "./explorer/responses.ts";
import { amountText, type Wording } from "./words.ts";

/** Describes the operations of a module. Undefined for any other. */
export type ModuleWording = (operation: Operation) => Wording | undefined;

export interface Units {
  readonly feeAsset: number;
  symbolOf(asset: number): string;
  /** Smallest units with all decimals, such as "0.000500 USD". */
  amountText(asset: number, amount: bigint): string;
  readonly wordings: readonly ModuleWording[];
}

export function unitsOf({ feeAsset, assets }: AssetCatalog, wordings: readonly ModuleWording[] = []): Units {
  const assetOf = (asset: number) => assets.find((each) => each.asset === asset);
  return {
    feeAsset,
    wordings,
    symbolOf: (asset) => assetOf(asset)?.symbol ?? `asset ${asset}`,
    amountText(asset, amount) {
      const known = assetOf(asset);
      if (known === undefined) return `${amountText(amount, 0)} base units of asset ${asset}`;
      return `${amountText(amount, known.decimals)} ${known.isNamed ? "" : "of "}${known.symbol}`;
    },
  };
}
