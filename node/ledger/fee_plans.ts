/** FE15: tells whether honest nodes may disagree about the fees. That is so while a plan waits, and while execution accepts the earlier
 *  floors: a peer may not have executed it yet, and our own precheck of a transaction may be older than our state (M10). */

import { LOWEST_BLOCKS } from "../../types/fees/prices.ts";

export class FeePlans {
  readonly #isPending: () => boolean;
  #blocksLeft = 0;

  constructor(isPending: () => boolean) {
    this.#isPending = isPending;
  }

  get canFeesChange(): boolean {
    if (this.#isPending()) this.#blocksLeft = LOWEST_BLOCKS;
    return this.#blocksLeft > 0;
  }

  readonly onExecuted = (): void => {
    if (this.canFeesChange) this.#blocksLeft--;
  };
}
