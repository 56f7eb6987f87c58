/** The result of validating a block's body (FF13). */

import type { BlockHash } from "../ids.ts";
import type { BlockHeader } from "./block.ts";

/** - `tooMuchGas`: the block gets no vote, but is executed if others certify it (FE13).
 *  - `later`: an earlier block has yet to arrive or to be executed. Another validation result follows.
 *  - `skipped`: the header names a state below the snapshot that this node started from (E31). */
export type BodyValidationResult = "valid" | "invalid" | "tooMuchGas" | "later" | "skipped";

export interface ValidatedBlock {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  readonly verdict: BodyValidationResult;
}
