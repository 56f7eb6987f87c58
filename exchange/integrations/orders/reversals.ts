/** OM18: finds the triggers that a batch would lose by reversing a position. It is pure. */

import type { Terms } from "./terms.ts";

type Listed = Pick<Terms, "market" | "subaccount" | "side" | "size" | "isReduceOnly" | "trigger">;

export const REVERSAL_ADVICE =
  "Reversing a position ends its reduce-only triggers, also the new ones. Nothing was sent. Send the trigger after the order has filled.";

/** For a reduce-only trigger, the lots of the batch's orders on its other side. It is 0 unless one of them can open a position. */
export function lotsAgainst({ market, subaccount, side, isReduceOnly, trigger }: Listed, batch: readonly Listed[]): number {
  if (trigger === undefined || !isReduceOnly) return 0;
  const others = batch.filter((each) => each.market === market && each.subaccount === subaccount && each.side !== side);
  if (others.every((each) => each.isReduceOnly)) return 0;
  return others.reduce((lots, each) => lots + (each.isReduceOnly && each.trigger !== undefined ? 0 : each.size), 0);
}

/** X70: whether the position that the trigger is for would only begin after the trigger has ended. */
export function isLostByReversal(
  terms: Listed,
  batch: readonly Listed[],
  positions: readonly Pick<Listed, "market" | "size">[] = [],
): boolean {
  const { size = 0 } = positions.find(({ market }) => market === terms.market) ?? {};
  const closedLots = terms.side === "buy" ? size : -size;
  return closedLots > 0 && lotsAgainst(terms, batch) > closedLots;
}
