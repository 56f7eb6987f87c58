/** Opens positions: collects and combines shares, checks claimed decryption results, and blames validators that are proven wrong.
 *  Blame is exact. A wrong seed, an invalid proof, and a share that differs from the proven one are direct evidence against the sender.
 *  One case is deduced. If a combination gave no seed although one exists, it contained a wrong share (the suite's `isSeedOf` accepts
 *  only the seed that correct shares give). So once all but one of its validators have proven their shares, the last one is at fault. */

import { bytesEqual } from "../../../types/bytes.ts";
import type { ValidatorIndex } from "../../../types/ids.ts";
import type { PositionedDecryption, PositionedShare } from "../../../types/sealing/decryption_message.ts";
import type { DecryptionResult, ProvenShare, Share } from "../../../types/sealing/sealing.ts";
import type { DecryptionOffence } from "./interface.ts";
import { type BlockState, chooseShares, claimKeyOf, isComplete, isGathering, type PositionState, type Shared } from "./state.ts";
import { isSeedRight, validateFailure } from "./validate.ts";

export function penalize(shared: Shared, validator: ValidatorIndex, offence: DecryptionOffence): void {
  shared.effects.push({ type: "penalize", validator, offence });
}

/** Queues a combination if there are enough shares and we combine this position. */
export function queueCombination(shared: Shared, state: BlockState, position: PositionState): void {
  if (position.opening !== undefined || position.isQueued || position.isUnsealable) return;
  if (!isGathering(shared, state, position) || chooseShares(shared, state, position) === undefined) return;
  position.isQueued = true;
  shared.jobs.push({ type: "combine", state, position });
}

export function takeShares(shared: Shared, state: BlockState, from: ValidatorIndex, shares: readonly PositionedShare[]): void {
  for (const { position: index, share } of shares) {
    const position = state.positions[index] as PositionState;
    const held = position.shares.get(from);
    if (held !== undefined && !bytesEqual(held.share, share)) {
      penalize(shared, from, "conflictingShare");
      return;
    }
    if (held !== undefined || position.opening !== undefined || state.caught.has(from)) continue;
    position.shares.set(from, { share, isProven: false, proof: undefined });
    queueCombination(shared, state, position);
  }
}

export function runCombine(shared: Shared, state: BlockState, position: PositionState): void {
  position.isQueued = false;
  if (position.opening !== undefined || position.isUnsealable) return;
  const shares = chooseShares(shared, state, position);
  if (shares === undefined) return;
  const { item } = position;
  const { key } = state.block;
  const seed = shared.suite.combine({ shares, label: item.label, sealed: item.sealed });
  if (seed !== undefined && isSeedRight({ suite: shared.suite, key, item, seed })) {
    acceptCombination(shared, state, position, { shares, seed });
  } else if (position.isDisputed) {
    // All of them are proven: `chooseShares` takes no others in a dispute.
    position.isUnsealable = true;
    state.unsealable.push(position.position);
    settleFailure(shared, state, position);
  } else {
    suspect(state, position, shares);
  }
}

/** `shares` have combined to the right seed. */
export function acceptCombination(
  shared: Shared,
  state: BlockState,
  position: PositionState,
  { shares, seed }: { readonly shares: readonly Share[]; readonly seed: Uint8Array },
): void {
  for (const { validator } of shares) shared.distrusted.delete(validator);
  announce(shared, state, position, { type: "seed", seed });
}

function suspect(state: BlockState, position: PositionState, shares: readonly Share[]): void {
  position.isDisputed = true;
  for (const { validator } of shares) if (position.shares.get(validator)?.isProven === false) position.suspects.add(validator);
  state.wrong.push(position.position);
}

/** The opener broadcasts the decryption result. If all validators received the shares, that is needed only after a dispute. */
function announce(shared: Shared, state: BlockState, position: PositionState, opening: DecryptionResult): void {
  if (position.opener === shared.self && (position.isDisputed || !state.isFew)) state.found.push({ position: position.position, opening });
  settle(shared, state, position, opening);
}

