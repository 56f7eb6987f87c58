/** The venue's changes to the fee tiers, which lower the fees of accounts with a high volume (X239). */

import { areTierFieldsValid, FEE_TIERS_MAX, parseTiers, type TierFields, tierFieldsOf, tierOf } from "../wire/fee_tiers.ts";
import type { Outcome } from "./context.ts";
import type { Store } from "./store.ts";

/** Adds a tier, or replaces the one with its volume. */
export function setFeeTier({ context, sideTables }: Store, tier: TierFields): Outcome {
  if (!context.changes.derivativeFeeTiers) return "revisionTooLow";
  if (!areTierFieldsValid(tier)) return "badTerms";
  const others = sideTables.feeTiers().filter(({ fromUnits }) => fromUnits !== tier.fromUnits);
  if (others.length >= FEE_TIERS_MAX) return "noRoom";
  sideTables.putFeeTier(tierOf(tier));
  context.emit.feeTierSet(tier);
  return "ok";
}

export function removeFeeTier({ context, sideTables }: Store, fromUnits: number): Outcome {
  if (!sideTables.feeTiers().some((tier) => tier.fromUnits === fromUnits)) return "badTerms";
  sideTables.deleteFeeTier(fromUnits);
  context.emit.feeTierRemoved({ fromUnits });
  return "ok";
}

/** Sets the tiers of the plan's parameters. Throws, which drops the plan, if one is refused. */
export function setListedTiers(store: Store): void {
  for (const tier of parseTiers(store.context.parameters.contracts)) {
    const outcome = setFeeTier(store, tierFieldsOf(tier));
    if (outcome === "revisionTooLow") throw new Error("margin: fee tiers need revision 1");
    if (outcome !== "ok") throw new Error(`margin cannot set the fee tier from ${tier.fromUnits} units (${outcome})`);
  }
}
