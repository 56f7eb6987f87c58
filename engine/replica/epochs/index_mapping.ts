/** Maps connection ids to this epoch's validator indices, in both directions, by key. A peer outside the active set is treated as a
 *  relay: only what is signed in its messages counts. */

import type { ValidatorIndex } from "../../../types/ids.ts";
import type { Sender } from "../../../types/sender.ts";
import type { Context } from "../context.ts";
import type { ReplicaEffect, ReplicaInput } from "../interface.ts";

export function indexOfLink({ epochs, epochContext }: Context, link: ValidatorIndex): ValidatorIndex | undefined {
  const key = epochs?.links.keyOf(link);
  const validatorIndex = epochContext.validators.set.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === key);
  return validatorIndex < 0 ? undefined : (validatorIndex as ValidatorIndex);
}

export function linkOfIndex({ epochs, epochContext }: Context, validatorIndex: ValidatorIndex): ValidatorIndex | undefined {
  const key = epochContext.validators.set.validators[validatorIndex]?.ed25519PublicKey;
  return key === undefined ? undefined : epochs?.links.numberOf(key);
}

function senderOfLink(context: Context, sender: Sender): Sender {
  if (sender.type !== "validator") return sender;
  const validator = indexOfLink(context, sender.validator);
  return validator === undefined ? { type: "relay", peer: sender.peer } : { ...sender, validator };
}

/** Undefined if the input is useless from a peer outside the active set. */
export function inputFromLink(context: Context, input: ReplicaInput): ReplicaInput | undefined {
  if (input.type === "signaturesRequest") {
    const by = indexOfLink(context, input.by);
    return by === undefined ? undefined : { ...input, by };
  }
  if ((input.type === "transactions" || input.type === "batch") && input.source.type === "peer") {
    return { ...input, source: { type: "peer", sender: senderOfLink(context, input.source.sender) } };
  }
  if (input.type === "response") return input;
  return "from" in input ? ({ ...input, from: senderOfLink(context, input.from) } as ReplicaInput) : input;
}

/** Call at the end of a step, and before the epoch changes within one: the next set may give an index to another validator. */
export function mapEffectsToLinks(context: Context): void {
  const { outbox } = context;
  for (const effect of outbox.effects.splice(outbox.mappedCount)) {
    const mapped = effectToLink(context, effect);
    if (mapped !== undefined) outbox.effects.push(mapped);
  }
  outbox.mappedCount = outbox.effects.length;
}

/** Undefined if that validator has no link. */
function effectToLink(context: Context, effect: ReplicaEffect): ReplicaEffect | undefined {
  switch (effect.type) {
    case "broadcastCertificate":
      if (effect.except === undefined) return effect;
      return { ...effect, except: new Set([...effect.except].flatMap((validator) => linkOfIndex(context, validator) ?? [])) };
    case "sendCertificate":
    case "sendDirect":
    case "sendSignatures": {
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
