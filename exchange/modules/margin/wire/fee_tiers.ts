/** X239: the fee tiers of derivatives, for the chain and its clients. It is pure, and loads no declaration. */

import { formatPercent, parsePercent } from "../../../../types/assets/units.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import { parseMakerFee } from "../../../types/markets/fee_levels.ts";
import { FEE_PPM_MAX, isTierItem } from "./contracts.ts";

export const FEE_TIERS_MAX = 8;
export const TIER_BYTES = 12;

/** A negative `makerPpm` is a rebate. */
export type Rates = Omit<FeeLevel, "fromUnits">;
type StoredRates = Readonly<Record<"takerPpm" | "makerPpm" | "rebatePpm", number>>;

/** The lowest rates of the contract and of the tiers that a volume of so many units reaches. */
export function ratesAt(contract: StoredRates, tiers: readonly FeeLevel[], units: number): Rates {
  let takerPpm = contract.takerPpm;
  let makerPpm = contract.makerPpm - contract.rebatePpm;
  for (const tier of tiers) {
    if (units < tier.fromUnits) continue;
    takerPpm = Math.min(takerPpm, tier.takerPpm);
    makerPpm = Math.min(makerPpm, tier.makerPpm);
  }
  return { takerPpm, makerPpm };
}

export function isTierValid({ fromUnits, takerPpm, makerPpm }: FeeLevel): boolean {
  return fromUnits >= 1 && fromUnits < 2 ** 32 && takerPpm >= 0 && Math.max(takerPpm, makerPpm) <= FEE_PPM_MAX && -makerPpm <= takerPpm;
}

/** For each tier, by ascending volume: that volume, the taker rate and the signed maker rate, as little-endian 32-bit numbers. */
export function encodeTiers(tiers: readonly FeeLevel[]): Uint8Array {
  const sorted = tiers.toSorted((left, right) => left.fromUnits - right.fromUnits);
  return new Uint8Array(Int32Array.from(sorted.flatMap(({ fromUnits, takerPpm, makerPpm }) => [fromUnits, takerPpm, makerPpm])).buffer);
}

export function decodeTiers(bytes: Uint8Array): FeeLevel[] {
  return Array.from({ length: bytes.length / TIER_BYTES }, (_, index) => {
    const view = new DataView(bytes.buffer, bytes.byteOffset + TIER_BYTES * index);
    return { fromUnits: view.getUint32(0, true), takerPpm: view.getUint32(4, true), makerPpm: view.getInt32(8, true) };
  });
}

/** A tier as `setFeeTier` has it, with the rebate in a field of its own. */
export type TierFields = StoredRates & { readonly fromUnits: number };

export function tierFieldsOf({ fromUnits, takerPpm, makerPpm }: FeeLevel): TierFields {
  return { fromUnits, takerPpm, makerPpm: Math.max(0, makerPpm), rebatePpm: Math.max(0, -makerPpm) };
}

export function tierOf({ fromUnits, takerPpm, makerPpm, rebatePpm }: TierFields): FeeLevel {
  return { fromUnits, takerPpm, makerPpm: makerPpm - rebatePpm };
}

export const areTierFieldsValid = (fields: TierFields): boolean =>
  (fields.makerPpm === 0 || fields.rebatePpm === 0) && isTierValid(tierOf(fields));

/** Items of the parameter `contracts`, as in "tier:5000000:0.04%:-0.001%": the volume in units, the taker fee and the maker fee. */
export const formatTiers = (tiers: readonly FeeLevel[]): readonly string[] =>
  tiers.map(({ fromUnits, takerPpm, makerPpm }) => `tier:${fromUnits}:${formatPercent(takerPpm)}:${formatPercent(makerPpm)}`);

/** The tiers in the parameter `contracts`. Throws InputError for a wrong percentage. Ranges are not validated. */
export function parseTiers(contracts: string): readonly FeeLevel[] {
  const items = contracts.split(",").filter(isTierItem);
  return items.map((item) => {
    const [, units, taker = "", maker = ""] = item.trim().split(":");
    return { fromUnits: Number(units), takerPpm: parsePercent(taker, "a tier's taker fee"), makerPpm: parseMakerFee(maker) };
  });
}

export { parseMakerFee };
