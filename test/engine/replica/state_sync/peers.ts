/** A joiner, and peers that answer as a test tells them. Signatures are a byte here: that of the set whose keys begin with it. */

import { NO_BOUNDARIES } from "../../../../crypto/boundary.ts";
import { hashHeader, sha256, validatorSetContext } from "../../../../crypto/hashes.ts";
import { createEpochMachine } from "../../../../engine/replica/epochs/epoch_machine.ts";
import type { OwnChain, StateSyncEffect } from "../../../../engine/replica/state_sync/interface.ts";
import { createStateSync, type StateSyncOptions } from "../../../../engine/replica/state_sync/state_sync.ts";
import type { SnapshotPlan } from "../../../../types/application.ts";
import { assert } from "../../../../types/assert.ts";
import type { BlsBackend } from "../../../../types/backends.ts";
import type { BlockHeader } from "../../../../types/blocks/block.ts";
import type { BoundaryProof } from "../../../../types/blocks/boundary.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { type BlockHash, Epoch, Height, ValidatorIndex, View, ZERO_HASH } from "../../../../types/ids.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../../types/members/members.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import type { PeerStatus, SyncResponse } from "../../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../../types/sync/sync_request.ts";
import { Signers, type ValidatorSet } from "../../../../types/votes/validator_set.ts";
import type { Certificate } from "../../../../types/votes/vote.ts";
import { activeSet } from "../../../conformance/epoch_samples.ts";
import { CHAIN_ID, counting, header } from "../../../conformance/samples.ts";

export const DAY_MS = 86_400_000;
export const ENDED_MS = header.timeMs;
export const APART = 16;
export const bls = { verifyAggregate: (keys, _message, signature) => keys[0]?.[0] === signature[0] } as Pick<
  BlsBackend,
  "verifyAggregate"
> as BlsBackend;

export const setOf = (epoch: number, mark: number): ValidatorSet => ({
  epoch: Epoch.of(epoch),
  validators: activeSet.validators.slice(0, 1).map((validator) => ({ ...validator, weight: 1, blsPublicKey: counting(48, mark) })),
});

export function certify(of: BlockHeader, mark: number): Certificate {
  const { epoch, view, height } = of;
  const ballot = { kind: "commit", epoch, view, height, blockHash: hashHeader(of) } as const;
  return { ballot, signers: Signers.of([ValidatorIndex.of(0)]), signature: counting(96, mark) };
}

export function endOf(
  epoch: number,
  { mark, next, height = 10 * (epoch + 1) }: Record<"mark" | "next", number> & { readonly height?: number },
) {
  const nextSet = setOf(epoch + 1, next);
  const end = { nextSetHash: validatorSetContext(nextSet).hash, closingHash: ZERO_HASH as BlockHash };
  const closing: BlockHeader = { ...header, epoch: Epoch.of(epoch), height: Height.of(height), view: View.of(height), end };
  return { closing, nextSet, certificate: certify(closing, mark), tail: undefined } satisfies BoundaryProof;
}

const stateIn = (genesis: ValidatorSet): Uint8Array =>
  createEpochMachine({ genesis, timeMs: ENDED_MS, parameters: () => DEFAULT_MEMBERS_PARAMETERS }).encode();

/** The part about epochs of a state that names this set, and has one byte for its members. */
export function partIn(set: ValidatorSet, members = 8): Uint8Array {
  const state = stateIn(set);
  return concatBytes([new Uint8Array(Uint32Array.of(state.length).buffer), state, Uint8Array.of(members)]);
}

export const planIn = (set: ValidatorSet): SnapshotPlan => ({
  names: [],
  isChunk: () => true,
  epochs: { state: sha256(stateIn(set)), candidates: sha256(Uint8Array.of(8)) },
});

/** Of the first epoch, and of the third. */
export const FIRST = { part: partIn(setOf(0, 1)), plan: planIn(setOf(0, 1)) };
export const PART = partIn(setOf(2, 3));
export const plan = planIn(setOf(2, 3));

