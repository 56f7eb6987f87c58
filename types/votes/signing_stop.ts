/** Why a validator signs nothing any more (R17). It is durable: only an operator who has looked ends it. */

import type { View } from "../ids.ts";
import type { VoteKind } from "./vote.ts";

export interface SigningStop {
  /** What our key has signed and our records lack. store: the store itself was found to be an old copy, or gone. */
  readonly kind: VoteKind | "proposal" | "store";
  /** Of that signature; 0 for `store`. */
  readonly view: View;
}

/** A change of it, as it is saved. */
export type StopChange = { readonly type: "stopped"; readonly stop: SigningStop } | { readonly type: "resumed" };
