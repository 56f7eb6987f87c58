/** A kind of fault on real processes. Each has a file here and a line in `all.ts`. A scenario with any other kind is refused. */

import type { FaultAction, FaultType } from "../../../chaos/scenario/manifest.ts";
import type { EffectCount } from "../../../chaos/verdict/effects.ts";
import type { LiveCommand } from "../../control/commands.ts";
import type { KernelCommand } from "../../kernel/hosts.ts";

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
  readonly begin: readonly (LiveCommand | KernelCommand)[];
  readonly end: readonly (LiveCommand | KernelCommand)[];
  /** CF1: counts the fault's effects at the end of the run, if it began. The reason is shown only for a count of 0. */
  readonly count: (evidence: Evidence) => Omit<EffectCount, "unit"> | Promise<Omit<EffectCount, "unit">>;
  /** Replaces the simulator's unit. */
  readonly unit?: string;
}

/** What a run has seen of one fault. */
export interface Evidence {
  /** The effects that the validators have counted for its commands of type `fault`. */
  readonly inValidators: number;
  /** 1 if its process gave no response while it lasted. */
  readonly outages: number;
  /** Its commands that changed or removed the journal of a store. */
  readonly storeChanges: number;
  /** The connections that the relay has broken or frozen under this label. */
  readonly connections: (label: string) => Promise<number>;
  /** KN8: what the kernel has done for the commands with this slot. */
  readonly inKernel: (slot: string) => number;
}

export interface FaultContext {
  /** A name that is unique in the scenario. */
  readonly slot: string;
  /** A description of the fault. */
  readonly label: string;
}
