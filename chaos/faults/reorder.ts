/** A link on which some messages take up to `by` longer. */

import { declareFault } from "./define.ts";
import { DELAY_MS_MAX, duration, formerly, messageChance, messages } from "./fields.ts";
import { hasOnly, type LinkAction, linkAction, linkFacts } from "./link.ts";
import { UNTIL_ZERO } from "./texts.ts";

export const reorder = declareFault({
  name: "reorder",
  about: "Some messages are delayed, so that later ones overtake them.",
  fields: { ...messages, chance: messageChance, by: formerly("reorderMs", duration(DELAY_MS_MAX)) },
  command: { example: "0-3 20% 100ms", details: UNTIL_ZERO },
  unit: "messages delayed",
  toAction: ({ chance, by, ...rest }): LinkAction => linkAction(rest, { reorder: chance, reorderMs: by }),
  fromAction: (action) => (hasOnly(action, "reorder") ? { ...action, chance: action.reorder, by: action.reorderMs } : undefined),
  ...linkFacts("reorder"),
});
