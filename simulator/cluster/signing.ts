/** Signs with one validator's own keys. */

import type { Fixture } from "../../chaos/workload/fixture.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { proposalSigningBytes, type SigningDomain, voteSigningBytes } from "../../types/votes/signing.ts";
import type { SignedVote, VotePayload } from "../../types/votes/vote.ts";

/** The epoch and validator index that a node signs for. By default, its node number in the first epoch. */
export interface SigningIdentity {
  readonly domain: SigningDomain;
  readonly self: ValidatorIndex;
}

export function signVote(
  fixture: Fixture,
  validator: number,
  ballot: VotePayload,
  identity = firstIdentity(fixture, validator),
): SignedVote {
  const secretKey = fixture.blsSecretKeys[validator] as Uint8Array;
  const signature = fixture.bls.sign(secretKey, voteSigningBytes(identity.domain, ballot));
  return { ballot, validator: identity.self, signature };
}

const firstIdentity = ({ domain }: Fixture, validator: number): SigningIdentity => ({ domain, self: ValidatorIndex.of(validator) });

export function signProposal(
  fixture: Fixture,
  validator: number,
  unsigned: Omit<Proposal, "signature">,
  { domain }: SigningIdentity = firstIdentity(fixture, validator),
): Proposal {
  const secretKey = fixture.ed25519SecretKeys[validator] as Uint8Array;
  const message = proposalSigningBytes(domain, unsigned.header.view, hashHeader(unsigned.header));
  return { ...unsigned, signature: fixture.ed25519.sign(secretKey, message) };
}
