/** The state of catch-up between steps; see `catch_up.ts`. */

import type { ParsedTransaction } from "../../../types/application.ts";
import type { Block, BlockHeader } from "../../../types/blocks/block.ts";
import type { BlockHash, Height } from "../../../types/ids.ts";
import type { DecryptionResult, OpenResult } from "../../../types/sealing/sealing.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import type { Certificate } from "../../../types/votes/vote.ts";

export interface HashedHeader {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
}

/** A chain of headers, descending from a certified block, that has not yet reached a block we hold. */
export interface HeaderSync {
  readonly certificate: Certificate;
  /** E6: the certificate is of this tail block, which names the closing block that `chain` begins with. */
  readonly tail?: BlockHeader | undefined;
  /** The peer that sent the certificate; undefined if it came from consensus. */
  readonly from?: PeerKey | undefined;
  /** Descending from the certificate's block. The length is bounded by what a quorum has certified. */
  readonly chain: HashedHeader[];
}

/** A downloaded block, with the decryption results received so far. */
export interface ServedBlock {
  readonly block: Block;
  readonly openings: readonly DecryptionResult[];
  readonly from: PeerKey;
  /** When the block itself arrived. */
  readonly sinceMs: number;
  /** EL7: set once it is parsed and its decryption results are verified, which happens only once. */
  checked?: { readonly transactions: readonly ParsedTransaction[]; readonly opened: readonly OpenResult[] };
}

export interface CatchUp {
  /** The highest certificates of each kind whose block's ancestry consensus lacks. */
  commit: Certificate | undefined;
  quorum: Certificate | undefined;
  /** The header chain below a CC. */
  final: HeaderSync | undefined;
  /** The header chain below a QC. */
  certified: HeaderSync | undefined;
  /** E25: the latest request for a page of headers below the checkpoint. */
  walking: SyncRequest | undefined;
  /** How many peers were asked for a nearer certificate than that of `final`. */
  proofsAsked: number;
  /** The last request for a proof failed, so certified blocks are fetched before peers' claims are followed again. */
  hasProofFailed: boolean;
  /** Certified blocks that consensus lacks, ascending. */
  ancestry: readonly HashedHeader[];
  /** Downloaded blocks that wait for execution; bounded by the look-ahead. */
  readonly served: Map<BlockHash, ServedBlock>;
  /** Consecutive peers that were dropped because one block's decryption results took too long. */
  slowOpenings: number;
  /** Our heights when the sync timer was armed. */
  mark: { readonly finalHeight: Height; readonly executedHeight: Height };
  /** Nothing became final since then, so certified blocks are worth fetching. */
  isStuck: boolean;
}

export function createCatchUp(height: Height): CatchUp {
  return {
    commit: undefined,
    quorum: undefined,
    final: undefined,
    certified: undefined,
    proofsAsked: 0,
    ancestry: [],
    served: new Map(),
    mark: { finalHeight: height, executedHeight: height },
    walking: undefined,
    slowOpenings: 0,
    isStuck: false,
    hasProofFailed: false,
  };
}
