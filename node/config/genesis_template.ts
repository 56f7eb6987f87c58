/** Reads the template from which `genesis` makes a genesis. */

import * as z from "zod";
import { usageFailure } from "../../command/failure.ts";
import { withLatestMarkets } from "../../crypto/planned_markets.ts";
import { areParametersOfOneFormat, type ChainParameters, FIRST_RULES_PARAMETERS } from "../../types/genesis.ts";
import { GENESIS_ASSETS_MAX } from "../../types/limits.ts";
import { VENUE_MODULE_ID } from "../../types/markets/declaration.ts";
import { DEFAULT_MEMBERS_PARAMETERS, type MembersParameters } from "../../types/members/members.ts";
import { baseVersionOf } from "../../types/modules/base_version.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { hasDepositsAndBurning, LATEST_RULES } from "../../types/protocol_rules.ts";
import { hasEarlierDefaults } from "../../types/revisions.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import {
  ASSETS_ABOUT,
  application,
  BALANCES_ABOUT,
  DEFAULT_PARAMETERS,
  definedOf,
  deltaError,
  deltaRule,
  formatError,
  laterParameterFields,
  membersFields,
  parameterFields,
  planFromJson,
  planSchema,
  strict,
  timeMs,
} from "./genesis_file.ts";
import { describeIssues, readLargeJsonFile, type Warn } from "./json_file.ts";
import { type PlannableEntry, plannableOf } from "./named_modules.ts";
import { NO_NAMES, namesOfGenesis } from "./plan_names.ts";
import { latestAt, templateModules, withLatestVersions, withNamedModules, withNewDefaults } from "./template_modules.ts";
import { hasNamedModules, withEncodedPlan } from "./template_plan.ts";
import { type MarketsKey, resolveSymbols, templateAsset, templateBalances, templateRegistrar } from "./template_symbols.ts";

const FIRST_CHAIN: ChainParameters = { ...DEFAULT_PARAMETERS, feePerTransaction: 0, feePerOperation: 0, ...FIRST_RULES_PARAMETERS };

const NO_MARKETS: MarketsKey = {
  schema: z.never({ error: "needs the module markets, which this program does not have" }),
  resolve: (genesis) => genesis,
};

/** What an operator may decide before the validators are known. Everything has a default. */
const templateFieldsOf = (markets: MarketsKey) => ({
  application: application.default("ledger"),
  timeMs: timeMs.optional(),
  parameters: strict({ ...parameterFields, ...laterParameterFields })
    .partial()
    .transform((chosen) => ({
      ...(hasDepositsAndBurning(chosen.rules ?? LATEST_RULES) ? DEFAULT_PARAMETERS : FIRST_CHAIN),
      ...definedOf(chosen),
      sealingSuite: chosen.sealingSuite,
    }))
    .refine(deltaRule, deltaError)
    .refine(areParametersOfOneFormat, formatError)
    .prefault({}),
  assets: z.array(templateAsset).max(GENESIS_ASSETS_MAX).default([]).describe(ASSETS_ABOUT),
  balances: templateBalances.default([]).describe(BALANCES_ABOUT),
  registrar: templateRegistrar,
  markets: markets.schema.optional(),
  /** `{}` enables validator set changes with the default parameters. */
  members: strict(membersFields)
    .partial()
    .transform((chosen): MembersParameters => ({ ...DEFAULT_MEMBERS_PARAMETERS, ...definedOf(chosen) }))
    .optional(),
  modules: templateModules.optional(),
  plan: planSchema
    .transform(planFromJson)
    .optional()
    .describe("The earlier form of `modules`: a plan as in a genesis, or the JSON of a whole plan file."),
});

export const templateSchemaOf = (markets: MarketsKey) =>
  strict(templateFieldsOf(markets)).transform((given, context) => {
    // Orders can be front-run without the encrypted mempool, which only a ledger can have.
    const { sealingSuite = given.application === "ledger" ? SEALING_SUITES.tdh2Ristretto255 : SEALING_SUITES.none } = given.parameters;
    const template = { ...given, parameters: { ...given.parameters, sealingSuite } };
    const { assets: _assets, balances: _balances, registrar: _registrar, markets: _markets, plan: _plan, ...rest } = template;
    return { ...rest, ...resolveSymbols(template, markets, context) };
  });

/** A template without markets. */
export const genesisTemplateSchema = templateSchemaOf(NO_MARKETS);

/** The schema for this JSON. The code that reads `markets` is loaded only for a template that has the key. */
export async function templateSchemaFor(json: unknown, modules: readonly PlannableEntry[] = []): Promise<typeof genesisTemplateSchema> {
  const load = isRecord(json) && json.markets !== undefined ? modules.find(({ template }) => template)?.template : undefined;
  return load === undefined ? genesisTemplateSchema : templateSchemaOf((await load()).marketsKey);
}

export type GenesisTemplate = Omit<z.output<typeof genesisTemplateSchema>, "modules">;

interface TemplateContext {
  /** Those that it may name. */
  readonly modules?: readonly PlannableEntry[];
  /** May add defaults to the JSON before it is validated. */
  readonly complete?: (json: unknown) => unknown;
  /** UP17: modules without a version get the latest of the revision, and the encrypted mempool is on. By default that is so, unless the
   *  revision has earlier defaults. */
  readonly isLatest?: boolean;
  /** The chosen one, which limits the latest versions. */
  readonly revision?: number | undefined;
}

/** Throws CommandFailure "usage" naming every mistake by its path. Calls `warn` for a time that is valid but probably has the wrong unit. */
export async function readTemplate(path: string, warn: Warn, context: TemplateContext = {}): Promise<GenesisTemplate> {
  return parseTemplate(await readTemplateFile(path, warn), warn, context);
}

