/** If Byzantine validators are to break agreement, the faults that separate the honest ones must be active before any of them starts. A
 *  validator that has once received both sides' messages detects the Byzantine ones and throttles their connections. */

import { faultText } from "../../../chaos/scenario/describe.ts";
import { planOf } from "../../faults/table.ts";
import type { ScenarioPart } from "./part.ts";

export const conspiracyPart: ScenarioPart = {
  obstacles: () => [],
  setup({ expect, faults }) {
    if (expect !== "break") return [];
    return faults.flatMap((fault, index) => {
      const { when, action } = fault;
      if (when.on !== "time" || when.atMs > 0 || fault.targets !== undefined) return [];
      const plan = planOf(action, { isKernel: false });
      if ("unsupported" in plan) return [];
      // Uses the slot that the scheduled fault will have, so that the fault replaces this one.
      return plan(action, { slot: `faults[${index}]`, label: faultText(fault) }).begin.filter((command) => command.type === "fault");
    });
  },
};
