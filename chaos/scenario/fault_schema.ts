/** SC8: the one reader of faults, for scenario files, the command line and code. It is made from their declarations in `chaos/faults/`.
 *  It accepts every former spelling, and its result has the present names, with times in milliseconds. */

import * as z from "zod";
import { unreachable } from "../../types/assert.ts";
import { DELAY_MS_MAX, type Fields, type FieldType } from "../faults/fields.ts";
import { type AnyFault, FAULTS, type ReadFault } from "../faults/index.ts";
import {
  either,
  flag,
  integer,
  listOf,
  oneOf,
  oneOrMore,
  optionalFlag,
  REPEATS_MAX,
  renamed,
  strict,
  tag,
  VALIDATOR_INDEX_MAX,
  validatorIndex,
  variants,
} from "./fields.ts";
import { isStrategyFile, MESSAGE_KINDS, STRATEGIES, STRATEGY_FILE, type StrategyFile } from "./manifest.ts";
import { bytesPerSecond, duration, durationRange, probability, wholeDuration } from "./quantities.ts";
import { scheduleSchema } from "./schedule.ts";

const TIME_MS_MAX = 3_600_000;
const PATH_LENGTH_MAX = 4_096;

export const SAVE_CONTENTS = ["proposal", "vote", "commit", "timeout", "admission", "finality", "block", "shares", "boundary"] as const;

const count = integer(1, 1_000_000);
const viewOrHeight = integer(0, Number.MAX_SAFE_INTEGER);
const kind = oneOf(MESSAGE_KINDS).meta({ id: "messageKind" });
const byIndex = { validator: validatorIndex };
const nth = count.default(1).describe("Which occurrence counts, from 1.");
const somewhere = { validator: validatorIndex.exactOptional().describe("Wait for this validator. Default: the first to get there.") };

const triggerSchema = variants("on", [
  strict({ on: tag("time"), atMs: duration(TIME_MS_MAX) }).describe('At a time. The key "at" of a fault says the same.'),
  strict({ on: tag("height"), height: viewOrHeight, ...somewhere }).describe("When this height is final."),
  strict({ on: tag("view"), view: viewOrHeight, ...somewhere }).describe("When this view begins."),
  strict({ on: tag("closing"), nth }).describe("When a block is proposed that would close an epoch."),
  strict({ on: tag("leader"), ...byIndex, nth }).describe("When a view begins that this validator leads."),
  strict({ on: tag("save"), ...byIndex, content: oneOf(SAVE_CONTENTS), edge: oneOf(["before", "after"]), nth }).describe(
    "Just before or after this validator writes such content to disk.",
  ),
]).meta({ id: "trigger" });

const everybody = z.literal("all", { error: "must be a validator, a list of validators, or all" });
const some = oneOrMore(validatorIndex, { what: "validators", min: 1, max: VALIDATOR_INDEX_MAX + 1 });
const validators = either([everybody, some], (value) => (typeof value === "number" || Array.isArray(value) ? some : everybody)).meta({
  id: "validators",
  description: "A validator's index, a list of indices, or all.",
});
const kinds = oneOrMore(kind, { what: `kinds of messages (${MESSAGE_KINDS.join(", ")})`, max: MESSAGE_KINDS.length });
const delay = duration(DELAY_MS_MAX).meta({ id: "delay" });
const delayRange = durationRange(DELAY_MS_MAX).meta({ id: "delayRange" });

const group = listOf(validatorIndex, { what: "validators", max: VALIDATOR_INDEX_MAX + 1 });
const GROUPS = { what: "groups of validators", max: VALIDATOR_INDEX_MAX + 1 };

/** How a fault names validators on a running testnet. */
const INDICES = { validator: validatorIndex, validators, groups: listOf(group, GROUPS) };

const role = oneOf(["leader", "random", "minority", "others"]).meta({ id: "role" });
const target = either([validatorIndex, role], (value) => (typeof value === "string" ? role : validatorIndex)).meta({
  id: "target",
  description: "A validator's index, or a role: leader, random, minority, others.",
});
const targets = oneOrMore(target, { what: "validators", min: 1, max: VALIDATOR_INDEX_MAX + 1 });
const isRole = (value: unknown): boolean => role.safeParse(value).success;
const anybody = z.literal("all", {
  error: "must be a validator, a list of validators, or all; or a role: leader, random, minority, others",
});
const roleGroup = role.transform((name) => [name]);
const targetGroup = listOf(target, { what: "validators", max: VALIDATOR_INDEX_MAX + 1 });

