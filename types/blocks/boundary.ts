/** Proof that an epoch has ended, at which block, and which validator set comes next (E7). The proofs form a chain, so a client that
 *  trusts the first set can follow them all. */

import type { Brand } from "../brand.ts";
import { type Codec, defineCodec, ssz } from "../codec.ts";
import { type ValidatorSet, validatorSetCodec } from "../votes/validator_set.ts";
import { type Certificate, certificateFromSsz, certificateToSsz, certificateType } from "../votes/vote.ts";
import { type BlockHeader, ENDED_HEADERS } from "./block_header.ts";

export interface BoundaryProof {
  /** The last final block of the epoch. */
  readonly closing: BlockHeader;
  readonly nextSet: ValidatorSet;
  /** CC of the closing block, or of `tail`. */
  readonly certificate: Certificate;
  /** The tail block that the certificate certifies, if it is not the closing block's. It names the closing block. */
  readonly tail: BlockHeader | undefined;
}

/** A hash over the closing blocks of all epochs up to some epoch, and thereby over their validator sets (E25). */
export type BoundariesHash = Brand<string, "BoundariesHash">;

/** The trusting period, in ms (E25). Former validators may have lost control of their keys, so an older epoch end is trusted only below a
 *  checkpoint. */
export const BOUNDARY_AGE_MS_MAX = 10 * 86_400_000;

/** Proofs per response. */
export const BOUNDARIES_MAX = 32;

const SET_BYTES_MAX = validatorSetCodec.bytesMax;

const boundaryType = ssz.container(
  {
    closing: ENDED_HEADERS.type,
    tails: ssz.list(ENDED_HEADERS.type, 1),
    nextSet: ssz.byteList(SET_BYTES_MAX),
    certificate: certificateType,
  },
  "BoundaryProof",
);

export const boundaryCodec: Codec<BoundaryProof> = defineCodec({
  name: "BoundaryProof",
  version: 1,
  type: boundaryType,
  bytesMax: SET_BYTES_MAX + 2_048,
  toSsz: ({ closing, nextSet, certificate, tail }: BoundaryProof) => ({
    closing: ENDED_HEADERS.toSsz(closing),
    tails: tail === undefined ? [] : [ENDED_HEADERS.toSsz(tail)],
    nextSet: validatorSetCodec.encode(nextSet),
    certificate: certificateToSsz(certificate),
  }),
  fromSsz: (value) => {
    const [tailSsz] = value.tails;
    const closing = ENDED_HEADERS.fromSsz(value.closing);
    const tail = tailSsz === undefined ? undefined : ENDED_HEADERS.fromSsz(tailSsz);
    const nextSet = validatorSetCodec.decode(value.nextSet);
    const certificate = certificateFromSsz(value.certificate);
    if (closing === undefined || !nextSet.ok || certificate === undefined || (tailSsz !== undefined && tail === undefined))
      return undefined;
    return { closing, nextSet: nextSet.value, certificate, tail };
  },
});
