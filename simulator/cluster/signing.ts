/** Signs with one validator's own keys. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { ballotSigningBytes, proposalSigningBytes, type SigningDomain } from "../../types/votes/signing.ts";
import type { Ballot, SignedVote } from "../../types/votes/vote.ts";
import type { World } from "./world.ts";

/** The epoch and validator index that a node signs for. By default, its node number in the first epoch. */
export interface SigningIdentity {
  readonly domain: SigningDomain;
  readonly self: ValidatorIndex;
}

export function signVote(world: World, validator: number, ballot: Ballot, identity = firstIdentity(world, validator)): SignedVote {
  const secretKey = world.blsSecretKeys[validator] as Uint8Array;
  const signature = world.bls.sign(secretKey, ballotSigningBytes(identity.domain, ballot));
  return { ballot, validator: identity.self, signature };
}

const firstIdentity = ({ domain }: World, validator: number): SigningIdentity => ({ domain, self: ValidatorIndex.of(validator) });

export function signProposal(
  world: World,
  validator: number,
  unsigned: Omit<Proposal, "signature">,
  { domain }: SigningIdentity = firstIdentity(world, validator),
): Proposal {
  const secretKey = world.ed25519SecretKeys[validator] as Uint8Array;
  const message = proposalSigningBytes(domain, unsigned.header.view, hashHeader(unsigned.header));
  return { ...unsigned, signature: world.ed25519.sign(secretKey, message) };
}
