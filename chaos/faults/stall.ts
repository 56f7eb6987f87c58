/** A link that holds its messages back. */

import { namesOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { links } from "./fields.ts";
import { linkLabel, UNTIL_HEAL } from "./texts.ts";

export const stall = declareFault({
  name: "stall",
  about: "Messages wait until the fault ends.",
  fields: links,
  command: { example: "0:3", details: UNTIL_HEAL },
  layer: "messages",
  duration: "lasting",
  unit: "messages held",
  describe: ({ from, to }) => `messages from ${namesOf(from)} to ${namesOf(to)} wait on the link`,
  label: (action) => `stall ${linkLabel(action)}`,
});
