/** Why a validator, or a node that is to become one, lacks links with a quorum, and what its operator can do (E2). */

import { isOwnValidator } from "../../../engine/replica/epochs/epochs.ts";
import { hasLinkedQuorum } from "../../../engine/replica/epochs/linked_quorum.ts";
import type { ReplicaStatus } from "../../../engine/replica/interface.ts";
import type { Member } from "../../../types/members/members.ts";
import type { Validator } from "../../../types/votes/validator_set.ts";
import type { EpochsCore } from "../../machine/epochs.ts";
import { lacksLease } from "./signer_message.ts";

export interface LinkView {
  /** Ed25519 public keys of the validators with a working link. */
  readonly linkedKeys: readonly string[];
  readonly genesis: { readonly validators: readonly Validator[] };
  readonly identity: { readonly validator: number | undefined };
  readonly replica?: Pick<ReplicaStatus, "lease">;
  readonly epochs?: Pick<EpochsCore, "machine" | "members" | "own"> | undefined;
}

const LISTED = '"unreachable" in GET /v1/status lists the validators that it cannot dial.';

/** Undefined: the node is no validator of the present set, or has links with a quorum of it. */
export function whyValidatorNotLinked({ linkedKeys, genesis, identity, epochs, replica }: LinkView): string | undefined {
  if (lacksLease(replica)) return undefined;
  const validators = epochs?.machine.state.set.validators ?? genesis.validators;
  const own = epochs === undefined ? validators[identity.validator ?? -1] : validators.find((each) => isOwnValidator(epochs.own, each));
  const lack = own && describeLack(validators, { ownKey: own.ed25519PublicKey, linked: new Set(linkedKeys) });
  if (lack === undefined) return undefined;
  const member = epochs?.members.find(({ id }) => id === (own?.seat?.member ?? own?.ed25519PublicKey));
  return `This validator has links with ${lack}, which is no quorum. ${member === undefined ? "" : `${hintFor(member)} `}${LISTED}`;
}

/** Like `whyValidatorNotLinked`, but also covers a node that the next set names, or that was skipped and will be asked again. */
export function whyNotLinked(view: LinkView): string | undefined {
  const present = whyValidatorNotLinked(view);
  if (present !== undefined || view.epochs?.own === undefined || lacksLease(view.replica)) return present;
  const { machine, members, own } = view.epochs;
  const member = members.find(({ keys }) => keys.ed25519PublicKey === own.ed25519PublicKey);
  const isIn = (validators: readonly Validator[]): boolean => validators.some((each) => isOwnValidator(own, each));
  if (member === undefined || isIn(machine.state.set.validators)) return undefined;
  const next = machine.next?.set.validators ?? [];
  if (isIn(next)) {
    const lack = describeLack(next, { ownKey: own.ed25519PublicKey, linked: new Set(view.linkedKeys) });
    return (
      lack &&
      `This node is to become a validator, and waits for links with a quorum: it has links with ${lack}. ${hintFor(member)} ${LISTED}`
    );
  }
  const absent = machine.state.absent.find((entry) => entry.member === member.id);
  // An entry stays in the state after it has expired.
  if (absent === undefined || absent.untilMs <= Date.now()) return undefined;
  const again = new Date(absent.untilMs).toISOString();
  return `This node did not prove its readiness in time, for which it needs links with a quorum, and is asked again after ${again}. ${hintFor(member)}`;
}

/** Undefined: the links reach a quorum. */
function describeLack(validators: readonly Validator[], links: Parameters<typeof hasLinkedQuorum>[1]): string | undefined {
  if (hasLinkedQuorum(validators, links)) return undefined;
  const others = validators.filter(({ ed25519PublicKey }) => ed25519PublicKey !== links.ownKey);
  return `${others.filter(({ ed25519PublicKey }) => links.linked.has(ed25519PublicKey)).length} of the ${others.length} other validators`;
}

function hintFor(member: Member): string {
  const known = member.address === "" ? "The chain has no address for it" : `The chain has the address ${member.address} for it`;
  return `${known}. If others reach its "listen" port at another address, run \`sealstone validator address ADDRESS\` with the owner's key.`;
}
