/** What catching up remembers between two steps. `catch_up.ts` has the whole picture. */

import type { Block, BlockHeader } from "../../../types/blocks/block.ts";
import type { BlockHash, Height, ValidatorIndex } from "../../../types/ids.ts";
import type { Opening } from "../../../types/sealing/sealing.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import type { Certificate } from "../../../types/votes/vote.ts";

export interface HashedHeader {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
}

/** Headers that lead down from a certified block and have not met yet what we have. */
export interface Climb {
  readonly certificate: Certificate;
  /** E6: the certificate is of this tail block, which names the closing block that `chain` begins with. */
  readonly tail?: BlockHeader | undefined;
  /** Who has shown the certificate; undefined: consensus has. */
  readonly from?: PeerKey | undefined;
  /** Descending from the certificate's block. As many as one certificate covers, and it takes a quorum to make one. */
  readonly chain: HashedHeader[];
}

/** A block that a peer sent, with its openings as far as they came. */
export interface ServedBlock {
  readonly block: Block;
  readonly openings: readonly Opening[];
  readonly from: PeerKey;
  /** When the block itself came. */
  readonly sinceMs: number;
}

export interface CatchUp {
  /** The highest certificates of each kind whose block's ancestry consensus lacks. */
  commit: Certificate | undefined;
  quorum: Certificate | undefined;
  /** Below a CC. */
  final: Climb | undefined;
  /** Below a QC. */
  certified: Climb | undefined;
  /** E25: the request for a page below the checkpoint that was made last. */
  walking: SyncRequest | undefined;
  /** R16: validators that cannot tell, linked while we were below the checkpoint. Nobody announces them again, so consensus hears of them afterwards. */
  readonly olderValidators: Map<ValidatorIndex, Sender>;
  /** How many peers were asked for a proof that is nearer than the one of `final`. */
  proofsAsked: number;
  /** The last request for a proof brought nothing: what is certified is fetched before claims are followed again. */
  isProofVain: boolean;
  /** Certified blocks that consensus lacks, ascending. */
  ancestry: readonly HashedHeader[];
  /** Blocks that came and wait for their turn; bounded by what is asked for ahead. */
  readonly served: Map<BlockHash, ServedBlock>;
  /** Peers in a row that were given up because the parts of one block's openings took too long. */
  slowOpenings: number;
  /** Where we stood when the sync timer was armed. */
  mark: { readonly finalHeight: Height; readonly executedHeight: Height };
  /** Nothing became final since then: certified blocks are of use now. */
  isStuck: boolean;
}

export function createCatchUp(height: Height): CatchUp {
  return {
    ...{ commit: undefined, quorum: undefined, final: undefined, certified: undefined, proofsAsked: 0, ancestry: [], served: new Map() },
    mark: { finalHeight: height, executedHeight: height },
    walking: undefined,
    slowOpenings: 0,
    olderValidators: new Map(),
    isStuck: false,
    isProofVain: false,
  };
}
