/** All strategies by which the simulator's traders game the markets. */

import { bookCannotBeContinued, quoteNumberIsShared, slotNamesAnother } from "./confusion.ts";
import { cancelIsDefeated, dustCrowdsAnAuction, dustFillsTheChain, dustUsesUpTrades } from "./crowding.ts";
import { bandHasNoAnchor, middleIsSteered, phantomOrder, referenceIsAbsurd, saleAtAnyPrice } from "./pricing.ts";
import type { Strategy } from "./strategy.ts";

export const STRATEGIES: readonly Strategy[] = [
  dustFillsTheChain,
  dustUsesUpTrades,
  phantomOrder,
  quoteNumberIsShared,
  cancelIsDefeated,
  bookCannotBeContinued,
  bandHasNoAnchor,
  slotNamesAnother,
  middleIsSteered,
  saleAtAnyPrice,
  dustCrowdsAnAuction,
  referenceIsAbsurd,
];
