/** Faults at the TCP level. */

import type { ConnectionCommand } from "../../control/commands.ts";
import type { ActionOf, FaultKind } from "./kind.ts";

/** These faults have no duration. */
export const brokenKind: FaultKind<ActionOf<"reset" | "halfOpen">> = {
  lastsMs: 0,
  plan: ({ type, from, to }, { slot, label }) => ({
    begin: [{ type: "connections", act: type, label: `${slot} ${label}`, ways: [{ from, to }] }],
    end: [],
    count: async ({ connections }) => ({ count: await connections(`${slot} ${label}`), reason: "there was no such connection" }),
  }),
};

export const freezeKind: FaultKind<ActionOf<"freeze">> = {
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

/** These faults need connections that go through the relay. */
export const CONNECTION_FAULTS = ["reset", "halfOpen", "freeze"] as const;
