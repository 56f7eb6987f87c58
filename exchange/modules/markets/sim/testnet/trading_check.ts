/** VD7 Money is also conserved where nobody can trade, so a run must show that its markets worked. */

import { type Check, checkOf } from "../../../../../chaos/verdict/verdict.ts";
import type { MarketSettings } from "./options.ts";
import type { MarketsSummary } from "./tally.ts";

/** A slow machine may need this long for the first fill. */
const FIRST_FILL_MS = 30_000;

/** Empty if nothing is amiss. */
export function checkTrading(
  { makers, takers, auctionMs = 0, hasPlantedBug }: MarketSettings,
  { fills, halted }: Pick<MarketsSummary, "fills" | "halted">,
  tradedMs: number,
): readonly Check[] {
  if (hasPlantedBug === true) return [];
  const subject = { name: "markets.trading", count: fills, unit: "fills", isRequired: true };
  if (halted > 0) return [checkOf({ ...subject, violation: { kind: "liveness", detail: `${halted} of the markets halted` } })];
  return fills === 0 && makers > 0 && takers > 0 && tradedMs >= FIRST_FILL_MS + auctionMs ? [checkOf(subject)] : [];
}
