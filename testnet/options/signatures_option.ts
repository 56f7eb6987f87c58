/** The option `--signatures`, which `testnet`, `testnet up` and `testnet export` share. SP11: it sets the key of that name in every
 *  validator's configuration. */

import { choiceOf, type OptionValues } from "../../command/options.ts";
import type { NodeConfig } from "../../node/config/config.ts";

export interface SignaturesChoice {
  /** Left out: the configurations do not get the key, and those of a kept network keep theirs. */
  readonly signatures?: NodeConfig["signatures"] | undefined;
}

export const SIGNATURES_OPTION = {
  signatures: {
    type: "string",
    value: "all|shared",
    about: "shared: just over a third of the validators check each signature, which is faster and less safe (default: all)",
  },
} as const;

/** Throws CommandFailure "usage". */
export function signaturesOf({ signatures }: OptionValues<typeof SIGNATURES_OPTION>): SignaturesChoice {
  if (signatures === undefined) return {};
  return {
    signatures: choiceOf<NodeConfig["signatures"]>(signatures, { name: "--signatures", allowed: ["all", "shared"], fallback: "all" }),
  };
}
