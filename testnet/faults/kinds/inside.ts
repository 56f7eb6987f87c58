/** Faults that a validator injects into its own process: those of its disk and of its clock. */

import { faultNamed } from "../../../chaos/faults/index.ts";
import type { InsideFaultName } from "../in_force.ts";
import type { FaultKind, LiveCommandOf } from "./kind.ts";
import { lastingCommandOf } from "./lasting.ts";

/** A fault replaces only the validator's earlier one of the same type that meets the same files or operations. */
const live: LiveCommandOf<InsideFaultName> = (fault, context) => {
  const scope = fault.type === "diskFull" ? fault.only : fault.type === "diskError" ? fault.operation : undefined;
  const slot = `${faultNamed(fault.type).layer} ${fault.validator}/${fault.type}${scope === undefined ? "" : ` ${scope}`}`;
  return lastingCommandOf(fault, { ...context, slot });
};

/** `noEffect` is the reason for a count of 0. */
export const insideKind = (own: { readonly noEffect: string }): FaultKind<InsideFaultName> => ({
  live,
  plan: (action, { slot, label }) => ({
    begin: [{ type: "fault", slot, label, actions: [action] }],
    end: [{ type: "fault", slot, label, actions: [] }],
    count: ({ inValidators }) => ({ count: inValidators, reason: own.noEffect }),
  }),
});

/** In a scenario, the validator is started again when the fault ends, as its operator would do (CF23). */
export const diskErrorKind: FaultKind<"diskError"> = {
  live,
  plan: (action, { slot, label }) => ({
    begin: [{ type: "fault", slot, label, actions: [action] }],
    end: [
      { type: "fault", slot, label, actions: [] },
      { type: "process", act: "restart", validator: action.validator, afterDiskError: true },
    ],
    count: ({ inValidators }) => ({ count: inValidators, reason: `no ${action.operation} of its validator failed` }),
  }),
};
