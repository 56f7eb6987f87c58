/** A throttled link. */

import { namesOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { bytesPerSecond, links } from "./fields.ts";
import { compactLink, UNTIL_HEAL } from "./texts.ts";

export const bandwidth = declareFault({
  name: "bandwidth",
  about: "Each link carries only so many bytes per second.",
  fields: { ...links, bytesPerSecond },
  command: { example: "0-3 100kB", details: UNTIL_HEAL },
  layer: "messages",
  duration: "lasting",
  unit: "messages delayed",
  describe: (action) =>
    `the links from ${namesOf(action.from)} to ${namesOf(action.to)} carry only ${action.bytesPerSecond} bytes per second`,
  label: () => "low bandwidth",
  compact: (action) => `bandwidth(${compactLink(action)},${action.bytesPerSecond}B/s)`,
});
