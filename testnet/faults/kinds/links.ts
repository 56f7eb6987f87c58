/** Faults between validators, at the message port. */

import { NO_EFFECT } from "../../../chaos/verdict/effects.ts";
import type { LiveCommand } from "../../control/commands.ts";
import type { LinkFault } from "../../faults/port.ts";
import type { FaultKind } from "./kind.ts";

export const linkKind: FaultKind<LinkFault> = {
  plan(action, { slot, label }) {
    const command = (actions: readonly LinkFault[]): LiveCommand => ({ type: "fault", slot, label, actions });
    return {
      begin: [command([action])],
      end: [command([])],
      count: ({ inValidators }) => ({ count: inValidators, reason: NO_EFFECT.unmatched }),
    };
  },
};
