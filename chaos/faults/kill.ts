/** A crash of the validator's process. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { choice, oneValidator, withDefault } from "./fields.ts";
import { UNTIL_RESTART } from "./texts.ts";

/** With `isPowerCut`, a real validator loses its unsynced writes too. */
export interface CrashAction {
  readonly type: "crash";
  readonly validator: number;
  readonly unsynced: "kept" | "lost" | "torn";
  readonly isPowerCut?: true;
}

const UNSYNCED = {
  kept: ", and its unsynced writes are kept",
  // The default. It loses unsynced writes only in the simulator, where the stop's own event says so.
  lost: "",
  torn: ", and its last write is torn",
} as const;

export const kill = declareFault({
  name: "kill",
  formerly: "crash",
  about: "Kill the process, which stays down until the fault ends.",
  fields: {
    ...oneValidator,
    unsynced: withDefault(
      choice(["kept", "lost", "torn"]),
      "lost",
      "Writes that were not synced are kept, lost (the default), or torn in half. Real processes keep the lost ones.",
    ),
  },
  command: { example: "2", details: UNTIL_RESTART },
  layer: "process",
  duration: "lasting",
  unit: "kills",
  process: "down",
  canEndQuorum: true,
  toAction: (values): CrashAction => ({ type: "crash", ...values }),
  fromAction: (action) => (action.isPowerCut === true ? undefined : action),
  describe: ({ validator, unsynced }) => `${nameOf(validator)} is killed${UNSYNCED[unsynced]}`,
  label: () => "kill",
});
