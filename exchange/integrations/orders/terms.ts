/** The terms of an order as the order layer stores them. Prices are in ticks and sizes in lots. */

import type { Placed } from "../../modules/margin/client/order_terms.ts";

export { isWaitingTrigger, type Terms } from "../../modules/margin/client/order_terms.ts";
export { cancelOperationOf, type Operations, sealingOf } from "../../modules/margin/client/planner.ts";

/** One version of an order on the chain. */
export interface Placement extends Placed {
  /** OM11: a persistent trigger has this in place of `firedId`, since it stays a trigger. */
  readonly hasFired?: true;
  /** OM12: of an amended exit, what its sibling had filled by then. The new size allows for those lots already. */
  readonly siblingLots?: number;
}

/** Which of the later rules a chain has. */
export interface Rules {
  /** What a fired trigger does not fill can rest. */
  readonly restingTriggers: boolean;
  /** A subaccount's orders can be set to end at a time. */
  readonly timer: boolean;
  /** An order can be made smaller without losing its place in the queue. */
  readonly shrinking: boolean;
  /** The version of margin, which decides the options of a trigger. Every chain accepts that of version 1, the default. */
  readonly marginVersion?: number | undefined;
}
