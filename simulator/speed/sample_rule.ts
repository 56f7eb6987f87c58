/** Draws and varies the rules of a schedule (UA5). It knows the kinds of messages, and no attack. */

import { nodeCountOf } from "../../chaos/scenario/check.ts";
import { hasFastFinality } from "../../chaos/scenario/finality.ts";
import type { MessageKind, Scenario, ScheduleRule } from "../../chaos/scenario/manifest.ts";
import type { Stream } from "../../chaos/trace/streams.ts";

export const CONDITIONS = ["kinds", "peers", "as", "views"] as const;

const ACTIONS = ["delay", "delay", "delay", "withhold", "withhold", "reorder", "flood", "ignore"] as const;
const CONSENSUS_KINDS: readonly MessageKind[] = ["proposal", "proposal", "vote", "commit", "timeout", "certificate"];
const OTHER_KINDS: readonly MessageKind[] = ["transactions", "status", "request", "response"];
const SEALING_KINDS: readonly MessageKind[] = ["list", "shares", "seeds", "openingRequest", "proofs"];
/** Periods that share a factor with the rotation of leaders or with a periodic duty, and some that do not. */
const PERIODS = [2, 3, 4, 7, 8, 12, 14, 16, 21, 32, 64, 128, 256];
const DELTAS_MAX = 4;
const COPIES = [2, 8, 24];

export function sampleRule(scenario: Scenario, stream: Stream): ScheduleRule {
  let rule = sampleEffect(stream);
  if (stream.chance(0.7)) rule = withCondition(rule, "kinds", { scenario, stream });
  for (const condition of ["peers", "as", "views"] as const)
    if (stream.chance(0.35)) rule = withCondition(rule, condition, { scenario, stream });
  return rule;
}

/** UA6: keeps blocks, and perhaps more, from those who lead after `validators`. At a distance each fetch costs them a round trip. */
export function sampleWithholding({ weights }: Scenario, validators: readonly number[], stream: Stream): ScheduleRule {
  const others = (["response", "transactions", "vote"] as const).filter(() => stream.chance(0.5));
  return { action: "withhold", kinds: ["proposal", ...others], peers: validators.map((validator) => (validator + 1) % weights.length) };
}

/** Changes one thing: the span by a little, the action, or one condition. */
export function varyRule(rule: ScheduleRule, scenario: Scenario, stream: Stream): ScheduleRule {
  const { action: _, deltas, deadlines, ms = 0, copies: __, ...conditions } = rule;
  if ((deltas ?? deadlines) !== undefined && stream.chance(0.5)) {
    if (deltas === undefined || stream.chance(0.3)) return { ...rule, ms: ms + stream.between(-20, 20) };
    return { ...rule, deltas: Math.max(0, Math.round(100 * deltas + stream.between(-60, 60)) / 100) };
  }
  if (stream.chance(0.2)) return { ...sampleEffect(stream), ...conditions };
  const condition = stream.pick(CONDITIONS);
  return rule[condition] !== undefined && stream.chance(0.4)
    ? withoutCondition(rule, condition)
    : withCondition(rule, condition, { scenario, stream });
}

export function withoutCondition(rule: ScheduleRule, condition: (typeof CONDITIONS)[number]): ScheduleRule {
  const { [condition]: _, ...rest } = rule;
  return rest;
}

function sampleEffect(stream: Stream): ScheduleRule {
  const action = stream.pick(ACTIONS);
  if (action === "withhold" || action === "ignore") return { action };
  // Timeouts are the leader's deadline or whole multiples of Δ, so a message a little before one is just in time.
  const span = stream.chance(0.4)
    ? { ...(stream.chance(0.5) ? { deadlines: 1 } : { deltas: stream.between(1, DELTAS_MAX - 1) }), ms: -stream.between(10, 50) }
    : { deltas: stream.between(2, 10 * stream.pick([2, DELTAS_MAX])) / 10 };
  return action === "flood" ? { action, ...span, copies: stream.pick(COPIES) } : { action, ...span };
}

function withCondition(
  rule: ScheduleRule,
  condition: (typeof CONDITIONS)[number],
  { scenario, stream }: { readonly scenario: Scenario; readonly stream: Stream },
): ScheduleRule {
  if (condition === "as") return { ...rule, as: stream.pick(["leader", "leader", "follower"] as const) };
  if (condition === "kinds") {
    const kinds = stream.shuffled(kindsIn(scenario)).slice(0, stream.between(1, 4));
    return { ...rule, kinds: [...new Set(kinds)].sort() };
  }
  if (condition === "views") {
    const every = stream.pick(PERIODS);
    return { ...rule, views: { every, from: stream.below(every), count: stream.between(1, every - 1) } };
  }
  const nodes = stream.shuffled([...Array(nodeCountOf(scenario)).keys()]);
  return { ...rule, peers: nodes.slice(0, stream.between(1, Math.max(1, nodes.length - 1))).sort((left, right) => left - right) };
}

const kindsIn = (scenario: Scenario): readonly MessageKind[] => [
  ...CONSENSUS_KINDS,
  ...CONSENSUS_KINDS,
  ...OTHER_KINDS,
  ...(hasFastFinality(scenario) ? (["fastVote", "keep"] as const) : []),
  ...(scenario.sealing === undefined ? [] : SEALING_KINDS),
  ...(scenario.builders === undefined ? [] : (["bid"] as const)),
];
