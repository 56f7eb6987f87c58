/** A disk without free space. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { choice, oneValidator, optional } from "./fields.ts";
import { UNTIL_HEAL } from "./texts.ts";

export const diskFull = declareFault({
  name: "diskFull",
  about: "Writes fail with ENOSPC.",
  fields: {
    ...oneValidator,
    only: optional(choice(["index"]), "With index, only the writes of the index fail. In the simulator, all do."),
  },
  command: { example: "1", details: UNTIL_HEAL },
  layer: "disk",
  duration: "lasting",
  unit: "writes refused",
  process: "mayExit",
  canEndQuorum: true,
  describe: ({ validator }) => `the disk of ${nameOf(validator)} is full`,
  label: () => "disk full",
  compact: ({ validator }) => `diskFull(${validator})`,
});
