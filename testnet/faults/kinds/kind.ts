/** What a row of `../table.ts` consists of. */

import type { Unsupported } from "../../../chaos/faults/define.ts";
import type { FaultAction, FaultName, ReadFault } from "../../../chaos/faults/index.ts";
import type { EffectCount } from "../../../chaos/verdict/effects.ts";
import type { LiveCommand } from "../../control/commands.ts";
import type { KernelCommand } from "../../kernel/hosts.ts";

/** How real processes suffer the faults of these names. */
export interface FaultKind<Name extends FaultName> {
  /** On a running testnet. Throws CommandFailure "usage". */
  readonly live: LiveCommandOf<Name> | Unsupported;
  /** In a scenario. */
  readonly plan: FaultPlan<Name> | Unsupported;
  /** In a scenario under `--kernel`. Default: `plan`. */
  readonly kernel?: FaultPlan<Name> | Unsupported;
}

/** `label` is the fault as it is typed, and `validators` their number. */
export type LiveCommandOf<Name extends FaultName> = (
  fault: ReadFault<Name>,
  context: { readonly label: string; readonly validators: number },
) => LiveCommand;

export type FaultPlan<Name extends FaultName> = (action: FaultAction<Name>, fault: FaultContext) => FaultActs;

/** Calls a function of a user's own fault. */
export interface CustomCommand {
  readonly type: "custom";
  readonly edge: "begin" | "end";
  readonly name: string;
  /** Differs for each repeat. */
  readonly slot: string;
}

export type PlannedCommand = LiveCommand | KernelCommand | CustomCommand;

export interface FaultActs {
  /** Commands that run in order. Empty if the fault is active from the start. */
  readonly begin: readonly PlannedCommand[];
  readonly end: readonly PlannedCommand[];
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
  /** What a user's own fault has counted. */
  readonly counted: number;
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
