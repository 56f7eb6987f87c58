/** The active faults of a live testnet, as they are sent to each validator: link faults, and faults inside one validator's process. */

import type { FaultAction, FaultNameIn, LiveFaultName } from "../../chaos/faults/index.ts";
import type { ByzantineRole } from "../../chaos/scenario/manifest.ts";
import type { ActiveFault, LinkFault } from "./port.ts";

export type RoleFault = { readonly type: "byzantine" } & ByzantineRole;

/** The faults that a validator injects into its own process. */
export type InsideFaultName = FaultNameIn<"disk" | "clock"> & LiveFaultName;

export type InsideFault = RoleFault | FaultAction<InsideFaultName>;

export interface FaultInForce {
  /** Identifies the fault and seeds its random decisions. */
  readonly id: number;
  readonly action: LinkFault | InsideFault;
  /** That of the command which began it. */
  readonly slot?: string;
}

/** A validator's subscription to the active faults. */
export interface FaultFeed {
  /** Calls `onFaults` at once, and whenever something changes. */
  follow(onFaults: (faults: readonly FaultInForce[]) => void): void;
}

export interface CountingFeed extends FaultFeed {
  /** CF1: counts so many more effects of the fault with this id, or one. */
  countEffect(id: number, more?: number): void;
}

export const isInside = (action: LinkFault | InsideFault): action is InsideFault => "validator" in action;

export const ofLinks = (faults: readonly FaultInForce[]): readonly ActiveFault[] =>
  faults.flatMap(({ id, action }) => (isInside(action) ? [] : [{ id, action }]));
