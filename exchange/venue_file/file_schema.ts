/** The declaration of a whole venue file: the core's keys, and those that the module list adds. */

import * as z from "zod";
import type { PlannableModule } from "../../node/config/named_modules.ts";
import { readableFieldsOf } from "../../node/config/plan_values.ts";
import { consortium } from "../../types/modules/consortium.ts";
import { declaredVersionsOf, type ModuleApi } from "../../types/modules/declaration.ts";
import { CORE_SHAPE } from "./core_schema.ts";
import { keys } from "./fields.ts";
import type { VenueModuleEntry, VenueSection } from "./venue.ts";

/** In its latest version. */
export type KnownModule = PlannableModule & { readonly section: VenueSection | undefined };

/** Each module once, in the order of the list. A consortium has no money, and so is no venue. */
export function knownModulesOf(entries: readonly VenueModuleEntry[]): Promise<readonly KnownModule[]> {
  const possible = entries.filter(({ api }) => api.name !== consortium.name);
  const latest = possible.filter((entry) => possible.findLast(({ api }) => api.name === entry.api.name) === entry);
  return Promise.all(
    latest.map(async (entry) => ({
      ...(await entry.commands?.())?.commands,
      api: declaredVersionsOf(entry.api).at(-1) as ModuleApi,
      section: (await entry.section?.())?.section,
    })),
  );
}

/** Each module's section, followed by that of its service. */
export const sectionsOf = (known: readonly KnownModule[]) => known.flatMap(({ section }) => [section ?? [], section?.service ?? []].flat());

export function fileSchemaOf(known: readonly KnownModule[]) {
  const sections = sectionsOf(known).map(({ key, schema }) => [key, schema.optional()] as const);
  const byName = known.map(
    (module) => [module.api.name, (module.section === undefined ? parametersOf(module) : inSection(module.section)).optional()] as const,
  );
  return keys({
    ...CORE_SHAPE,
    ...Object.fromEntries(sections),
    modules: keys(Object.fromEntries(byName))
      .prefault({})
      .describe("Further modules by name, with those of their parameters that are not to have the default."),
  });
}

/** The reader of plan files validates them. Editors learn their names, and an example. */
function parametersOf({ api, planForm }: KnownModule): z.ZodType {
  const { parameters, maturity } = api;
  const readable = readableFieldsOf(api, planForm);
  const properties = Object.fromEntries(
    Object.keys(parameters.fields).map((name) => {
      const { alias = name, example } = readable.get(name) ?? {};
      return [alias, example === undefined ? {} : { examples: [example] }];
    }),
  );
  return z.looseObject({}, { error: "must have parameters, or be {}" }).meta({ description: `Maturity: ${maturity}.`, properties });
}

function inSection({ key }: VenueSection): z.ZodType {
  const error = `this module is described by the top-level key "${key}"`;
  return z.never({ error }).describe(`Use the top-level key "${key}".`);
}
