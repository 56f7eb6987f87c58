/** UP15: lets each module of a venue file compare itself with the chain, and collects the entries of the plan. */

import { parametersAt, plannedVersionOf } from "../../../cli/upgrade_draft.ts";
import type { ModuleCommands } from "../../../command/sdk/commands.ts";
import { withAllVersions } from "../../../ledger/upgrades/known_modules.ts";
import { encodeModules, type NamedModule, type PlannableModule } from "../../../node/config/named_modules.ts";
import { defaultParametersOf, planTermsOf } from "../../../node/config/plan_defaults.ts";
import { readableFieldsOf } from "../../../node/config/plan_values.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { isRecord } from "../../../types/modules/declaration_check.ts";
import { fastFinality } from "../../../types/modules/fast_finality.ts";
import { revision } from "../../../types/modules/revision.ts";
import { isActiveVersion } from "../../../types/modules/version_numbers.ts";
import * as changes from "../../command/sdk/venue_changes.ts";
import type { Venue, VenueModule } from "../../venue_file/venue.ts";

export type ComparingModule = PlannableModule<ModuleCommands> & changes.ChangesEntry;

export interface ModuleChanges extends Pick<changes.Comparison, "programs" | "whyFilesWait"> {
  readonly module: VenueModule | undefined;
  readonly differences: readonly changes.Difference[];
  readonly entry?: NamedModule | undefined;
  readonly note?: string | undefined;
}

interface Parts {
  readonly venue: Venue;
  readonly chain: changes.RunningChain;
  readonly modules: readonly ComparingModule[];
}

export async function compareModules(parts: Parts): Promise<readonly ModuleChanges[]> {
  const { venue, chain } = parts;
  const all: ModuleChanges[] = [];
  for (const module of venue.modules) all.push(await compareModule(module, all, parts));
  // A new chain gets these two unasked, so a file need not name them.
  const expected = [...venue.modules.map(({ api }) => api.id), revision.id, fastFinality.id];
  const others = [...chain.list.configured, ...chain.list.modules].filter(({ id }) => !expected.includes(id));
  const remedy = changes.fixed("no plan removes a module; name it in the file");
  const names = [...new Set(others.map(({ name }) => name))];
  return [
    ...all,
    { module: undefined, differences: names.map((name) => ({ sign: "-", key: `modules.${name}`, text: "is active", remedy })) },
  ];
}

async function compareModule(
  given: VenueModule,
  earlier: readonly ModuleChanges[],
  { venue, chain, modules }: Parts,
): Promise<ModuleChanges> {
  const { api } = given;
  const known = modules.findLast((each) => each.api.id === api.id) as ComparingModule;
  const version = changes.versionOf(chain, api);
  const key = given.key ?? `modules.${api.name}`;
  const entries = earlier.flatMap(({ entry }) => entry ?? []);
  const waiting = (why: string): ModuleChanges => ({
    module: given,
    whyFilesWait: why,
    differences: [{ sign: isActiveVersion(version) ? "~" : "+", key, text: `the module ${api.name}`, remedy: changes.later(why) }],
  });
  const next = plannedVersionOf(api, version);
  const kept = withAllVersions(modules).find((each) => each.api.id === api.id && each.api.version === next)?.api ?? api;
  const lacking = kept.needs.find(
    (needed) => !isActiveVersion(changes.versionOf(chain, needed)) && !entries.some(({ name }) => name === needed.name),
  );
  if (lacking !== undefined) return waiting(`it needs ${lacking.name}`);
  const parameters = parametersOf(given, known, venue);
  let module = given;
  if (given.key === undefined) {
    // The file was read with the numbers that a genesis would give to markets and feeds.
    const { planned, mistakes } = encodeModules([...entries, { name: api.name, parameters }], { modules, names: chain.names });
    const own = planned.find(({ id }) => id === api.id);
    if (own === undefined) return waiting(`the chain does not have all that it names yet: ${mistakes.at(-1)?.message.split(";")[0]}`);
    module = { ...given, planned: own };
  }
  // UP17: the file is read for the latest version, and compared as far as the chain's version has its parameters.
  const bytes = module.planned.parameters;
  const length = api.earlier !== undefined ? kept.parameters.bytes : bytes.length;
  const compared = { ...module, api: next > version ? api : kept, planned: { ...module.planned, parameters: bytes.slice(0, length) } };
  const context = { venue, module: compared, planForm: known.planForm, chain, version, parameters };
  const comparison = (await (await known.changes?.())?.compare(context)) ?? changes.compareParameters(context);
  const { differences, planned, programs } = comparison;
  const whyFilesWait = isActiveVersion(version) ? comparison.whyFilesWait : `the plan must activate ${api.name} first`;
  const note = bytes.subarray(length).some((byte) => byte !== 0)
    ? `"${key}" has parameters that version ${next} of ${api.name} lacks, so they are not compared. See: sealstone upgrade plan --latest`
    : undefined;
  const entry = planned && { name: api.name, version: next, parameters: parametersAt(api, next, planned) };
  return {
    module,
    differences: [...versionChangeOf(api, { key, version, next, known }), ...differences],
    entry,
    note,
    programs,
    whyFilesWait,
  };
}

function versionChangeOf(
  { name, maturity }: ModuleApi,
  { key, version, next, known }: Readonly<Record<"version" | "next", number>> & { readonly key: string; readonly known: ComparingModule },
): readonly changes.Difference[] {
  if (isActiveVersion(version)) return changes.changedOf(key, { version: [`${version}`, `${next}`] }, changes.BY_PLAN);
  const caution = maturity === "experimental" ? "Do not put money behind an experimental module." : known.planForm?.note;
  return [
    { sign: "+", key, text: `the module ${name}${maturity === undefined ? "" : ` (${maturity})`}`, remedy: changes.BY_PLAN, caution },
  ];
}

/** As JSON of a plan file, with every parameter. */
function parametersOf(
  { api, key, details, planned }: VenueModule,
  known: ComparingModule,
  venue: Venue,
): Readonly<Record<string, unknown>> {
  if (key !== undefined) {
    const values = api.legacy === undefined ? api.parameters.decode(planned.parameters, 0) : undefined;
    return values === undefined ? {} : (api.parameters.schema.write(values) as Record<string, unknown>);
  }
  const given = isRecord(details) ? details : {};
  const readable = readableFieldsOf(api, known.planForm);
  const defaults = Object.entries(defaultParametersOf(known, planTermsOf(venue)));
  return { ...Object.fromEntries(defaults.filter(([name]) => !Object.hasOwn(given, readable.get(name)?.alias ?? name))), ...given };
}
