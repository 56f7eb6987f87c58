/** MK16: what manifest version 4 says about the module tree. */

import { sha256 } from "../../crypto/hashes.ts";
import { hashFromBytes, hashToBytes, ssz } from "../../types/codec.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { MODULE_ID_MAX, TABLES_MAX } from "../../types/modules/limits.ts";
import { MissingModulesError } from "../../types/modules/missing_modules.ts";
import { tableLayoutOf } from "../../types/modules/table_layout.ts";
import { KERNEL_ID, plannedModuleFields } from "../../types/modules/upgrade_plan.ts";
import type { HashPair } from "../proofs/state_root.ts";
import { HistoryList } from "../tables/merkle_list.ts";
import { HISTORY_DEPTH, TREE_DEPTH_MAX } from "../tables/pair_hasher.ts";
import { PAGE_DEPTH } from "../tables/record_table.ts";
import { isListing, listingFields, listTable, rootOfListing, type TableListing } from "../tables/table_listing.ts";
import { findKnown, missingModulesOf } from "../upgrades/known_modules.ts";
import { type UpgradeRecord, upgradeRecordCodec } from "../upgrades/upgrade_record.ts";
import { type ModuleSettings, modulesTreeOf, type SparseTree, settingsLeafOf } from "./module_root.ts";
import { type ModuleTree, tablesOf } from "./module_tree.ts";

interface ModuleListing extends ModuleSettings {
  /** The entries of the event history, and its right edge. */
  readonly eventCount: number;
  readonly eventEdge: Uint8Array[];
  /** With the depths of their trees, so that a node can authenticate a manifest even if it lacks the module. */
  readonly tables: (TableListing & { readonly depth: number })[];
}

export interface TreeListing {
  readonly record: UpgradeRecord;
  /** Ascending by id. */
  readonly modules: readonly ModuleListing[];
}

type Known = readonly { readonly api: ModuleApi; readonly isPrivileged?: boolean }[];

const moduleType = ssz.container(
  {
    planned: ssz.container(plannedModuleFields, "PlannedModule"),
    fromHeight: ssz.uint64,
    eventCount: ssz.uint64,
    eventEdge: ssz.list(ssz.bytes(32), HISTORY_DEPTH),
    tables: ssz.list(ssz.container({ depth: ssz.uint8, ...listingFields }, "ModuleTableListing"), TABLES_MAX),
  },
  "ModuleListing",
);
export const treeListingType = ssz.container(
  { record: ssz.byteList(upgradeRecordCodec.bytesMax), modules: ssz.list(moduleType, MODULE_ID_MAX) },
  "TreeListing",
);
type TreeSsz = ReturnType<typeof treeListingType.defaultValue>;

export const treeListingToSsz = ({ record, modules }: TreeListing): TreeSsz => ({
  record: upgradeRecordCodec.encode(record),
  modules: modules.map((module) => ({ ...module, planned: { ...module.planned, declaration: hashToBytes(module.planned.declaration) } })),
});

export function treeListingFromSsz(value: TreeSsz): TreeListing | undefined {
  const record = upgradeRecordCodec.decode(value.record);
  const modules = value.modules.map((module) => ({
    ...module,
    planned: { ...module.planned, declaration: hashFromBytes(module.planned.declaration) },
  }));
  const isSound = ({ planned, eventCount, eventEdge, tables }: ModuleListing, index: number): boolean =>
    planned.id > (modules[index - 1]?.planned.id ?? KERNEL_ID) &&
    eventEdge.length === HistoryList.edgeLengthOf(eventCount) &&
    tables.every((table) => table.depth >= PAGE_DEPTH && table.depth <= TREE_DEPTH_MAX && isListing(table, table.depth));
  return record.ok && modules.every(isSound) ? { record: record.value, modules } : undefined;
}

/** Undefined: the chain has had no plan. */
export function listTree({ record, modules }: ModuleTree): TreeListing | undefined {
  const listed = modules.map((module) => ({
    planned: module.planned,
    fromHeight: module.fromHeight,
    eventCount: module.events.count,
    eventEdge: [...module.events.edge()],
    tables: tablesOf(module).map((table) => ({ depth: table.depth, ...listTable(table) })),
  }));
  return record && { record, modules: listed };
}

export function hashTreeListing({ record, modules }: TreeListing, hashPair: HashPair): SparseTree {
  const leaves = modules.map((module) => {
    const events = new HistoryList(0, hashPair);
    events.load(module.eventCount, module.eventEdge);
    const tables = module.tables.map((table) => rootOfListing(table, table.depth, hashPair));
    return { id: module.planned.id, roots: [settingsLeafOf(module), events.root(), ...tables] };
  });
  return modulesTreeOf(sha256(upgradeRecordCodec.encode(record)), leaves, hashPair);
}

/** Call for a listing that reaches a trusted root, which proves the modules that it names. Throws MissingModulesError (UP7).
 *  The root does not prove the depths: under a smaller one, an inner node of a table could pass as a page that no chunk ever matches. */
export function matchesDeclarations({ modules }: TreeListing, known: Known, height: number): boolean {
  const missing = missingModulesOf(known, { height, modules: modules.map(({ planned }) => planned) });
  if (missing !== undefined) throw new MissingModulesError(missing);
  return modules.every(({ planned, tables }) => {
    const declared = Object.values(findKnown(known, planned)?.api.tables ?? {}).map((table) => tableLayoutOf(table).treeDepth);
    if (findKnown(known, planned)?.isPrivileged === true) declared.push(TREE_DEPTH_MAX);
    return declared.join() === tables.map(({ depth }) => depth).join();
  });
}

/** Gives a fresh tree the record and the modules of a listing that `matchesDeclarations`. Their tables are still empty. */
export function openTree(tree: ModuleTree, { record, modules }: TreeListing, known: Known): void {
  tree.setRecord(record);
  tree.modules = modules.map((listing) => {
    const module = tree.create((findKnown(known, listing.planned) as Known[number]).api, listing);
    module.events.load(listing.eventCount, listing.eventEdge);
    return module;
  });
}
