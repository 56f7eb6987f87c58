/** A crash of the validator's whole machine (KN6). */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";
import type { CrashAction } from "./kill.ts";

export const powerCut = declareFault({
  name: "powerCut",
  about: "Kill the validator, and lose its unsynced writes.",
  fields: oneValidator,
  layer: "process",
  duration: "lasting",
  unit: "kills",
  process: "down",
  canEndQuorum: true,
  toAction: ({ validator }): CrashAction => ({ type: "crash", validator, unsynced: "lost", isPowerCut: true }),
  describe: ({ validator }) => `${nameOf(validator)} loses power`,
  label: () => "power cut",
  compact: ({ validator }) => `powerCut(${validator})`,
});
