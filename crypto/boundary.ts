/** Checks that the parts of an epoch boundary proof are consistent (E7). The caller, who knows that epoch's validator set, verifies its
 *  certificate. */

import { type BlockHeader, isClosing, isTail } from "../types/blocks/block.ts";
import type { BoundariesHash, BoundaryProof } from "../types/blocks/boundary.ts";
import { fromHex, toHex } from "../types/bytes.ts";
import { ZERO_HASH } from "../types/ids.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import { hashHeader, sha256, validatorSetContext } from "./hashes.ts";

/** The header that the proof's certificate certifies. */
export const provenHeaderOf = ({ closing, tail }: BoundaryProof): BlockHeader => tail ?? closing;

/** The next epoch's validator set; undefined if the proof's parts are inconsistent. */
export function nextSetOf(proof: BoundaryProof): ValidatorSetContext | undefined {
  const { closing, tail, nextSet, certificate } = proof;
  const { ballot } = certificate;
  const proven = provenHeaderOf(proof);
  // Nothing is verified yet, so the epoch may be the maximum value, which has no successor.
  if (!isClosing(closing) || nextSet.epoch - closing.epoch !== 1) return undefined;
  const isOfClosing = tail === undefined || (isTail(tail) && tail.end?.closingHash === hashHeader(closing) && tail.epoch === closing.epoch);
  const isOfProven = ballot.kind === "commit" && ballot.epoch === proven.epoch && ballot.view === proven.view;
  if (!isOfClosing || !isOfProven || ballot.height !== proven.height || ballot.blockHash !== hashHeader(proven)) return undefined;
  const next = validatorSetContext(nextSet);
  return next.hash === closing.end?.nextSetHash ? next : undefined;
}

/** The boundaries hash of a chain in its first epoch. */
export const NO_BOUNDARIES = ZERO_HASH as string as BoundariesHash;

/** E25: SHA-256 of the hash so far and the hash of the next closing block. */
export const extendBoundariesHash = (before: BoundariesHash, { closing }: Pick<BoundaryProof, "closing">): BoundariesHash =>
  toHex<BoundariesHash>(sha256(fromHex(before + hashHeader(closing))));
