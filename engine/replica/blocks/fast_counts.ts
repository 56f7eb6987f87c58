/** Counts how many blocks with transactions become final by their own FC. It serves status and metrics only. Blocks from catch-up are
 *  not counted, since this node did not see how they became final. */

import type { Height } from "../../../types/ids.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { HashedHeader } from "./catch_up_state.ts";

export class FastCounts {
  #height = 0;
  #blocks = 0;
  #fastBlocks = 0;
  readonly #fromHeight: () => Height | undefined;

  constructor(fromHeight: () => Height | undefined) {
    this.#fromHeight = fromHeight;
  }

  /** Undefined while fast finality is off. */
  get totals(): { readonly blocks: number; readonly fastBlocks: number } | undefined {
    return this.#fromHeight() === undefined ? undefined : { blocks: this.#blocks, fastBlocks: this.#fastBlocks };
  }

  /** Takes final blocks in ascending order. SP14: one that commit votes made final comes first without a certificate, and counts then. */
  note(blocks: readonly HashedHeader[], certificate: Certificate | undefined): void {
    if (this.#fromHeight() === undefined) return;
    for (const { blockHash, header } of blocks) {
      if (header.height <= this.#height || header.transactionCount + header.bundleCount === 0) continue;
      this.#height = header.height;
      this.#blocks++;
      if (certificate?.ballot.kind === "fastVote" && certificate.ballot.blockHash === blockHash) this.#fastBlocks++;
    }
  }
}
