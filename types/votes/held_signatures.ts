/** The signatures of a validator that a peer holds, reported when their link comes up (R16). The receiver verifies each one, so a peer
 *  can withhold signatures but not forge them. */

import { type Codec, defineCodec, eitherCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type BlockHash, Epoch, View } from "../ids.ts";
import {
  CERTIFICATE_BYTES,
  type Certificate,
  certificateFromSsz,
  certificateToSsz,
  certificateType,
  type SignedVote,
  signedVoteFromSsz,
  signedVoteToSsz,
  signedVoteType,
  VOTE_KINDS,
} from "./vote.ts";

/** The signature under a proposal, without the block. */
export interface SignedProposalHash {
  readonly view: View;
  readonly blockHash: BlockHash;
  /** Ed25519 over `proposalSigningBytes`. */
  readonly signature: Uint8Array;
}

export interface HeldSignatures {
  /** Omitted for the chain's first epoch. Signatures of one epoch say nothing about another. */
  readonly epoch?: Epoch | undefined;
  readonly votes: readonly SignedVote[];
  readonly proposals: readonly SignedProposalHash[];
  /** Certificates that contain the receiver's signature, and those that prove the sender's position: its last CC, and the certificate
   *  that admitted it to its view. */
  readonly certificates: readonly Certificate[];
}

/** How many of the newest signatures of each kind are reported. A single one that the receiver's records lack is enough to stop it from
 *  signing. */
export const HELD_SIGNATURES_MAX = 16;
const VOTES_MAX = VOTE_KINDS.length * HELD_SIGNATURES_MAX;
const CERTIFICATES_MAX = 3 * HELD_SIGNATURES_MAX + 3;

const proposalType = ssz.container({ view: ssz.uint64, blockHash: ssz.bytes(32), signature: ssz.bytes(64) }, "SignedProposalHash");

const heldFields = {
  votes: ssz.list(signedVoteType, VOTES_MAX),
  proposals: ssz.list(proposalType, HELD_SIGNATURES_MAX),
  certificates: ssz.list(certificateType, CERTIFICATES_MAX),
};
const heldType = ssz.container(heldFields, "HeldSignatures");
const BYTES_MAX = 1 + 12 + VOTES_MAX * 155 + HELD_SIGNATURES_MAX * 104 + CERTIFICATES_MAX * CERTIFICATE_BYTES;

type HeldSsz = ReturnType<typeof heldType.defaultValue>;

const heldToSsz = ({ votes, proposals, certificates }: HeldSignatures): HeldSsz => ({
  votes: votes.map(signedVoteToSsz),
  proposals: proposals.map((proposal) => ({ ...proposal, blockHash: hashToBytes(proposal.blockHash) })),
  certificates: certificates.map(certificateToSsz),
});

function heldFromSsz(value: HeldSsz): HeldSignatures | undefined {
  const votes = value.votes.flatMap((vote) => signedVoteFromSsz(vote) ?? []);
  const certificates = value.certificates.flatMap((certificate) => certificateFromSsz(certificate) ?? []);
  if (votes.length !== value.votes.length || certificates.length !== value.certificates.length) return undefined;
  const proposals = value.proposals.map(({ view, blockHash, signature }) => {
    return { view: View.of(view), blockHash: hashFromBytes<BlockHash>(blockHash), signature };
  });
  return { votes, proposals, certificates };
}

export const heldSignaturesCodec: Codec<HeldSignatures> = eitherCodec({
  earlier: defineCodec({
    name: "HeldSignatures",
    version: 1,
    type: heldType,
    bytesMax: BYTES_MAX,
    toSsz: heldToSsz,
    fromSsz: heldFromSsz,
  }),
  later: defineCodec({
    name: "HeldSignatures",
    version: 2,
    type: ssz.container({ epoch: ssz.uint64, ...heldFields }, "HeldSignaturesOfEpoch"),
    bytesMax: BYTES_MAX + 8,
    toSsz: (held: HeldSignatures) => ({ epoch: held.epoch ?? 0, ...heldToSsz(held) }),
    fromSsz: (value) => {
      const held = heldFromSsz(value);
      return held === undefined ? undefined : { epoch: Epoch.of(value.epoch), ...held };
    },
  }),
  needsLater: ({ epoch }) => epoch !== undefined,
});
