/** Reads the template from which `genesis` makes a genesis. */

import * as z from "zod";
import { areParametersOfOneFormat, type ChainParameters, FIRST_RULES_PARAMETERS } from "../../types/genesis.ts";
import { GENESIS_ASSETS_MAX } from "../../types/limits.ts";
import { DEFAULT_MEMBERS_PARAMETERS, type MembersParameters } from "../../types/members/members.ts";
import { FIRST_RULES } from "../../types/protocol_rules.ts";
import { usageFailure } from "../command/failure.ts";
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
import { resolveVenue, templateAsset, templateBalances, templateMarkets, templateRegistrar } from "./genesis_venue.ts";
import { describeIssues, readJsonFile, type Warn } from "./json_file.ts";
import type { PlannableEntry } from "./named_modules.ts";
import { hasNamedModules, withEncodedPlan } from "./template_plan.ts";

const FIRST_CHAIN: ChainParameters = { ...DEFAULT_PARAMETERS, feePerTransaction: 0, feePerOperation: 0, ...FIRST_RULES_PARAMETERS };

/** What an operator may decide before the validators are known. Everything has a default. */
export const genesisTemplateSchema = strict({
  application: application.default("ledger"),
  timeMs: timeMs.optional(),
  parameters: strict({ ...parameterFields, ...laterParameterFields })
    .partial()
    .transform((chosen) => ({ ...(chosen.rules === FIRST_RULES ? FIRST_CHAIN : DEFAULT_PARAMETERS), ...definedOf(chosen) }))
    .refine(deltaRule, deltaError)
    .refine(areParametersOfOneFormat, formatError)
    .prefault({}),
  assets: z.array(templateAsset).max(GENESIS_ASSETS_MAX).default([]).describe(ASSETS_ABOUT),
  balances: templateBalances.default([]).describe(BALANCES_ABOUT),
  registrar: templateRegistrar,
  markets: templateMarkets.optional(),
  /** `{}` enables validator set changes with the default parameters. */
  members: strict(membersFields)
    .partial()
    .transform((chosen): MembersParameters => ({ ...DEFAULT_MEMBERS_PARAMETERS, ...definedOf(chosen) }))
    .optional(),
  plan: planSchema
    .transform(planFromJson)
    .optional()
    .describe('Modules that are active from the start: as in a genesis, or the JSON of a plan file, whose modules have a "name".'),
}).transform((template, context) => {
  const { assets: _assets, balances: _balances, registrar: _registrar, markets: _markets, plan: _plan, ...rest } = template;
  return { ...rest, ...resolveVenue(template, context) };
});

interface TemplateContext {
  /** Those that its plan may name. */
  readonly modules?: readonly PlannableEntry[];
  /** May add defaults to the JSON before it is validated. */
  readonly complete?: (json: unknown) => unknown;
}

/** Throws CommandFailure "usage" naming every mistake by its path. Calls `warn` for a time that is valid but probably has the wrong unit. */
export async function readTemplate(
  path: string,
  warn: Warn,
  { modules = [], complete = (json) => json }: TemplateContext = {},
): Promise<z.output<typeof genesisTemplateSchema>> {
  const json = await readJsonFile(path, "template", z.unknown(), warn);
  const parsed = genesisTemplateSchema.safeParse(
    complete(hasNamedModules(json) ? await withEncodedPlan(json, { path, entries: modules }) : json),
  );
  if (!parsed.success) throw usageFailure(`template ${path} has mistakes:\n${describeIssues(parsed.error).join("\n")}`);
  const template = parsed.data;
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

const OTHER_UNITS = [
  { unit: "seconds", ms: 1_000 },
  { unit: "microseconds", ms: 1 / 1_000 },
] as const;
/** From 2001 to 2286. */
const LIKELY_MS = { min: 1e12, max: 1e13 } as const;
