/** FF5: the signatures which prove that a block can have no fast certificate. A validator stores them before it keeps another block than
 *  that of its fast vote (FF6). After a fork they clear it, and convict others. */

import { ENDING_HEADERS } from "../blocks/block.ts";
import { type Codec, defineCodec, ssz } from "../codec.ts";
import { VALIDATORS_MAX } from "../limits.ts";
import type { SignedHeader } from "./evidence.ts";
import { Signers } from "./validator_set.ts";
import {
  type SignedVote,
  signedVoteFromSsz,
  signedVoteToSsz,
  signedVoteType,
  type VotePayload,
  votePayloadFromSsz,
  votePayloadToSsz,
  votePayloadType,
} from "./vote.ts";

export interface NoFcProof {
  /** The fast vote for the block that cannot have an FC. */
  readonly ballot: VotePayload;
  /** Timeouts of its view, and fast votes for other blocks. At most one of each validator. */
  readonly votes: readonly SignedVote[];
  /** Empty, or the header of that block and then another one that its proposer signed for the view. */
  readonly headers: readonly SignedHeader[];
}

/** The validators that the proof counts against the block, ascending. */
export const signersAgainst = ({ votes, headers }: NoFcProof): readonly number[] =>
  Signers.indices(Signers.of([...votes.map(({ validator }) => validator), ...headers.map(({ header }) => header.proposer)]));

const signedHeaderType = ssz.container({ header: ENDING_HEADERS.type, signature: ssz.bytes(64) }, "SignedHeader");
const noFcProofType = ssz.container(
  { ballot: votePayloadType, votes: ssz.list(signedVoteType, VALIDATORS_MAX), headers: ssz.list(signedHeaderType, 2) },
  "BeatenProof",
);

export const noFcProofCodec: Codec<NoFcProof> = defineCodec({
  name: "BeatenProof",
  version: 1,
  type: noFcProofType,
  bytesMax: 1 + 57 + 8 + VALIDATORS_MAX * 155 + 2 * 512,
  toSsz: ({ ballot, votes, headers }: NoFcProof) => ({
    ballot: votePayloadToSsz(ballot),
    votes: votes.map(signedVoteToSsz),
    headers: headers.map(({ header, signature }) => ({ header: ENDING_HEADERS.toSsz(header), signature })),
  }),
  fromSsz: (value) => {
    const ballot = votePayloadFromSsz(value.ballot);
    const votes = value.votes.flatMap((vote) => signedVoteFromSsz(vote) ?? []);
    const headers = value.headers.flatMap((signed) => {
      const header = ENDING_HEADERS.fromSsz(signed.header);
      return header === undefined ? [] : [{ header, signature: signed.signature }];
    });
    const isWhole = votes.length === value.votes.length && headers.length === value.headers.length && headers.length !== 1;
    return ballot?.kind === "fastVote" && isWhole ? { ballot, votes, headers } : undefined;
  },
});