/** Of a common height, in an epoch whose set has this mark. */
export function offerIn(
  epoch: number,
  { mark, part = PART, height = 2 * APART }: { mark: number; part?: Uint8Array; height?: number },
): SyncResponse {
  const naming = { ...header, epoch: Epoch.of(epoch), height: Height.of(height + 8), view: View.of(40), executedHeight: Height.of(height) };
  return { type: "snapshot", headers: [naming], certificate: certify(naming, mark), manifest: [sha256(part)] };
}

export const AT_GENESIS: OwnChain = {
  finalHeight: Height.ZERO,
  validators: validatorSetContext(setOf(0, 1)),
  boundariesHash: NO_BOUNDARIES,
  checkpointPages: 0,
  timeMs: ENDED_MS,
};

/** A joiner at genesis, and peers that answer as they are told. */
export function meet(
  options: Partial<StateSyncOptions>,
  answers: Readonly<Record<string, (request: SyncRequest) => SyncResponse | undefined>>,
) {
  const joiner = createStateSync({
    chainId: CHAIN_ID,
    bls,
    planOf: () => plan,
    commonHeightsApart: APART,
    vouchersWanted: 2,
    validatorOf: () => undefined,
    leadMin: 8,
    requestDeadlineMs: 1_000,
    own: AT_GENESIS,
    checkpoint: undefined,
    firstRequestId: 1,
    ...options,
  });
  const blamed: PeerKey[] = [];
  const asked: string[] = [];
  let nowMs = 0;
  let unkeptBytes = 0;
  const perform = (effects: readonly StateSyncEffect[]): void => {
    for (const effect of effects) {
      if (effect.type === "penalize" && effect.sender.type === "relay") blamed.push(effect.sender.peer);
      if (effect.type === "find") perform(joiner.step({ type: "found", names: new Set() }, nowMs));
      if (effect.type === "keep") unkeptBytes += effect.bytes;
      if (effect.type !== "request") continue;
      const [from] = effect.candidates;
      const { requestId, request } = effect;
      assert(from !== undefined, "the joiner names whom it asks");
      asked.push(`${from} ${request.type}`);
      const response = answers[from]?.(request);
      if (response !== undefined) perform(joiner.step({ type: "response", requestId, from, response }, nowMs));
    }
  };
  return {
    joiner,
    blamed,
    asked,
    observe(peer: string, epoch: number, claim: Partial<PeerStatus> = {}) {
      const place = { epoch: Epoch.of(epoch), view: View.of(90), finalHeight: Height.of(90) };
      const status = { ...place, finalHash: ZERO_HASH as BlockHash, oldestHeight: Height.of(60), ...claim };
      perform(joiner.step({ type: "peerStatus", peer: peer as PeerKey, status }, nowMs));
    },
    keepAll() {
      const bytes = unkeptBytes;
      unkeptBytes = 0;
      perform(joiner.step({ type: "kept", bytes }, nowMs));
    },
    lose(peer: string) {
      perform(joiner.step({ type: "peerGone", peer: peer as PeerKey }, nowMs));
    },
    /** Two seconds. */
    pass(timeMs: number, own: Partial<OwnChain> = {}) {
      nowMs += 2_000;
      perform(joiner.step({ type: "tick", own: { ...(options.own ?? AT_GENESIS), timeMs, ...own } }, nowMs));
    },
  };
}

export const ENDS = [endOf(0, { mark: 1, next: 2 }), endOf(1, { mark: 2, next: 3 })];
export const honest = (request: SyncRequest): SyncResponse => {
  if (request.type === "boundaries") return { type: "boundaries", proofs: ENDS.slice(request.fromEpoch) };
  if (request.type === "snapshot") return offerIn(2, { mark: 3 });
  return request.type === "keygen" ? { type: "keygen", pieces: [PART] } : { type: "headers", headers: [], certificate: undefined };
};
