/** `testnet --module NAME`: finds a declared module in the list, so that genesis activates it and the load draws its operations. */

import { CommandFailure } from "../../node/command/failure.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { meantHint } from "../../types/near.ts";
import type { TestnetModule } from "../module_testnet.ts";

export const MODULE_OPTION = {
  module: { type: "string", value: "NAME", about: "activate this declared module in genesis; the load is then its operations" },
} as const;

/** The named module, preceded by the declared modules that it needs. Empty without a name. Throws CommandFailure "usage". */
export function activatedOf(
  modules: readonly TestnetModule[],
  { moduleName, application }: { readonly moduleName?: string | undefined; readonly application: "ledger" | "null" },
): readonly TestnetModule[] {
  if (moduleName === undefined) return [];
  if (application === "null") throw new CommandFailure("usage", "--module needs --application ledger: the null application has no modules");
  const declared = modules.filter(({ api }) => api.legacy === undefined);
  const withNeeds = (wanted: string): readonly TestnetModule[] => {
    const module = declared.findLast(({ name }) => name === wanted);
    return module === undefined ? [] : [...module.api.needs.flatMap(({ name }) => withNeeds(name)), module];
  };
  const activated = [...new Set(withNeeds(moduleName))];
  if (activated.length > 0) return activated;
  const names = [...new Set(declared.map(({ name }) => name))];
  const advice =
    names.length === 0
      ? "this release has none; --application FILE runs your own"
      : `choose one of ${names.join(", ")}${meantHint(moduleName, names)}`;
  throw new CommandFailure("usage", `--module ${JSON.stringify(moduleName)} is not a module that a plan activates: ${advice}`);
}

/** The genesis plan that activates these modules, or undefined if there are none. Loads its code late, to keep the start fast. */
export async function activationPlanOf(activated: readonly TestnetModule[]): Promise<UpgradePlan | undefined> {
  const name = activated.at(-1)?.name;
  if (name === undefined) return undefined;
  const [{ plannedModuleOf }, { createDrawValues }, { createStream }] = await Promise.all([
    import("../../crypto/table_proof.ts"),
    import("../../simulator/modules/random_values.ts"),
    import("../../simulator/trace/streams.ts"),
  ]);
  const draw = createDrawValues({
    stream: createStream(0, "parameters"),
    accounts: ["1".repeat(64)],
    now: () => ({ height: 0, timeMs: 0 }),
  });
  const modules = activated.map(({ api, parameters }) => plannedModuleOf(api, parameters ?? draw(api.parameters)));
  return { name, sequence: 0, height: 0, modules: modules.sort((left, right) => left.id - right.id) };
}
