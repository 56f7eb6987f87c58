/** X239: the fee tiers, which stand in the table `listings` behind the contracts. */

import type { ValuesOf } from "../../../ledger/modules/interface.ts";
import type { FeeLevel } from "../../../types/markets/markets.ts";
import type { margin } from "../api.ts";
import { FEE_TIERS, FEE_TIERS_MAX, isTierValid, parseTiers, tierSettingOf } from "../wire/fee_tiers.ts";
import type { MarginContext, Outcome } from "./context.ts";

type Terms = Omit<ValuesOf<typeof margin.operations.setTerms>, "market">;

const NO_CONTRACT = { feed: 0, asset: 0, lot: 0, sizeDecimals: 0, tick: 0, tickValue: 0, fund: 0 } as const;

/** By ascending volume. */
export function feeTiersOf({ tables }: MarginContext): readonly FeeLevel[] {
  const tiers: FeeLevel[] = [];
  for (;;) {
    const row = tables.listings.get({ market: FEE_TIERS + tiers.length });
    if (row === undefined) return tiers;
    tiers.push(tierOf(row));
  }
}

/** Whether `setTerms` with this market number means a tier. */
export const namesFeeTier = ({ changes }: MarginContext, market: number): boolean => market === FEE_TIERS && changes.derivativeFeeTiers;

export function setFeeTier(context: MarginContext, terms: Terms): Outcome {
  const tier = tierOf(terms);
  const isRemoval = terms.initialPpm === 1;
  if (terms.initialPpm > 1 || (terms.makerPpm > 0 && terms.rebatePpm > 0) || !isTierValid(tier)) return "badTerms";
  const before = feeTiersOf(context);
  const others = before.filter(({ fromUnits }) => fromUnits !== tier.fromUnits);
  if (isRemoval && others.length === before.length) return "badTerms";
  const after = isRemoval ? others : [...others, tier].sort((left, right) => left.fromUnits - right.fromUnits);
  if (after.length > FEE_TIERS_MAX) return "noRoom";
  const { listings } = context.tables;
  for (const [index, each] of after.entries()) listings.put({ market: FEE_TIERS + index }, { ...NO_CONTRACT, ...tierSettingOf(each) });
  if (isRemoval) listings.delete({ market: FEE_TIERS + after.length });
  return "ok";
}

/** Sets the tiers of the plan's parameters. Throws, which drops the plan, if one is refused. */
export function setListedTiers(context: MarginContext): void {
  for (const tier of parseTiers(context.parameters.contracts)) {
    if (!context.changes.derivativeFeeTiers) throw new Error("margin: fee tiers need revision 1");
    const outcome = setFeeTier(context, tierSettingOf(tier));
    if (outcome !== "ok") throw new Error(`margin cannot set the fee tier from ${tier.fromUnits} units (${outcome})`);
  }
}

const tierOf = ({ capUnits, takerPpm, makerPpm, rebatePpm }: Terms): FeeLevel => ({
  fromUnits: capUnits,
  takerPpm,
  makerPpm: makerPpm - rebatePpm,
});
