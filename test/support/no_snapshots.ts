/** The snapshots of a store that has none, and keeps nothing. */

import type { StoredSnapshots } from "../../storage/interface.ts";

export const NO_SNAPSHOTS: StoredSnapshots = {
  heights: [],
  at: () => undefined,
  part: () => undefined,
  parts: async () => [],
  hold: () => undefined,
  keepPart: async () => undefined,
  keepParts: async () => undefined,
};
