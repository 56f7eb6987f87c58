/** The users of a testnet's vault. They move shares to each other at the sequencer, and keep a model of who has how many. */

import { pause } from "../../../../../client/events.ts";
import { createRouteCaller } from "../../../../../client/route_caller.ts";
import { createEd25519Signer } from "../../../../../crypto/ed25519_sodium.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { concatBytes, fromHex } from "../../../../../types/bytes.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { amountBytes } from "../../crypto/keys.ts";
import { type RollupScope, signCall } from "../../wire/entries.ts";
import { callsRoute } from "../../wire/routes.ts";
import { BATCH_ENTRIES_MAX } from "../../wire/terms.ts";
import { FUEL, USERS } from "./settings.ts";

/** In smallest units. Nobody donates, so one is always worth SHARES. */
export const DEPOSIT = 1_000_000_000n;
export const SHARES = 1_000_000n;
const EVERY_MS = 50;

export interface Sequenced {
  readonly scope: RollupScope;
  readonly sequencer: { readonly url: string };
  /** Calls that have not run by then are given up. */
  readonly deadline: AbortSignal;
}

export class User {
  readonly account: AccountId;
  /** What it owns by the model. */
  units = DEPOSIT;
  /** Its calls that have run. */
  nonce = 0;
  /** Those of them that the program has refused. */
  failed = 0;
  readonly #sign: (message: Uint8Array) => Uint8Array;
  readonly #rollup: Sequenced;

  constructor({ account, seed }: FundedAccount, rollup: Sequenced) {
    this.account = account;
    this.#sign = createEd25519Signer(seed);
    this.#rollup = rollup;
  }

  /** Moves 1 to 7 units at a time to the others in turn, until the signal aborts. What is due while the sequencer is down comes later. */
  async move(others: readonly User[], perSecond: number, signal: AbortSignal): Promise<void> {
    for (const fromMs = performance.now(); !signal.aborted; await pause(EVERY_MS, signal)) {
      const due = Math.min(BATCH_ENTRIES_MAX, Math.floor((perSecond * (performance.now() - fromMs)) / 1_000) - this.nonce);
      const moves = Array.from({ length: due }, (_, at) => {
        const [to, units] = [others[(this.nonce + at) % others.length] as User, BigInt(1 + Math.floor(7 * Math.random()))];
        const onRun = (): void => {
          this.units -= units;
          to.units += units;
        };
        return { method: "move", input: concatBytes([fromHex(to.account), amountBytes(units * SHARES)]), onRun };
      });
      await this.call(moves);
    }
  }

  get withdrawal() {
    return { method: "withdraw", input: amountBytes(this.units * SHARES), fuel: FUEL };
  }

  /** Sends the calls until each has a receipt. After a restart the sequencer may only say that its nonce is used. */
  async call(calls: readonly { readonly method: string; readonly input: Uint8Array; onRun?(): void }[]): Promise<void> {
    const { scope, sequencer, deadline: signal } = this.#rollup;
    const left = calls.map(({ method, input, onRun }, at) => {
      return { onRun, bytes: signCall(scope, { sender: this.account, nonce: this.nonce + at, fuel: FUEL, method, input }, this.#sign) };
    });
    while (left.length > 0 && !signal.aborted) {
      const body = { contentType: "application/octet-stream", bytes: concatBytes(left.map(({ bytes }) => bytes)) };
      // The entry of init and the deposits come first.
      const answer = await createRouteCaller({ baseUrl: sequencer.url, deadlineMs: 5_000 })(callsRoute, { after: 1 + USERS }, { body });
      for (const result of answer.ok ? answer.value.results : []) {
        if (result.status === "refused" && result.reason !== "nonceUsed") break;
        this.nonce++;
        if (result.status === "sequenced" && result.outcome === "failed") this.failed++;
        left.shift()?.onRun?.();
      }
      if (left.length > 0) await pause(EVERY_MS, signal);
    }
  }
}
