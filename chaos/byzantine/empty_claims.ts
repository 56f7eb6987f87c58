/** Always claims a huge height and serves no request, to trap a lagging node that asks only the highest claimant. Claims cost nothing, so
 *  they are only a hint of whom to ask (R7). */

import { type BlockHash, Height } from "../../types/ids.ts";
import { inventHash } from "./inventions.ts";
import type { Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

const HUGE = 2 ** 40;

export function createEmptyClaims(): Strategy {
  return {
    onSend(message, { to }, context) {
      const { view } = context.status;
      if ((message.type !== "status" && message.type !== "response") || !context.acts(view)) return unchanged(message);
      if (message.type === "response") {
        context.note(view, `does not answer ${to}`);
        return [];
      }
      context.note(view, `claims a huge height towards ${to}`);
      const finalHash = inventHash<BlockHash>(context.stream);
      const status = {
        ...message.status,
        finalHeight: Height.plus(message.status.finalHeight, HUGE),
        finalHash,
        oldestHeight: Height.ZERO,
      };
      return unchanged({ type: "status", status });
    },
  };
}
