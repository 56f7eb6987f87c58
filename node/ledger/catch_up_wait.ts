/** TH11: tells the driver when a result of the ledger is worth waiting for, so that the blocks of a catch-up share their writes. */

/** With fewer blocks waiting, the node may be needed for a vote. */
const WAITING_BLOCKS_MIN = 8;
/** For all waits before one write. */
const WAIT_MS_MAX = 10;

export class CatchUpWait {
  #isResultDue = false;
  #onResult: (() => void) | undefined;

  /** A block has left for the ledger, and so many final blocks wait. */
  noteBlock(waitingCount: number): void {
    this.#isResultDue = waitingCount > WAITING_BLOCKS_MIN;
  }

  /** Call it when the reply is in the driver's queue. */
  noteResult(): void {
    this.#isResultDue = false;
    this.#onResult?.();
  }

  /** Resolves at the next result, or when the time is used up. Undefined: write now. */
  readonly beforeWrite = (waitedMs: number): Promise<void> | undefined => {
    if (!this.#isResultDue || waitedMs >= WAIT_MS_MAX) return undefined;
    const { promise, resolve } = Promise.withResolvers<void>();
    // A slow block is waited for only once.
    const timer = setTimeout(() => this.noteResult(), WAIT_MS_MAX - waitedMs);
    this.#onResult = resolve;
    return promise.finally(() => clearTimeout(timer));
  };
}
