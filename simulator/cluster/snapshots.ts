/** Stores a simulated validator's snapshot, and then prunes if the scenario asks for that (E33). */

import { blocksKeptOf } from "../../chaos/scenario/pruning.ts";
import type { ReplicaSnapshot } from "../../engine/replica/interface.ts";
import type { Host } from "./host.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

export function storeSnapshot(host: Host, { index, disk }: Pick<SimulatedValidator, "index" | "disk">, snapshot: ReplicaSnapshot): void {
  const by = { atUs: host.scheduler.nowUs, validator: index };
  disk.saveSnapshot(snapshot);
  host.emit({ type: "snapshot", ...by, height: snapshot.height });
  const kept = blocksKeptOf(host.fixture.scenario.protocol);
  if (kept !== undefined && disk.pruneAllBut(kept)) host.emit({ type: "pruned", ...by, height: disk.store.oldestHeight });
}
