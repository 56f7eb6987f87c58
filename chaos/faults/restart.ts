/** An orderly stop and start, as in a rolling upgrade. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";

export interface UpgradeAction {
  readonly type: "upgrade";
  readonly validator: number;
}

export const restart = declareFault({
  name: "restart",
  formerly: "upgrade",
  about: "Start the validator again, after a clean shutdown if it is running.",
  fields: oneValidator,
  command: { example: "2", details: "Add --resume-signing after wipe or rollback." },
  layer: "process",
  duration: "brief",
  unit: "shutdowns",
  process: "down",
  toAction: ({ validator }): UpgradeAction => ({ type: "upgrade", validator }),
  describe: ({ validator }) => `${nameOf(validator)} is shut down cleanly`,
  label: () => "stop",
});
