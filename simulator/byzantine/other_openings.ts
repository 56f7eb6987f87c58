/** Gives whoever asks for final blocks the right blocks with seeds that open nothing, and tells the truth otherwise, so that it goes on being asked. SL5: what
 *  comes with a block is judged like what comes from an opener. */

import { unchanged } from "./ballots.ts";
import type { Strategy } from "./strategy.ts";

const SEED_BYTES = 32;

export function createOtherOpenings(): Strategy {
  return {
    onSend(message, { to }, context) {
      if (message.type !== "response" || message.response.type !== "blocks") return unchanged(message);
      const { response } = message;
      if (response.openings.every((ofBlock) => ofBlock.length === 0) || !context.acts(context.status.view)) return unchanged(message);
      const openings = response.openings.map((ofBlock) =>
        ofBlock.map(() => ({ type: "seed", seed: context.stream.bytes(SEED_BYTES) }) as const),
      );
      context.note(context.status.view, `gives ${to} other openings with final blocks`);
      return unchanged({ ...message, response: { ...response, openings } });
    },
  };
}
