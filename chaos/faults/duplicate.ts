/** A link that repeats messages. */

import { declareFault } from "./define.ts";
import { messageChance, messages } from "./fields.ts";
import { hasOnly, type LinkAction, linkAction, linkFacts } from "./link.ts";
import { UNTIL_ZERO } from "./texts.ts";

export const duplicate = declareFault({
  name: "duplicate",
  about: "Some messages arrive twice.",
  fields: { ...messages, chance: messageChance },
  command: { example: "0:3 10%", details: UNTIL_ZERO },
  unit: "messages duplicated",
  toAction: ({ chance, ...rest }): LinkAction => linkAction(rest, { duplicate: chance }),
  fromAction: (action) => (hasOnly(action, "duplicate") ? { ...action, chance: action.duplicate } : undefined),
  ...linkFacts("duplicate"),
});
