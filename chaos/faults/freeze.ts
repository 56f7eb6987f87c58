/** Connections that hang in one direction. */

import { namesOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { links } from "./fields.ts";
import { linkLabel, UNTIL_HEAL, WITH_SIGNERS } from "./texts.ts";

export const freeze = declareFault({
  name: "freeze",
  about: "The connections stay open, and nothing flows.",
  fields: links,
  command: { example: "0:3", details: `${UNTIL_HEAL} ${WITH_SIGNERS}`, response: "the connections stay, and nothing flows" },
  layer: "connections",
  duration: "lasting",
  unit: "messages held",
  describe: ({ from, to }) => `the connections from ${namesOf(from)} to ${namesOf(to)} stay, and nothing flows`,
  label: (action) => `freeze ${linkLabel(action)}`,
});
