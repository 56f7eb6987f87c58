/** Responds to every barrier at once and in any epoch: mostly with height 0, so that it ends too early, and otherwise with a huge height,
 *  so that it never ends. A barrier counts only a quorum of executed heights (CL75). */

import { Height } from "../../types/ids.ts";
import type { Strategy } from "./strategy.ts";

const HUGE = Height.of(2 ** 40);
const HUGE_EVERY = 4;

export function createFalseHeights(): Strategy {
  let count = 0;
  return {
    onReceive(message, from, context) {
      const { view } = context.status;
      if (message.type !== "barrierRequest" || !context.acts(view)) return [message];
      const height = ++count % HUGE_EVERY === 0 ? HUGE : Height.ZERO;
      context.note(view, `names height ${height} in the barrier of ${from}`);
      context.send(from, { ...message, type: "barrierResponse", height }, 0);
      return [];
    },
  };
}
