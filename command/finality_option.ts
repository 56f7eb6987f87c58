/** FF15: the option `--finality`, which all commands that create a chain share. */

import type { FinalityMode } from "../types/modules/fast_finality.ts";
import { choiceOf, type OptionValues } from "./options.ts";

export interface FinalityChoice {
  /** Left out: a new chain is standard, and one that continues keeps what it has. */
  readonly finality?: FinalityMode | undefined;
}

export const FINALITY_OPTION = {
  finality: {
    type: "string",
    value: "standard|fast",
    about: "fast: most blocks are final after two message delays instead of three; it cannot be switched off later (default: standard)",
  },
} as const;

/** Throws CommandFailure "usage". */
export function finalityChoiceOf({ finality }: OptionValues<typeof FINALITY_OPTION>): FinalityChoice {
  if (finality === undefined) return {};
  return { finality: choiceOf<FinalityMode>(finality, { name: "--finality", allowed: ["standard", "fast"], fallback: "standard" }) };
}
