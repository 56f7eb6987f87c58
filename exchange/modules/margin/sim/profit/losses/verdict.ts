/** X486: what a plan has broken, and which cases it has put to the test. */

import type { Terms } from "./venue.ts";

/** By kind of margin, what a search must have seen at least once. */
export const CASES = {
  portfolio: [
    "bankruptcy in perpetuals",
    "bankruptcy in two perpetuals",
    "bankruptcy beside a waiting feed",
    "bankruptcy with deleveraging",
    "bankruptcy in an isolated contract",
    "debt",
    "debt near the whole pool",
    "falling collateral and an empty pool",
    "seizure of collateral",
    "cash withdrawn",
    "cash withdrawn after a seizure",
  ],
  segregated: ["series through a large move", "series under a wrong surface", "settlement of series", "refusal of a second product"],
} as const satisfies Record<Terms["margin"], readonly string[]>;

export type Case = (typeof CASES)[Terms["margin"]][number];
export type Invariant = "deficit" | "pool" | "cash" | "fund" | "options" | "apart";

export interface Violation {
  readonly dollars: number;
  readonly text: string;
}

export class Verdict {
  readonly cases = new Set<Case>();
  /** The worst of each invariant. */
  readonly violations = new Map<Invariant, Violation>();

  violate(invariant: Invariant, dollars: number, text: string): void {
    if (dollars > (this.violations.get(invariant)?.dollars ?? -1)) this.violations.set(invariant, { dollars, text });
  }
}
