/** Gives a real node the distances of a scenario. With its own, it would need over 16,000 blocks to fall behind far enough for state sync. */

import { basename, dirname } from "node:path";
import { blocksKeptOf } from "../../chaos/scenario/pruning.ts";
import { HEIGHT_DISTANCES } from "../../node/limits.ts";
import type { ReplaceableParts } from "../../node/machine/machine.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store } from "../../storage/interface.ts";
import type { Height } from "../../types/ids.ts";
import { withInstead } from "../faults/instead.ts";

/** As in a scenario's `protocol`. */
export interface StateSyncDistances {
  readonly commonHeightsApart?: number | undefined;
  readonly joiningLead?: number | undefined;
  readonly prunes?: boolean | undefined;
  /** In place of FAR_BLOCKS_MS, for a test that must see a snapshot loaded. */
  readonly farBlocksMs?: number | undefined;
  /** CF5: these validators must load a snapshot, and may wait this long for it if that is longer. */
  readonly expected?: { readonly validators: readonly number[]; readonly farBlocksMs: number } | undefined;
}

/** Pruning removes whole segments, so each holds only a few blocks. */
const PRUNED_SEGMENT_BYTES = 16_384;
/** How long a node that is far behind gets no blocks. */
const FAR_BLOCKS_MS = 10_000;

export function withDistances(parts: Partial<ReplaceableParts>, given: StateSyncDistances): Partial<ReplaceableParts> {
  const { commonHeightsApart = HEIGHT_DISTANCES.commonHeightsApart, joiningLead = HEIGHT_DISTANCES.stateSyncLeadMin } = given;
  const { openStore = openFileStore } = parts;
  const kept = blocksKeptOf(given);
  const pruning = kept === undefined ? {} : { stateSyncBlocks: kept, blockSegmentBytesMax: PRUNED_SEGMENT_BYTES };
  const storeLimits = { limits: { commonHeightsApart, ...pruning } };
  // A snapshot is taken at a common height only if that is a multiple of this.
  const snapshotBlocks = commonHeightsApart % HEIGHT_DISTANCES.snapshotBlocks === 0 ? HEIGHT_DISTANCES.snapshotBlocks : commonHeightsApart;
  let { farBlocksMs = FAR_BLOCKS_MS } = given;
  return {
    ...withSlowBlocks(parts, { joiningLead, farBlocksMs: () => farBlocksMs }),
    async openStore(options) {
      const { expected } = given;
      if (expected?.validators.some((validator) => basename(dirname(options.directory)) === `v${validator}`) === true)
        farBlocksMs = Math.max(farBlocksMs, expected.farBlocksMs);
      const store = await openStore({ ...options, ...storeLimits });
      return kept === undefined ? store : withInstead(store, { prune: () => pruneAll(store) });
    },
    distances: { snapshotBlocks, commonHeightsApart, stateSyncLeadMin: joiningLead, recalledBlocks: kept },
  };
}

/** The node asks once a second (E34), which is too seldom for such small segments. */
async function pruneAll(store: Store): Promise<Height | undefined> {
  const height = await store.prune(0);
  return height === undefined ? undefined : ((await pruneAll(store)) ?? height);
}

/** A real lead takes long to fetch and execute. A scenario's few blocks come in one response and overtake the snapshot, which the node
 *  then rightly gives up (E30). So they are held back for a while, as in the simulator, but not once the node has started again from a
 *  snapshot: a fast chain gains another lead meanwhile. */
function withSlowBlocks(
  parts: Partial<ReplaceableParts>,
  { joiningLead, farBlocksMs }: { readonly joiningLead: number; readonly farBlocksMs: () => number },
): Partial<ReplaceableParts> {
  let starts = 0;
  let highest = 0;
  let farSinceMs: number | undefined;
  return {
    ...parts,
    wrapMachine(given) {
      starts++;
      const machine = parts.wrapMachine?.(given) ?? given;
      const { replica } = machine;
      const step: typeof replica.step = (input, moment) => {
        if (input.type === "peerStatus") {
          highest = Math.max(highest, input.status.finalHeight);
          farSinceMs = highest - replica.status.executedHeight >= joiningLead ? (farSinceMs ?? performance.now()) : undefined;
        }
        return replica.step(input, moment);
      };
      return { ...machine, replica: withInstead(replica, { step }) };
    },
    wrapPerform(given) {
      const perform = parts.wrapPerform?.(given) ?? given;
      return (effect) => {
        const isHeld = starts === 1 && farSinceMs !== undefined && performance.now() - farSinceMs < farBlocksMs();
        const isCatchUp = effect.type === "request" && (effect.request.type === "headers" || effect.request.type === "blocks");
        return isHeld && isCatchUp ? { type: "requestFailed", requestId: effect.requestId } : perform(effect);
      };
    },
  };
}
