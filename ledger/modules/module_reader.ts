/** A node's view of the declared modules between blocks. Nothing here changes the state. */

import type { Values } from "../../types/modules/declaration.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { isLaterVersion } from "../../types/modules/version_numbers.ts";
import { describeCode } from "../../types/transactions/result_codes.ts";
import type { FeeMeter } from "../fees/fee_meter.ts";
import type { LedgerState } from "../ledger_state.ts";
import { findPlacementError } from "../upgrades/activation.ts";
import { withAllVersions } from "../upgrades/known_modules.ts";
import type { Upgrades } from "../upgrades/upgrades.ts";
import type { ModuleInstance } from "./module_instance.ts";
import { tableReaderOf } from "./module_table.ts";
import type { StoredModule } from "./module_tree.ts";
import type { ActiveModule, ModulesReader, QueryResult } from "./reader.ts";
import type { ModuleRuntime } from "./runtime.ts";

interface Parts {
  readonly state: LedgerState;
  readonly runtime: ModuleRuntime;
  readonly upgrades: Upgrades;
  readonly meter: Pick<FeeMeter, "schedule">;
}

/** `current` gives the parts as they are now, so the reader stays valid across a restore. */
export function createModulesReader(current: () => Parts): ModulesReader {
  let cached: { readonly stored: readonly StoredModule[]; readonly active: readonly ActiveModule[] } | undefined;
  let known: { readonly count: number; readonly apis: ModulesReader["known"] } | undefined;
  return {
    get known() {
      const { modules } = current().state.options;
      if (known?.count !== modules.length) known = { count: modules.length, apis: withAllVersions(modules).map(({ api }) => api) };
      return known.apis;
    },
    get active() {
      const parts = current();
      const stored = parts.state.tree.modules;
      if (cached?.stored !== stored) cached = { stored, active: activeModulesOf(parts) };
      return cached.active;
    },
    get configured() {
      const { modules, meta, tree } = current().state;
      const isUpgraded = (id: number): boolean => isLaterVersion(tree.moduleOf(id)?.api.version ?? 1);
      return modules.flatMap(({ api, configured }) =>
        configured === undefined || configured.fromHeight > meta.height || isUpgraded(api.id)
          ? []
          : [{ api, fromHeight: configured.fromHeight }],
      );
    },
    get gasSchedule() {
      return current().meter.schedule;
    },
    get upgrades() {
      const { state, upgrades } = current();
      const { record } = state.tree;
      return {
        nextSequence: (record?.sequence ?? 0) + 1,
        pending: record?.pending,
        missing: upgrades.missing?.modules ?? [],
        last: record?.last,
        signers: upgrades.validators.map(({ ed25519PublicKey, weight }) => ({ publicKey: ed25519PublicKey, weight })),
      };
    },
    get revision() {
      return current().state.tree.step.revision;
    },
    checkPlan: (signed) => current().upgrades.validate(signed, current().state.meta.height + 1),
    findPlacementError: (planned, height) => findPlacementError(planned, height, current().state),
  };
}

function activeModulesOf(parts: Parts): readonly ActiveModule[] {
  const { state, runtime } = parts;
  const legacy = state.tree.modules.filter(({ api }) => api.legacy !== undefined);
  return [...legacy, ...runtime.instances.map(({ stored }) => stored)].map(({ api, planned, fromHeight, stores, archive, events }) => {
    const instance = runtime.instanceOf(api.id);
    return {
      api,
      planned,
      fromHeight,
      parameters: instance?.parameters ?? {},
      account: moduleAccountOf(api.id),
      archive,
      newestEvents: () => events.newest(),
      tables: Object.setPrototypeOf(
        Object.fromEntries(stores.map((store) => [store.api.name, tableReaderOf(store)])),
        null,
      ) as ActiveModule["tables"],
      query: (name, input) => runQuery(parts, instance, name, input),
    };
  });
}

function runQuery({ state, runtime }: Parts, instance: ModuleInstance | undefined, name: string, input: Values): QueryResult {
  const query = instance?.queries.get(name);
  if (query === undefined) return { ok: false, message: `the module has no query ${name}` };
  const { frame } = runtime;
  runtime.setBlock(state.meta);
  const output = frame.call(query, input, undefined);
  if (frame.code !== 0) return { ok: false, message: frame.code === MODULE_CODES.handlerFailed ? frame.stack : describeCode(frame.code) };
  if (output === undefined || (typeof output === "object" && output !== null)) return { ok: true, output: output as Values | undefined };
  return { ok: false, message: `the query ${name} must return an object or undefined` };
}
