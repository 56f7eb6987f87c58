/** Maps between link numbers (E12) and the numbers that strategies use. A strategy knows the current epoch's validators by their
 *  validator indices, and all other validators by the numbers after those. */

import type { ByzantineMachine } from "../../chaos/byzantine/byzantine_validator.ts";
import type { SignerIdentity } from "../../node/driver/signer.ts";
import type { Machine } from "../../node/machine/machine.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";

export interface Standpoint {
  readonly domain: SigningDomain;
  /** The size of the current validator set. */
  readonly count: number;
  /** This validator's number for the strategies. */
  readonly self: ValidatorIndex;
  numberOf(link: ValidatorIndex): ValidatorIndex;
  linkOf(number: ValidatorIndex): ValidatorIndex | undefined;
  /** E8: call when the signer enters an epoch. */
  enterEpoch(identity: SignerIdentity): void;
}

/** `ownLink` is the validator's index in genesis, which remains its link number. */
export function createStandpoint(machine: Pick<Machine, "domain" | "validators" | "epochs">, ownLink: ValidatorIndex): Standpoint {
  let { domain } = machine;
  /** Link numbers, indexed by strategy number. Peers outside the validator set are appended as they appear. */
  let order: (ValidatorIndex | undefined)[] = machine.validators.set.validators.map((_, place) => ValidatorIndex.of(place));
  let count = order.length;

  function numberOf(link: ValidatorIndex): ValidatorIndex {
    if (!order.includes(link)) order.push(link);
    return ValidatorIndex.of(order.indexOf(link));
  }

  return {
    get domain() {
      return domain;
    },
    get count() {
      return count;
    },
    get self() {
      return numberOf(ownLink);
    },
    numberOf,
    linkOf: (number) => order[number],
    enterEpoch(identity) {
      ({ domain } = identity);
      const links = machine.epochs?.links;
      const set = links?.sets.find(({ epoch }) => epoch === domain.epoch);
      // A node that is catching up may have passed this epoch already, and enters the later one next.
      if (set === undefined) return;
      order = set.validators.map(({ ed25519PublicKey }) => links?.numberOf(ed25519PublicKey));
      count = order.length;
    },
  };
}

/** Adapts the strategies for callers that name validators by link number. */
export function byLinks(strategies: ByzantineMachine, standpoint: Standpoint): ByzantineMachine {
  return {
    ...strategies,
    outgoing: (message, route) => strategies.outgoing(message, { ...route, to: standpoint.numberOf(route.to) }),
    incoming: (message, from) => strategies.incoming(message, standpoint.numberOf(from)),
  };
}