export function settle(shared: Shared, state: BlockState, position: PositionState, opening: DecryptionResult): void {
  position.opening = opening;
  state.openedCount++;
  if (isComplete(state)) {
    state.dueMs = undefined;
    state.lateMs = undefined;
    shared.effects.push({ type: "opened", blockHash: state.block.blockHash });
  }
  if (opening.type === "failed") position.suspects.clear();
  deduce(shared, state, position);
}

/** With threshold proofs of this position alone, its failure can be shown to anybody. */
export function settleFailure(shared: Shared, state: BlockState, position: PositionState): void {
  if (!position.isUnsealable || position.opening !== undefined) return;
  const proven: ProvenShare[] = [];
  for (const [validator, { share, proof }] of position.shares) if (proof !== undefined) proven.push({ validator, share, proof });
  const { threshold } = state.block.key;
  if (proven.length < threshold) return;
  proven.sort((left, right) => left.validator - right.validator);
  announce(shared, state, position, { type: "failed", shares: proven.slice(0, threshold) });
}

/** Blames the last remaining suspect of a combination that should have given the seed. */
export function deduce(shared: Shared, state: BlockState, position: PositionState): void {
  if (position.opening === undefined) return;
  const [last] = position.suspects;
  if (last !== undefined && position.suspects.size === 1 && !position.isExplained) catchSender(shared, state, last);
  if (position.suspects.size === 0) position.shares.clear();
}

/** `validator` sent a wrong share: none of its unproven ones is used any more in this block. */
export function catchSender(shared: Shared, state: BlockState, validator: ValidatorIndex): void {
  if (state.caught.has(validator)) return;
  state.caught.add(validator);
  if (validator !== shared.self) {
    shared.distrusted.add(validator);
    penalize(shared, validator, "invalidShare");
  }
  for (const position of state.positions) {
    if (position.shares.get(validator)?.isProven === false) position.shares.delete(validator);
    if (!position.suspects.delete(validator)) continue;
    position.isExplained = true;
    if (position.opening !== undefined && position.suspects.size === 0) position.shares.clear();
  }
}

/** Handles decryption results that a peer claims. Known ones are compared at once; the rest are queued for verification. */
export function takeClaims(shared: Shared, state: BlockState, from: ValidatorIndex, claims: readonly PositionedDecryption[]): void {
  for (const claim of claims) {
    if (state.liars.has(from)) return;
    const { opening } = state.positions[claim.position] as PositionState;
    const key = claimKeyOf(from, claim.position);
    if (opening !== undefined) {
      if (!isAlike(opening, claim.opening)) catchLiar(shared, state, from, claim.opening);
    } else if (!state.claims.has(key)) {
      state.claims.add(key);
      shared.jobs.push({ type: "check", state, from, claim });
    }
  }
}

/** Two right decryption results of one position are the same seed, or both failures (with shares of any validators). */
function isAlike(known: DecryptionResult, claimed: DecryptionResult): boolean {
  if (known.type === "failed" || claimed.type === "failed") return known.type === claimed.type;
  return bytesEqual(known.seed, claimed.seed);
}

export function runCheck(
  shared: Shared,
  state: BlockState,
  from: ValidatorIndex,
  { position: index, opening }: PositionedDecryption,
): void {
  state.claims.delete(claimKeyOf(from, index));
  const position = state.positions[index] as PositionState;
  if (state.liars.has(from)) return;
  if (position.opening !== undefined) {
    if (!isAlike(position.opening, opening)) catchLiar(shared, state, from, opening);
    return;
  }
  const subject = { suite: shared.suite, key: state.block.key, item: position.item };
  if (opening.type === "seed") {
    if (isSeedRight({ ...subject, seed: opening.seed })) settle(shared, state, position, opening);
    else catchLiar(shared, state, from, opening);
    return;
  }
  const result = validateFailure({ ...subject, shares: opening.shares });
  if (result.type === "failed") settle(shared, state, position, opening);
  else catchLiar(shared, state, from, opening);
  if (result.type === "seed") announce(shared, state, position, result);
}

function catchLiar(shared: Shared, state: BlockState, validator: ValidatorIndex, claim: DecryptionResult): void {
  state.liars.add(validator);
  penalize(shared, validator, claim.type === "seed" ? "invalidSeed" : "falseFailure");
}
