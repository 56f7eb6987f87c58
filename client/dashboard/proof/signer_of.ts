/** Turns the key of a task into what the SDK signs with. The worker loads it with the first signed task. */

import type { AccountId } from "../../../types/ids.ts";
import { accountOfRecoveryKey, parseRecoveryKey } from "../../keys.ts";
import type { Signer } from "../../signer.ts";
import type { SigningKey } from "./signing_key.ts";

/** Undefined for a malformed seed. */
export function signerOf(key: SigningKey): (Signer & { readonly id: AccountId }) | undefined {
  if (key.type === "seed") return accountOfRecoveryKey(parseRecoveryKey(key.seed));
  return { id: key.id, sign: (message) => crypto.subtle.sign("Ed25519", key.key, message) };
}
