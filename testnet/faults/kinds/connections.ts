/** Faults at the TCP level, which the relay makes. */

import type { FaultNameIn } from "../../../chaos/faults/index.ts";
import { directionsOf } from "../../../chaos/scenario/fault_actions.ts";
import type { ConnectionCommand } from "../../control/commands.ts";
import type { FaultKind, LiveCommandOf } from "./kind.ts";

const live: LiveCommandOf<FaultNameIn<"connections">> = (fault, { label, validators }) => ({
  type: "connections",
  act: fault.type,
  label,
  ways: directionsOf(fault, validators),
});

/** These faults have no duration. Each is the relay's method of the same name. */
export const brokenKind: FaultKind<Exclude<FaultNameIn<"connections">, "freeze">> = {
  live,
  plan: ({ type, from, to }, { slot, label }) => ({
    begin: [{ type: "connections", act: type, label: `${slot} ${label}`, ways: [{ from, to }] }],
    end: [],
    count: async ({ connections }) => ({ count: await connections(`${slot} ${label}`), reason: "there was no such connection" }),
  }),
};

export const freezeKind: FaultKind<"freeze"> = {
  live,
  plan({ from, to }, { slot, label }) {
    const act = (name: "freeze" | "thaw"): ConnectionCommand => {
      return { type: "connections", act: name, label: `${slot} ${label}`, ways: [{ from, to }] };
    };
    return {
      begin: [act("freeze")],
      end: [act("thaw")],
      // The relay sees encrypted bytes, and cannot count messages.
      unit: "connections whose data was held",
      count: async ({ connections }) => ({ count: await connections(`${slot} ${label}`), reason: "no connection had data to hold" }),
    };
  },
};
