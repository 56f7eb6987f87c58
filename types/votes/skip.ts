/** FF16, FF17: the two vote payloads that end a view whose fast block has turned out invalid. Both are keeps of a reserved hash, which no
 *  header has. So every release with fast finality decodes them, their signer's record already covers them, and they are no evidence. */

import { type BlockHash, Height, type ValidatorIndex } from "../ids.ts";
import type { VotePayload } from "./vote.ts";

type InView = Pick<VotePayload, "epoch" | "view">;

const REJECTION_HASH = `${"00".repeat(31)}01` as BlockHash;
const SKIP_HASH = `${"00".repeat(31)}02` as BlockHash;

/** The height is the signer's index, so rejections cannot be aggregated. Release 0.3.0 would take their aggregate for a KC. */
export function rejectionPayload({ epoch, view }: InView, validator: ValidatorIndex): VotePayload {
  return { kind: "keep", epoch, view, height: Height.of(validator), blockHash: REJECTION_HASH };
}

export function skipPayload({ epoch, view }: InView): VotePayload {
  return { kind: "keep", epoch, view, height: Height.ZERO, blockHash: SKIP_HASH };
}

export const isRejection = ({ kind, blockHash }: VotePayload): boolean => kind === "keep" && blockHash === REJECTION_HASH;

export const isSkip = ({ kind, blockHash }: VotePayload): boolean => kind === "keep" && blockHash === SKIP_HASH;

/** False for a timeout, a rejection and a skip. */
export const namesBlock = (payload: VotePayload): boolean => payload.kind !== "timeout" && !isRejection(payload) && !isSkip(payload);
