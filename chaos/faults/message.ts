/** Scripts one message: its copies arrive after these delays, and with no delays it is lost. */

import { joined, nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { delays, messageName } from "./fields.ts";

export const message = declareFault({
  name: "message",
  about: "Set the delay of each copy of one message, as the shrinker does.",
  fields: { message: messageName, delaysMs: delays },
  layer: "messages",
  duration: "lasting",
  unit: "messages scripted",
  isPrepared: true,
  describe({ message: { from, to, kind, view, nth }, delaysMs }) {
    const fate = delaysMs.length === 0 ? "is lost" : `arrives after ${joined(delaysMs.map((ms) => `${ms} ms`))}`;
    return `${kind} message ${nth} of view ${view} from ${nameOf(from)} to ${nameOf(to)} ${fate}`;
  },
  label: ({ delaysMs }) => (delaysMs.length === 0 ? "message lost" : "message late"),
  shades: (action) => [action.message.to],
  compact: ({ message: { from, to, kind, view, nth }, delaysMs }) =>
    `message(${from}>${to},${kind},v${view},#${nth},${delaysMs.map((ms) => `${ms}ms`).join("/") || "lost"})`,
});
