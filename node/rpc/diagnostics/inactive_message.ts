/** Explains why a node with a validator's keys does not sign on a chain with members, and how to recover (E22 to E24). */

import { memberBindingOf } from "../../../engine/replica/epochs/choose_set.ts";
import { isOwnValidator } from "../../../engine/replica/epochs/epochs.ts";
import type { ReplicaStatus } from "../../../engine/replica/interface.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { ANY_STORE, isBarred } from "../../../types/members/members.ts";
import type { EpochsCore } from "../../machine/epochs.ts";

const ROTATE = "`sealstone validator rotate`, with the owner's key";

/** Undefined if the node signs, is not meant to sign, or has stopped for a reason that R17 explains better. */
export function inactiveMessage(
  { machine, members, own }: Pick<EpochsCore, "machine" | "members" | "own">,
  { hasStoppedSigning, isResuming, isCatchingUp }: Pick<ReplicaStatus, "hasStoppedSigning" | "isResuming" | "isCatchingUp">,
): string | undefined {
  // A node that is catching up has an outdated validator set, and nobody can rotate keys before there are members.
  if (own === undefined || isCatchingUp || members.length === 0) return undefined;
  // The node has not reached its signer yet, which has the id.
  if (own.store === ANY_STORE) return undefined;
  const { validators } = machine.state.set;
  const member = members.find(({ keys }) => keys.ed25519PublicKey === own.ed25519PublicKey);
  const index = validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === own.ed25519PublicKey);
  const validator = validators[index];
  if (member !== undefined && isBarred(member)) {
    return `This validator was slashed for contradicting signatures. When "jailMs" is over, start a node with new keys and run ${ROTATE}.`;
  }
  if (validator === undefined) {
    if (member === undefined || member.absentMs === 0) return undefined;
    const canSign = !hasStoppedSigning && (member.store === ANY_STORE || member.store === own.store);
    const way = canSign ? 'It reports back by itself when "absentMs" is over' : `This store signs after ${ROTATE}`;
    return `This validator was removed from the set for absence. ${way}.`;
  }
  if (!bytesEqual(validator.blsPublicKey, own.blsPublicKey)) {
    const way =
      member !== undefined && bytesEqual(member.keys.blsPublicKey, own.blsPublicKey) ? "Its owner has named this one" : `Run ${ROTATE}`;
    return `Validator v${index} may not sign with this key file: the validator set lists another BLS key. ${way}. It signs from the next epoch.`;
  }
  const { store } = memberBindingOf(validator);
  if (isOwnValidator(own, validator) && (store !== ANY_STORE || !hasStoppedSigning || isResuming)) return undefined;
  const refusal = `Validator v${index} may not sign with this store (${short(own.store)})`;
  if (member?.store === own.store) return `${refusal} yet: its owner has named it, and it signs from the next epoch.`;
  const why = store === ANY_STORE ? "its key has signed with another one" : `the chain names store ${short(store)}`;
  return `${refusal}: ${why}. If that one runs, stop this node. If it is lost: ${ROTATE}. This node then signs from the next epoch.`;
}

/** E2: a request with our Ed25519 key and a BLS key that we lack never gets a readiness proof, and each attempt delays other set changes. */
export function strangeKeyMessage({ members, own }: Pick<EpochsCore, "members" | "own">): string | undefined {
  const member = members.find(({ keys }) => keys.ed25519PublicKey === own?.ed25519PublicKey);
  if (own === undefined || member === undefined || bytesEqual(member.keys.blsPublicKey, own.blsPublicKey)) return undefined;
  return `This validator's owner has named a BLS key that the key file lacks, and this node will not answer for it. To take that back: ${ROTATE}.`;
}

const short = (id: string): string => `${id.slice(0, 4)}…`;
