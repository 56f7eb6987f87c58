/** NM10 Keeps a ledger from running ahead of the imports of its modules. */

import type { Ledger } from "../../ledger/ledger.ts";
import { modulesOfManifest } from "../../ledger/snapshot.ts";
import { assert } from "../../types/assert.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { ModuleLoader } from "../modules/loader_interface.ts";

export interface ModuleGate {
  /** Loads the modules of a snapshot's manifest, or without one those of the pending plan. Undefined if they are loaded already. */
  readonly loadDue: (manifest?: Uint8Array) => Promise<void> | undefined;
  /** From now on, the modules of a plan load as soon as a block has accepted it. `onFailure` must stop the node. */
  follow(listener: { readonly onLoaded: () => void; readonly onFailure: (error: Error) => void }): void;
}

export const OPEN_GATE: ModuleGate = { loadDue: () => undefined, follow: () => undefined };

/** The returned ledger tells the replica to wait, as for a proof, while the pending plan names a module that is not loaded. */
export function gateLedger(ledger: Ledger, loader: ModuleLoader): { readonly gated: Ledger; readonly gate: ModuleGate } {
  const planned = () => ledger.modules.upgrades.pending?.modules ?? [];
  let isReady = loader.hasLoaded(planned());
  let listener: Parameters<ModuleGate["follow"]>[0] | undefined;

  async function loadPlanned(): Promise<void> {
    await loader.load(planned());
    isReady = loader.hasLoaded(planned());
  }

  function notePlan(): void {
    isReady = loader.hasLoaded(planned());
    if (!isReady && listener !== undefined) void loadPlanned().then(listener.onLoaded, listener.onFailure);
  }

  const ask = ledger.query as (name: string, ...given: unknown[]) => unknown;
  /** The ledger misses every module whose declaration is still being imported. */
  function askWhileLoading(name: string, given: readonly unknown[]): unknown {
    if (name !== "missingModules") return name === "isAwaitingProofs" || ask(name, ...given);
    const missing = ledger.query("missingModules");
    const isInstalled = ({ declaration }: PlannedModule): boolean =>
      loader.installed().some((each) => each.declarationHash === declaration);
    return missing?.modules.every(isInstalled) === true ? undefined : missing;
  }

  const guarded: Pick<Ledger, "execute" | "restore" | "query"> = {
    query: ((name: string, ...given: unknown[]) => (isReady ? ask(name, ...given) : askWhileLoading(name, given))) as Ledger["query"],
    execute(block) {
      // Inside the ledger, a module without handlers would only get its plan dropped, and this node alone would have another root.
      assert(isReady, "NM10: no block runs before the modules of the pending plan are loaded");
      const result = ledger.execute(block);
      notePlan();
      return result;
    },
    restore(snapshot) {
      assert(loader.hasLoaded(modulesOfManifest(snapshot.manifest)), "NM10: the modules of a snapshot are loaded before it");
      const isRestored = ledger.restore(snapshot);
      notePlan();
      return isRestored;
    },
  };
  const gate: ModuleGate = {
    loadDue: (manifest) => (manifest !== undefined ? loader.load(modulesOfManifest(manifest)) : isReady ? undefined : loadPlanned()),
    follow(given) {
      listener = given;
      notePlan();
    },
  };
  return { gated: Object.assign(Object.create(ledger) as Ledger, guarded), gate };
}
