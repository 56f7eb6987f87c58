/** UP7: finds the version of a module that a plan or a snapshot names among those that this node has. */

import { declarationHashOf } from "../../crypto/table_proof.ts";
import { declaredVersionsOf, type ModuleApi } from "../../types/modules/declaration.ts";
import type { MissingModules } from "../../types/modules/missing_modules.ts";
import type { PlannedModule, UpgradePlan } from "../../types/modules/upgrade_plan.ts";

/** MK70, UP11: the list with one entry for each version of each module. */
export function withAllVersions<M extends { readonly api: ModuleApi }>(known: readonly M[]): readonly M[] {
  return known.flatMap((module) => declaredVersionsOf(module.api).map((api) => (api === module.api ? module : { ...module, api })));
}

export function findKnown<M extends { readonly api: ModuleApi }>(
  known: readonly M[],
  { id, version, declaration }: PlannedModule,
): M | undefined {
  const versions = withAllVersions(known.filter(({ api }) => api.id === id));
  return versions.find(({ api }) => api.version === version && declarationHashOf(api) === declaration);
}

/** Undefined if the node has them all. `name` undefined: the modules are those of a snapshot at that height. */
export function missingModulesOf(
  known: readonly { readonly api: ModuleApi }[],
  { name, height, modules }: Pick<UpgradePlan, "height" | "modules"> & { readonly name?: string },
): MissingModules | undefined {
  const lacking = modules.filter((planned) => findKnown(known, planned) === undefined);
  if (lacking.length === 0) return undefined;
  const described = lacking.map(({ id, version, declaration }) => {
    const apis = withAllVersions(known).flatMap(({ api }) => (api.id === id ? [api] : []));
    const other = apis.find((api) => api.version === version);
    const label = `${apis[0] === undefined ? `module ${id}` : `the module ${apis[0].name}`} in version ${version} (declaration ${declaration})`;
    return other === undefined ? label : `${label}, for which it has another declaration (${declarationHashOf(other)})`;
  });
  const source =
    name === undefined ? `the state at height ${height}` : height === 0 ? "the genesis" : `the upgrade plan "${name}" at height ${height}`;
  const advice = "install a release that has it, or pass its file with --application, and start the node again; its data stays valid";
  return { height, modules: lacking, message: `${source} needs what this node lacks: ${described.join("; ")}; ${advice}` };
}
