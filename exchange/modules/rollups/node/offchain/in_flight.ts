/** OR23, OR24: the transactions of a loop that have no result yet. The loop goes on meanwhile, so a node that withholds a result cannot
 *  hold it up. */

import { ChainError, type Clock } from "./chain.ts";

const WAIT_MS = 20;

export class InFlight<Label> {
  readonly #clock: Pick<Clock, "pause">;
  readonly #open = new Map<Promise<unknown>, Label>();
  #failure: { readonly error: unknown } | undefined;

  constructor(clock: Pick<Clock, "pause">) {
    this.#clock = clock;
  }

  /** A view that is read after this call shows the effect of all transactions but these. */
  labels(): readonly Label[] {
    return [...this.#open.values()];
  }

  /** Waits a moment for `sending`, which must end by itself. What it throws later is thrown by `check`. */
  async add(label: Label, sending: Promise<unknown>): Promise<void> {
    const owned: Promise<unknown> = sending
      .catch((error: unknown) => {
        if (this.#failure === undefined || this.#failure.error instanceof ChainError) this.#failure = { error };
      })
      .finally(() => this.#open.delete(owned));
    this.#open.set(owned, label);
    await Promise.race([owned, this.#clock.pause(WAIT_MS, undefined)]);
    this.check();
  }

  /** Throws one of the errors since its last call. A ChainError never hides another kind. */
  check(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure.error;
  }
}
