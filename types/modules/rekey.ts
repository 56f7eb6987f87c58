/** The declaration of the module that changes an account's key (modules/rekey/SPEC.md). The kernel reads its table `keys`. */

import { concatBytes, fromHex } from "../bytes.ts";
import { t } from "../schema/index.ts";
import { TAGS } from "../votes/signing.ts";
import { defineModule } from "./declaration.ts";

export const rekey = defineModule({
  id: 27,
  name: "rekey",
  version: 1,
  maturity: "beta",
  // Its nonce and fee belong to the key that it retires.
  alone: ["change"],
  gas: { change: 128 },
  tables: {
    /** Every key that an account with a changed key has ever had, its first one included. `paysUntilMs` is 0 but for AK8. */
    keys: { key: { key: t.account }, value: { account: t.account, isRetired: t.bool, paysUntilMs: t.u64 }, ordered: true },
    /** The present key of each such account. */
    accounts: { key: { account: t.account }, value: { key: t.account }, ordered: true },
  },
  rows: { keys: { deposit: true }, accounts: { follows: "keys" } },
  /** Both are signatures of `keyChangeSigningBytes`: `consent` by the new key, and `approval` by the account's second key if it has one.
   *  If the second key sends the change, the account's key approves. */
  operations: { change: { account: t.account, key: t.account, consent: t.bytes(64), approval: t.bytes(64) } },
  events: { changed: { account: t.indexed(t.account), key: t.indexed(t.account) } },
  errors: {
    keylessSender: "The account of a program, a module or another chain has no key to change.",
    noConsent: "The new key must sign that it takes over this account on this chain.",
    keyInUse: "This key has an account already, or has had one. Take a new key.",
    noApproval: "This account has a second key, which must approve. Use `sealstone rekey change --second-key-file`.",
  },
});

export interface KeyChange {
  readonly chainId: string;
  readonly account: string;
  readonly key: string;
}

/** AK2: a key is taken only once, so the message needs no nonce. */
export const keyChangeSigningBytes = ({ chainId, account, key }: KeyChange): Uint8Array =>
  concatBytes([TAGS.keyChange, fromHex(chainId), fromHex(account), fromHex(key)]);
