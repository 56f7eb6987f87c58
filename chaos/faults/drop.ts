/** A lossy link. */

import { declareFault } from "./define.ts";
import { formerly, messageChance, messages } from "./fields.ts";
import { hasOnly, type LinkAction, linkAction, linkFacts } from "./link.ts";
import { UNTIL_ZERO } from "./texts.ts";

export const drop = declareFault({
  name: "drop",
  about: "Some messages are lost.",
  fields: { ...messages, chance: formerly("loss", messageChance) },
  command: { example: "0:3 30%", details: UNTIL_ZERO },
  unit: "messages dropped",
  toAction: ({ chance, ...rest }): LinkAction => linkAction(rest, { loss: chance }),
  fromAction: (action) => (hasOnly(action, "drop") ? { ...action, chance: action.loss } : undefined),
  ...linkFacts("drop"),
});
