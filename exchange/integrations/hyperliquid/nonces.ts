/** HG1: each nonce counts once, also across restarts. */

import { LIMITS, Refused } from "./requests.ts";
import type { Store } from "./store.ts";

const DAY_MS = 86_400_000;

export class Nonces {
  readonly #store: Store;
  /** The highest that were used, in ascending order. */
  readonly #used: number[];

  constructor(store: Store) {
    this.#store = store;
    this.#used = store.all<{ nonce: number }>("SELECT nonce FROM nonces ORDER BY nonce").map(({ nonce }) => nonce);
  }

  /** The nonce joins the store's open transaction, so it is durable no later than what its action does. Throws Refused. */
  use(nonce: number, nowMs: number): void {
    const [store, used] = [this.#store, this.#used];
    if (nonce <= nowMs - 2 * DAY_MS || nonce >= nowMs + DAY_MS)
      throw new Refused(`Invalid nonce: ${nonce} must be a time in ms, from two days before ${nowMs} to one day after.`);
    const below = used.findLastIndex((each) => each <= nonce);
    if (used[below] === nonce) throw new Refused(`Invalid nonce: duplicate nonce ${nonce}.`);
    const isFull = used.length >= LIMITS.keptNonces;
    if (isFull && below < 0) throw new Refused(`Invalid nonce: nonce too low, ${nonce} < ${used[0]}.`);
    used.splice(below + 1, 0, nonce);
    store.write(() => {
      store.run("INSERT INTO nonces VALUES (?)", nonce);
      if (isFull) store.run("DELETE FROM nonces WHERE nonce = ?", used.shift() as number);
    });
  }
}
