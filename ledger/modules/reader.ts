/** What a node reads of declared modules and upgrade plans, between blocks: `ledger.modules`, and `modules` of `ledger.query("frozenState")`. */

import type { GasSchedule } from "../../types/fees/gas.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { PlanCodeName } from "../../types/modules/result_codes.ts";
import type { WholeTable } from "../../types/modules/table_proof.ts";
import type { PlannedModule, SignedPlan, UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import type { Archive } from "../tables/archive.ts";
import type { NewestEntry } from "../tables/merkle_list.ts";
import type { FrozenTable } from "../tables/record_table.ts";
import type { TableReader } from "./context.ts";

export interface ModulesReader {
  /** Every version of every module in the ledger's list, in its order. It is replaced when the list grows. */
  readonly known: readonly ModuleApi[];
  /** The modules that a plan has activated, in list order. */
  readonly active: readonly ActiveModule[];
  /** The legacy modules that genesis or the configuration has activated, in list order. */
  readonly configured: readonly Pick<ActiveModule, "api" | "fromHeight">[];
  readonly upgrades: UpgradeStatus;
  /** The chain's revision, or 0 without the module of that name (RV1). */
  readonly revision: number;
  /** GW1: undefined before revision 1. */
  readonly gasSchedule: GasSchedule | undefined;
  /** What submitting the plan in the next block would return. Until the first plan is accepted a receipt says only `unknownKind`. */
  checkPlan(signed: SignedPlan): "ok" | PlanCodeName;
  /** UP9: why a plan that names this module would be dropped at this height, whatever its handlers do. The node must have the module. */
  findPlacementError(planned: PlannedModule, height: number): string | undefined;
}

export interface ActiveModule {
  readonly api: ModuleApi;
  /** Its entry in the plan that activated it. */
  readonly planned: PlannedModule;
  /** The height of that plan. */
  readonly fromHeight: number;
  readonly parameters: Values;
  readonly account: AccountId;
  readonly tables: Readonly<Record<string, TableReader>>;
  /** MK24: of a privileged module. */
  readonly archive?: Pick<Archive, "release"> | undefined;
  /** RE3: the entry of the last block in the module's event history. Call it only after a block in which the module had events. */
  readonly newestEvents: () => NewestEntry;
  /** The input must pass the checks of the query's fields. */
  query(name: string, input: Values): QueryResult;
}

export type QueryResult =
  /** `output` undefined: not found. */
  | { readonly ok: true; readonly output: Readonly<Record<string, unknown>> | undefined }
  /** The handler threw, or exceeded its work. `message` is for the node's log. */
  | { readonly ok: false; readonly message: string };

export interface UpgradeStatus {
  /** What the next plan must have as its `sequence`. */
  readonly nextSequence: number;
  /** Accepted, and waiting for its height. */
  readonly pending: UpgradePlan | undefined;
  /** The modules of the pending plan that this node lacks. It stops before the plan's height unless the list is empty. */
  readonly missing: readonly PlannedModule[];
  /** The validators that may sign a plan in the next block. */
  readonly signers: readonly { readonly publicKey: string; readonly weight: number }[];
  /** The last plan whose height was reached. `isApplied` false: it could not be activated and was dropped (UP6). */
  readonly last: { readonly plan: UpgradePlan; readonly isApplied: boolean } | undefined;
}

/** The declared tables as they were at one height, for proofs against that height's root. */
export interface FrozenModules {
  /** The declarations that were active at that height. */
  readonly apis: readonly ModuleApi[];
  /** `proof` is for `verifyTableProof`. Returns undefined if the module or table did not exist, and if the table is not ordered and the
   *  entry is not in the slot in which it was at that height: only an ordered table proves absence. The key must pass its `check`. */
  prove(module: string, table: string, key: Values): { readonly value: Values | undefined; readonly proof: Uint8Array } | undefined;
  /** All records of one of a module's first tables, with the path from the table's root. For a module that was not active there are no
   *  records, and the path begins at its empty leaf. */
  proveWhole(wanted: { readonly module: number; readonly number: number }): WholeTable;
  /** Undefined if no module with this id was active. */
  moduleOf(id: number): FrozenModule | undefined;
}

/** What a proof with shared paths needs of one module (RE4, PQ2). */
export interface FrozenModule extends Pick<ActiveModule, "api" | "planned" | "fromHeight"> {
  /** The length of its event history. */
  readonly eventEntries: number;
  readonly tables: readonly FrozenTable[];
  /** The state's meta record. */
  readonly meta: Uint8Array;
  /** The nodes for `PathReader.reachesState`, from these leaves of the module. `withMeta`: the reader does not have the meta record. */
  pathOf(leaves: readonly number[], how: { readonly withMeta: boolean }): Uint8Array[];
}
