/** On entering a view, floods everybody with more bytes than an input queue holds: well-formed decryption results of a block that does not
 *  exist. During a disk write they queue beside the others' votes, and must not displace any. */

import { type BlockHash, ValidatorIndex } from "../../types/ids.ts";
import {
  decryptionBytesOf,
  FAILED_SHARES_MAX,
  type PositionedDecryption,
  SEEDS_BYTES_MAX,
} from "../../types/sealing/decryption_message.ts";
import { SEALING_SIZES } from "../../types/sealing/sealing.ts";
import { inventHash } from "./inventions.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { othersOf } from "./vote_payloads.ts";

/** Together more than `INPUT_QUEUE_LIMITS.peerBytesMax`. */
const MESSAGES = 48;
const WITHIN_MS = 10;

/** Fills the largest frame of this kind, sharing one object between all entries. */
function largestDecryptions({ stream }: ByzantineContext): readonly PositionedDecryption[] {
  const share = { share: stream.bytes(SEALING_SIZES.point), proof: stream.bytes(SEALING_SIZES.proof) };
  const shares = Array.from({ length: FAILED_SHARES_MAX }, (_, index) => ({ ...share, validator: ValidatorIndex.of(index) }));
  const opening = { type: "failed", shares } as const;
  const count = Math.floor(SEEDS_BYTES_MAX / decryptionBytesOf(opening));
  return Array.from({ length: count }, (_, position) => ({ position, opening }));
}

export function createByteFlood(): Strategy {
  let openings: readonly PositionedDecryption[] | undefined;
  return {
    onView(view, context) {
      if (othersOf(context).length === 0 || !context.acts(view)) return;
      openings ??= largestDecryptions(context);
      const message = { type: "seeds", blockHash: inventHash<BlockHash>(context.stream), openings } as const;
      for (const to of othersOf(context)) {
        for (let index = 0; index < MESSAGES; index++) context.send(to, message, context.stream.below(WITHIN_MS));
      }
      context.note(view, `floods with ${MESSAGES} large messages`);
    },
  };
}
