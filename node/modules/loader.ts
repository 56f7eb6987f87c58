/** NM10 Imports a module only when the chain names it. The ledger's list has the declarations that are imported so far, and the loader
 *  adds the others, and the handlers, to that same list. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { assert } from "../../types/assert.ts";
import { declaredVersionsOf, type ModuleApi } from "../../types/modules/declaration.ts";
import { isDeferred, type ListedEntry, loadEntries, type NodeModuleEntry } from "./entry.ts";
import type { InstalledVersion, ModuleLoader, Named } from "./loader_interface.ts";

export interface LoaderOptions {
  /** Gets the entries of one module that were deferred. The module counts as loaded when this has resolved. */
  readonly onLoaded?: ((entries: readonly NodeModuleEntry[]) => Promise<void>) | undefined;
  readonly readRelease?: () => unknown;
}

interface Slot {
  readonly entry: ListedEntry;
  state: ModuleState | undefined;
}

/** Resolves when the modules with a legacy placement are loaded, except for deferred ones. */
export async function createModuleLoader(entries: readonly ListedEntry[], options: LoaderOptions = {}): Promise<ModuleLoader> {
  const { onLoaded, readRelease = readOwnRelease } = options;
  const release = readRelease();
  const slots = entries.map((entry): Slot => {
    const api = isDeferred(entry) ? entry.placed : entry.api;
    return { entry, state: api && stateOf({ ...entry, api }) };
  });
  const states = slots.flatMap(({ state }) => state ?? []);
  const slotsOf = (id: number) => slots.filter(({ entry }) => entry.api.id === id);
  const loaded = new Set<number>();
  let installed: readonly InstalledVersion[] | undefined;
  const namedIn = (modules: Named) =>
    entries.flatMap(({ api }) => (modules.some((each) => ("id" in each ? each.id === api.id : each.name === api.name)) ? [api] : []));

  async function declare(id: number): Promise<void> {
    const declared = await Promise.all(slotsOf(id).map(async (slot) => ({ slot, entries: await loadEntries([slot.entry]) })));
    for (const { slot, entries: own } of declared) slot.state ??= own.map(stateOf)[0];
    states.splice(0, states.length, ...slots.flatMap(({ state }) => state ?? []));
  }

  async function fill(id: number): Promise<void> {
    await declare(id);
    const imported = await Promise.all(slotsOf(id).map(async (slot) => ({ slot, state: (await slot.entry.state()).state })));
    for (const { slot, state } of imported) {
      assert((state.isPrivileged === true) === slot.state?.isPrivileged, `the entry of ${state.api.name} says whether it is privileged`);
      Object.assign(slot.state, state);
    }
    const listed = slotsOf(id).map(({ entry }) => entry);
    if (listed.some(isDeferred)) await onLoaded?.(await loadEntries(listed));
    loaded.add(id);
  }

  const declareOnce = once(declare, () => readRelease() === release);
  const fillOnce = once(fill, () => readRelease() === release);
  const load = async (modules: Named): Promise<void> => void (await Promise.all(namedIn(modules).map(fillOnce)));
  await load(entries.flatMap((entry) => (isDeferred(entry) || entry.api.legacy === undefined ? [] : [entry.api])));
  return {
    states,
    installed: () => (installed ??= entries.flatMap(versionsOf)),
    hasLoaded: (modules) => namedIn(modules).every(({ id }) => loaded.has(id)),
    load,
    declareDue(modules) {
      const due = namedIn(modules).filter(({ id }) => slotsOf(id).some(({ state }) => state === undefined));
      return due.length === 0 ? undefined : Promise.all(due.map(declareOnce)).then(() => undefined);
    },
  };
}

const stateOf = ({ api, isPrivileged }: Pick<NodeModuleEntry, "api" | "isPrivileged">): ModuleState => ({
  api,
  isPrivileged: isPrivileged === true,
});

/** Runs an import once for each module, and explains its failure. */
function once(run: (id: number) => Promise<void>, isSameRelease: () => boolean): (module: Pick<ModuleApi, "id" | "name">) => Promise<void> {
  const begun = new Map<number, Promise<void>>();
  async function begin(id: number, name: string): Promise<void> {
    try {
      // The handlers of another release could compute other roots in this kernel.
      if (!isSameRelease()) throw new Error("another release was installed while this node ran");
      await run(id);
    } catch (cause) {
      const advice = "repair the installation if need be, and start the node again; its data stays valid";
      throw new CommandFailure("environment", `the module ${name} cannot be loaded: ${messageOf(cause)}; ${advice}`, { cause });
    }
  }
  return ({ id, name }) => {
    const done = begun.get(id) ?? begin(id, name);
    begun.set(id, done);
    return done;
  };
}

export const installedVersionOf = (api: ModuleApi): InstalledVersion => ({
  id: api.id,
  name: api.name,
  version: api.version,
  declarationHash: declarationHashOf(api),
});

function versionsOf(entry: ListedEntry): readonly InstalledVersion[] {
  if (!isDeferred(entry)) return declaredVersionsOf(entry.api).map(installedVersionOf);
  const { id, name, hashes } = entry.api;
  return Object.entries(hashes).map(([version, declarationHash]) => ({ id, name, version: Number(version), declarationHash }));
}

const readOwnRelease = (): unknown => JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")).version;
