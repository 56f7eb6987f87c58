/** Nondeterministic execution. After the fault, the validator replaces its wrong results. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { integer, oneValidator } from "./fields.ts";

export const wrongResult = declareFault({
  name: "wrongResult",
  about: "The validator executes one block of the null application wrongly, and restarts corrected when the fault ends.",
  fields: { ...oneValidator, height: integer(1, 1_000_000) },
  layer: "process",
  duration: "lasting",
  unit: "blocks executed wrongly",
  isPrepared: true,
  describe: ({ validator, height }) => `${nameOf(validator)} executes block ${height} wrongly`,
  label: () => "wrong result",
});
