/** Serves catch-up requests with the right blocks under fabricated signatures and certificates. A block's hash covers neither, so a
 *  receiver cannot notice, serves them on, and must not be blamed for that (failure 7, R7). */

import type { Block } from "../../types/blocks/block.ts";
import type { Stream } from "../trace/streams.ts";
import { inventBlsSignature, inventEd25519Signature } from "./inventions.ts";
import type { Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

export function createPoisonedBlocks(): Strategy {
  return {
    onSend(message, { to }, context) {
      if (message.type !== "response" || message.response.type !== "blocks" || !context.acts(context.status.view))
        return unchanged(message);
      const blocks = message.response.blocks.map((block) => poisoned(block, context.stream));
      if (blocks.length > 0) context.note(context.status.view, `gives ${to} blocks under made-up signatures`);
      return unchanged({ ...message, response: { ...message.response, blocks } });
    },
  };
}

/** Returns a block with the same hash and invalid signatures. */
export function poisoned(block: Block, stream: Stream): Block {
  const { parentCertificate } = block;
  return {
    ...block,
    parentCertificate: parentCertificate === undefined ? undefined : { ...parentCertificate, signature: inventBlsSignature(stream) },
    signature: inventEd25519Signature(stream),
  };
}
