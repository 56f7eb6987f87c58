/** Faults that a validator injects into its own process: clock skew, and a slow or full disk. */

import type { PROCESS_FAULTS } from "../../faults/in_force.ts";
import type { ActionOf, FaultKind } from "./kind.ts";

const REASONS = {
  clockSkew: "no reading of its validator's clock was changed",
  slowDisk: "no write of its validator was slowed",
  diskFull: "no write of its validator was refused",
} as const;

export const insideKind: FaultKind<ActionOf<(typeof PROCESS_FAULTS)[number]>> = {
  plan: (action, { slot, label }) => ({
    begin: [{ type: "fault", slot, label, actions: [action] }],
    end: [{ type: "fault", slot, label, actions: [] }],
    count: ({ inValidators }) => ({ count: inValidators, reason: REASONS[action.type] }),
  }),
};
