/** UP8: the `modules` of a genesis template, which are written as in a plan file and are active from the first block. */

import * as z from "zod";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import type { Genesis } from "../../types/genesis.ts";
import { DEFAULT_MEMBERS_PARAMETERS, type MembersParameters } from "../../types/members/members.ts";
import { baseVersionOf } from "../../types/modules/base_version.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { PLAN_MODULES_MAX } from "../../types/modules/limits.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { encodeModules, integer, type Mistakes, type NamedModule, type PlannableModule, strict } from "./named_modules.ts";
import { defaultParametersOf, planTermsOf } from "./plan_defaults.ts";
import { namesOfGenesis } from "./plan_names.ts";

type Chain = Pick<Genesis, "parameters" | "assets" | "markets" | "listings" | "members" | "plan">;

const listError = `must be a list of at most ${PLAN_MODULES_MAX} modules, each { "name", "version", "parameters" }`;

export const templateModules = z
  .array(
    strict({
      name: z.string({ error: "must be the name of a module" }).describe("The module's name, as `sealstone module list` shows it."),
      version: integer(0xffff, "the version that is to run").optional().describe("By default the latest."),
      parameters: z.unknown().optional().describe("As in an upgrade plan. Those that have a default may be left out."),
    }),
    { error: listError },
  )
  .max(PLAN_MODULES_MAX, { error: listError })
  .describe("The modules that are active from the start, as a plan file lists them.");

/** Where a template brings a module by a key of its own. */
const OWN_KEYS: Readonly<Record<string, string>> = {
  markets: '"markets"',
  members: '"members"',
  builders: '"parameters.builderBondMin"',
  symbols: 'the "symbol" of an asset',
  venue: '"markets.signers"',
};

/** The chain with these modules. The path of a mistake begins with the index of its entry. */
export function withNamedModules<C extends Chain>(
  chain: C,
  {
    entries,
    modules,
    isLatest,
    revision,
  }: {
    readonly entries: readonly NamedModule[];
    readonly modules: readonly PlannableModule[];
    readonly isLatest: boolean;
    readonly revision?: number | undefined;
  },
): { readonly chain: C; readonly mistakes: Mistakes } {
  const moduleOf = (name: string) => modules.findLast(({ api }) => api.name === name);
  const defaultsOf = ({ name }: ModuleApi) => defaultParametersOf(moduleOf(name) ?? {}, planTermsOf(chain));
  const versioned = entries.map((entry) => {
    const { api, planForm } = moduleOf(entry.name) ?? {};
    // Without a version, a module gets its latest. That of the markets is not in `api.version`.
    const latest = api?.earlier && latestAt(api, revision).version;
    const implied = api && (isLatest ? latest : (planForm?.templateVersion ?? baseVersionOf(api)));
    return { ...entry, version: entry.version ?? implied };
  });
  const { planned, mistakes } = encodeModules(versioned, { modules, names: { ...namesOfGenesis(chain), feeds: [] }, defaultsOf });
  const present = new Set([
    ...modules.flatMap(({ api }) => (chain.plan?.modules.some(({ id }) => id === api.id) ? api.name : [])),
    ...Object.entries({ markets: chain.markets, members: chain.members, builders: chain.parameters.builderBondMin }).flatMap(
      ([name, has]) => (has ? name : []),
    ),
  ]);
  for (const [index, { name, version }] of versioned.entries()) {
    const by = Object.hasOwn(OWN_KEYS, name) ? `${OWN_KEYS[name]} or "plan"` : '"plan"';
    if (present.has(name)) mistakes.push({ path: [index], message: `${by} activates ${name} already; remove one of them` });
    const latest = moduleOf(name)?.api;
    for (const { name: needed } of (latest?.earlier?.find((api) => api.version === version) ?? latest)?.needs ?? []) {
      if (present.has(needed) || entries.some((entry) => entry.name === needed)) continue;
      const other = Object.hasOwn(OWN_KEYS, needed) ? `, or give the template ${OWN_KEYS[needed]}` : "";
      mistakes.push({ path: [index], message: `${name} needs the module ${needed}; add that to "modules"${other}` });
    }
  }
  const apiOf = ({ id }: PlannedModule): ModuleApi => modules.findLast(({ api }) => api.id === id)?.api as ModuleApi;
  return {
    chain: withModules(
      chain,
      planned.map((each) => ({ api: apiOf(each), planned: each })),
    ),
    mistakes,
  };
}

