/** A link that loses everything in one direction. */

import { namesOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { links } from "./fields.ts";
import { linkLabel, UNTIL_HEAL } from "./texts.ts";

export const cut = declareFault({
  name: "cut",
  about: "All messages are lost.",
  fields: links,
  command: { example: "0-3", details: `The connections stay open. ${UNTIL_HEAL}` },
  layer: "messages",
  duration: "lasting",
  unit: "messages dropped",
  canEndQuorum: true,
  describe: ({ from, to }) => `all messages from ${namesOf(from)} to ${namesOf(to)} are lost`,
  label: (action) => `cut ${linkLabel(action)}`,
});
