/** HK6: how far the histories that only execution produces have come, read before a start chooses its snapshot. */

import { join } from "node:path";
import { hasReceiptHistory, modulesOfManifest } from "../../ledger/snapshot.ts";
import { lastHeightIn } from "../../storage/indexes/chain_database.ts";
import type { Height } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { NodeModule } from "../modules/interface.ts";

/** A file without rows counts as 0 if the newest snapshot shows that it must have some. Otherwise it is left out. */
export function lastHeightsOf(
  nodes: readonly Pick<NodeModule, "databases" | "recorded">[],
  options: {
    readonly dataDirectory: string;
    readonly known: readonly ModuleApi[];
    /** Of the newest snapshot. */
    readonly manifest: Uint8Array | undefined;
  },
): readonly Height[] {
  const { dataDirectory, known, manifest } = options;
  const snapshot = manifest && {
    modules: modulesOfManifest(manifest).flatMap(({ id }) => known.filter((api) => api.id === id)),
    hasReceiptHistory: hasReceiptHistory(manifest),
  };
  return nodes.flatMap(({ databases = [], recorded }) => {
    const isDue = snapshot !== undefined && recorded?.isDue(snapshot) === true;
    return databases.flatMap((name) => lastHeightIn(join(dataDirectory, name), recorded) ?? []).filter((height) => height > 0 || isDue);
  });
}
