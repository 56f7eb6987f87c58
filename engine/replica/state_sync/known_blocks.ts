/** The blocks that are known by hash before a snapshot is loaded, and that its headers must agree with (E25). A certificate of an ended
 *  epoch proves nothing by itself, since its keys may have changed hands. A hash chain must lead down to the snapshot from the checkpoint
 *  or from the newest closing block. */

import { hashHeader } from "../../../crypto/hashes.ts";
import { isClosing, isTail } from "../../../types/blocks/block.ts";
import type { Height } from "../../../types/ids.ts";
import type { HashedHeader } from "../blocks/catch_up_state.ts";
import type { Succession } from "./followed_sets.ts";
import type { Checkpoint } from "./interface.ts";
import type { Offer } from "./offers.ts";

export interface KnownBlocks {
  /** Headers are fetched from this block down. */
  readonly highest: Checkpoint;
  /** They go down to this height at least; undefined: as far as the snapshot needs them. */
  readonly lowestHeight: Height | undefined;
  /** Does this header agree with the offer, the checkpoint and the ends of epochs? */
  fits(entry: HashedHeader): boolean;
}

/** Returns undefined if the offer itself contradicts the checkpoint or an epoch's end. `finalHeight` is the height of our own chain. */
export function knownBlocksOf(
  offer: Offer,
  given: { readonly succession: Succession; readonly checkpoint: Checkpoint | undefined; readonly finalHeight: Height },
): KnownBlocks | undefined {
  const { succession, finalHeight } = given;
  // Our own chain vouches for a checkpoint that it has passed, and peers may have pruned the headers down to it long ago.
  const checkpoint = given.checkpoint !== undefined && given.checkpoint.height > finalHeight ? given.checkpoint : undefined;
  const closings = succession.ends.map(({ closing }): Checkpoint => ({ height: closing.height, hash: hashHeader(closing) }));
  const last = { height: offer.lastHeight, hash: offer.last };
  const anchors = [last, ...closings, ...(checkpoint === undefined ? [] : [checkpoint])];
  const offered = offer.headers.map(({ header, blockHash }): Checkpoint => ({ height: header.height, hash: blockHash }));
  const hashes = new Map([...anchors, ...offered].map(({ height, hash }) => [height, hash]));
  const certifiedHeight = offer.certificate.ballot.height;

  function fits({ header, blockHash }: HashedHeader): boolean {
    const { height } = header;
    if ((hashes.get(height) ?? blockHash) !== blockHash) return false;
    if (height <= finalHeight || height > certifiedHeight) return true;
    // The proof of an epoch that ends with the certified block may not have arrived yet.
    const isEndUnknown = isClosing(header) && height < certifiedHeight && !closings.some(({ hash }) => hash === blockHash);
    return header.epoch === succession.validatorsAt(height).set.epoch && !isTail(header) && !isEndUnknown;
  }

  if (anchors.some(({ height, hash }) => hashes.get(height) !== hash) || !offer.headers.every(fits)) return undefined;
  const highest = anchors.reduce((found, anchor) => (anchor.height > found.height ? anchor : found));
  return { highest, lowestHeight: checkpoint?.height, fits };
}
