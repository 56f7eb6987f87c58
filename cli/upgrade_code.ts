/** OG7 in `sealstone upgrade`: a consortium's plan names the hash of the application's file, and a validator signs only its own. */

import { usageFailure } from "../command/failure.ts";
import { isConsortiumEntry } from "../crypto/planned_consortium.ts";
import { declarationHashOf } from "../crypto/table_proof.ts";
import type { PlannableModule } from "../node/config/named_modules.ts";
import { agreedCodeIn, ownCodeOf } from "../node/modules/application_code.ts";
import { consortium } from "../types/modules/consortium.ts";
import type { UpgradePlan } from "../types/modules/upgrade_plan.ts";
import type { ModulesResponse } from "../types/rpc/module_routes.ts";

interface Entry {
  readonly name: string;
  readonly version: number;
  readonly parameters: Readonly<Record<string, unknown>>;
}

const NEEDS_FILE = "this plan names the hash of the application's file; give that file with --application";

export const runsConsortium = ({ modules }: Pick<ModulesResponse, "modules">): boolean =>
  modules.some(({ declarationHash }) => declarationHash === declarationHashOf(consortium));

/** The entries of a consortium's plan, with that of the hash if they name the application or the consortium. Throws CommandFailure. */
export function withCode(entries: readonly Entry[], modules: readonly PlannableModule[]): readonly Entry[] {
  const application = modules.findLast(({ isApplication }) => isApplication)?.api.name;
  if (!entries.some(({ name }) => name === application || name === consortium.name)) return entries;
  const code = ownCodeOf(modules);
  if (code === undefined) throw usageFailure(NEEDS_FILE);
  const planned = entries.find(({ name }) => name === application)?.version ?? code.applicationVersion;
  if (planned !== code.applicationVersion)
    throw usageFailure(`the chain needs version ${planned} of ${application} next; give the file of that version with --application`);
  const others = entries.filter(({ name }) => name !== consortium.name);
  return [...others, { name: consortium.name, version: consortium.version, parameters: { ...code } }];
}

/** Throws CommandFailure "usage" unless the signer's own file is the one that the plan names. */
export function requireOwnCode(
  plan: UpgradePlan,
  given: { readonly modules: readonly PlannableModule[]; readonly isConsortium: boolean },
): void {
  const own = ownCodeOf(given.modules);
  const application = given.modules.findLast(({ isApplication }) => isApplication)?.api;
  const planned = plan.modules.find(({ id }) => id === application?.id);
  if (!plan.modules.some(isConsortiumEntry)) {
    if (!given.isConsortium || planned === undefined) return;
    throw usageFailure("not signed: the plan lacks the hash of the application's file; write it with `sealstone upgrade plan`");
  }
  if (own === undefined) throw usageFailure(NEEDS_FILE);
  const agreed = agreedCodeIn(plan.modules);
  if (agreed?.applicationVersion !== own.applicationVersion || (planned?.version ?? own.applicationVersion) !== own.applicationVersion)
    throw usageFailure(`not signed: your file has version ${own.applicationVersion}, and the plan is for another one`);
  if (agreed.applicationHash !== own.applicationHash)
    throw usageFailure(
      `not signed: the plan is for a file with the SHA-256 ${agreed.applicationHash}, and yours has ${own.applicationHash}`,
    );
}
