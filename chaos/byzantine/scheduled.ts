/** UA5: delays, withholds, reorders, repeats or ignores messages by a list of rules in the scenario, which the search for slow schedules
 *  writes. It signs nothing that an honest validator would not, so it leaves no evidence. */

import { unreachable } from "../../types/assert.ts";
import { kindOf, viewOf } from "../network/wire.ts";
import { type ByzantineRole, isAmongKinds, type MessageKind, type ScheduleRule } from "../scenario/manifest.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, Outgoing, Strategy } from "./strategy.ts";

const VIEWS_MAX = 64;

interface Passing {
  readonly peer: number;
  readonly kind: MessageKind;
  /** 0 for a message without a view, which counts as one of the current view. */
  readonly view: number;
}

export function createScheduled(role?: ByzantineRole): Strategy {
  const rules = role?.schedule ?? [];
  const leaders = createFifoMap<number, number>(VIEWS_MAX);

  function rulesFor({ peer, kind, view: own }: Passing, context: ByzantineContext): readonly ScheduleRule[] {
    const { view: current, leader: currentLeader } = context.status;
    leaders.ensure(current, () => currentLeader);
    const view = own === 0 ? current : own;
    const isLeading = (leaders.get(view) ?? currentLeader) === context.self;
    const matching = rules.filter(
      ({ kinds, peers, as, views }) =>
        (kinds === undefined || isAmongKinds(kinds, kind)) &&
        (peers === undefined || peers.includes(peer)) &&
        (as === undefined || (as === "leader") === isLeading) &&
        (views === undefined || (view + views.every - views.from) % views.every < views.count),
    );
    return matching.length > 0 && context.acts(view) ? matching : [];
  }

  return {
    onSend(message, { to, kind, view }, context) {
      let copies: readonly Outgoing[] = [{ message, delayMs: 0 }];
      for (const rule of rulesFor({ peer: to, kind, view }, context)) {
        if (rule.action === "ignore") continue;
        context.note(context.status.view, `applies "${rule.action}" to its ${kind} for ${to}`);
        copies = apply(rule, copies, context);
      }
      return copies;
    },
    onReceive(message, from, context) {
      const kind = kindOf(message);
      if (!rulesFor({ peer: from, kind, view: viewOf(message) }, context).some(({ action }) => action === "ignore")) return [message];
      context.note(context.status.view, `ignores the ${kind} of ${from}`);
      return [];
    },
  };
}

function apply(rule: ScheduleRule, copies: readonly Outgoing[], { status, stream }: ByzantineContext): readonly Outgoing[] {
  const { deltas = 0, deadlines = 0, ms = 0 } = rule;
  const spanMs = Math.max(0, Math.round(deltas * status.deltaMs + deadlines * status.proposalWaitMs + ms));
  const later = ({ message, delayMs }: Outgoing, byMs: number): Outgoing => ({ message, delayMs: delayMs + byMs });
  switch (rule.action) {
    case "delay":
      return copies.map((copy) => later(copy, spanMs));
    case "reorder":
      return copies.map((copy) => later(copy, stream.between(0, spanMs)));
    case "flood": {
      // Only the first is repeated, so that several rules add their copies and do not multiply them.
      const repeat = (copy: Outgoing) => Array.from({ length: rule.copies ?? 1 }, () => later(copy, stream.between(0, spanMs)));
      return [...copies, ...copies.slice(0, 1).flatMap(repeat)];
    }
    case "withhold":
      return [];
    case "ignore":
      return copies;
    default:
      return unreachable(rule.action);
  }
}
