/** A kind of fault on real processes. Each has a file here and a line in `all.ts`. A scenario with any other kind is refused. */

import type { FaultAction, FaultType } from "../../../simulator/scenario/manifest.ts";
import type { LiveCommand } from "../../control/commands.ts";

export interface FaultKind<Action extends FaultAction = FaultAction> {
  /** Set if the fault stops the validator's process, so that no other fault can act on it meanwhile. */
  readonly takesProcess?: true;
  /** The default duration of the fault. Without it, the fault lasts until the heal. */
  readonly lastsMs?: number;
  /** The commands that inject the fault. */
  plan(action: Action, fault: FaultContext): FaultActs;
}

export type ActionOf<Type extends FaultType> = Extract<FaultAction, { readonly type: Type }>;

export interface FaultActs {
  /** Commands that run in order. Empty if the fault is active from the start. */
  readonly begin: readonly LiveCommand[];
  readonly end: readonly LiveCommand[];
}

export interface FaultContext {
  /** A name that is unique in the scenario. */
  readonly slot: string;
  /** A description of the fault. */
  readonly label: string;
}
