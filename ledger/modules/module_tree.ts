/** The part of the state that upgrade plans create (MK15): the upgrade record, and the settings, event history and tables of each module.
 *  It holds data only. `ModuleRuntime` runs the handlers on it. */

import { sha256 } from "../../crypto/hashes.ts";
import { isFastFinality } from "../../crypto/planned_finality.ts";
import { revisionOfEntry } from "../../crypto/planned_revision.ts";
import { bytesEqual, concatBytes } from "../../types/bytes.ts";
import { Height } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { isSameTable } from "../../types/modules/replacement.ts";
import { type Changes, changesOf, isRevised } from "../../types/revisions.ts";
import { Archive, type ArchiveOptions } from "../tables/archive.ts";
import { HistoryList } from "../tables/merkle_list.ts";
import type { ListedTable } from "../tables/table_listing.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";
import { NO_REVISION, type RevisionStep } from "../upgrades/revision_step.ts";
import { NO_UPGRADES, type UpgradeRecord, upgradeRecordCodec } from "../upgrades/upgrade_record.ts";
import { EntryStore, type EntryStoreOptions } from "./entry_store.ts";
import { type ModuleSettings, modulesTreeOf, type SparseTree, settingsLeafOf } from "./module_root.ts";

export interface StoredModule extends ModuleSettings {
  readonly api: ModuleApi;
  readonly settingsLeaf: Uint8Array;
  readonly events: HistoryList;
  /** In the order of declaration. */
  readonly stores: readonly EntryStore[];
  /** MK24: of a privileged module. */
  readonly archive: Archive | undefined;
}

export interface TreeOptions extends EntryStoreOptions, ArchiveOptions {
  readonly hasArchive: (api: ModuleApi) => boolean;
}

export class ModuleTree implements Undoable {
  #modules: readonly StoredModule[] = [];
  #step = NO_REVISION;
  readonly #options: TreeOptions;
  readonly #undo: UndoLog;
  #record: UpgradeRecord | undefined;
  #recordHash: Uint8Array | undefined;
  /** The last tree, with all that it was made from. Most blocks change no module, and freezing a state asks for the tree again. */
  #hashed: { readonly leaves: Uint8Array; readonly tree: SparseTree } | undefined;
  /** The records that open undo scopes may bring back, oldest first. */
  readonly #earlier: (UpgradeRecord | undefined)[] = [];

  constructor(options: TreeOptions) {
    this.#options = options;
    this.#undo = options.undo;
  }

  /** Ascending by id. */
  get modules(): readonly StoredModule[] {
    return this.#modules;
  }

  set modules(modules: readonly StoredModule[]) {
    this.#modules = modules;
    this.takeRevisionOf(modules);
  }

  /** RV1: that of `modules`, and while a plan's modules start, already that of the plan. */
  get step(): RevisionStep {
    return this.#step;
  }

  /** The named changes that the chain's revision has (RV2). */
  get changes(): Changes {
    return changesOf(this.#step.revision);
  }

  /** RV2: for modules that are about to replace the present ones. It lasts until `modules` is set. */
  takeRevisionOf(modules: readonly ModuleSettings[]): void {
    const steps = modules.map(({ planned, fromHeight }) => ({ revision: revisionOfEntry(planned), fromHeight }));
    this.#step = steps.find(({ revision }) => isRevised(revision)) ?? NO_REVISION;
  }

  /** Undefined until the first plan (MK3). */
  get record(): UpgradeRecord | undefined {
    return this.#record;
  }

  setRecord(record: UpgradeRecord): void {
    if (!this.#undo.isOpen) this.#earlier.length = 0;
    else this.#undo.saveAction(this, 0, this.#earlier.push(this.#record) - 1);
    this.#record = record;
    this.#recordHash = undefined;
  }

  undo(_: number, index: number): void {
    this.#record = this.#earlier[index];
    this.#earlier.length = index;
    this.#recordHash = undefined;
  }

  /** In the order of snapshots. */
  get tables(): readonly ListedTable[] {
    return this.modules.flatMap(tablesOf);
  }

  /** FF15: undefined while fast finality is off. */
  get fastFromHeight(): Height | undefined {
    const stored = this.modules.find(({ planned }) => isFastFinality(planned));
    return stored && Height.of(stored.fromHeight);
  }

  moduleOf(id: number): StoredModule | undefined {
    return this.modules.find(({ api }) => api.id === id);
  }

  /** A version of a module that is not in the tree yet. It takes over the event history and the unchanged tables of the active one (UP6). */
  create(api: ModuleApi, settings: ModuleSettings): StoredModule {
    const previous = this.moduleOf(api.id);
    const stores = Object.values(api.tables).map(
      (table) => previous?.stores.find((store) => isSameTable(store.api, table)) ?? new EntryStore(table, this.#options),
    );
    const events = previous?.events ?? new HistoryList(0, this.#options.hashPair);
    const archive = this.#options.hasArchive(api) ? (previous?.archive ?? new Archive(this.#options)) : undefined;
    const { planned, fromHeight } = settings;
    return { api, planned, fromHeight, settingsLeaf: settingsLeafOf(settings), events, stores, archive };
  }

  /** UP8: keeps modules and tables for a chain that counts its heights from 0. */
  inherit(): void {
    if (this.#record === undefined) return;
    this.setRecord(NO_UPGRADES);
    this.modules = this.modules.map(({ api, planned }) => ({
      ...this.create(api, { planned, fromHeight: 0 }),
      events: new HistoryList(0, this.#options.hashPair),
    }));
  }

  /** Hashes what changed. Undefined until the first plan. */
  hash(): SparseTree | undefined {
    if (this.#record === undefined) return undefined;
    this.#recordHash ??= sha256(upgradeRecordCodec.encode(this.#record));
    const modules = this.modules.map((module) => ({ id: module.api.id, roots: rootsOf(module) }));
    const leaves = concatBytes([this.#recordHash, ...modules.flatMap(({ id, roots }) => [Uint8Array.of(id, roots.length), ...roots])]);
    if (this.#hashed === undefined || !bytesEqual(this.#hashed.leaves, leaves))
      this.#hashed = { leaves, tree: modulesTreeOf(this.#recordHash, modules, this.#options.hashPair) };
    return this.#hashed.tree;
  }
}

/** The leaves of a module that are not zero. */
export function rootsOf(module: StoredModule): readonly Uint8Array[] {
  return [module.settingsLeaf, module.events.root(), ...tablesOf(module).map((table) => table.root())];
}

export function tablesOf({ stores, archive }: StoredModule): readonly ListedTable[] {
  return [...stores.map(({ table }) => table), ...(archive === undefined ? [] : [archive])];
}
