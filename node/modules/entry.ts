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
  readonly file?: string | undefined;
  readonly node?: () => Promise<{ readonly node: NodeModule }>;
  /** HK1: the keeper that its node part opens. */
  readonly history?: () => Promise<{ readonly history: KeeperKind }>;
}

/** What names a declaration without importing it. */
export interface ModuleHead extends Pick<ModuleApi, "id" | "name" | "version"> {
  readonly needs: readonly (ModuleHead | ModuleApi)[];
  /** The hash of the declaration of each version that the entry runs. */
  readonly hashes: Readonly<Record<number, string>>;
}

/** NM2: an entry of which nothing is imported until a chain or a user names the module. */
export type Deferred<Entry extends NodeModuleEntry = NodeModuleEntry> = Omit<Entry, "api"> & {
  readonly api: ModuleHead;
  readonly declaration: () => Promise<ModuleApi>;
  /** The declaration itself, if it has a legacy placement. Gas and result codes depend on that on every chain (GW1). */
  readonly placed?: ModuleApi;
  /** What a node serves in place of the node part until then. */
  readonly standIn?: () => Promise<NodeModule>;
};

export type ListedEntry<Entry extends NodeModuleEntry = NodeModuleEntry> = Entry | Deferred<Entry>;

export const isDeferred = <Entry extends NodeModuleEntry>(entry: ListedEntry<Entry>): entry is Deferred<Entry> => "declaration" in entry;

export function withDeclaration<Entry extends NodeModuleEntry>(entry: Deferred<Entry>, api: ModuleApi): Entry {
  const { declaration: _declaration, placed: _placed, standIn: _standIn, ...parts } = entry;
  return { ...parts, api } as unknown as Entry;
}

/** The entries with their declarations. */
export function loadEntries<Entry extends NodeModuleEntry>(entries: readonly ListedEntry<Entry>[]): Promise<readonly Entry[]> {
  return Promise.all(entries.map(async (entry) => (isDeferred(entry) ? withDeclaration(entry, await entry.declaration()) : entry)));
}

/** The list as `createLedger` takes it. */
export function loadStates(modules: readonly Pick<NodeModuleEntry, "state">[]): Promise<readonly ModuleState[]> {
  return Promise.all(modules.map(async (entry) => (await entry.state()).state));
}
