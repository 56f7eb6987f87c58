/** Serves the requested final blocks with seeds that decrypt nothing, and is otherwise honest, so that peers keep asking it. SL5:
 *  decryption results that come with a block are validated like those from an opener. */

import type { Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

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
