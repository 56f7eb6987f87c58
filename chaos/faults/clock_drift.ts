/** A clock with the wrong rate. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { integer, oneValidator } from "./fields.ts";

export const clockDrift = declareFault({
  name: "clockDrift",
  about: "The clock runs fast, or slow.",
  fields: { ...oneValidator, partsPerMillion: integer(-500_000, 500_000) },
  layer: "clock",
  duration: "lasting",
  unit: "clock readings changed",
  describe: ({ validator, partsPerMillion }) => `the clock of ${nameOf(validator)} runs ${partsPerMillion} parts per million too fast`,
  label: ({ partsPerMillion }) => `clock ${partsPerMillion > 0 ? "+" : ""}${partsPerMillion} ppm`,
  compact: ({ validator, partsPerMillion }) => `clockDrift(${validator},${partsPerMillion}ppm)`,
});
