/** Sends seeds that decrypt nothing: random ones, those of other positions, or for nonexistent positions, also for blocks with another
 *  opener and before anybody could know them. Seeds are self-verifying, so wrong ones are rejected. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHash } from "../../types/ids.ts";
import type { PositionedDecryption } from "../../types/sealing/decryption_message.ts";
import { createSample } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { othersOf, unchanged } from "./vote_payloads.ts";

const SEED_BYTES = 32;

export function createWrongSeeds(): Strategy {
  const seeds = createSample<Uint8Array>({ earlyMax: 4, lateMax: 32 });

  function wrong(position: number, { stream }: ByzantineContext): PositionedDecryption {
    const known = seeds.pick(stream);
    const seed = known !== undefined && stream.chance(0.6) ? known : stream.bytes(SEED_BYTES);
    return { position, opening: { type: "seed", seed } };
  }

  function notify(blockHash: BlockHash, count: number, context: ByzantineContext): void {
    const { stream, status } = context;
    // One position too many, sometimes.
    const positions = Array.from({ length: count + (stream.chance(0.2) ? 1 : 0) }, (_, index) => index);
    const openings = positions.map((position) => wrong(position, context));
    context.note(status.view, `tells wrong seeds of ${blockHash.slice(0, 8)}`);
    for (const to of othersOf(context)) context.send(to, { type: "seeds", blockHash, openings }, stream.below(30));
  }

  return {
    onSend(message, { to }, context) {
      const { view } = context.status;
      if (message.type !== "seeds") return unchanged(message);
      for (const { opening } of message.openings) if (opening.type === "seed") seeds.add(opening.seed);
      if (!context.acts(view)) return unchanged(message);
      context.note(view, `tells ${to} wrong seeds`);
      return unchanged({ ...message, openings: message.openings.map(({ position }) => wrong(position, context)) });
    },
    onReceive(message, _from, context) {
      if (message.type === "proposal" && message.proposal.header.sealedCount > 0 && context.acts(context.status.view)) {
        const { header } = message.proposal;
        notify(hashHeader(header), header.sealedCount, context);
      }
      if (message.type === "seeds") for (const { opening } of message.openings) if (opening.type === "seed") seeds.add(opening.seed);
      return [message];
    },
  };
}
