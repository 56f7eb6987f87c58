/** Responses and status: splits decryption results into messages that fit a frame, rate-limits requests per peer, and reports each block's
 *  state. */

import { type BlockHash, ValidatorIndex } from "../../../types/ids.ts";
import {
  decryptionBytesOf,
  type PositionedDecryption,
  SEEDS_BYTES_MAX,
  type SeedsMessage,
} from "../../../types/sealing/decryption_message.ts";
import type { DecryptionStatus } from "./interface.ts";
import { type Allowance, type BlockState, isComplete, isGathering, missingOf, type Shared } from "./state.ts";

/** How often a peer may request each position within openMs. A shorter lane counts as ALLOWANCE_MIN positions. */
const ALLOWANCE_ROUNDS = 4;
const ALLOWANCE_MIN = 4;

/** Counts the request when it is allowed. */
export function isAllowed(
  allowances: Map<ValidatorIndex, Allowance>,
  given: {
    readonly from: ValidatorIndex;
    readonly asked: number;
    readonly nowMs: number;
    readonly positionCount: number;
    readonly windowMs: number;
  },
): boolean {
  const { from, asked, nowMs, positionCount, windowMs } = given;
  const known = allowances.get(from);
  const allowance = known !== undefined && nowMs - known.windowStartMs < windowMs ? known : { windowStartMs: nowMs, positions: 0 };
  if (allowance.positions + asked > ALLOWANCE_ROUNDS * Math.max(ALLOWANCE_MIN, positionCount)) return false;
  allowance.positions += asked;
  allowances.set(from, allowance);
  return true;
}

/** As few messages as hold the decryption results, each within a frame. */
export function seedsMessages(blockHash: BlockHash, openings: readonly PositionedDecryption[]): readonly SeedsMessage[] {
  const messages: SeedsMessage[] = [];
  let part: PositionedDecryption[] = [];
  let bytes = 0;
  for (const each of openings) {
    const size = decryptionBytesOf(each.opening);
    if (bytes + size > SEEDS_BYTES_MAX) {
      messages.push({ type: "seeds", blockHash, openings: part });
      part = [];
      bytes = 0;
    }
    part.push(each);
    bytes += size;
  }
  if (part.length > 0) messages.push({ type: "seeds", blockHash, openings: part });
  return messages;
}

export function statusOf(shared: Shared, state: BlockState): DecryptionStatus {
  const { block, isReleased, isFinal, positions, openedCount } = state;
  return {
    blockHash: block.blockHash,
    height: block.height,
    isReleased,
    isFinal,
    positionCount: positions.length,
    openedCount,
    waitingFor: isComplete(state) ? [] : waitingFor(shared, state),
  };
}

/** The validators we wait for: those whose share is missing where we combine, and the opener elsewhere. */
function waitingFor(shared: Shared, state: BlockState): readonly ValidatorIndex[] {
  const awaited = new Set<ValidatorIndex>();
  for (const position of missingOf(state)) {
    if (!isGathering(shared, state, position)) {
      awaited.add(position.opener);
      continue;
    }
    for (let index = 0; index < shared.validatorCount; index++) {
      const validator = ValidatorIndex.of(index);
      if (!position.shares.has(validator)) awaited.add(validator);
    }
  }
  return [...awaited].sort((left, right) => left - right);
}
