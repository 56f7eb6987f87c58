/** Why a validator has stopped signing (R17). The stop is durable, and only an operator can lift it. */

import type { View } from "../ids.ts";
import type { VoteKind } from "./vote.ts";

export interface SigningStop {
  /** The kind of message that our key signed and our records lack. `store`: the store itself turned out to be an old copy, or missing. */
  readonly kind: VoteKind | "proposal" | "store";
  /** The view of that signature; 0 for `store`. */
  readonly view: View;
}

/** A persisted change of the signing stop. */
export type StopChange = { readonly type: "stopped"; readonly stop: SigningStop } | { readonly type: "resumed" };
