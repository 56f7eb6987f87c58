/** What a node needs of one entry of the module list. The programs in scripts/ pass the list in; node/ imports no module. */

import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { KeeperKind } from "../history/keeper.ts";
import type { NodeModule } from "./interface.ts";

export interface NodeModuleEntry {
  readonly api: ModuleApi;
  readonly state: () => Promise<{ readonly state: ModuleState }>;
  /** As in its state. State sync needs it to check a snapshot's manifest before the state is loaded. */
  readonly isPrivileged?: boolean | undefined;
  /** For the operator's application: the absolute path from which a thread loads it again. */
  readonly file?: string;
  readonly node?: () => Promise<{ readonly node: NodeModule }>;
  /** HK1: the keeper that its node part opens. */
  readonly history?: () => Promise<{ readonly history: KeeperKind }>;
}

/** The list as `createLedger` takes it. */
export function loadStates(modules: readonly Pick<NodeModuleEntry, "state">[]): Promise<readonly ModuleState[]> {
  return Promise.all(modules.map(async (entry) => (await entry.state()).state));
}
