/** Keeps retracting and renewing its claim of a huge height. Once it sees a lagging validator it sends nothing else. A node that waited
 *  on each new claim would never catch up, and the others would lack its vote. Block sync waits only for a proven snapshot (E30). */

import { Height } from "../../types/ids.ts";
import type { Strategy } from "./strategy.ts";

const HUGE = 2 ** 40;
/** Statuses are repeated at least every five seconds. The claims follow each status at these delays, so that no gap is long. */
const REPEATS_MS = [0, 2_000, 4_000];
const BEHIND_MIN = 8;

export function createToggledClaims(): Strategy {
  let isSilent = false;
  return {
    onReceive(message, _from, { status }) {
      isSilent ||= message.type === "status" && message.status.finalHeight + BEHIND_MIN <= status.executedHeight;
      return [message];
    },
    onSend(message, { to }, context) {
      const { view } = context.status;
      if (message.type !== "status") return isSilent && context.acts(view) ? [] : [{ message, delayMs: 0 }];
      context.note(view, `takes a huge height back and claims it again towards ${to}`);
      const claim = (height: number) => ({ type: "status", status: { ...message.status, finalHeight: Height.of(height) } }) as const;
      return REPEATS_MS.flatMap((delayMs) => [
        { message: claim(1), delayMs },
        { message: claim(HUGE), delayMs },
      ]);
    },
  };
}
