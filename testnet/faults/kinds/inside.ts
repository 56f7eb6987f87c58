/** Faults that a validator injects into its own process: those of its disk and of its clock. */

import type { InsideFaultName } from "../in_force.ts";
import type { FaultKind } from "./kind.ts";
import { lastingCommandOf } from "./lasting.ts";

/** On a running testnet, a fault replaces the validator's earlier one with the same `slot`. `noEffect` is the reason for a count of 0. */
export const insideKind = (own: { readonly slot: string; readonly noEffect: string }): FaultKind<InsideFaultName> => ({
  live: (fault, context) => lastingCommandOf(fault, { ...context, slot: `${own.slot} ${fault.validator}` }),
  plan: (action, { slot, label }) => ({
    begin: [{ type: "fault", slot, label, actions: [action] }],
    end: [{ type: "fault", slot, label, actions: [] }],
    count: ({ inValidators }) => ({ count: inValidators, reason: own.noEffect }),
  }),
});

/** In a scenario, the validator is started again when the fault ends, as its operator would do (CF23). */
export const diskErrorKind: FaultKind<"diskError"> = {
  live: (fault, context) => lastingCommandOf(fault, { ...context, slot: `disk ${fault.validator}` }),
  plan: (action, { slot, label }) => ({
    begin: [{ type: "fault", slot, label, actions: [action] }],
    end: [
      { type: "fault", slot, label, actions: [] },
      { type: "process", act: "restart", validator: action.validator, afterDiskError: true },
    ],
    count: ({ inValidators }) => ({ count: inValidators, reason: `no ${action.operation} of its validator failed` }),
  }),
};
