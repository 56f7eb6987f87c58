/** What the parts of a node may ask of the loader of modules (NM10). */

import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";

export type Named = readonly ({ readonly id: number } | { readonly name: string })[];

export interface InstalledVersion extends Pick<ModuleApi, "id" | "name" | "version"> {
  readonly declarationHash: string;
}

export interface ModuleLoader {
  /** The list as `createLedger` takes it. It grows, and keeps the order of the entries. */
  readonly states: readonly ModuleState[];
  /** Every version that this node can run, loaded or not. */
  readonly installed: () => readonly InstalledVersion[];
  /** Also true for a module that the node lacks, since UP7 deals with that. */
  hasLoaded(modules: Named): boolean;
  /** Loads all versions of each. Throws CommandFailure "environment". */
  readonly load: (modules: Named) => Promise<void>;
  /** Loads only their declarations, which suffice to read a plan or a manifest. Undefined if there is nothing to wait for. */
  readonly declareDue: (modules: Named) => Promise<void> | undefined;
}

export type ModuleCatalog = Pick<ModuleLoader, "installed" | "declareDue">;
