/** SIGSTOP, or a long pause of the machine. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";
import { WITH_SIGNERS } from "./texts.ts";

export const pause = declareFault({
  name: "pause",
  about: "Suspend the process.",
  fields: oneValidator,
  command: { example: "1", details: `It lasts until "resume 1", and its connections stay open. ${WITH_SIGNERS}` },
  layer: "process",
  duration: "lasting",
  unit: "pauses",
  process: "paused",
  canEndQuorum: true,
  describe: ({ validator }) => `${nameOf(validator)} is paused`,
  label: () => "pause",
});