export interface TemplateFile {
  readonly path: string;
  readonly json: unknown;
}

/** The first half of `readTemplate`. */
export async function readTemplateFile(path: string, warn: Warn): Promise<TemplateFile> {
  return { path, json: await readLargeJsonFile(path, "template", z.unknown(), warn) };
}

/** The second half. */
export async function parseTemplate(
  { path, json }: TemplateFile,
  warn: Warn,
  { modules = [], complete = (json) => json, revision, isLatest = !hasEarlierDefaults(revision) }: TemplateContext = {},
): Promise<GenesisTemplate> {
  const schema = await templateSchemaFor(complete(json), modules);
  const parse = (given: unknown) => schema.safeParse(complete(isLatest ? given : withoutSealing(given)));
  const failureOf = (error: Parameters<typeof describeIssues>[0]) =>
    usageFailure(`template ${path} has mistakes:\n${describeIssues(error).join("\n")}`);
  function namesWithoutPlan({ plan: _, ...rest }: Readonly<Record<string, unknown>>) {
    const { data } = parse(rest);
    return data === undefined ? NO_NAMES : { ...namesOfGenesis(data), feeds: [] };
  }
  const encoded = hasNamedModules(json) ? await withEncodedPlan(json, { path, entries: modules, names: namesWithoutPlan(json) }) : json;
  const parsed = parse(encoded);
  if (!parsed.success) throw failureOf(parsed.error);
  const { modules: named = [], ...resolved } = parsed.data;
  const plain = isLatest ? withImpliedVersions(resolved, chosenVersionsOf(encoded), { modules, revision }) : resolved;
  const plannable = named.length === 0 ? [] : await plannableOf(modules);
  const entries = hasEarlierDefaults(revision) ? named : named.map((entry) => withNewDefaults(entry, plannable));
  const { chain: template, mistakes } =
    entries.length === 0 ? { chain: plain, mistakes: [] } : withNamedModules(plain, { entries, modules: plannable, isLatest, revision });
  if (mistakes.length > 0) throw failureOf({ issues: mistakes.map((mistake) => ({ ...mistake, path: ["modules", ...mistake.path] })) });
  const names = entries.map(({ name }) => name);
  for (const { name, parameters } of entries) {
    const warning = plannable.findLast(({ api }) => api.name === name)?.planForm?.warningOf?.(Object(parameters), names);
    if (warning !== undefined) warn(`template ${path}: ${name}: ${warning}.`);
  }
  const hasSigners = isRecord(json) && isRecord(json.markets) && json.markets.signers !== undefined;
  const unversioned = entries.filter(({ version }) => version === undefined).map(({ name }) => name);
  const venueName = hasSigners ? modules.find(({ api }) => api.id === VENUE_MODULE_ID)?.api.name : undefined;
  for (const name of [...(venueName === undefined ? [] : [venueName]), ...unversioned]) {
    const latest = modules.findLast(({ api }) => api.name === name)?.api;
    const version = template.plan?.modules.find(({ id }) => id === latest?.id)?.version;
    if (latest === undefined || version === undefined) continue;
    const base = baseVersionOf(latest);
    const begins = `template ${path}: ${name} begins in version ${version}.`;
    if (!isLatest && version > base) warn(`${begins} To repeat a genesis of release 0.4.0, give it "version": ${base}.`);
    if (version < latestAt(latest, revision).version) warn(`${begins} Leave out --revision for the latest, unless the chain id must stay.`);
  }
  const { timeMs = 0 } = template;
  for (const { unit, ms } of OTHER_UNITS) {
    const meantMs = Math.floor(timeMs * ms);
    if (meantMs < LIKELY_MS.min || meantMs >= LIKELY_MS.max) continue;
    warn(
      `template ${path}: timeMs counts milliseconds, and ${timeMs} looks like ${unit}; for ${new Date(meantMs).toISOString()} write ${meantMs}`,
    );
  }
  return template;
}

/** UP17: `genesis` of release 0.7.0 left the encrypted mempool off. What is malformed is left for the schema to report. */
function withoutSealing(json: unknown): unknown {
  if (!isRecord(json)) return json;
  const { parameters = {} } = json;
  return isRecord(parameters) ? { ...json, parameters: { sealingSuite: SEALING_SUITES.none, ...parameters } } : json;
}

/** What the template itself has decided: the modules of its `plan`, and whether `markets` names a version. */
function chosenVersionsOf(json: unknown): { readonly planned: readonly number[] | undefined; readonly hasMarketsVersion: boolean } {
  const { plan, markets } = isRecord(json) ? json : ({} as Readonly<Record<string, unknown>>);
  return {
    planned: planSchema
      .optional()
      .parse(plan)
      ?.modules.map(({ id }) => id),
    hasMarketsVersion: isRecord(markets) && markets.version !== undefined,
  };
}

/** UP17: gives the latest versions to the modules that the template's own keys bring, such as `markets.signers`. */
function withImpliedVersions(
  template: GenesisTemplate,
  { planned, hasMarketsVersion }: ReturnType<typeof chosenVersionsOf>,
  { modules, revision }: { readonly modules: readonly PlannableEntry[]; readonly revision: number | undefined },
): GenesisTemplate {
  if (hasEarlierDefaults(revision)) return planned === undefined ? withLatestVersions(template, modules, revision) : template;
  const implied = modules.filter(({ api }) => !planned?.includes(api.id));
  return withLatestVersions(hasMarketsVersion ? template : withLatestMarkets(template), implied, revision);
}

const OTHER_UNITS = [
  { unit: "seconds", ms: 1_000 },
  { unit: "microseconds", ms: 1 / 1_000 },
] as const;
/** From 2001 to 2286. */
const LIKELY_MS = { min: 1e12, max: 1e13 } as const;
