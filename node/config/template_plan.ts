/** Lets the "plan" of a genesis template name its modules as a plan file does. */

import * as z from "zod";
import { usageFailure } from "../../command/failure.ts";
import { toHex } from "../../types/bytes.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { describeIssues } from "./json_file.ts";
import { namedModulesSchemaOf, type PlannableEntry, plannableOf, strict } from "./named_modules.ts";
import type { PlanNames } from "./plan_names.ts";

/** The template with its plan in the form of a genesis. `chainId`, `sequence`, `height` and `names` of a plan file are ignored. Throws
 *  CommandFailure "usage". */
export async function withEncodedPlan(
  template: Readonly<Record<string, unknown>>,
  { path, entries, names }: { readonly path: string; readonly entries: readonly PlannableEntry[]; readonly names: PlanNames },
): Promise<unknown> {
  const ignored = z.unknown().optional();
  const modules = namedModulesSchemaOf(await plannableOf(entries), names);
  const plan = strict({
    chainId: ignored,
    name: z.unknown().default("genesis"),
    sequence: ignored,
    height: ignored,
    names: ignored,
    modules,
  });
  const parsed = z.object({ plan }).safeParse(template);
  if (!parsed.success) throw usageFailure(`template ${path} has mistakes:\n${describeIssues(parsed.error).join("\n")}`);
  const encoded = parsed.data.plan.modules.map((module) => ({ ...module, parameters: toHex(module.parameters) }));
  const sorted = encoded.sort((left, right) => left.id - right.id);
  return { ...template, plan: { name: parsed.data.plan.name, sequence: 0, height: 0, modules: sorted } };
}

export function hasNamedModules(template: unknown): template is Readonly<Record<string, unknown>> {
  const modules = isRecord(template) && isRecord(template.plan) ? template.plan.modules : undefined;
  return Array.isArray(modules) && modules.some((module) => isRecord(module) && "name" in module);
}