/** UP17: adds the module's `newDefaults`, as far as the entry's version has those parameters. */
export function withNewDefaults<Entry extends NamedModule>(entry: Entry, modules: readonly PlannableModule[]): Entry {
  const { api, planForm } = modules.findLast((each) => each.api.name === entry.name) ?? {};
  const { parameters = {} } = entry;
  if (api === undefined || planForm?.newDefaults === undefined || !isRecord(parameters)) return entry;
  const { fields } = (api.earlier?.find(({ version }) => version === entry.version) ?? api).parameters;
  const defaults = Object.entries(planForm.newDefaults).filter(([field]) => field in fields);
  return { ...entry, parameters: { ...Object.fromEntries(defaults), ...parameters } };
}

/** The versions that came after release 0.5.0, each with the revision of its release. */
const REVISIONS_OF_VERSIONS: Readonly<Record<string, number>> = {
  "margin 3": 3,
  "options 3": 3,
  "custody 3": 3,
  "channels 2": 3,
  "blobs 3": 3,
  "margin 4": 4,
  "guards 2": 4,
  "margin 5": 5,
  "settlement 2": 5,
};

/** UP17: leaves out the versions of later releases, so that a chosen revision keeps its chain id, and its release can run the chain. */
export const latestAt = (api: ModuleApi, revision = LATEST_REVISION): ModuleApi =>
  [...(api.earlier ?? []), api].findLast(({ name, version }) => (REVISIONS_OF_VERSIONS[`${name} ${version}`] ?? 0) <= revision) ?? api;

/** UP17: for the modules that a venue file or a template's own keys bring, which name no version. */
export function withLatestVersions<C extends Pick<Chain, "plan">>(
  chain: C,
  known: readonly { readonly api: ModuleApi }[],
  revision?: number,
): C {
  if (chain.plan === undefined) return chain;
  const modules = chain.plan.modules.map((planned) => {
    const api = known.findLast((each) => each.api.id === planned.id)?.api;
    return api?.earlier === undefined ? planned : plannedModuleOf(latestAt(api, revision), api.parameters.decode(planned.parameters, 0));
  });
  return { ...chain, plan: { ...chain.plan, modules } };
}

/** Members and builders go into the keys that a genesis has for them, which is where nodes and clients look before the first block. */
export function withModules<C extends Chain>(
  chain: C,
  modules: readonly { readonly api: ModuleApi; readonly planned: PlannedModule }[],
): C {
  let { parameters, members } = chain;
  const inPlan = [...(chain.plan?.modules ?? [])];
  for (const { api, planned } of modules) {
    if (api.name !== "members" && api.name !== "builders") {
      inPlan.push(planned);
      continue;
    }
    const { bondMin, ...values } = api.parameters.decode(planned.parameters, 0) as Partial<MembersParameters> & {
      readonly bondMin: bigint;
    };
    if (api.name === "builders") parameters = { ...parameters, builderBondMin: bondMin };
    else members = { ...DEFAULT_MEMBERS_PARAMETERS, ...values, ...(bondMin > 0n && { bondMin }) };
  }
  const plan = { name: chain.plan?.name ?? "genesis", sequence: 0, height: 0, modules: inPlan.sort((left, right) => left.id - right.id) };
  return { ...chain, parameters, ...(members && { members }), ...(inPlan.length > 0 && { plan }) };
}
