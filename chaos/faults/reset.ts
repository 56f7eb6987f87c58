/** Both ends lose their connections, and what is in flight. The link comes up again at once. */

import { namesOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { links } from "./fields.ts";

export const reset = declareFault({
  name: "reset",
  about: "The TCP connections break.",
  fields: links,
  command: { example: "0-3", details: "This happens once, and the validators reconnect.", response: "those connections are broken off" },
  layer: "connections",
  duration: "instant",
  unit: "connections reset",
  describe: ({ from, to }) => `the links between ${namesOf(from)} and ${namesOf(to)} are reset, and what was in flight is lost`,
  label: () => "links reset",
  shades: ({ from, to }) => [...from, ...to],
});
