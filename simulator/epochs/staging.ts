/** Helpers shared by several scenarios: the usual set change, leaders that alter their proposals, and expectations. */

import { createSigner, type Signer } from "../../node/driver/signer.ts";
import type { BlockHeader, Proposal } from "../../types/blocks/block.ts";
import { signProposal } from "../cluster/signing.ts";
import type { Stage } from "./scenario.ts";

type Unsigned = Omit<Proposal, "signature">;

/** The fifth member replaces the first. */
export function replaceFirst({ after, join, leave }: Stage): void {
  after(300, () => join(4));
  after(400, () => leave(0));
}

/** In the first epoch, leaders send what `change` makes of their proposals; undefined: the proposal itself. */
export function proposeInstead({ cluster, hooks }: Stage, change: (node: number, built: Unsigned) => Unsigned | undefined): void {
  hooks.intercept = (node, effect) => {
    if (effect.type !== "signProposal" || effect.header.epoch !== 0) return false;
    const { header, justification, transactionHashes, lists, bid } = effect;
    const changed = change(node, { header, ...justification, transactionHashes, lists, bid });
    if (changed === undefined) return false;
    const proposal = signProposal(cluster.fixture, node, changed);
    for (const { index } of cluster.nodes) if (index !== node) cluster.transmit(node, index, { type: "proposal", proposal });
    return true;
  };
}

/** Calls `listener` for each final block at each node. */
export function onFinal({ onEvent }: Stage, listener: (node: number, header: BlockHeader) => void): void {
  onEvent((event) => {
    if (event.type === "finalized") for (const { header } of event.blocks) listener(event.validator, header);
  });
}

/** E12: passes every vote through the signer of real nodes, whose refusal halts the node. */
export function guardVotes({ cluster: { fixture }, onEvent }: Stage): void {
  const signers = new Map<number, Signer>();
  onEvent((event) => {
    if (event.type !== "signedVote") return;
    const { validator: node, vote } = event;
    const identity = { domain: { ...fixture.domain, epoch: vote.ballot.epoch }, self: vote.validator };
    const keys = { blsSecretKey: fixture.blsSecretKeys[node] as Uint8Array, ed25519Seed: fixture.ed25519SecretKeys[node] as Uint8Array };
    const signEd25519 = (message: Uint8Array) => fixture.ed25519.sign(keys.ed25519Seed, message);
    const signer = signers.get(node) ?? createSigner({ ...identity, ...keys, bls: fixture.bls, signEd25519 });
    signers.set(node, signer);
    signer.enterEpoch(identity);
    signer.signVote(vote.ballot);
  });
}
