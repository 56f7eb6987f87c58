/** RS8: the replica's requests to the signer under one lease. A request leaves straight after its step, so that the signer's sync runs
 *  beside the node's. A signed vote or proposal is released when that step's write is done too, in the order of the effects. */

import type { ReplicaEffect } from "../../engine/replica/interface.ts";
import { assert } from "../../types/assert.ts";
import type { Epoch, ValidatorIndex } from "../../types/ids.ts";
import type { SignerClient } from "../signer/client.ts";
import type { LeaseNode } from "./interface.ts";

export interface LeaseRequests {
  /** Takes every effect of a step, in order. */
  note(effect: ReplicaEffect): void;
  /** The write of this effect's step is done. */
  onWritten(effect: ReplicaEffect): void;
  /** The lease is over: what waits is neither sent nor released. */
  end(): void;
}

type BallotEffect = Extract<ReplicaEffect, { readonly type: "signVote" | "signProposal" }>;

interface Ballot {
  readonly effect: BallotEffect;
  readonly validator: ValidatorIndex;
  isWritten: boolean;
  signature: Uint8Array | undefined;
}

export function createLeaseRequests(
  client: Pick<SignerClient, "sign" | "show" | "fetch" | "stop">,
  node: Pick<LeaseNode, "submit" | "broadcast">,
): LeaseRequests {
  /** It is short, since the client gives the lease up when too many ballots wait. */
  const ballots: Ballot[] = [];
  let present: { readonly epoch: Epoch; readonly self: ValidatorIndex | undefined } | undefined;
  let isOver = false;

  function advance(): void {
    for (let [first] = ballots; !isOver && first?.isWritten === true && first.signature !== undefined; [first] = ballots) {
      ballots.shift();
      if (epochOf(first.effect) === present?.epoch) release(first, first.signature, node);
    }
  }

  function requestBallot(effect: BallotEffect): void {
    assert(present?.self !== undefined, "only a validator of the epoch votes or proposes");
    const ballot: Ballot = { effect, validator: present.self, isWritten: false, signature: undefined };
    const { admittedBy } = effect;
    const request =
      effect.type === "signVote"
        ? ({ kind: "vote", ballot: effect.ballot, admittedBy, ...(effect.block && { block: effect.block }) } as const)
        : ({ kind: "proposal", header: effect.header, admittedBy } as const);
    ballots.push(ballot);
    void client.sign(request).then((result) => {
      // After a refusal the client ends the lease (RS11).
      if (result.ok) ballot.signature = result.signature;
      advance();
    });
  }

  async function requestMessage({ id, request }: Extract<ReplicaEffect, { readonly type: "signMessage" }>): Promise<void> {
    const result = await client.sign(request);
    if (!isOver) node.submit({ type: "messageSigned", id, signature: result.ok ? result.signature : undefined });
  }

  return {
    note(effect) {
      if (isOver) return;
      if (effect.type === "epochBegan") present = { epoch: effect.domain.epoch, self: effect.self };
      else if (effect.type === "signVote" || effect.type === "signProposal") requestBallot(effect);
      else if (effect.type === "signMessage") void requestMessage(effect);
      else if (effect.type === "showSigner") client.show(effect.proof);
      else if (effect.type === "fetchSignerBlock") client.fetch(effect.blockHash);
      else if (effect.type === "signingStop" && effect.change.type === "stopped") client.stop(effect.change.stop);
    },
    onWritten(effect) {
      const ballot = ballots.findLast((each) => each.effect === effect);
      if (ballot !== undefined) ballot.isWritten = true;
      advance();
    },
    end() {
      isOver = true;
    },
  };
}

const epochOf = (effect: BallotEffect): Epoch => (effect.type === "signVote" ? effect.ballot.epoch : effect.header.epoch);

function release({ effect, validator }: Ballot, signature: Uint8Array, node: Pick<LeaseNode, "submit" | "broadcast">): void {
  if (effect.type === "signVote") {
    const vote = { ballot: effect.ballot, validator, signature };
    node.broadcast({ type: "vote", vote });
    return node.submit({ type: "signedVote", vote });
  }
  const { header, transactionHashes, lists, bid } = effect;
  const { parentCertificate, timeoutCertificates } = effect.justification;
  const proposal = { header, parentCertificate, timeoutCertificates, transactionHashes, lists, bid, signature };
  node.broadcast({ type: "proposal", proposal });
  node.submit({ type: "signedProposal", proposal });
}
