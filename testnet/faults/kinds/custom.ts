/** A user's own fault in a scenario. `testnet/scenarios/custom_faults.ts` performs its commands. */

import type { FaultPlan } from "./kind.ts";

export const planCustom: FaultPlan<"custom"> = ({ name }, { slot }) => ({
  begin: [{ type: "custom", edge: "begin", name, slot }],
  end: [{ type: "custom", edge: "end", name, slot }],
  count: ({ counted }) => ({ count: counted, reason: "it never called countEffect" }),
});
