/** R12: self-contained proof that one validator signed two things of one view that no honest validator signs together. */

import { type BlockHeader, ENDING_HEADERS, type HeaderForm, PLAIN_HEADERS } from "../blocks/block.ts";
import { type Codec, defineCodec, eitherCodec, ssz } from "../codec.ts";
import type { Epoch, ValidatorIndex, View } from "../ids.ts";
import { type SignedVote, signedVoteFromSsz, signedVoteToSsz, signedVoteType } from "./vote.ts";

/** A header with its proposer's signature. */
export interface SignedHeader {
  readonly header: BlockHeader;
  readonly signature: Uint8Array;
}

/** doubleVote: two vote payloads of one view that contradict each other (R12, FF11). */
export type Evidence =
  | { readonly type: "doubleVote"; readonly first: SignedVote; readonly second: SignedVote }
  | { readonly type: "doubleProposal"; readonly first: SignedHeader; readonly second: SignedHeader };

/** The validator, epoch and view that the evidence reports, assuming that it is valid. */
export function offenceOf({ type, first }: Evidence): { readonly epoch: Epoch; readonly view: View; readonly validator: ValidatorIndex } {
  const { epoch, view } = type === "doubleVote" ? first.ballot : first.header;
  return { epoch, view, validator: type === "doubleVote" ? first.validator : first.header.proposer };
}

function evidenceCodecOf(version: number, form: HeaderForm): Codec<Evidence> {
  const signedHeaderType = ssz.container({ header: form.type, signature: ssz.bytes(64) }, "SignedHeader");
  return defineCodec({
    name: "Evidence",
    version,
    type: ssz.container({ votes: ssz.list(signedVoteType, 2), headers: ssz.list(signedHeaderType, 2) }, "Evidence"),
    bytesMax: 1 + 8 + 2 * 512,
    toSsz: (evidence: Evidence) =>
      evidence.type === "doubleVote"
        ? { votes: [evidence.first, evidence.second].map(signedVoteToSsz), headers: [] }
        : {
            votes: [],
            headers: [evidence.first, evidence.second].map(({ header, signature }) => ({ header: form.toSsz(header), signature })),
          },
    fromSsz: (value): Evidence | undefined => {
      if (value.votes.length === 2 && value.headers.length === 0) {
        const [first, second] = value.votes.map(signedVoteFromSsz);
        return first === undefined || second === undefined ? undefined : { type: "doubleVote", first, second };
      }
      if (value.votes.length !== 0 || value.headers.length !== 2) return undefined;
      const [first, second] = value.headers.map((signed) => {
        const header = form.fromSsz(signed.header);
        return header === undefined ? undefined : { header, signature: signed.signature };
      });
      return first === undefined || second === undefined ? undefined : { type: "doubleProposal", first, second };
    },
  });
}

export const evidenceCodec: Codec<Evidence> = eitherCodec({
  earlier: evidenceCodecOf(1, PLAIN_HEADERS),
  later: evidenceCodecOf(2, ENDING_HEADERS),
  needsLater: (evidence) =>
    evidence.type === "doubleProposal" && [evidence.first, evidence.second].some(({ header }) => header.end !== undefined),
});
