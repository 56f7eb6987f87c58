/** SC8: the one reader of faults (vocabulary.ts), for scenario files, the command line and code. It accepts every former spelling, and
 *  its result has the present names, with times in milliseconds. */

import * as z from "zod";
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
import { MESSAGE_KINDS, STRATEGIES } from "./manifest.ts";
import { bytesPerSecond, duration, durationRange, probability, wholeDuration } from "./quantities.ts";
import { scheduleSchema } from "./schedule.ts";

const TIME_MS_MAX = 3_600_000;
const DELAY_MS_MAX = 600_000;

export const SAVE_CONTENTS = ["proposal", "vote", "commit", "timeout", "admission", "finality", "block", "shares", "boundary"] as const;

/** The former names of faults, by their present names. */
const FORMER_FAULT_NAMES = { kill: "crash", restart: "upgrade" } as const;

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
const bothWays = flag.default(false).describe("Also affects the opposite direction.");
const kinds = oneOrMore(kind, { what: `kinds of messages (${MESSAGE_KINDS.join(", ")})`, max: MESSAGE_KINDS.length });
const chance = { chance: probability.describe("The probability for each message: 0.3 or 30%.") };
const delay = duration(DELAY_MS_MAX).meta({ id: "delay" });
const delays = durationRange(DELAY_MS_MAX).meta({ id: "delayRange" });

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
const ROLES = {
  validator: target,
  validators: either([anybody, targets], (value) =>
    typeof value === "number" || Array.isArray(value) || isRole(value) ? targets : anybody,
  ).meta({ id: "targets", description: "A validator's index, a role, a list of both, or all." }),
  groups: listOf(
    either([roleGroup, targetGroup], (value) => (typeof value === "string" ? roleGroup : targetGroup)),
    GROUPS,
  ),
} as unknown as typeof INDICES;

const unsynced = oneOf(["kept", "lost", "torn"])
  .default("lost")
  .describe("What happens to writes that were not synced. On real processes lost is the same as kept: the operating system has them.");
const rollback = {
  saves: count.exactOptional().describe("The number of writes that the store loses. Default: 1."),
  hidesCounter: flag.exactOptional().describe("Also rolls the write counter back, so that the validator cannot notice by itself."),
};
const combined = {
  loss: probability.default(0),
  duplicate: probability.default(0),
  reorder: probability.default(0),
  reorderMs: delay.default(0),
  extraDelayMs: delays.default([0, 0]),
};
const scripted = {
  message: strict({
    from: validatorIndex,
    to: validatorIndex,
    kind,
    view: viewOrHeight.default(0),
    nth: integer(0, 1_000_000_000).default(0),
  }),
  delaysMs: listOf(delay, { what: "delays", max: 16 }),
};

type Shape = Readonly<Record<string, z.ZodType>>;

/** All faults, each with the fields of `extra` behind its own. */
function faultsWith<Extra extends Shape>(naming: typeof INDICES, extra: Extra, formerExtra: Readonly<Record<string, string>> = {}) {
  const { groups } = naming;
  const one = { validator: naming.validator };
  const links = { from: naming.validators, to: naming.validators, bothWays };
  const messages = { ...links, kinds: kinds.default([]).describe("Affects only these kinds of messages. Default: all.") };
  function fault<const Name extends string, Fields extends Shape>(name: Name, about: string, fields: Fields, formerly = {}) {
    const formerNames = Object.entries(FORMER_FAULT_NAMES).flatMap(([present, former]) => (present === name ? [former] : []));
    const shape = { type: tag(name, formerNames).describe(about), ...fields, ...extra };
    return renamed<{ type: ReturnType<typeof tag<Name>> } & Fields & Extra>(shape, { ...formerly, ...formerExtra } as never);
  }
  return variants("type", [
    fault("partition", "Only validators that share a group reach each other.", { groups }),
    fault("cut", "All messages are lost.", links),
    fault("delay", "Messages take longer.", { ...messages, by: delays }, { by: "extraDelayMs" }),
    fault("drop", "Some messages are lost.", { ...messages, ...chance }, { chance: "loss" }),
    fault("duplicate", "Some messages arrive twice.", { ...messages, ...chance }),
    fault("reorder", "Some messages are overtaken by later ones.", { ...messages, ...chance, by: delay }, { by: "reorderMs" }),
    fault("link", "Delay, drop, duplicate and reorder in one fault.", { ...messages, ...combined }),
    fault("bandwidth", "Limits the bandwidth of each link.", { ...links, bytesPerSecond }),
    fault("stall", "Messages wait until the fault ends.", links),
    fault("reset", "The connections break, and are made again.", links),
    fault("halfOpen", 'The connections are lost at "from", and "to" does not notice.', links),
    fault("freeze", "The connections stay open, and nothing flows.", links),
    fault("kill", "Kills the process. It starts again when the fault ends.", { ...one, unsynced }),
    fault("stop", "Shuts the validator down cleanly. It starts again when the fault ends.", one),
    fault("restart", "Shuts the validator down cleanly and starts it again, as a rolling upgrade does.", one),
    fault("pause", "Suspends the process.", one),
    fault("lateStart", "The validator starts only when the fault ends.", one),
    fault("wipe", "Deletes the store. The validator then follows the chain and signs nothing.", one),
    fault("bitFlip", "Flips one bit in the store. The validator must refuse to start.", one),
    fault("truncate", "Cuts the end off the store. The validator must refuse to start.", one),
    fault("rollback", "Replaces the store with an older state.", { ...one, ...rollback }),
    fault("diskFull", "The disk has no free space.", {
      ...one,
      only: oneOf(["index"]).exactOptional().describe("Only the writes of this file fail. In the simulator, all do."),
    }),
    fault("slowDisk", "Each durable write takes this long.", { ...one, by: durationRange(60_000) }, { by: "syncMs" }),
    fault("clockSkew", "The clock is ahead, or behind.", { ...one, by: wholeDuration(-DELAY_MS_MAX, DELAY_MS_MAX) }, { by: "offsetMs" }),
    fault("clockDrift", "The clock runs fast, or slow. Simulator only.", { ...one, partsPerMillion: integer(-500_000, 500_000) }),
    fault("wrongResult", "Executes one block wrongly, and restarts corrected when the fault ends. Simulator only.", {
      ...one,
      height: count,
    }),
    fault("powerCut", "Kills the validator, and loses its unsynced writes. Real processes need --kernel.", one),
    fault("deadName", "Queries for the validator's DNS name get no response. Needs --kernel.", one),
    fault("message", "Sets the delay of each copy of one message. The shrinker writes this. Simulator only.", scripted),
  ]);
}

/** A fault without its timing. Building all variants takes a noticeable time, so commands that read no fault skip it. */
export const faultSchema = z.lazy(() => faultsWith(INDICES, {}));
export type ReadFault = z.output<typeof faultSchema>;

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

const byzantineFields = {
  type: tag("byzantine").optional(),
  validator: validatorIndex,
  strategy: oneOrMore(oneOf(STRATEGIES).meta({ id: "strategy" }), { what: "strategies", min: 1, max: STRATEGIES.length }),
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
