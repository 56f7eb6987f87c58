/** UA5: the rules of the strategy `scheduled`, as data and as a part of scenario files. */

import { integer, listOf, oneOf, oneOrMore, real, strict, VALIDATOR_INDEX_MAX, validatorIndex } from "./fields.ts";
import { MESSAGE_KINDS, type MessageKind } from "./message_kinds.ts";

const SCHEDULE_ACTIONS = ["delay", "withhold", "reorder", "flood", "ignore"] as const;

/** A rule applies to the messages that match all of its conditions. Its span is
 *  max(0, deltas × Δ + deadlines × D + ms), where D is the time that the current leader has for its proposal. */
export interface ScheduleRule {
  /** delay: by the span. reorder: by a random part of it. flood: adds `copies` within it. ignore: applies to incoming messages. */
  readonly action: (typeof SCHEDULE_ACTIONS)[number];
  readonly kinds?: readonly MessageKind[];
  /** Recipients, or senders for `ignore`. */
  readonly peers?: readonly number[];
  /** Its role in the message's view. */
  readonly as?: "leader" | "follower";
  /** `count` consecutive views of each `every`, beginning where view mod every = from. */
  readonly views?: { readonly every: number; readonly from: number; readonly count: number };
  readonly deltas?: number;
  readonly deadlines?: number;
  readonly ms?: number;
  readonly copies?: number;
}

const PERIOD_MAX = 100_000;

const viewsSchema = strict({
  every: integer(2, PERIOD_MAX),
  from: integer(0, PERIOD_MAX).default(0),
  count: integer(1, PERIOD_MAX).default(1),
}).refine(({ every, from, count }) => from < every && count < every, { error: '"from" and "count" must be below "every"' });

const ruleSchema = strict({
  action: oneOf(SCHEDULE_ACTIONS).describe(
    "delay, reorder and flood act within the span, which deltas, deadlines and ms add up to. ignore drops incoming messages.",
  ),
  kinds: oneOrMore(oneOf(MESSAGE_KINDS), { what: "kinds of messages", min: 1, max: MESSAGE_KINDS.length })
    .exactOptional()
    .describe("Default: all."),
  peers: oneOrMore(validatorIndex, { what: "nodes", min: 1, max: VALIDATOR_INDEX_MAX + 1 })
    .exactOptional()
    .describe("The recipients, or the senders of what it ignores. Default: all."),
  as: oneOf(["leader", "follower"]).exactOptional().describe("Its role in the view of the message. Default: both."),
  views: viewsSchema.exactOptional().describe('"count" consecutive views of each "every", beginning at "from". Default: all.'),
  deltas: real(0, 100).exactOptional().describe("The span in multiples of the validator's current Δ."),
  deadlines: real(0, 100).exactOptional().describe("Adds multiples of the time that the current leader has for its proposal."),
  ms: integer(-60_000, 60_000).exactOptional().describe("Milliseconds added to the span. May be negative."),
  copies: integer(1, 1_000).exactOptional().describe("The further copies that flood sends. Default: 1."),
}).refine(
  ({ action, deltas, deadlines, ms }) => (action !== "delay" && action !== "reorder") || (deltas ?? deadlines ?? ms) !== undefined,
  {
    error: 'delay and reorder need "deltas", "deadlines" or "ms"',
  },
);

export const scheduleSchema = listOf(ruleSchema, { what: "rules", min: 1, max: 64 });
