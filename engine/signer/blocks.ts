/** RS19: the blocks of the signer's votes, which it never parses. RS20: they leave in the order in which they came, so that its driver
 *  frees whole files. Safety does not rest on them, and no request is refused for their sake. */

import { bytesEqual } from "../../types/bytes.ts";
import type { BlockHash } from "../../types/ids.ts";
import { type BlockName, SIGNER_BLOCK_BYTES_KEPT, SIGNER_BLOCK_VIEWS_KEPT, SIGNER_BLOCKS_MAX } from "../../types/signer/messages.ts";
import type { SignerPosition, VotedBlock } from "./interface.ts";

export class VotedBlocks {
  /** Oldest first. */
  readonly #blocks: VotedBlock[];
  /** The lease under which a block came, unless that was before our start. */
  readonly #leases = new WeakMap<VotedBlock, number>();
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

  /** False if it is held already, or its view is full. FF12: a view has one block for each validator's vote at most. Each lease may
   *  correct a block once, since an earlier holder may have sent junk under its hash. */
  add(block: VotedBlock, { validators }: SignerPosition, lease: number): boolean {
    const ofView = this.#blocks.filter(({ epoch, view }) => epoch === block.epoch && view === block.view);
    const held = ofView.findLast(({ blockHash }) => blockHash === block.blockHash);
    if (held === undefined && ofView.length >= validators.set.validators.length) return false;
    if (held !== undefined && (this.#leases.get(held) === lease || bytesEqual(held.bytes, block.bytes))) return false;
    this.#leases.set(block, lease);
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
