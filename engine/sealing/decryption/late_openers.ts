/** O6: bypasses openers that are down or withhold their seeds, so that not every block waits for the fall-back. For their positions we
 *  send our shares to everybody, ask for the others', and combine. Being late is no offence (O3), and each validator decides alone. */

import type { ValidatorIndex } from "../../../types/ids.ts";
import { type BlockState, claimKeyOf, missingOf, ownSharesOf, type PositionState, type Shared } from "./state.ts";
import { queueCombination } from "./work.ts";

/** A late opener is bypassed in this many further blocks. */
export const BYPASSED_BLOCKS = 32;

/** Call it when the block becomes final. */
export function bypassLateOpeners(shared: Shared, state: BlockState): void {
  if (shared.late.size === 0) return;
  bypass(shared, state);
  for (const [opener, blocks] of shared.late) {
    if (blocks > 1) shared.late.set(opener, blocks - 1);
    else shared.late.delete(opener);
  }
}

/** The block's seeds should be here by now. */
export function findLateOpeners(shared: Shared, state: BlockState): void {
  const { late, self, validatorCount } = shared;
  state.lateMs = undefined;
  // A seed that waits for our own check has come in time.
  const isAwaited = ({ opener, position }: PositionState): boolean => opener !== self && !state.claims.has(claimKeyOf(opener, position));
  const awaited = new Set<ValidatorIndex>(missingOf(state).flatMap((position) => (isAwaited(position) ? position.opener : [])));
  const faultyMax = Math.floor((validatorCount - 1) / 3);
  // More than f are slow when all are busy, and further combinations would make that worse.
  if (awaited.size > faultyMax) return;
  for (const opener of awaited) {
    late.delete(opener);
    late.set(opener, BYPASSED_BLOCKS);
  }
  for (const opener of late.keys()) if (late.size > faultyMax) late.delete(opener);
  bypass(shared, state);
}

function bypass(shared: Shared, state: BlockState): void {
  const positions = missingOf(state).filter(({ opener }) => shared.late.has(opener));
  if (positions.length === 0) return;
  const { blockHash } = state.block;
  const shares = ownSharesOf(state, positions);
  if (shares.length > 0) shared.effects.push({ type: "broadcast", message: { type: "shares", blockHash, shares } });
  // The opener may be late only for us, and then nobody sends us shares unasked.
  const request = { type: "openingRequest", blockHash, positions: positions.map(({ position }) => position) } as const;
  shared.effects.push({ type: "broadcast", message: request });
  for (const position of positions) {
    position.isBypassed = true;
    queueCombination(shared, state, position);
  }
}
