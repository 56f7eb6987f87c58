/** Serves those who catch up with the blocks that they ask for, under signatures and certificates that nobody made. A block's hash covers neither, so whoever
 *  has them from here cannot know, passes them on, and must not be blamed for it (failure 7, R7). */

import type { Block } from "../../types/blocks/block.ts";
import type { Stream } from "../trace/streams.ts";
import { unchanged } from "./ballots.ts";
import { inventBlsSignature, inventEd25519Signature } from "./inventions.ts";
import type { Strategy } from "./strategy.ts";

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

/** The same block by its hash. */
export function poisoned(block: Block, stream: Stream): Block {
  const { parentCertificate } = block;
  return {
    ...block,
    parentCertificate: parentCertificate === undefined ? undefined : { ...parentCertificate, signature: inventBlsSignature(stream) },
    signature: inventEd25519Signature(stream),
  };
}
