/** The replica's transition from one epoch to the next. The consensus core is replaced (E8). A node that receives the boundary proof
 *  broadcasts it once, sends it to a peer that is still in an ended epoch, and requests it from a peer in a later epoch (E10). */

import { nextSetOf, provenHeaderOf } from "../../../crypto/boundary.ts";
import { hashHeader } from "../../../crypto/hashes.ts";
import { assert } from "../../../types/assert.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { type Epoch, ValidatorIndex } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { HashedHeader } from "../blocks/catch_up_state.ts";
import { createCatchUp } from "../blocks/catch_up_state.ts";
import { adoptHeaderSync } from "../blocks/header_flow.ts";
import { type Context, finalHeadOf, isBelowCheckpoint, moveTo, penalizePeer, sendRequest } from "../context.ts";
import type { ReplicaInput } from "../interface.ts";
import { showBoundary } from "../lease/requests.ts";
import { setSealingEpoch } from "../sealing/sealing.ts";
import { forgetAttested } from "./attested.ts";
import type { Epochs } from "./epochs.ts";
import { membershipOf } from "./epochs.ts";
import { mapEffectsToLinks } from "./index_mapping.ts";

/** E8: starts the next epoch, and drops what was in flight for the old core. */
export function beginNextEpoch(context: Context, epochs: Epochs, proof: BoundaryProof): void {
  const { blocks, requests, outbox } = context;
  epochs.ended = undefined;
  forgetAttested(context);
  const hadStopped = context.consensus.status.hasStoppedSigning;
  mapEffectsToLinks(context);
  showBoundary(context, proof);
  moveTo(context, epochs.contextOf(membershipOf(epochs, context.epochContext.domain.chainId), context.epochContext));
  if (hadStopped && !context.consensus.status.hasStoppedSigning) {
    if (context.lease === undefined) outbox.durable.stop = { type: "resumed" };
    outbox.effects.push({ type: "signingStop", change: { type: "resumed" } });
  }
  if (context.sealing !== undefined) setSealingEpoch(context.sealing, context.epochContext);
  const blockHash = hashHeader(proof.closing);
  blocks.tipView = proof.closing.view;
  blocks.certifiedTip = undefined;
  blocks.work.setTip(blockHash);
  Object.assign(blocks.catchUp, createCatchUp(proof.closing.height));
  for (const [id, { request }] of requests) if (request.type !== "transactions") requests.delete(id);
  context.hedges.clear();
  context.blocks.proposers.clear();
  notifyEpoch(context);
  outbox.effects.push({ type: "broadcastBoundary", proof });
  context.feed({ type: "start" });
  reportSignatures(context);
}

/** R16: the others asked for our report before we reached this epoch. */
export function reportSignatures(context: Context): void {
  const { validators, self } = context.epochContext;
  for (const index of validators.set.validators.keys()) {
    if (self !== undefined && index !== self) context.feed({ type: "signaturesRequest", by: ValidatorIndex.of(index) });
  }
}

/** Tells the driver to sign for this epoch from now on. */
export function notifyEpoch({ epochContext: { domain, validators, self }, outbox }: Context): void {
  outbox.effects.push({ type: "epochBegan", domain, validators, self });
}

/** E10: true for a message of another epoch. Our core ignores it, but it shows that its sender is ahead or behind. */
export function isOfOtherEpoch(context: Context, input: ReplicaInput): boolean {
  const epoch = epochOf(context, input);
  const own = context.epochContext.domain.epoch;
  if (epoch === undefined || epoch === own || !("from" in input) || typeof input.from === "string") return false;
  const { from } = input;
  if (from.type === "self") return true;
  if (epoch > own) askForBoundary(context, from.peer);
  else if (from.type === "validator") sendBoundary(context, { to: from.validator, peer: from.peer, epoch });
  return true;
}

function epochOf({ epochs }: Context, input: ReplicaInput): Epoch | undefined {
  switch (input.type) {
    case "proposal":
      return input.proposal.header.epoch;
    case "vote":
      return input.vote.ballot.epoch;
    case "certificate":
      return input.certificate.ballot.epoch;
    case "sealing":
      return input.message.type === "list" ? input.message.list.epoch : undefined;
    case "barrierRequest":
      return input.epoch;
    case "signatures":
      return input.held?.epoch ?? epochs?.machine.firstEpoch;
    default:
      return undefined;
  }
}

export function askForBoundary(context: Context, peer: PeerKey): void {
  const { epochs, nowMs, config, epochContext } = context;
  // Other peers are asked meanwhile, since the first may not respond.
  if (epochs === undefined || nowMs - (epochs.askedMs.get(peer) ?? Number.NEGATIVE_INFINITY) < config.consensus.resendMs) return;
  epochs.askedMs.set(peer, nowMs);
  const request = { type: "boundaries", fromEpoch: epochContext.domain.epoch } as const;
  sendRequest(context, { request, candidates: [peer], blockHash: undefined });
}

function sendBoundary(context: Context, reported: { readonly to: ValidatorIndex; readonly peer: PeerKey; readonly epoch: Epoch }): void {
  const { epochs, nowMs, config, outbox } = context;
  const { to, peer, epoch } = reported;
  if (epochs === undefined || nowMs - (epochs.reportedMs.get(peer) ?? Number.NEGATIVE_INFINITY) < config.consensus.resendMs) return;
  epochs.reportedMs.set(peer, nowMs);
  outbox.effects.push({ type: "sendBoundary", to, epoch });
}

/** E6, E11: finalizes what a boundary proof covers, however far behind we are; catch-up fetches the missing blocks. Without `peer` the
 *  proof is from our remote signer. */
export function acceptBoundary(context: Context, proof: BoundaryProof, peer: PeerKey | undefined): void {
  const { epochs, epochContext, blocks } = context;
  const { closing, certificate, tail } = proof;
  if (epochs === undefined || closing.epoch !== epochContext.domain.epoch || closing.height <= finalHeadOf(context).height) return;
  // We are already fetching headers down from this block or a lower one.
  const syncedFrom = blocks.catchUp.final?.chain[0]?.header.height;
  if (syncedFrom !== undefined && syncedFrom <= closing.height) return;
  // E25: a holder of old keys must not keep displacing other peers' chains.
  const isBelieved = peer !== undefined && blocks.syncPeers.isBelieved(peer, context.nowMs);
  if (isBelowCheckpoint(context) && (blocks.catchUp.final !== undefined || !isBelieved)) return;
  if (nextSetOf(proof) === undefined || !context.isFinalityProven(certificate))
    return peer === undefined ? undefined : penalizePeer(context, peer, "invalidCertificate");
  assert(certificate.ballot.blockHash === hashHeader(provenHeaderOf(proof)), "the parts of the proof belong together");
  const chain: HashedHeader[] = [{ blockHash: hashHeader(closing), header: closing }];
  // What consensus holds needs not be fetched again.
  for (let hash = closing.parentHash; ;) {
    const header = blocks.bodies.get(hash)?.proposal.header;
    if (header === undefined || header.height <= finalHeadOf(context).height) break;
    chain.push({ blockHash: hash, header });
    hash = header.parentHash;
  }
  adoptHeaderSync(context, { certificate, chain, tail, from: peer });
}
