/** A key as the page hands it to the worker. A CryptoKey survives `postMessage` without becoming extractable. */

import type { AccountId } from "../../../types/ids.ts";

export type SigningKey =
  /** The owner's seed, in the form of a recovery key (AK7). */
  | { readonly type: "seed"; readonly seed: string }
  /** X10: an agent that trades for a subaccount of `owner`. */
  | { readonly type: "agent"; readonly id: AccountId; readonly key: CryptoKey; readonly owner: AccountId };
