/** Seats on the inside, links on the outside: what comes in from a validator is of the seat that its key has now, and what goes out to a seat goes over the link
 *  of its key. Whoever has no seat now is a relay: its word counts for what is signed in it. */

import type { ValidatorIndex } from "../../../types/ids.ts";
import type { Sender } from "../../../types/sender.ts";
import type { Context } from "../context.ts";
import type { ReplicaEffect, ReplicaInput } from "../interface.ts";

function indexOfLink({ epochs, place }: Context, link: ValidatorIndex): ValidatorIndex | undefined {
  const key = epochs?.links.keyOf(link);
  const validatorIndex = place.validators.set.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === key);
  return validatorIndex < 0 ? undefined : (validatorIndex as ValidatorIndex);
}

function linkOfIndex({ epochs, place }: Context, validatorIndex: ValidatorIndex): ValidatorIndex | undefined {
  const key = place.validators.set.validators[validatorIndex]?.ed25519PublicKey;
  return key === undefined ? undefined : epochs?.links.numberOf(key);
}

function seated(context: Context, sender: Sender): Sender {
  if (sender.type !== "validator") return sender;
  const validator = indexOfLink(context, sender.validator);
  return validator === undefined ? { type: "relay", peer: sender.peer } : { ...sender, validator };
}

/** Undefined: it is of no use from somebody without a seat. */
export function inputFromLink(context: Context, input: ReplicaInput): ReplicaInput | undefined {
  if (input.type === "signaturesAsked") {
    const by = indexOfLink(context, input.by);
    return by === undefined ? undefined : { ...input, by };
  }
  if (input.type === "transactions" && input.source.type === "peer") {
    return { ...input, source: { type: "peer", sender: seated(context, input.source.sender) } };
  }
  if (input.type === "response") return input;
  return "from" in input ? ({ ...input, from: seated(context, input.from) } as ReplicaInput) : input;
}

/** Undefined: nobody is linked who has this seat. */
export function effectToLink(context: Context, effect: ReplicaEffect): ReplicaEffect | undefined {
  switch (effect.type) {
    case "sendDirect":
    case "tellSignatures": {
      if (effect.to === undefined) return effect;
      const to = linkOfIndex(context, effect.to);
      return to === undefined ? undefined : { ...effect, to };
    }
    case "buildable": {
      const leader = linkOfIndex(context, effect.opportunity.leader);
      return leader === undefined ? undefined : { ...effect, opportunity: { ...effect.opportunity, leader } };
    }
    case "penalize": {
      const { sender } = effect;
      if (sender.type !== "validator") return effect;
      const validator = linkOfIndex(context, sender.validator);
      return { ...effect, sender: validator === undefined ? { type: "relay", peer: sender.peer } : { ...sender, validator } };
    }
    default:
      return effect;
  }
}
