/** UP15: how a module compares its part of a venue file with a running chain, for `sealstone upgrade plan --venue`. */

import type { Client } from "../../../client/modules/client.ts";
import { formatDuration } from "../../../command/duration.ts";
import type { PlanNames } from "../../../node/config/plan_names.ts";
import { type PlanForm, readableFieldsOf } from "../../../node/config/plan_values.ts";
import { formatPercent, formatUnits } from "../../../types/assets/units.ts";
import { toHex } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { ModuleApi, Values } from "../../../types/modules/declaration.ts";
import { isActiveVersion, isLaterVersion } from "../../../types/modules/version_numbers.ts";
import type { ModulesResponse } from "../../../types/rpc/module_routes.ts";
import type { Catalog } from "../../client/catalog.ts";
import type { Announced } from "../../types/venue/announcement.ts";
import type { Venue, VenueModule, VenueProgram } from "../../venue_file/venue.ts";

export interface RunningChain {
  readonly node: string;
  readonly client: Client;
  readonly genesis: Genesis;
  readonly list: ModulesResponse;
  readonly catalog: Catalog;
  readonly names: PlanNames;
  /** The venue's operations that wait for approvals or for their time. */
  readonly announced: readonly Announced[];
}

/** A command of `sealstone`, without its key and its node. */
export interface ChangeCommand {
  readonly words: readonly string[];
  /** Left out: one of the venue's keys. */
  readonly signer?: AccountId;
  /** What it announces. The last one is the change itself, and the others are what that needs. */
  readonly announces?: readonly Announced[];
}

export type Remedy =
  | { readonly type: "plan" }
  | { readonly type: "commands"; readonly commands: readonly ChangeCommand[] }
  /** It must wait for another change, is under way, is left to the operators, or is impossible on a running chain. */
  | { readonly type: "later" | "underWay" | "manual" | "fixed"; readonly why: string };

export interface Difference {
  readonly sign: "+" | "~" | "-";
  /** Its position in the file, such as "spot.markets.ETH/USD". */
  readonly key: string;
  readonly text: string;
  readonly remedy: Remedy;
  /** What the operators must know before they make the change. */
  readonly caution?: string | undefined;
}

export interface Comparison {
  readonly differences: readonly Difference[];
  /** The module's "parameters" in a plan file, if a plan must name it. */
  readonly planned?: Readonly<Record<string, unknown>> | undefined;
  /** The module's programs as they can run on the present chain. By default those of the file. */
  readonly programs?: readonly VenueProgram[] | undefined;
  /** Present while their files must stay as they are. */
  readonly whyFilesWait?: string | undefined;
}

export interface ComparisonContext {
  readonly venue: Venue;
  readonly module: VenueModule;
  readonly planForm: PlanForm | undefined;
  readonly chain: RunningChain;
  /** The module's version on the chain; 0 if it is not active. */
  readonly version: number;
  /** The module's parameters in the file, as JSON of a plan file. */
  readonly parameters: Readonly<Record<string, unknown>>;
}

/** The export `compare` of a module. Without one, `compareParameters` is used. The caller itself reports a version that differs. */
export type Compare = (context: ComparisonContext) => Promise<Comparison>;

export interface ChangesEntry {
  readonly changes?: () => Promise<{ readonly compare: Compare }>;
}

export const BY_PLAN: Remedy = { type: "plan" };
export const later = (why: string): Remedy => ({ type: "later", why });
export const fixed = (why: string): Remedy => ({ type: "fixed", why });
export const announcing = (words: readonly string[], ...announces: readonly Announced[]): Remedy => ({
  type: "commands",
  commands: [{ words, announces }],
});

export const versionOf = ({ list }: Pick<RunningChain, "list">, { id }: Pick<ModuleApi, "id">): number =>
  [...list.modules, ...list.configured].find((each) => each.id === id)?.version ?? 0;

/** For an operation that a module has from its second version on. */
export const fromVersion2 = (chain: RunningChain, api: ModuleApi, remedy: Remedy): Remedy =>
  isLaterVersion(versionOf(chain, api)) ? remedy : later(`it needs version 2 of ${api.name}: sealstone upgrade plan --latest`);

