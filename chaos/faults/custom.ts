/** A fault of the user's own system, whose code `runScenario` gets from `defineFault` (CF41). */

import { declareFault } from "./define.ts";
import { identifier } from "./fields.ts";

export const custom = declareFault({
  name: "custom",
  about: "Your own fault, which runScenario has under this name in faults.",
  fields: { name: identifier },
  layer: "outside",
  duration: "lasting",
  unit: "effects",
  describe: ({ name }) => `${name} is in force`,
  label: ({ name }) => name,
});