/** SC16: how a scenario names them. The roles are hidden from the types until `splitTargets` takes them out (entries.ts). */
const ROLES: Naming = {
  validator: target,
  validators: either([anybody, targets], (value) =>
    typeof value === "number" || Array.isArray(value) || isRole(value) ? targets : anybody,
  ).meta({ id: "targets", description: "A validator's index, a role, a list of both, or all." }),
  groups: listOf(
    either([roleGroup, targetGroup], (value) => (typeof value === "string" ? roleGroup : targetGroup)),
    GROUPS,
  ),
};

const messageName = strict({
  from: validatorIndex,
  to: validatorIndex,
  kind,
  view: viewOrHeight.default(0),
  nth: integer(0, 1_000_000_000).default(0),
});

const identifier = z
  .string({ error: "must be a name" })
  .regex(/^[A-Za-z][\w-]{0,63}$/, { error: "must be one word of up to 64 letters and digits" });

type Naming = Readonly<Record<keyof typeof INDICES, z.ZodType>>;
type Shape = Readonly<Record<string, z.ZodType>>;

function schemaOfType(type: FieldType, naming: Naming): z.ZodType {
  switch (type.kind) {
    case "validator":
    case "validators":
    case "groups":
      return naming[type.kind];
    case "messageKinds":
      return kinds;
    case "flag":
      return flag;
    case "chance":
      return probability;
    case "bytesPerSecond":
      return bytesPerSecond;
    case "message":
      return messageName;
    case "identifier":
      return identifier;
    case "delays":
      return listOf(delay, { what: "delays", max: 16 });
    // The JSON Schema defines the two common ranges only once.
    case "duration":
      return type.maxMs === DELAY_MS_MAX ? delay : duration(type.maxMs);
    case "durationRange":
      return type.maxMs === DELAY_MS_MAX ? delayRange : durationRange(type.maxMs);
    case "offset":
      return wholeDuration(-type.maxMs, type.maxMs);
    case "integer":
      return integer(type.min, type.max);
    case "choice":
      return oneOf(type.names);
    default:
      return unreachable(type);
  }
}

function schemaOfField(field: Fields[string], naming: Naming): z.ZodType {
  const required = schemaOfType(field.type, naming);
  const schema =
    field.presence === "required" ? required : field.presence === "optional" ? required.exactOptional() : required.default(field.default);
  return field.about === undefined ? schema : schema.describe(field.about);
}

/** All faults, each with the fields of `extra` behind its own. */
function faultsWith<Extra extends Shape>(naming: Naming, extra: Extra, formerExtra: Readonly<Record<string, string>> = {}) {
  function variantOf({ name, formerly, about, fields }: AnyFault) {
    const shape: Record<string, z.ZodType> = { type: tag(name, formerly === undefined ? [] : [formerly]).describe(about) };
    const formerKeys: Record<string, string> = { ...formerExtra };
    for (const [key, field] of Object.entries(fields)) {
      shape[key] = schemaOfField(field, naming);
      if (field.formerly !== undefined) formerKeys[key] = field.formerly;
    }
    return renamed<Shape>({ ...shape, ...extra }, formerKeys);
  }
  // A schema that is built in a loop has no useful type, so the declarations give it.
  return variants("type", FAULTS.map(variantOf) as never) as unknown as z.ZodType<ReadFault & z.output<z.ZodObject<Extra>>>;
}

/** A fault without its timing. Building all variants takes a noticeable time, so commands that read no fault skip it. */
export const faultSchema = z.lazy(() => faultsWith(INDICES, {}) as z.ZodType<ReadFault>);

