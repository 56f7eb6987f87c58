/** Inputs, effects and limits for opening (threshold-decrypting) sealed lanes. `createDecryptions` in `decryptions.ts` implements it. Every
 *  method returns effects in order: each may be carried out only after the earlier ones have completed. */

import type { BlockHash, Height, ValidatorIndex, View } from "../../../types/ids.ts";
import type { DecryptionMessage } from "../../../types/sealing/decryption_message.ts";
import type {
  DecryptionResult,
  FoundSeed,
  OpenResult,
  PositionedSeedTask,
  SealingBackend,
  SealingKey,
} from "../../../types/sealing/sealing.ts";

/** One sealed transaction. It has passed the suite's `check` under its label. */
export interface SealedItem {
  readonly label: Uint8Array;
  readonly sealed: Uint8Array;
  /** Our decryption share under the block's key, if a worker precomputed it. It is trusted, and like any share is sent only after
   *  `release`. */
  readonly share?: Uint8Array;
}

export interface HeldBlock {
  readonly blockHash: BlockHash;
  readonly height: Height;
  readonly view: View;
  readonly key: SealingKey;
  /** The transactions that the block will execute, in lane order: the whole lane, a prefix, or none at the end of an epoch. */
  readonly items: readonly SealedItem[];
}

export interface DecryptionConfig {
  /** Blocks with fewer sealed transactions send their shares to everybody at once. 0: never. See also SMALL_SET_FACTOR. */
  readonly fewSealed: number;
  /** SP15: blocks with at least this many sealed transactions hand combinations and seed checks to the driver. */
  readonly offloadMin: number;
  /** After a block is final, seeds are waited for this long before everybody sends shares to everybody, in ms. */
  readonly openMs: number;
}

/** O7: up to so many validators, `fewSealed` is multiplied by the factor. Combining three shares costs less than a message of seeds. */
export const SMALL_SET_MAX = 4;
export const SMALL_SET_FACTOR = 8;
/** Approximate number of group multiplications after which a step yields and requests another with `proceed`. */
export const STEP_WORK_MAX = 1_024;
/** Blocks held at once. At the limit the non-final block with the lowest view is evicted; if all are final, the new block is refused. */
export const HELD_BLOCKS_MAX = 64;
/** Blocks whose decryption results are still served after `forget`. The oldest is dropped first. */
export const RECENT_BLOCKS_MAX = 32;
/** Per-validator limits (count, approximate encoded bytes) on messages for blocks not yet held. The oldest message is evicted. */
export const EARLY_MESSAGES_MAX = 8;
export const EARLY_BYTES_MAX = 256 * 1024;
/** Retries in the fallback wait openMs, then twice as long each time, up to this multiple of openMs. */
export const BACK_OFF_MAX = 16;

/** Misbehaviour that no honest validator commits. The driver penalizes the peer for it. */
export type DecryptionOffence =
  /** A share that its sender's own proof, or its failing proof, shows to be wrong. */
  | "invalidShare"
  /** A seed that does not reproduce the ciphertext's point U. */
  | "invalidSeed"
  /** A failed decryption without threshold proven shares, or whose shares do combine to a seed. */
  | "falseFailure"
  /** A position that the block does not open. */
  | "wrongPosition"
  /** A second share for a position that differs from the first. */
  | "conflictingShare";

export type DecryptionEffect =
  | { readonly type: "send"; readonly to: ValidatorIndex; readonly message: DecryptionMessage }
  /** To every other validator. */
  | { readonly type: "broadcast"; readonly message: DecryptionMessage }
  /** `openingsOf` and `resultsOf` are complete for this block. Emitted once per block, final or not. */
  | { readonly type: "opened"; readonly blockHash: BlockHash }
  | { readonly type: "penalize"; readonly validator: ValidatorIndex; readonly offence: DecryptionOffence }
  /** SP15: run `findSeed` on each task, on any thread, and then call `takeSeeds` with a result for each. */
  | { readonly type: "findSeeds"; readonly blockHash: BlockHash; readonly tasks: readonly PositionedSeedTask[] }
  /** Work is left: call `proceed` after other inputs had their turn. */
  | { readonly type: "proceed" };

export interface DecryptionStatus {
  readonly blockHash: BlockHash;
  readonly height: Height;
  readonly isReleased: boolean;
  readonly isFinal: boolean;
  readonly positionCount: number;
  readonly openedCount: number;
  /** Validators whose shares are missing at positions that we combine, and the openers of the other unopened positions. */
  readonly waitingFor: readonly ValidatorIndex[];
}

export interface Decryptions {
  /** Registers a block whose body has arrived. `isHeld` is false at HELD_BLOCKS_MAX; offer the block again after others were forgotten.
   *  It is true for a block that is already held. */
  hold(block: HeldBlock): { readonly isHeld: boolean; readonly effects: readonly DecryptionEffect[] };
  isHeld(blockHash: BlockHash): boolean;
  /** Releases our shares; nothing else does. Call it once the block is final (SL3). `secretShare` is undefined if we hold no share of
   *  the key. Does nothing if the block is not held or was already released. */
  release(given: { readonly blockHash: BlockHash; readonly secretShare: Uint8Array | undefined }): readonly DecryptionEffect[];
  /** Marks the block as final, which starts the timeout for its decryption results. Does nothing if the block is not held.
   *  O6: an opener that needs longer than `seedsWithinMs` is late. */
  finalize(given: { readonly blockHash: BlockHash; readonly nowMs: number; readonly seedsWithinMs: number }): readonly DecryptionEffect[];
  /** A decoded message over an authenticated link from validator `from`. */
  receive(given: {
    readonly from: ValidatorIndex;
    readonly message: DecryptionMessage;
    readonly nowMs: number;
  }): readonly DecryptionEffect[];
  /** The driver calls this at `dueMs` or later. */
  timer(nowMs: number): readonly DecryptionEffect[];
  readonly dueMs: number | undefined;
  /** Continues the work that a step left over, as requested by the `proceed` effect. */
  proceed(): readonly DecryptionEffect[];
  /** SP15: the results of a `findSeeds` effect. They are trusted. Those for a block that is no longer held are ignored. */
  takeSeeds(given: { readonly blockHash: BlockHash; readonly found: readonly FoundSeed[] }): readonly DecryptionEffect[];
  /** Validates decryption results obtained through block sync, and accepts them if they are correct. */
  adopt(given: { readonly blockHash: BlockHash; readonly openings: readonly DecryptionResult[] }): {
    readonly ok: boolean;
    readonly effects: readonly DecryptionEffect[];
  };
  /** Restores the decryption results of an executed block after a restart, so that they can be served again. */
  restoreDecryptions(given: { readonly blockHash: BlockHash; readonly openings: readonly DecryptionResult[] }): void;
  /** All decryption results in lane order, also of recently forgotten blocks; undefined while one is missing or the block is unknown. */
  openingsOf(blockHash: BlockHash): readonly DecryptionResult[] | undefined;
  /** The decryption results of a held block, in lane order; undefined while a decryption result is missing. */
  resultsOf(blockHash: BlockHash): readonly OpenResult[] | undefined;
  /** Drops a block that was executed or can never be final. Only the decryption results of a complete block are kept. */
  forget(blockHash: BlockHash): void;
  /** Held blocks by height, then hash. */
  status(): readonly DecryptionStatus[];
}

export interface DecryptionsOptions {
  readonly suite: SealingBackend;
  /** Our validator index; undefined for a node that only follows. */
  readonly self: ValidatorIndex | undefined;
  readonly validatorCount: number;
  readonly config: DecryptionConfig;
}
