/** E12: maps link numbers to validator indices, which are what operators see. */

import { memberBindingOf } from "../../engine/replica/epochs/choose_set.ts";
import { isOwnValidator } from "../../engine/replica/epochs/epochs.ts";
import type { PeerInfo, UnreachablePeer } from "../../p2p/interface.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { Validator } from "../../types/votes/validator_set.ts";
import type { NodeIdentity } from "../config/identity.ts";
import type { NodeEpochs } from "../machine/epochs.ts";

interface ValidatorSetSource {
  readonly identity: NodeIdentity;
  readonly epochs: NodeEpochs | undefined;
}

export interface CurrentValidators {
  readonly validators: readonly Validator[];
  readonly self: number | undefined;
  /** The connected peers, with validators identified by their validator index. */
  readonly peers: readonly PeerInfo[];
}

export function currentValidators({ identity, epochs }: ValidatorSetSource, peers: readonly PeerInfo[]): CurrentValidators {
  if (epochs === undefined) return { validators: identity.genesis.validators, self: identity.self, peers };
  const { validators } = epochs.machine.state.set;
  const self = validators.findIndex((validator) => isOwnValidator(epochs.own, validator));
  const indices = new Map(
    peers.length === 0 ? [] : validators.map(({ ed25519PublicKey: key }, index) => [epochs.links.numberOf(key), ValidatorIndex.of(index)]),
  );
  const indexed = peers.map((peer) => ({
    ...peer,
    validator: indexOfLink(epochs, peer.validator),
    links: peer.links?.flatMap((link) => indices.get(link) ?? []),
  }));
  return { validators, self: self < 0 ? undefined : self, peers: indexed };
}

/** The highest height that validators with more than a third of the weight claim, so that an honest one has it. Any one peer could claim more. */
export function vouchedHeightOf(validators: readonly Validator[], peers: readonly PeerInfo[]): number {
  const total = validators.reduce((sum, { weight }) => sum + weight, 0);
  const claims = validators.map(({ weight }, index) => ({
    weight,
    height: peers.find(({ validator }) => validator === index)?.status?.finalHeight ?? 0,
  }));
  let vouching = 0;
  for (const { weight, height } of claims.sort((left, right) => right.height - left.height)) {
    vouching += weight;
    if (3 * vouching > total) return height;
  }
  return 0;
}

/** The connected peer that has proven this Ed25519 public key. */
export function peerOfValidator({ identity, epochs }: ValidatorSetSource, peers: readonly PeerInfo[], key: string): PeerKey | undefined {
  const link = epochs?.links.numberOf(key) ?? identity.genesis.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === key);
  return peers.find(({ validator }) => validator === link)?.peer;
}

/** Undefined if the peer on this link is not an active validator. */
export function indexOfLink(epochs: NodeEpochs | undefined, link: ValidatorIndex | undefined): ValidatorIndex | undefined {
  if (epochs === undefined || link === undefined) return link;
  const key = epochs.links.keyOf(link);
  const validatorIndex = epochs.machine.state.set.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === key);
  return validatorIndex < 0 ? undefined : ValidatorIndex.of(validatorIndex);
}

/** Names a peer for the log. Validator indices change with each epoch, so the name includes the first digits of the member id, which
 *  `validator approve` accepts. */
export function nameOfLink(epochs: NodeEpochs, link: ValidatorIndex): string {
  const key = epochs.links.keyOf(link);
  const validator = epochs.links.sets.flatMap(({ validators }) => validators).find(({ ed25519PublicKey }) => ed25519PublicKey === key);
  if (validator === undefined) return "a former validator";
  const member = `member ${memberBindingOf(validator).member.slice(0, 8)}`;
  const validatorIndex = indexOfLink(epochs, link);
  return validatorIndex === undefined
    ? `${member} (key ${validator.ed25519PublicKey.slice(0, 8)}, inactive)`
    : `validator ${validatorIndex} (${member})`;
}

export interface UnreachableValidator extends Omit<UnreachablePeer, "validator"> {
  /** Null if the validator is about to become active. */
  readonly validator: ValidatorIndex | null;
  /** Its Ed25519 public key, on a chain with members. */
  readonly key?: string | undefined;
}

export function unreachableValidators(epochs: NodeEpochs | undefined, peers: readonly UnreachablePeer[]): readonly UnreachableValidator[] {
  if (epochs === undefined) return peers;
  return peers.map((peer) => ({
    ...peer,
    validator: indexOfLink(epochs, peer.validator) ?? null,
    key: epochs.links.keyOf(peer.validator),
  }));
}

/** The weights by link number; 0 for peers that are not active validators. */
export function weightsOfLinks(machine: ValidatorSetSource): readonly number[] {
  const { validators } = currentValidators(machine, []);
  const length = machine.epochs?.links.end ?? validators.length;
  return Array.from({ length }, (_, link) => validators[indexOfLink(machine.epochs, ValidatorIndex.of(link)) ?? -1]?.weight ?? 0);
}
