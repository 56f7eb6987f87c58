/** ZK23: an operator takes a signed request once. It needs no wallet's clock, and no memory across a restart. */

import { toHex } from "../../../../types/bytes.ts";
import { randomBytes } from "./context.ts";

interface Challenge {
  readonly value: string;
  readonly sinceMs: number;
  readonly used: Set<string>;
}

/** A challenge is handed out for so long, or until so many requests have used it. It holds for twice that. */
const [HANDED_OUT_MS, USES_MAX] = [60_000, 2 ** 15];

export class Challenges {
  /** The newest first. */
  #live: readonly Challenge[] = [];

  /** The one to hand out. */
  current(nowMs: number): string {
    const [newest] = this.#live;
    if (newest !== undefined && nowMs < newest.sinceMs + HANDED_OUT_MS && newest.used.size < USES_MAX) return newest.value;
    const value = toHex(randomBytes(32));
    this.#live = [{ value, sinceMs: nowMs, used: new Set() }, ...this.#live.slice(0, 1)];
    return value;
  }

  holds = (challenge: string | undefined, nowMs: number): boolean => this.#find(challenge, nowMs) !== undefined;

  /** Returns false if the challenge does not hold, or has been used with this nonce. Call it only for a request that is signed. */
  use({ challenge, nonce }: { readonly challenge: string | undefined; readonly nonce: string }, nowMs: number): boolean {
    const used = this.#find(challenge, nowMs)?.used;
    if (used === undefined || used.has(nonce)) return false;
    used.add(nonce);
    return true;
  }

  #find(challenge: string | undefined, nowMs: number): Challenge | undefined {
    return this.#live.find(
      ({ value, sinceMs, used }) => value === challenge && nowMs < sinceMs + 2 * HANDED_OUT_MS && used.size < 2 * USES_MAX,
    );
  }
}
