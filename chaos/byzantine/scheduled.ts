/** UA5: delays, withholds, reorders, repeats or ignores messages by a list of rules in the scenario, which the search for slow schedules
 *  writes. It signs nothing that an honest validator would not, so it leaves no evidence. */

import { unreachable } from "../../types/assert.ts";
import { DELAY_MS_MAX } from "../faults/fields.ts";
import { isAmongKinds, type MessageKind, type ScheduleRule } from "../scenario/manifest.ts";
import { defineStrategy, type StrategyContext, type StrategyDefinition } from "./definition.ts";
import { createFifoMap, type FifoMap } from "./memory.ts";

const VIEWS_MAX = 64;

interface Passing {
  readonly peer: number;
  readonly kind: MessageKind;
  readonly view: number;
}

/** The leader of each view. */
type Leaders = FifoMap<number, number>;

export function scheduledBy(rules: readonly ScheduleRule[]): StrategyDefinition {
  function rulesFor({ peer, kind, view }: Passing, context: StrategyContext<Leaders>): readonly ScheduleRule[] {
    const { self, view: current, leader, memory: leaders, acts } = context;
    leaders.ensure(current, () => leader);
    const isLeading = (leaders.get(view) ?? leader) === self;
    const matching = rules.filter(
      ({ kinds, peers, as, views }) =>
        (kinds === undefined || isAmongKinds(kinds, kind)) &&
        (peers === undefined || peers.includes(peer)) &&
        (as === undefined || (as === "leader") === isLeading) &&
        (views === undefined || (view + views.every - views.from) % views.every < views.count),
    );
    return matching.length > 0 && acts(view) ? matching : [];
  }

  return defineStrategy({
    memory: (): Leaders => createFifoMap(VIEWS_MAX),
    onSend(message, context) {
      const { to, view, drop, send, note } = context;
      const applied = rulesFor({ peer: to, kind: message.kind, view }, context).filter(({ action }) => action !== "ignore");
      if (applied.length === 0) return;
      for (const { action } of applied) note(`applies "${action}" to its ${message.kind} for ${to}`);
      drop();
      for (const delayMs of applied.reduce((delaysMs, rule) => apply(rule, delaysMs, context), [0]))
        send(to, message, Math.min(delayMs, DELAY_MS_MAX));
    },
    onReceive({ kind, view }, context) {
      const { from, drop, note } = context;
      if (!rulesFor({ peer: from, kind, view }, context).some(({ action }) => action === "ignore")) return;
      note(`ignores the ${kind} of ${from}`);
      drop();
    },
  });
}

/** `delaysMs` has one delay for each copy of the message. */
function apply(rule: ScheduleRule, delaysMs: number[], { deltaMs, proposalWaitMs, random }: StrategyContext): number[] {
  const { deltas = 0, deadlines = 0, ms = 0 } = rule;
  const spanMs = Math.max(0, Math.round(deltas * deltaMs + deadlines * proposalWaitMs + ms));
  switch (rule.action) {
    case "delay":
      return delaysMs.map((delayMs) => delayMs + spanMs);
    case "reorder":
      return delaysMs.map((delayMs) => delayMs + random.between(0, spanMs));
    case "flood": {
      // Only the first is repeated, so that several rules add their copies and do not multiply them.
      const repeat = (delayMs: number) => Array.from({ length: rule.copies ?? 1 }, () => delayMs + random.between(0, spanMs));
      return [...delaysMs, ...delaysMs.slice(0, 1).flatMap(repeat)];
    }
    case "withhold":
      return [];
    case "ignore":
      return delaysMs;
    default:
      return unreachable(rule.action);
  }
}
