/** Faults between validators, at the message port. `chaos/network/network.ts` decides what happens to each message. */

import type { FaultNameIn } from "../../../chaos/faults/index.ts";
import { directionsOf } from "../../../chaos/scenario/fault_actions.ts";
import { NO_EFFECT } from "../../../chaos/verdict/effects.ts";
import type { FaultKind, FaultPlan } from "./kind.ts";
import { lastingCommandOf } from "./lasting.ts";

type LinkFaultName = Exclude<FaultNameIn<"messages">, "message">;

export const planLink: FaultPlan<LinkFaultName> = (action, { slot, label }) => ({
  begin: [{ type: "fault", slot, label, actions: [action] }],
  end: [{ type: "fault", slot, label, actions: [] }],
  count: ({ inValidators }) => ({ count: inValidators, reason: NO_EFFECT.unmatched }),
});

export const linkKind: FaultKind<LinkFaultName> = {
  // A fault replaces the earlier one of its name on the same links and kinds of messages.
  live(fault, context) {
    const ways = "bothWays" in fault ? directionsOf(fault, context.validators) : [];
    const slot = [fault.type, ...ways.map(({ from, to }) => `${from}>${to}`), ...("kinds" in fault ? fault.kinds : [])].join(" ");
    return lastingCommandOf(fault, { ...context, slot });
  },
  plan: planLink,
};
