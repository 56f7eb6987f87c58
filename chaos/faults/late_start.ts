/** A validator that misses the start of the chain. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";

export const lateStart = declareFault({
  name: "lateStart",
  about: "The validator starts only when the fault ends.",
  fields: oneValidator,
  layer: "process",
  duration: "lasting",
  unit: "starts delayed",
  process: "down",
  isPrepared: true,
  canEndQuorum: true,
  describe: ({ validator }) => `${nameOf(validator)} starts late`,
  label: () => "late start",
});
