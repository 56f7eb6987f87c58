/** Chooses the BLS backend: the native one where it loads, else the portable one, which is correct but about fifteen times slower. */

import { messageOf } from "../../command/failure.ts";
import type { BlsBackend } from "../../types/backends.ts";

export interface LoadedBlsBackend {
  readonly suite: BlsBackend;
  /** Why the native backend is not used; undefined when it is. */
  readonly warning: string | undefined;
}

/** Imports the native addon at run time, so that a platform without its binary still runs a validator. */
export async function loadBlsBackend(): Promise<LoadedBlsBackend> {
  try {
    const { createBlstBackend } = await import("../../crypto/bls_blst.ts");
    return { suite: createBlstBackend(), warning: undefined };
  } catch (cause) {
    const { createNobleBackend } = await import("../../crypto/bls_noble.ts");
    const warning = `native BLS (blst) does not load: ${messageOf(cause)}; the portable backend is used, expect some 10 ms for each vote`;
    return { suite: createNobleBackend(), warning };
  }
}
