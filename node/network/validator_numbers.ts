/** E12: assigns link numbers to validators while the set changes. Every key of the previous, current and next set has a number, so new
 *  validators connect before their epoch begins, and departing ones can still serve the end of their epoch.
 *
 *  Genesis validators keep their genesis index. Others take the lowest free numbers after those, in the order of the sets, so nodes that
 *  have executed the same blocks agree. */

import type { EpochMachine } from "../../engine/replica/epochs/epoch_machine.ts";
import type { LinkNumbers } from "../../engine/replica/epochs/epochs.ts";
import type { ValidatorNumbers } from "../../p2p/options.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { type Epoch, ValidatorIndex } from "../../types/ids.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";

export interface NumberBook extends LinkNumbers, ValidatorNumbers {
  readonly numberOf: LinkNumbers["numberOf"];
  /** The previous, the current and, if known, the next validator set. */
  readonly sets: readonly ValidatorSet[];
  /** Call after executing blocks. Returns true if the sets have changed, so that numbers may have changed too. */
  refresh(): boolean;
}

type Numbers = ReadonlyMap<string, ValidatorIndex>;

export function createNumberBook(options: {
  readonly genesis: ValidatorSet;
  readonly machine: Pick<EpochMachine, "next" | "validators">;
  readonly boundaryOf: (epoch: Epoch) => BoundaryProof | undefined;
}): NumberBook {
  const { genesis, machine } = options;
  const first: Numbers = new Map(genesis.validators.map(({ ed25519PublicKey }, index) => [ed25519PublicKey, ValidatorIndex.of(index)]));
  /** The link numbers as of the current epoch, with the previous and the current set. */
  let standing = { numbers: first, before: genesis, present: genesis };
  let next: ValidatorSet | undefined;
  let numbers: Numbers = first;

  function assign(known: Numbers, sets: readonly ValidatorSet[]): Numbers {
    const keys = [...new Set(sets.flatMap(({ validators }) => validators.map(({ ed25519PublicKey }) => ed25519PublicKey)))];
    const assigned = new Map(
      keys.flatMap((key) => {
        const number = first.get(key) ?? known.get(key);
        return number === undefined ? [] : [[key, number] as const];
      }),
    );
    const taken = new Set<number>(assigned.values());
    let free = first.size;
    for (const key of keys) {
      if (assigned.has(key)) continue;
      while (taken.has(free)) free++;
      taken.add(free);
      assigned.set(key, ValidatorIndex.of(free));
    }
    return assigned;
  }

  /** Advances over all epochs that have ended since the last call. */
  function goOn(): void {
    for (let proof = options.boundaryOf(standing.present.epoch); proof !== undefined; proof = options.boundaryOf(standing.present.epoch)) {
      if (standing.present.epoch >= machine.validators.set.epoch) return;
      const { before, present } = standing;
      const following = assign(standing.numbers, [before, present, proof.nextSet]);
      standing = { numbers: assign(following, [present, proof.nextSet]), before: present, present: proof.nextSet };
    }
  }

  function refresh(): boolean {
    const hasEnded = standing.present.epoch < machine.validators.set.epoch;
    if (!hasEnded && next === machine.next?.set) return false;
    goOn();
    // EL4: the closing block is not stored yet. Until then its newcomers keep their numbers as the next set.
    const isClosing = standing.present.epoch < machine.validators.set.epoch;
    next = isClosing ? machine.validators.set : machine.next?.set;
    const { before, present } = standing;
    numbers = assign(standing.numbers, [before, present, ...(next === undefined ? [] : [next])]);
    return true;
  }

  refresh();
  return {
    numberOf: (key) => numbers.get(key),
    keyOf: (link) => [...numbers].find(([, number]) => number === link)?.[0],
    get end() {
      return Math.max(...numbers.values()) + 1;
    },
    get sets() {
      return [standing.before, standing.present, ...(next === undefined ? [] : [next])];
    },
    refresh,
  };
}
