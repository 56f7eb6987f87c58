/** The rules of SPEC.md once more: each account has a list of keys, of which the last one signs. */

import type { VerifyEd25519 } from "../../../types/backends.ts";
import { asciiBytes, concatBytes, fromHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";

export interface Change {
  readonly key: AccountId;
  readonly consent: Uint8Array;
}

export class KeysModel {
  /** By account, oldest first. */
  readonly histories = new Map<AccountId, readonly AccountId[]>();
  /** The keys that have used a nonce. */
  readonly used = new Set<AccountId>();
  readonly #chainId: string;
  readonly #verify: VerifyEd25519;

  constructor(chainId: string, verify: VerifyEd25519) {
    this.#chainId = chainId;
    this.#verify = verify;
  }

  /** AK1: undefined for a retired key. */
  accountOf(key: AccountId): AccountId | undefined {
    const history = [...this.histories.values()].find((keys) => keys.includes(key)) ?? [key];
    return history.at(-1) === key ? history[0] : undefined;
  }

  /** AK2, AK3: the result for an account without a second key. */
  resultOf(account: AccountId, { key, consent }: Change): "ok" | "noConsent" | "keyInUse" {
    const message = concatBytes([asciiBytes("sls/rekey/1"), new Uint8Array(5), fromHex(this.#chainId + account + key)]);
    if (consent.length !== 64 || !this.#verify(fromHex(key), message, consent)) return "noConsent";
    return this.used.has(key) || this.accountOf(key) !== key ? "keyInUse" : "ok";
  }

  change(account: AccountId, key: AccountId): void {
    this.histories.set(account, [...(this.histories.get(account) ?? [account]), key]);
  }
}
