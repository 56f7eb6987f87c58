/** Turns the key of a task into what the SDK signs with. The worker loads it with the first signed task. */

import { tryFromHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { accountFromSeed } from "../../keys.ts";
import type { Signer } from "../../signer.ts";
import type { SigningKey } from "./signing_key.ts";

/** Undefined for a seed that is not 64 hex digits. */
export function signerOf(key: SigningKey): (Signer & { readonly id: AccountId }) | undefined {
  if (key.type === "seed") return accountFromSeed(tryFromHex(key.seed) ?? new Uint8Array(0));
  return { id: key.id, sign: (message) => crypto.subtle.sign("Ed25519", key.key, message) };
}
