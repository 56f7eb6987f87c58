/** A slow link. */

import { declareFault } from "./define.ts";
import { DELAY_MS_MAX, durationRange, formerly, messages } from "./fields.ts";
import { hasOnly, type LinkAction, linkAction, linkFacts } from "./link.ts";
import { UNTIL_ZERO } from "./texts.ts";

export const delay = declareFault({
  name: "delay",
  about: "Messages take longer.",
  fields: { ...messages, by: formerly("extraDelayMs", durationRange(DELAY_MS_MAX)) },
  command: { example: "0-3 200ms", details: `100ms..300ms is a range. ${UNTIL_ZERO}` },
  unit: "messages delayed",
  toAction: ({ by, ...rest }): LinkAction => linkAction(rest, { extraDelayMs: by }),
  fromAction: (action) => (hasOnly(action, "delay") ? { ...action, by: action.extraDelayMs } : undefined),
  ...linkFacts("delay"),
});
