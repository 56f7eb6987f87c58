/** Where a Byzantine validator stands in the present epoch. Strategies think in seats, links have numbers of their own (E12): a strategy knows the holders of
 *  its epoch's seats by the numbers of these, and all other validators by the numbers after them. */

import type { SignerIdentity } from "../../node/driver/signer.ts";
import type { Machine } from "../../node/machine/machine.ts";
import type { ByzantineMachine } from "../../simulator/byzantine/byzantine_validator.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";

export interface Standpoint {
  readonly domain: SigningDomain;
  /** Seats. */
  readonly count: number;
  /** As strategies know this validator. */
  readonly self: ValidatorIndex;
  numberOf(link: ValidatorIndex): ValidatorIndex;
  linkOf(number: ValidatorIndex): ValidatorIndex | undefined;
  /** E8: when the signer does. */
  enterEpoch(validatorIndex: SignerIdentity): void;
}

/** `ownLink`: its place in genesis, which stays the number of its link. */
export function createStandpoint(machine: Pick<Machine, "domain" | "validators" | "epochs">, ownLink: ValidatorIndex): Standpoint {
  let { domain } = machine;
  /** Links, by the numbers under which strategies know them; it grows by those who turn up without a seat. */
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
    enterEpoch(validatorIndex) {
      ({ domain } = validatorIndex);
      const links = machine.epochs?.links;
      const set = links?.sets.find(({ epoch }) => epoch === domain.epoch);
      // Who catches up may have passed this epoch already, and enters the later one next.
      if (set === undefined) return;
      order = set.validators.map(({ ed25519PublicKey }) => links?.numberOf(ed25519PublicKey));
      count = order.length;
    },
  };
}

/** The same strategies for whoever knows validators by their links. */
export function byLinks(strategies: ByzantineMachine, standpoint: Standpoint): ByzantineMachine {
  return {
    ...strategies,
    outgoing: (message, route) => strategies.outgoing(message, { ...route, to: standpoint.numberOf(route.to) }),
    incoming: (message, from) => strategies.incoming(message, standpoint.numberOf(from)),
  };
}
