/** A wall clock that jumps. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { DELAY_MS_MAX, formerly, offset, oneValidator } from "./fields.ts";
import { UNTIL_ZERO } from "./texts.ts";

export interface ClockSkewAction {
  readonly type: "clockSkew";
  readonly validator: number;
  readonly offsetMs: number;
}

export const clockSkew = declareFault({
  name: "clockSkew",
  about: "The wall clock is ahead, or behind if the time is negative.",
  fields: { ...oneValidator, by: formerly("offsetMs", offset(DELAY_MS_MAX)) },
  command: { example: "2 5s", details: `by=-5s sets it behind. Timers are unaffected. ${UNTIL_ZERO}` },
  layer: "clock",
  duration: "lasting",
  unit: "clock readings changed",
  toAction: ({ validator, by }): ClockSkewAction => ({ type: "clockSkew", validator, offsetMs: by }),
  fromAction: ({ validator, offsetMs }) => ({ validator, by: offsetMs }),
  isHarmless: ({ offsetMs }) => offsetMs === 0,
  describe: ({ validator, offsetMs }) => `the clock of ${nameOf(validator)} is off by ${offsetMs} ms`,
  label: ({ offsetMs }) => `clock ${offsetMs > 0 ? "+" : ""}${offsetMs} ms`,
  compact: ({ validator, offsetMs }) => `clockSkew(${validator},${offsetMs}ms)`,
});
