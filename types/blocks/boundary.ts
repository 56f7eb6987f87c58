/** E7: what proves that an epoch has ended, where, and who comes next. One follows from the other, so whoever trusts the first set can follow them all. */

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
  /** A tail block that names the closing block, if the certificate is of one. */
  readonly tail: BlockHeader | undefined;
}

/** E25: names the closing blocks of all epochs up to one, and so all their validator sets. */
export type BoundariesHash = Brand<string, "BoundariesHash">;

/** E25: validators of long ago may have lost their keys since. An older end of an epoch, in ms, is believed only below a checkpoint. */
export const BOUNDARY_AGE_MS_MAX = 10 * 86_400_000;

/** Proofs in one answer. */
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
