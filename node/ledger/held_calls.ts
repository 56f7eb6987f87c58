/** TH7: holds the ledger's calls back while a block's result waits in the driver's queue. Otherwise a response could show the ledger at
 *  one height, and the transactions of that height as pending. */

/** A driver whose write hangs, or that has stopped, must not silence the RPC. */
const HOLD_MS_MAX = 250;

export class HeldCalls {
  readonly #takenHeight: () => number;
  /** The other thread bounds its open calls. */
  readonly #held: (() => void)[] = [];
  #awaitedHeight = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(takenHeight: () => number) {
    this.#takenHeight = takenHeight;
  }

  noteResult(height: number): void {
    this.#awaitedHeight = height;
  }

  readonly schedule = (respond: () => void): void => {
    if (this.#awaitedHeight === 0) return respond();
    this.#held.push(respond);
    this.#timer ??= setTimeout(() => this.#release(), HOLD_MS_MAX);
  };

  /** Call it when the effects of all steps so far are performed. */
  noteRound(): void {
    if (this.#awaitedHeight > 0 && this.#takenHeight() >= this.#awaitedHeight) this.#release();
  }

  #release(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#awaitedHeight = 0;
    for (const respond of this.#held.splice(0)) respond();
  }
}