/** Those of the plan that activated the module. Undefined if no plan has. */
export function presentParametersOf({ list }: Pick<RunningChain, "list">, api: ModuleApi): Values | undefined {
  return api.parameters.schema.read(list.modules.find(({ id }) => id === api.id)?.parameters);
}

/** The name that the file has for an account, or else its id. */
export const accountText = ({ accounts }: Pick<Venue, "accounts">, id: string): string =>
  accounts.find((each) => each.id === id)?.name ?? id;

/** For a set of accounts, whose order means nothing. */
export const accountsText = (venue: Pick<Venue, "accounts">, ids: readonly string[]): string =>
  `[${ids
    .map((id) => accountText(venue, id))
    .sort()
    .join(", ")}]`;

/** One difference for each key whose two texts, of the chain and of the file, differ. */
export function changedOf(prefix: string, pairs: Readonly<Record<string, readonly [string, string]>>, remedy: Remedy): Difference[] {
  return Object.entries(pairs).flatMap(([key, [present, wanted]]) =>
    present === wanted
      ? []
      : { sign: "~" as const, key: prefix === "" ? key : `${prefix}.${key}`, text: `${present} -> ${wanted}`, remedy },
  );
}

/** The guardian lowers a cap at once and without the file, which would then raise it again. */
export const RAISED_CAP = "If the guardian has lowered the cap, find out why before you raise it.";

interface ParameterChoice {
  /** By default those of the plan that activated the module. */
  readonly present?: Values | undefined;
  /** The file's key for each parameter that has another name there. */
  readonly keys?: Readonly<Record<string, string>>;
  /** Parameters that the module compares in another way. */
  readonly ignored?: readonly string[];
}

/** Compares the parameters one by one. A plan changes them, except those of a module with a legacy placement (UP9). */
export function compareParameters(context: ComparisonContext, choice: ParameterChoice = {}): Comparison {
  const { module, chain, version, parameters } = context;
  const { api } = module;
  const { present = presentParametersOf(chain, api), keys = {}, ignored = [] } = choice;
  const wanted = api.parameters.decode(module.planned.parameters, 0);
  if (!isActiveVersion(version) || present === undefined || wanted === undefined)
    return { differences: [], planned: version === api.version ? undefined : parameters };
  const readable = readableFieldsOf(api, context.planForm);
  const prefix = module.key ?? `modules.${api.name}`;
  const pairs = Object.keys(api.parameters.fields).flatMap((name) => {
    const { alias = name, example } = readable.get(name) ?? {};
    const textOf = (values: Values): string => parameterText(values[name], { name, example, context });
    return ignored.includes(name) ? [] : [[keys[name] ?? `${prefix}.${alias}`, [textOf(present), textOf(wanted)] as const] as const];
  });
  const isFixed = api.legacy !== undefined;
  const differences = changedOf("", Object.fromEntries(pairs), isFixed ? fixed(`no plan changes the parameters of ${api.name}`) : BY_PLAN);
  return { differences, planned: version < api.version || (differences.length > 0 && !isFixed) ? parameters : undefined };
}

export function feeAmountText({ catalog }: Pick<RunningChain, "catalog">, units: bigint | number): string {
  const { decimals = 0, symbol = "" } = catalog.assets.find(({ asset }) => asset === catalog.feeAsset) ?? {};
  return `${formatUnits(units, decimals)} ${symbol}`;
}

function parameterText(value: unknown, { name, example, context }: { name: string; example: unknown; context: ComparisonContext }): string {
  if (value instanceof Uint8Array)
    return Array.isArray(example) ? accountsText(context.venue, toHex(value).match(/.{64}/g) ?? []) : toHex(value);
  if (typeof value === "string") return example === "ACCOUNT" ? accountText(context.venue, value) : JSON.stringify(value);
  if (typeof value !== "number" && typeof value !== "bigint") return `${value}`;
  if (typeof example === "string" && example.endsWith(" USD")) return feeAmountText(context.chain, value);
  if (/Ms(?![a-z])/.test(name)) return formatDuration(Number(value));
  if (/Seconds(?![a-z])/.test(name)) return formatDuration(1_000 * Number(value));
  return /Ppm(?![a-z])/.test(name) ? formatPercent(Number(value)) : `${value}`;
}