const time = duration(TIME_MS_MAX).meta({ id: "time" });
const forever = z.literal("forever");
const timing = {
  at: time.optional().describe("When the fault begins. Default: at the start."),
  when: triggerSchema.optional().describe('The event that begins the fault, instead of "at".'),
  for: either([forever, time], (value) => (value === "forever" ? forever : time))
    .optional()
    .describe("How long the fault lasts, or forever. Default: until the fault phase ends."),
  every: wholeDuration(1, TIME_MS_MAX).optional().describe('Repeats the fault at this interval, from "at" on.'),
  times: integer(1, REPEATS_MAX).optional().describe("How often it begins. Default: as often as the fault phase allows."),
  optional: optionalFlag,
};

const flatSchema = z.lazy(() =>
  faultsWith(ROLES, timing, { at: "atMs", for: "forMs" })
    .refine(({ at, when }) => at === undefined || when === undefined, { error: 'give either "at" or "when", not both', path: ["at"] })
    .refine(({ every, times }) => every !== undefined || times === undefined, { error: 'needs "every"', path: ["times"] })
    .meta({ not: { required: ["at", "when"] }, dependencies: { times: ["every"] } })
    .transform(({ at = 0, when = { on: "time", atMs: at }, for: forMs, every, times, optional, ...fault }) => ({
      when,
      fault: fault as ReadFault,
      forMs,
      repeat: every === undefined ? undefined : { everyMs: every, ...(times !== undefined && { times }) },
      optional,
    })),
);

const nestedSchema = renamed({ when: triggerSchema, action: faultSchema, for: time.optional(), optional: optionalFlag }, { for: "forMs" })
  .meta({ description: "The former layout of a fault.", doNotSuggest: true })
  .transform(({ when, action, for: forMs, optional }) => ({ when, fault: action, forMs, repeat: undefined, optional }));

/** Whether an entry of `faults` has the former layout, `{ when, action, forMs }`. */
export const isNested = (entry: unknown): boolean => typeof entry === "object" && entry !== null && "action" in entry;

export const isByzantine = (fault: unknown): boolean => (fault as { readonly type?: unknown } | undefined)?.type === "byzantine";

const misplaced = z.never({ error: 'a Byzantine validator misbehaves for the whole run: list it under "byzantine", not under "faults"' });

/** An entry of `faults` in a scenario. */
export const timedFaultSchema = either([flatSchema, nestedSchema], (entry) => {
  if (isByzantine(entry)) return misplaced;
  return isNested(entry) ? nestedSchema : flatSchema;
});
export type TimedFault = z.output<typeof timedFaultSchema>;

const builtInStrategy = oneOf(STRATEGIES);
const strategyFile = z
  .string()
  .max(PATH_LENGTH_MAX)
  .regex(STRATEGY_FILE)
  .describe("Your own file, which exports the result of defineStrategy as strategy.")
  .transform((file) => file as StrategyFile);
const strategy = either([builtInStrategy, strategyFile], (value) => (isStrategyFile(value) ? strategyFile : builtInStrategy)).meta({
  id: "strategy",
});

const byzantineFields = {
  type: tag("byzantine").optional(),
  validator: validatorIndex,
  strategy: oneOrMore(strategy, { what: "strategies", min: 1, max: STRATEGIES.length }),
  chance: probability.default(1).describe("The probability that it misbehaves in a view. Default: 100%."),
  views: listOf(viewOrHeight, { what: "views", max: 10_000 })
    .exactOptional()
    .describe('The views in which it misbehaves, instead of "chance".'),
  schedule: scheduleSchema.exactOptional().describe('The rules of the strategy "scheduled".'),
};

const isScheduleFitting = ({ strategy, schedule }: { readonly strategy: readonly string[]; readonly schedule?: unknown }): boolean =>
  strategy.includes("scheduled") === (schedule !== undefined);
const SCHEDULE_MISTAKE = { error: 'the strategy "scheduled" and the key "schedule" need each other', path: ["schedule"] };

/** An entry of `byzantine` in a scenario. */
export const byzantineEntrySchema = strict({ ...byzantineFields, optional: optionalFlag }).refine(isScheduleFitting, SCHEDULE_MISTAKE);

/** The fields of that fault on a running testnet. */
export const byzantineSchema = strict(byzantineFields).refine(isScheduleFitting, SCHEDULE_MISTAKE);
export type ReadByzantine = z.output<typeof byzantineSchema>;
