/** The fee account (X330) and the spot fees (X332) as the venue has last set them. Until then, those of the parameters hold. */

import { idText } from "../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { FeeLevel, MarketParameters } from "../../../../types/markets/parameters.ts";
import { FEE_TIER, FEE_TIERS_KEY, MARKETS_META, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

export function presentParametersOf(state: MarketsState): MarketParameters {
  const { parameters, subaccounts, feeSubaccount } = state;
  const feeLevels = storedTiersOf(state);
  if (feeLevels === undefined && feeSubaccount === state.venueSubaccount) return parameters;
  const venue = idText<AccountId>(subaccounts.table.words(feeSubaccount), recordOffset(feeSubaccount) + SUBACCOUNT.owner);
  return { ...parameters, venue, feeLevels: feeLevels ?? parameters.feeLevels };
}

/** Undefined if the venue has never set any. */
export function storedTiersOf({ meta, holdings: { records } }: MarketsState): readonly FeeLevel[] | undefined {
  const length = meta.get(MARKETS_META.feeTiers);
  if (length === 0) return undefined;
  return Array.from({ length }, (_, index) => {
    const slot = records.find(Uint32Array.of(FEE_TIERS_KEY, index));
    return {
      fromUnits: records.getInteger(slot, FEE_TIER.fromUnits),
      takerPpm: records.get(slot, FEE_TIER.takerPpm),
      makerPpm: records.get(slot, FEE_TIER.makerPpm) | 0,
    };
  });
}

export function storeTiers({ meta, holdings: { records } }: MarketsState, tiers: readonly FeeLevel[]): void {
  meta.set(MARKETS_META.feeTiers, tiers.length);
  for (const [index, { fromUnits, takerPpm, makerPpm }] of tiers.entries()) {
    const key = Uint32Array.of(FEE_TIERS_KEY, index);
    const slot = records.find(key) || records.add(key);
    records.setInteger(slot, FEE_TIER.fromUnits, fromUnits);
    records.set(slot, FEE_TIER.takerPpm, takerPpm);
    records.set(slot, FEE_TIER.makerPpm, makerPpm >>> 0);
  }
}
