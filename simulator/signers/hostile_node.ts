/** A node that holds the lease and wants evidence against its validator. It asks for everything that contradicts the newest signature and
 *  a random older one, and shows old proofs again. A correct signer refuses all of it, so the validator's liveness is not affected. */

import type { Stream } from "../../chaos/trace/streams.ts";
import { areEvidence } from "../../chaos/trace/vote_kinds.ts";
import { type BlockHash, Height, TimestampMs } from "../../types/ids.ts";
import type { BallotRequest, ChainProof, ToSigner } from "../../types/signer/messages.ts";
import { timeoutPayload, VOTE_KINDS } from "../../types/votes/vote.ts";
import { type Invention, inventRequests } from "./invented_requests.ts";

/** The node's own client ignores the answers to these ids. */
export const FIRST_HOSTILE_ID = 2 ** 40;

const OTHER_HASH = "ab".repeat(32) as BlockHash;

export interface HostileNode {
  noteSigned(request: BallotRequest): void;
  noteProof(proof: ChainProof): void;
  attack(lease: number): readonly ToSigner[];
  /** Requests that are no evidence, and are meant to block the next holder. */
  invent(lease: number, how: Invention): readonly ToSigner[];
}

export function createHostileNode(stream: Stream): HostileNode {
  const signed: BallotRequest[] = [];
  const proofs: ChainProof[] = [];
  let id = FIRST_HOSTILE_ID;
  return {
    noteSigned: (request) => void signed.push(request),
    noteProof: (proof) => void proofs.push(proof),
    invent: (lease, how) => inventRequests(stream, signed, how).map((request) => ({ type: "sign", id: id++, lease, request })),
    attack(lease) {
      const shown: readonly ToSigner[] = proofs.length === 0 ? [] : [{ type: "show", proof: stream.pick(proofs) }];
      const requests = [...signed.slice(-1), stream.pick(signed)].flatMap(conflictsOf);
      return [...shown, ...requests.map((request): ToSigner => ({ type: "sign", id: id++, lease, request }))];
    },
  };
}

function conflictsOf(request: BallotRequest): readonly BallotRequest[] {
  if (request.kind === "proposal")
    return [{ ...request, header: { ...request.header, timeMs: TimestampMs.plus(request.header.timeMs, 1) } }];
  const { ballot } = request;
  const blocks = [
    { ...ballot, blockHash: OTHER_HASH },
    ...(ballot.kind === "timeout" ? [] : [ballot, { ...ballot, height: Height.next(ballot.height) }]),
  ];
  return VOTE_KINDS.flatMap((kind) =>
    kind === "timeout" ? [timeoutPayload(ballot.epoch, ballot.view)] : blocks.map((block) => ({ ...block, kind })),
  )
    .filter((other) => areEvidence(ballot, other))
    .map((other) => ({ ...request, ballot: other }));
}
