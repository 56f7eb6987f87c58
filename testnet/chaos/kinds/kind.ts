/** A kind of fault on real processes. Each has a file here and a line in `all.ts`; faults of a scenario without one are refused. */

import type { FaultAction, FaultType, Trigger } from "../../../simulator/scenario/manifest.ts";
import type { LiveCommand } from "../../control/commands.ts";

export interface FaultKind<Action extends FaultAction = FaultAction> {
  /** The validator's process does not run meanwhile, so nothing else can happen to it. Left out: it does. */
  readonly takesProcess?: true;
  /** How long the fault lasts where the scenario does not say. Left out: until the heal. */
  readonly lastsMs?: number;
  /** What brings it about, or why that cannot be. */
  plan(action: Action, fault: FaultContext): FaultActs | string;
}

export type ActionOf<Type extends FaultType> = Extract<FaultAction, { readonly type: Type }>;

export interface FaultActs {
  /** One after the other. Empty: it is in force from the start. */
  readonly begin: readonly LiveCommand[];
  readonly end: readonly LiveCommand[];
}

export interface FaultContext {
  /** Nothing else in the scenario has this name. */
  readonly slot: string;
  /** The fault in words. */
  readonly label: string;
  readonly when: Trigger;
}
