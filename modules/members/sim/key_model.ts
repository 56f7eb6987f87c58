/** An independent model of E44: who has held a share of the sealing key, and when the next set gets a fresh key. It keeps every sharing
 *  and counts on demand. Shares no code with `engine/sealing/keygen/key_holders.ts`. */

import type { KeygenStatus } from "../../../engine/sealing/keygen/interface.ts";
import type { KeyHolders } from "../../../engine/sealing/keygen/key_holders.ts";
import { toHex } from "../../../types/bytes.ts";
import type { Validator } from "../../../types/votes/validator_set.ts";

type Validators = readonly Validator[];

interface Change {
  readonly present: Validators;
  readonly next: Validators;
  /** The current set's DKG status. Undefined on a chain that does not seal. */
  readonly status: KeygenStatus | undefined;
}

export class KeyModel {
  /** False if the key was dealt under epoch rules 1, which did not record its holders. */
  isKnown: boolean;
  /** All sharings before the current one. */
  #sharings: (readonly string[])[] = [];
  #exposed = new Set<string>();

  constructor({ isKnown }: { readonly isKnown: boolean }) {
    this.isKnown = isKnown;
  }

  get state(): KeyHolders | undefined {
    if (!this.isKnown) return undefined;
    const holders = [...new Set(this.#sharings.flat())].sort().map((id) => ({ id, isExposed: this.#exposed.has(id) }));
    return { holders, sharingSizeMin: holders.length === 0 ? 0 : Math.min(...this.#sharings.map(({ length }) => length)) };
  }

  /** Records that the key was dealt to these validators. */
  add(validators: Validators, status: KeygenStatus): void {
    this.#sharings.push(validators.map(nameOf));
    for (const name of revealedOf(validators, status)) this.#exposed.add(name);
  }

  isSpent({ present, next, status }: Change): boolean {
    const sharings = [...this.#sharings, present.map(nameOf)];
    const gone = sharings.flat().filter((name) => !next.map(nameOf).includes(name));
    const lost = new Set([...this.#exposed, ...gone, ...revealedOf(present, status)]).size;
    const isOpened = ({ length }: readonly string[]): boolean =>
      lost > faults(length) || lost + faults(next.length) >= length - faults(length);
    return !this.isKnown || sharings.some(isOpened);
  }

  /** Ends an epoch. `isDealt` is true if the next set got shares of the same key. */
  close({ present, next, status, isDealt }: Change & { readonly isDealt: boolean }): void {
    if (!isDealt || status === undefined) {
      [this.isKnown, this.#sharings, this.#exposed] = [true, [], new Set()];
      return;
    }
    this.add(present, status);
    for (const name of this.#sharings.flat()) if (!next.map(nameOf).includes(name)) this.#exposed.add(name);
  }
}

const faults = (count: number): number => Math.ceil(count / 3) - 1;
const nameOf = (validatorIndex: Validator): string => `${validatorIndex.ed25519PublicKey}${toHex(validatorIndex.sealingPublicKey)}`;
const revealedOf = (validators: Validators, status: KeygenStatus | undefined): readonly string[] =>
  (status?.revealed ?? []).map((index) => nameOf(validators[index] as Validator));
