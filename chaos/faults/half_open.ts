/** `from` loses its connections to `to`. What `to` sends is lost until it notices. */

import { namesOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { links } from "./fields.ts";
import { linkLabel } from "./texts.ts";

export const halfOpen = declareFault({
  name: "halfOpen",
  about: "The first side loses its connections, and the second does not notice.",
  fields: links,
  command: {
    example: "0:3",
    details: "With 0:3, it is validator 3 that does not notice.",
    response: "one end has lost them, the other does not know",
  },
  layer: "connections",
  duration: "instant",
  unit: "connections lost",
  describe: ({ from, to }) => `the connections are lost at ${namesOf(from)}, and still look open at ${namesOf(to)}`,
  label: (action) => `half-open ${linkLabel(action)}`,
  shades: ({ from, to }) => [...from, ...to],
});
