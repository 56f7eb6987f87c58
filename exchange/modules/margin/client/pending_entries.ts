/** OM16: a readable trigger names the market, the side and the size of the encrypted order that it protects. So it waits for that order. */

/** After this long the trigger is sent all the same, since a position without its stop risks more than an order that is known. */
export const TRIGGER_WAIT_MS_MAX = 10_000;

/** The calls of one account that may have an encrypted order on its way. */
export class PendingEntries {
  readonly #calls = new Set<Promise<unknown>>();

  get isEmpty(): boolean {
    return this.#calls.size === 0;
  }

  /** Returns the call. */
  add<Result>(call: Promise<Result>): Promise<Result> {
    const remove = (): boolean => this.#calls.delete(call);
    this.#calls.add(call);
    call.then(remove, remove);
    return call;
  }

  /** Resolves when the calls so far have ended. It never waits for later ones. */
  async ended(): Promise<void> {
    if (this.isEmpty) return;
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, TRIGGER_WAIT_MS_MAX);
    await Promise.race([Promise.allSettled(this.#calls), late.promise]);
    clearTimeout(timer);
  }
}
