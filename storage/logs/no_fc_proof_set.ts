/** FF6: decides which no-FC proofs are kept: the first of each view, and of those the newest. A leader that equivocates can
 *  cause one in each of its views. If the oldest stayed, it could fill the store first, and honest validators could not clear themselves
 *  after a fork. */

import type { Epoch, View } from "../../types/ids.ts";
import type { NoFcProof } from "../../types/votes/no_fc_proof.ts";

export class NoFcProofSet {
  readonly #proofs = new Map<string, NoFcProof>();
  readonly #countMax: number;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /** In the order of saving. */
  get all(): readonly NoFcProof[] {
    return [...this.#proofs.values()];
  }

  get(epoch: Epoch, view: View): NoFcProof | undefined {
    return this.#proofs.get(keyOf({ epoch, view }));
  }

  /** Returns false if the view has a proof already. */
  add(proof: NoFcProof): boolean {
    const key = keyOf(proof.ballot);
    if (this.#proofs.has(key)) return false;
    this.#proofs.set(key, proof);
    const [oldest = key] = this.#proofs.keys();
    if (this.#proofs.size > this.#countMax) this.#proofs.delete(oldest);
    return true;
  }

  /** Returns the number of proofs that were dropped. */
  forget(isExpired: (epoch: Epoch) => boolean): number {
    const expired = this.all.filter(({ ballot }) => isExpired(ballot.epoch));
    for (const { ballot } of expired) this.#proofs.delete(keyOf(ballot));
    return expired.length;
  }
}

const keyOf = ({ epoch, view }: { readonly epoch: Epoch; readonly view: View }): string => `${epoch}/${view}`;
