/** Disputes find the share that made a combination fail. All validators are asked for one proof over the failed positions; a valid proof
 *  clears its sender, and an invalid one exposes it. If proven shares still give no seed, each is proven separately, so that the failure
 *  can be shown to others. Our own share is proven too, so that a corrupted local secret cannot make others look faulty. */

import { bytesEqual } from "../../../types/bytes.ts";
import type { ValidatorIndex } from "../../../types/ids.ts";
import type { PositionedShare, ProofBatch, ProofRequest, ProofsMessage } from "../../../types/sealing/decryption_message.ts";
import { type BlockState, keyOfPositions, type PositionState, type Shared } from "./state.ts";
import { catchSender, deduce, queueCombination, settleFailure } from "./work.ts";

/** Proof requests of one peer that may wait in the job queue. */
const WAITING_PROOFS_MAX = 8;

/** Requests proofs for the combinations that failed during this step. Called at its end. */
export function flushDisputes(shared: Shared, state: BlockState): void {
  const wrong = state.wrong;
  const unsealable = state.unsealable;
  state.wrong = [];
  state.unsealable = [];
  if (wrong.length > 0) askProofs(shared, state, { positions: wrong, isSeparate: false });
  const unproven = unsealable.filter((index) => state.positions[index]?.opening === undefined);
  if (unproven.length > 0) askProofs(shared, state, { positions: unproven, isSeparate: true });
}

function askProofs(
  shared: Shared,
  state: BlockState,
  given: { readonly positions: readonly number[]; readonly isSeparate: boolean },
): void {
  const positions = [...given.positions].sort((left, right) => left - right);
  const { isSeparate } = given;
  const request: ProofRequest = { type: "proofRequest", blockHash: state.block.blockHash, positions, isSeparate };
  state.requests.push(request);
  for (const batch of isSeparate ? positions.map((position) => [position]) : [positions]) {
    const key = keyOfPositions(batch);
    if (!state.asked.has(key)) state.asked.set(key, { positions: batch, answered: new Set() });
  }
  shared.effects.push({ type: "broadcast", message: request });
  const { self } = shared;
  if (self === undefined) return;
  for (const batch of prove(shared, state, request)) runVerify(shared, state, self, batch);
}

/** The proof requests whose positions are still unresolved, for resending. */
export function openRequests(state: BlockState): readonly ProofRequest[] {
  return state.requests.filter(({ positions }) => positions.some((index) => state.positions[index]?.opening === undefined));
}

/** Unrequested and duplicate proofs are ignored. */
export function takeProofs(shared: Shared, state: BlockState, from: ValidatorIndex, { batches }: ProofsMessage): void {
  for (const batch of batches) {
    const asked = state.asked.get(keyOfPositions(batch.shares.map(({ position }) => position)));
    if (asked === undefined || asked.answered.has(from)) continue;
    asked.answered.add(from);
    shared.jobs.push({ type: "verify", state, from, batch });
  }
}

export function runVerify(shared: Shared, state: BlockState, from: ValidatorIndex, { shares, proof }: ProofBatch): void {
  const concerned = shares.map(({ position }) => state.positions[position] as PositionState);
  if (!concerned.some((position) => isProofOfUse(position, from))) return;
  const isRight = shared.suite.verifyShares({
    shareKey: state.block.key.shareKeys[from] as Uint8Array,
    sealed: concerned.map(({ item }) => item.sealed),
    shares: shares.map(({ share }) => share),
    proof,
  });
  if (!isRight) {
    catchSender(shared, state, from);
    return;
  }
  const isChanged = shares.some(({ share }, index) => {
    const held = concerned[index]?.shares.get(from);
    return held !== undefined && !bytesEqual(held.share, share);
  });
  // This comes first, since it also discards the sender's unproven shares at other positions.
  if (isChanged) catchSender(shared, state, from);
  else shared.distrusted.delete(from);
  const single = shares.length === 1 ? proof : undefined;
  shares.forEach(({ share }, index) => {
    takeProven(shared, state, { position: concerned[index] as PositionState, from, share, proof: single });
  });
}

const isProofOfUse = (position: PositionState, from: ValidatorIndex): boolean =>
  position.suspects.has(from) || (position.opening === undefined && position.shares.get(from)?.proof === undefined);

function takeProven(
  shared: Shared,
  state: BlockState,
  given: { readonly position: PositionState; readonly from: ValidatorIndex } & Pick<PositionedShare, "share"> & {
      readonly proof: Uint8Array | undefined;
    },
): void {
  const { position, from, share } = given;
  const proof = given.proof ?? position.shares.get(from)?.proof;
  position.suspects.delete(from);
  if (position.opening !== undefined) {
    deduce(shared, state, position);
    return;
  }
  position.shares.set(from, { share, isProven: true, proof });
  settleFailure(shared, state, position);
  queueCombination(shared, state, position);
}

/** Queues a peer's proof request unless the peer has used up its work allowance. The response is sent when the job runs. */
export function takeProofRequest(shared: Shared, state: BlockState, from: ValidatorIndex, request: ProofRequest): void {
  const waiting = state.answering.get(from) ?? 0;
  if (state.ownShares === undefined || state.secretShare === undefined || waiting >= WAITING_PROOFS_MAX) return;
  state.answering.set(from, waiting + 1);
  shared.jobs.push({ type: "prove", state, from, request });
}

export function runProve(shared: Shared, state: BlockState, from: ValidatorIndex, request: ProofRequest): void {
  state.answering.set(from, (state.answering.get(from) ?? 1) - 1);
  const { positions, isSeparate } = request;
  const isNew = !isSeparate && !state.proofs.has(keyOfPositions(positions));
  if (isNew) {
    // An honest peer disputes a position once, so it never asks for more new proofs than there are positions.
    const provenCount = (state.provenFor.get(from) ?? 0) + positions.length;
    if (provenCount > state.positions.length) return;
    state.provenFor.set(from, provenCount);
  }
  const batches = prove(shared, state, request);
  if (batches.length > 0)
    shared.effects.push({ type: "send", to: from, message: { type: "proofs", blockHash: state.block.blockHash, batches } });
}

/** Our own proofs; each is computed once. Empty when we have no share to prove. */
function prove(shared: Shared, state: BlockState, { positions, isSeparate }: ProofRequest): readonly ProofBatch[] {
  const { ownShares, secretShare } = state;
  if (ownShares === undefined || secretShare === undefined) return [];
  const lists = isSeparate ? positions.map((position) => [position]) : [positions];
  return lists.map((list) => {
    const key = keyOfPositions(list);
    const known = state.proofs.get(key);
    if (known !== undefined) return known;
    const sealed = list.map((position) => (state.positions[position] as PositionState).item.sealed);
    const shares = list.map((position) => ({ position, share: ownShares[position] as Uint8Array }));
    const batch = { shares, proof: shared.suite.proveShares({ secretShare, sealed }) };
    state.proofs.set(key, batch);
    return batch;
  });
}
