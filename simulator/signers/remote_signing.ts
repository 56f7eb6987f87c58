/** RS8 in a simulated driver. A request leaves straight after its step. A signature is sent on when both the answer and the step's write
 *  are there, in the order of the effects, and never after its lease or epoch has ended. */

import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import type { BallotRequest } from "../../types/signer/messages.ts";
import type { BallotEffect, RemoteParts, RemoteSigning } from "../cluster/host.ts";
import type { SimulatedClient } from "./signer_client.ts";

interface Request {
  readonly effect: ReplicaEffect;
  /** The lease that the replica had when it asked. Under a later one the signature would be missing in the replica's records. */
  readonly lease: number | undefined;
  isWritten: boolean;
  signature: Uint8Array | undefined;
}

export function createRemoteSigning(
  { input, cast }: RemoteParts,
  { client, onRole }: { readonly client: SimulatedClient; readonly onRole: (isActive: boolean) => void },
): RemoteSigning {
  const byEffect = new WeakMap<ReplicaEffect, Request>();
  let ballots: Request[] = [];
  let steppedLease: number | undefined;
  const isCurrent = ({ lease }: Request): boolean => lease !== undefined && lease === client.lease;

  function send(request: Request): void {
    const { effect, lease } = request;
    if (lease === undefined || !isCurrent(request)) return;
    if (effect.type === "showSigner") client.send({ type: "show", proof: effect.proof });
    if (effect.type === "fetchSignerBlock") client.send({ type: "fetch", lease, blockHash: effect.blockHash });
    if (effect.type === "signingStop" && effect.change.type === "stopped") client.send({ type: "stop", lease, stop: effect.change.stop });
    if (effect.type === "signMessage")
      client.sign(effect.request, (signature) => input({ type: "messageSigned", id: effect.id, signature }));
    if (!isBallot(effect)) return;
    ballots.push(request);
    client.sign(requestOf(effect), (signature) => {
      request.signature = signature;
      advance();
    });
  }

  function advance(): void {
    ballots = ballots.filter(isCurrent);
    for (let next = ballots[0]; next?.isWritten === true && next.signature !== undefined; next = ballots[0]) {
      ballots.shift();
      cast(next.effect as BallotEffect, next.signature);
    }
  }

  return {
    afterStep(stepped: ReplicaInput, effects) {
      if (stepped.type === "start") client.watch();
      if (stepped.type === "leaseGranted") steppedLease = stepped.grant.lease;
      for (const effect of effects.filter(({ type }) => TO_SIGNER.includes(type))) {
        const request = { effect, lease: steppedLease, isWritten: false, signature: undefined };
        byEffect.set(effect, request);
        if (effect.type !== "releaseLease") send(request);
      }
      advance();
    },
    afterWrite(effect) {
      if (effect.type === "roleChanged") onRole(effect.isActive);
      if (effect.type === "epochBegan") ballots = ballots.filter((each) => epochOf(each.effect as BallotEffect) >= effect.domain.epoch);
      const request = byEffect.get(effect);
      if (request === undefined) return;
      request.isWritten = true;
      if (effect.type === "releaseLease" && isCurrent(request)) client.release();
      advance();
    },
  };
}

const TO_SIGNER: readonly ReplicaEffect["type"][] = [
  "signVote",
  "signProposal",
  "signMessage",
  "showSigner",
  "fetchSignerBlock",
  "signingStop",
  "releaseLease",
];

const isBallot = (effect: ReplicaEffect): effect is BallotEffect => effect.type === "signVote" || effect.type === "signProposal";

const epochOf = (effect: BallotEffect): number => (effect.type === "signVote" ? effect.ballot : effect.header).epoch;

function requestOf(effect: BallotEffect): BallotRequest {
  const { admittedBy } = effect;
  return effect.type === "signVote"
    ? { kind: "vote", ballot: effect.ballot, admittedBy, ...(effect.block && { block: effect.block }) }
    : { kind: "proposal", header: effect.header, admittedBy };
}
