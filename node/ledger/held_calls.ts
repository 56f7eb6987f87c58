/** TH7: holds the ledger's calls back while a block's result waits in the driver's queue. Otherwise a response could show the ledger at
 *  one height, and the transactions of that height as pending. It also lets the sockets be read between long runs of calls. */

/** A driver whose write hangs, or that has stopped, must not silence the RPC. */
const HOLD_MS_MAX = 250;
/** A route may make its next call as soon as the last has returned, and the port would then never be empty. */
const SLICE_MS = 4;

export class HeldCalls {
  readonly #takenHeight: () => number;
  /** The other thread bounds its open calls. */
  readonly #held: (() => void)[] = [];
  #isLastBlocking = false;
  #awaitedHeight = 0;
  /** Spent on calls in this turn of the event loop. Undefined before the first. */
  #spentMs: number | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(takenHeight: () => number) {
    this.#takenHeight = takenHeight;
  }

  noteResult(height: number): void {
    this.#awaitedHeight = height;
  }

  /** No call can follow a blocking one before its response. */
  get hasBlocking(): boolean {
    return this.#isLastBlocking && this.#held.length > 0;
  }

  readonly schedule = (respond: () => void, isBlocking = false): void => {
    this.#isLastBlocking = isBlocking;
    this.#held.push(respond);
    this.#serve();
  };

  /** Call it when the effects of all steps so far are performed. */
  noteRound(): void {
    if (this.#awaitedHeight > 0 && this.#takenHeight() >= this.#awaitedHeight) this.#release();
  }

  #release(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#awaitedHeight = 0;
    this.#serve();
  }

  #serve(): void {
    if (this.#held.length === 0) return;
    if (this.#awaitedHeight > 0) {
      this.#timer ??= setTimeout(() => this.#release(), HOLD_MS_MAX);
      return;
    }
    if (this.#spentMs === undefined) setImmediate(() => this.#nextTurn());
    this.#spentMs ??= 0;
    while (this.#held.length > 0 && this.#spentMs < SLICE_MS) {
      const startMs = performance.now();
      this.#held.shift()?.();
      this.#spentMs += performance.now() - startMs;
    }
  }

  #nextTurn(): void {
    this.#spentMs = undefined;
    this.#serve();
  }
}
