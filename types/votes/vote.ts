/** Vote payloads: what a validator signs with its BLS key, and the certificates made of them.
 *  All kinds share one shape so that one collector aggregates all (R3, R5, R11). R13: the epoch is in each. */

import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type BlockHash, Epoch, Height, ValidatorIndex, View, ZERO_HASH } from "../ids.ts";
import { SIGNERS_BYTES, VALIDATORS_MAX } from "../limits.ts";

/** vote: first phase. commit: second phase. timeout: leave the view without a block. fastVote: a vote that excludes a timeout (FF2).
 *  keep: leave the view with this block as a possible parent (FF6). The position here, plus 1, is the kind's code on the wire. */
export const VOTE_KINDS = ["vote", "commit", "timeout", "fastVote", "keep"] as const;
export type VoteKind = (typeof VOTE_KINDS)[number];

/** What is voted on. For a timeout, `height` is 0 and `blockHash` is ZERO_HASH. */
export interface VotePayload {
  readonly kind: VoteKind;
  readonly epoch: Epoch;
  readonly view: View;
  readonly height: Height;
  readonly blockHash: BlockHash;
}

export interface SignedVote {
  /** The vote payload. `ballot` is its name on the wire and in JSON. */
  readonly ballot: VotePayload;
  readonly validator: ValidatorIndex;
  /** BLS signature over the vote payload's signing bytes, 96 bytes. */
  readonly signature: Uint8Array;
}

/** One aggregate over one vote payload: a QC (vote or fastVote), CC (commit), TC (timeout), FC (fastVote, FF3) or KC (keep). */
export interface Certificate {
  readonly ballot: VotePayload;
  /** Signer bitfield, SIGNERS_BYTES bytes. */
  readonly signers: Uint8Array;
  readonly signature: Uint8Array;
}

/** The vote payload of Timeout(view). */
export function timeoutPayload(epoch: Epoch, view: View): VotePayload {
  return { kind: "timeout", epoch, view, height: Height.ZERO, blockHash: ZERO_HASH };
}

export const votePayloadType = ssz.container(
  { kind: ssz.uint8, epoch: ssz.uint64, view: ssz.uint64, height: ssz.uint64, blockHash: ssz.bytes(32) },
  "Ballot",
);

export interface VotePayloadSsz {
  kind: number;
  epoch: number;
  view: number;
  height: number;
  blockHash: Uint8Array;
}

export function votePayloadToSsz(ballot: VotePayload): VotePayloadSsz {
  return { ...ballot, kind: VOTE_KINDS.indexOf(ballot.kind) + 1, blockHash: hashToBytes(ballot.blockHash) };
}

export function votePayloadFromSsz(value: VotePayloadSsz): VotePayload | undefined {
  const kind = VOTE_KINDS[value.kind - 1];
  if (kind === undefined) return undefined;
  const ballot = {
    kind,
    epoch: Epoch.of(value.epoch),
    view: View.of(value.view),
    height: Height.of(value.height),
    blockHash: hashFromBytes<BlockHash>(value.blockHash),
  };
  const namesNoBlock = ballot.blockHash === ZERO_HASH && ballot.height === Height.ZERO;
  return (kind === "timeout") === namesNoBlock ? ballot : undefined;
}

export const signedVoteType = ssz.container({ ballot: votePayloadType, validator: ssz.uint16, signature: ssz.bytes(96) }, "SignedVote");

export interface SignedVoteSsz {
  ballot: VotePayloadSsz;
  validator: number;
  signature: Uint8Array;
}

export const signedVoteToSsz = (vote: SignedVote): SignedVoteSsz => ({ ...vote, ballot: votePayloadToSsz(vote.ballot) });

export function signedVoteFromSsz(value: SignedVoteSsz): SignedVote | undefined {
  const ballot = votePayloadFromSsz(value.ballot);
  if (ballot === undefined || value.validator >= VALIDATORS_MAX) return undefined;
  return { ballot, validator: ValidatorIndex.of(value.validator), signature: value.signature };
}

export const signedVoteCodec: Codec<SignedVote> = defineCodec({
  name: "SignedVote",
  version: 1,
  type: signedVoteType,
  bytesMax: 1 + 57 + 2 + 96,
  toSsz: signedVoteToSsz,
  fromSsz: signedVoteFromSsz,
});

export const certificateType = ssz.container(
  { ballot: votePayloadType, signers: ssz.bytes(SIGNERS_BYTES), signature: ssz.bytes(96) },
  "Certificate",
);

export interface CertificateSsz {
  ballot: VotePayloadSsz;
  signers: Uint8Array;
  signature: Uint8Array;
}

export const certificateToSsz = (certificate: Certificate): CertificateSsz => ({
  ...certificate,
  ballot: votePayloadToSsz(certificate.ballot),
});

export function certificateFromSsz(value: CertificateSsz): Certificate | undefined {
  const ballot = votePayloadFromSsz(value.ballot);
  return ballot === undefined ? undefined : { ...value, ballot };
}

export const CERTIFICATE_BYTES = 57 + SIGNERS_BYTES + 96;

export const certificateCodec: Codec<Certificate> = defineCodec({
  name: "Certificate",
  version: 1,
  type: certificateType,
  bytesMax: 1 + CERTIFICATE_BYTES,
  toSsz: certificateToSsz,
  fromSsz: certificateFromSsz,
});
