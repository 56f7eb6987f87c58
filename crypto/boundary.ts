/** What a proof that an epoch has ended says, if its parts belong together (E7). Its certificate is checked by whoever knows the set of that epoch. */

import { type BlockHeader, isClosing, isTail } from "../types/blocks/block.ts";
import type { BoundariesHash, BoundaryProof } from "../types/blocks/boundary.ts";
import { fromHex, toHex } from "../types/bytes.ts";
import { ZERO_HASH } from "../types/ids.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import { hashHeader, sha256, validatorSetContext } from "./hashes.ts";

/** The header that the certificate is of. */
export const provenHeaderOf = ({ closing, tail }: BoundaryProof): BlockHeader => tail ?? closing;

/** The set of the next epoch; undefined: the parts do not belong together. */
export function nextSetOf(proof: BoundaryProof): ValidatorSetContext | undefined {
  const { closing, tail, nextSet, certificate } = proof;
  const { ballot } = certificate;
  const proven = provenHeaderOf(proof);
  // Nothing is verified yet, and the epoch may be one that has no next.
  if (!isClosing(closing) || nextSet.epoch - closing.epoch !== 1) return undefined;
  const isOfClosing = tail === undefined || (isTail(tail) && tail.end?.closingHash === hashHeader(closing) && tail.epoch === closing.epoch);
  const isOfProven = ballot.kind === "commit" && ballot.epoch === proven.epoch && ballot.view === proven.view;
  if (!isOfClosing || !isOfProven || ballot.height !== proven.height || ballot.blockHash !== hashHeader(proven)) return undefined;
  const next = validatorSetContext(nextSet);
  return next.hash === closing.end?.nextSetHash ? next : undefined;
}

/** Of a chain in its first epoch. */
export const NO_BOUNDARIES = ZERO_HASH as string as BoundariesHash;

/** E25: SHA-256 of the hash so far and the hash of the next closing block. */
export const extendBoundariesHash = (before: BoundariesHash, { closing }: Pick<BoundaryProof, "closing">): BoundariesHash =>
  toHex<BoundariesHash>(sha256(fromHex(before + hashHeader(closing))));
