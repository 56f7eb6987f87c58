/** TH10: fetches the blocks of event streams from the engine's thread, a few heights ahead and without blocking. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { Height } from "../../types/ids.ts";
import type { NodeCore, StoredBlock } from "../rpc/core.ts";
import { ask, isBlocking } from "../threads/ask.ts";

const AHEAD_HEIGHTS = 8;
const BLOCKS_MAX = 32;
/** A block that nobody has taken by then was for a follower that has left or is slow. */
const KEPT_MS = 2_000;
const EXPIRED_MAX = 4_096;

interface Fetch {
  arrived?: { readonly stored: StoredBlock; readonly atMs: number };
}

/** The reader returns undefined while the block is on its way, and `onArrival` follows. When followers are at more heights than fit, the
 *  others' reads block (TH9). `isKnown`: that height will not be read. */
export function createReadAhead(
  core: Pick<NodeCore, "blockAt" | "replica">,
  { isKnown, onArrival }: { readonly isKnown: (height: Height) => boolean; readonly onArrival: () => void },
): NodeCore["blockAt"] {
  if (!isBlocking(core, "blockAt")) return (height) => core.blockAt(height);
  const fetches = new Map<Height, Fetch>();
  /** Reads of these block. Otherwise a follower would never advance while rounds last longer than `KEPT_MS`. */
  const expired = createBoundedMap<Height, true>(EXPIRED_MAX);

  async function fetchBlock(height: Height): Promise<void> {
    fetches.set(height, {});
    // After a failure the followers' next round asks again.
    const stored = await Promise.resolve(ask(core, "blockAt", height)).catch(() => undefined);
    if (stored?.operation === undefined) return void fetches.delete(height);
    fetches.set(height, { arrived: { stored, atMs: performance.now() } });
    onArrival();
  }

  return (height) => {
    const keptFromMs = performance.now() - KEPT_MS;
    for (const [other, { arrived }] of fetches) {
      if (other === height || arrived === undefined || arrived.atMs >= keptFromMs) continue;
      fetches.delete(other);
      expired.set(other, true);
    }
    if (expired.delete(height) && !fetches.has(height)) return core.blockAt(height);
    const last = Math.min(core.replica.provenHeight, height + AHEAD_HEIGHTS - 1);
    for (let next = height; next <= last && fetches.size < BLOCKS_MAX; next = Height.next(next)) {
      if (!fetches.has(next) && !isKnown(next)) void fetchBlock(next);
    }
    const own = fetches.get(height);
    if (own === undefined) return core.blockAt(height);
    if (own.arrived !== undefined) fetches.delete(height);
    return own.arrived?.stored;
  };
}
