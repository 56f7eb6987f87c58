/** NM10 Imports the state of a module only when the chain names it. The ledger's list has a declaration for every module from the start,
 *  and the loader adds the handlers to that entry. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { assert } from "../../types/assert.ts";
import type { NodeModuleEntry } from "./entry.ts";

type Named = readonly { readonly id: number }[];

export interface ModuleLoader {
  /** The list as `createLedger` takes it. */
  readonly states: readonly ModuleState[];
  /** Also true for a module that the node lacks, since UP7 deals with that. */
  hasLoaded(modules: Named): boolean;
  /** Loads all versions of each. Throws CommandFailure "environment". */
  readonly load: (modules: Named) => Promise<void>;
}

/** Resolves when the modules with a legacy placement are loaded, which every ledger consults. */
export async function createModuleLoader(entries: readonly NodeModuleEntry[], readRelease = readOwnRelease): Promise<ModuleLoader> {
  const release = readRelease();
  const slots = entries.map((entry) => ({
    entry,
    state: { api: entry.api, isPrivileged: entry.isPrivileged === true },
    loading: undefined as Promise<void> | undefined,
    isLoaded: false,
  }));
  const slotsOf = (modules: Named) => slots.filter(({ entry }) => modules.some(({ id }) => id === entry.api.id));

  async function fill(slot: (typeof slots)[number]): Promise<void> {
    const { name } = slot.entry.api;
    const loaded = await importState(slot.entry).catch((cause: unknown) => {
      const advice = "repair the installation if need be, and start the node again; its data stays valid";
      throw new CommandFailure("environment", `the module ${name} cannot be loaded: ${messageOf(cause)}; ${advice}`, { cause });
    });
    assert((loaded.isPrivileged === true) === slot.state.isPrivileged, `the entry of ${name} says whether it is privileged`);
    Object.assign(slot.state, loaded);
    slot.isLoaded = true;
  }

  async function importState(entry: NodeModuleEntry): Promise<ModuleState> {
    // The handlers of another release could compute other roots in this kernel.
    if (readRelease() !== release) throw new Error("another release was installed while this node ran");
    return (await entry.state()).state;
  }

  async function load(modules: Named): Promise<void> {
    await Promise.all(
      slotsOf(modules).map((slot) => {
        slot.loading ??= fill(slot);
        return slot.loading;
      }),
    );
  }

  await load(entries.flatMap(({ api }) => (api.legacy === undefined ? [] : [api])));
  return { states: slots.map(({ state }) => state), hasLoaded: (modules) => slotsOf(modules).every(({ isLoaded }) => isLoaded), load };
}

const readOwnRelease = (): unknown => JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")).version;
