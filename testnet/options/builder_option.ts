/** `--builders` and `--builder`, as `testnet` and `testnet up` read them. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { usageFailure } from "../../command/failure.ts";
import { integerOf } from "../../command/options.ts";

export const BUILDERS_MAX = 16;

export interface BuildersChoice {
  /** Builders that bid for blocks; 0: every proposer builds itself. */
  readonly builders: number;
  /** Absolute: the user's file that the first one runs. */
  readonly builderFile?: string;
}

/** Throws CommandFailure "usage". */
export function buildersOf(
  values: { readonly builders?: string | undefined; readonly builder?: string | undefined },
  kept = 0,
): BuildersChoice {
  const min = values.builder === undefined ? 0 : 1;
  const builders = integerOf(values.builders, { name: "--builders", min, max: BUILDERS_MAX, fallback: Math.max(min, kept) });
  if (values.builder === undefined) return { builders };
  if (!existsSync(values.builder))
    throw usageFailure(`--builder ${values.builder}: there is no such file; "sealstone init --builder" writes an example`);
  return { builders, builderFile: resolve(values.builder) };
}
