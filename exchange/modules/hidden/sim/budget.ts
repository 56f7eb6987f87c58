/** HO9, HO13: what the token bucket promises to each account, checked from the results of operations alone. */

import type { Values } from "../../../../types/modules/declaration.ts";
import { hidden } from "../api.ts";
import { check } from "./rules.ts";

/** `bucketMs` is what the block has left, so no operation of it found less. */
interface AfterBlock {
  readonly timeMs: number;
  readonly bucketMs: number;
}

const [RESERVE_MS, PROOF_MS_MAX] = [1_500, 135];
const [RESERVE_EVERY_MS, EXEMPT_EVERY_MS] = [30_000, 60_000];

export class PlainBudget {
  /** By pool and owner, when its last proof was verified. Closing the account does not clear that. */
  readonly #verifiedAtMs = new Map<string, number>();

  follow(
    { sender, name, input }: { readonly sender: string; readonly name: string; readonly input: Values },
    { code, timeMs, bucketMs, isListed }: AfterBlock & { readonly code: number | undefined; readonly isListed: boolean },
  ): void {
    if (name === "share" || !("proof" in input)) return;
    const account = `${sender} in pool ${input.pool}`;
    const isBusy = code === hidden.errors.busy.code;
    // GW8: a listed proof is charged whatever its result.
    if (code === 0 || code === hidden.errors.badProof.code || (isListed && !isBusy)) this.#verifiedAtMs.set(account, timeMs);
    if (!isBusy) return;
    const idleMs = timeMs - (this.#verifiedAtMs.get(account) ?? Number.NEGATIVE_INFINITY);
    const isExempt = name === "take" || (name === "withdraw" && input.rate === 0);
    check(idleMs < RESERVE_EVERY_MS || bucketMs < PROOF_MS_MAX, `HO9: ${account} was denied the reserve`);
    check(idleMs < EXEMPT_EVERY_MS || !isExempt, `HO9: ${account} was denied its exemption`);
  }

  checkReserve({ timeMs, bucketMs }: AfterBlock): void {
    const senders = [...this.#verifiedAtMs.values()].filter((atMs) => timeMs - atMs < RESERVE_EVERY_MS).length;
    check(RESERVE_MS - bucketMs <= senders * PROOF_MS_MAX, `HO9: ${senders} accounts have left ${bucketMs} ms of the reserve`);
  }
}
