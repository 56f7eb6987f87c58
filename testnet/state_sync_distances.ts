/** Gives a real node the distances of a scenario. With its own, it would need over 16,000 blocks to fall behind far enough for state sync. */

import { HEIGHT_DISTANCES } from "../node/limits.ts";
import type { ReplaceableParts } from "../node/machine/machine.ts";
import { openFileStore } from "../storage/file_store.ts";

/** As in a scenario's `protocol`. */
export interface StateSyncDistances {
  readonly commonHeightsApart?: number | undefined;
  readonly joiningLead?: number | undefined;
}

export function withDistances(parts: Partial<ReplaceableParts>, given: StateSyncDistances): Partial<ReplaceableParts> {
  const { commonHeightsApart = HEIGHT_DISTANCES.commonHeightsApart, joiningLead = HEIGHT_DISTANCES.stateSyncLeadMin } = given;
  const { openStore = openFileStore } = parts;
  const storeLimits = { limits: { commonHeightsApart } };
  // A snapshot is taken at a common height only if that is a multiple of this.
  const snapshotBlocks = commonHeightsApart % HEIGHT_DISTANCES.snapshotBlocks === 0 ? HEIGHT_DISTANCES.snapshotBlocks : commonHeightsApart;
  return {
    ...parts,
    openStore: (options) => openStore({ ...options, ...storeLimits }),
    distances: { snapshotBlocks, commonHeightsApart, stateSyncLeadMin: joiningLead },
  };
}
