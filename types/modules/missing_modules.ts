/** UP7: a node cannot go on because it lacks a version of a module. */

import type { PlannedModule } from "./upgrade_plan.ts";

export interface MissingModules {
  /** The first height that the node cannot execute. */
  readonly height: number;
  readonly modules: readonly PlannedModule[];
  /** For the operator: what is missing, and what to do. */
  readonly message: string;
}

/** Thrown for a genesis, a snapshot or a block that needs such a module, before the state has changed. */
export class MissingModulesError extends Error {
  override readonly name = "MissingModulesError";

  constructor({ message }: MissingModules) {
    super(message);
  }
}
