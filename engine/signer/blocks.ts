/** RS19: the blocks of the signer's votes, which it never parses. RS20: they leave in the order in which they came, so that its driver
 *  frees whole files. Safety does not rest on them, and no request is refused for their sake. */

import type { BlockHash } from "../../types/ids.ts";
import { type BlockName, SIGNER_BLOCK_BYTES_KEPT, SIGNER_BLOCK_VIEWS_KEPT, SIGNER_BLOCKS_MAX } from "../../types/signer/messages.ts";
import type { SignerPosition, VotedBlock } from "./interface.ts";

export class VotedBlocks {
  /** Oldest first. */
  readonly #blocks: VotedBlock[];
  #bytes: number;

  constructor(stored: readonly VotedBlock[]) {
    this.#blocks = [...stored];
    this.#bytes = stored.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  get names(): readonly BlockName[] {
    return this.#blocks.map(({ bytes: _, ...name }) => name);
  }

  bytesOf(blockHash: BlockHash): Uint8Array | undefined {
    return this.#blocks.findLast((block) => block.blockHash === blockHash)?.bytes;
  }

  /** False if it is held already, or its view is full. FF12: a view has one block for each validator's vote at most. */
  add(block: VotedBlock, { validators }: SignerPosition): boolean {
    const ofView = this.#blocks.filter(({ epoch, view }) => epoch === block.epoch && view === block.view);
    if (ofView.length >= validators.set.validators.length || this.bytesOf(block.blockHash) !== undefined) return false;
    this.#blocks.push(block);
    this.#bytes += block.bytes.length;
    return true;
  }

  /** Returns how many of the oldest it has dropped. Every node of the signer has executed `executedHeight`. */
  prune(position: SignerPosition, executedHeight: number): number {
    const finalView = finalViewOf(position);
    let count = 0;
    for (const { view, height, bytes } of this.#blocks) {
      const isNeedless = view + SIGNER_BLOCK_VIEWS_KEPT <= finalView || (view <= finalView && height <= executedHeight);
      const isTooMuch = this.#bytes > SIGNER_BLOCK_BYTES_KEPT || this.#blocks.length - count > SIGNER_BLOCKS_MAX;
      if (!isNeedless && !isTooMuch) break;
      this.#bytes -= bytes.length;
      count += 1;
    }
    this.#blocks.splice(0, count);
    return count;
  }
}

/** Without a CC or FC of this epoch, the floor is the final view that a boundary proof or an import has set. */
export const finalViewOf = ({ finalCertificate, floor }: SignerPosition): number => finalCertificate?.ballot.view ?? floor;
