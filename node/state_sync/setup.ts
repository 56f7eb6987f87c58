/** E30: connects state sync to a node. When a snapshot has been loaded from peers, the node stops, adopts it and starts again. */

import { isAdoptable, type LoadedHistory, type OwnChain } from "../../engine/replica/state_sync/interface.ts";
import { followStoredSets } from "../../engine/replica/state_sync/stored_sets.ts";
import type { Network } from "../../p2p/interface.ts";
import type { NodeConfig } from "../config/config.ts";
import type { InputQueue } from "../driver/input_queue.ts";
import { type HeightDistances, STATE_SYNC_DEADLINE_MS } from "../limits.ts";
import type { Machine } from "../machine/machine.ts";
import type { SyncClient } from "../network/sync_client.ts";
import type { Logger } from "../operator/logger.ts";
import { type Cleanup, runCleanups, type Shutdown } from "../shutdown.ts";
import { type NodeStateSync, startStateSync } from "./state_sync.ts";

interface NodeParts {
  readonly config: NodeConfig;
  readonly machine: Machine;
  readonly log: Logger;
  readonly shutdown: Shutdown;
  readonly inputs: InputQueue;
  readonly cleanups: Cleanup[];
  readonly distances: HeightDistances;
  readonly network: Network;
  /** These two need state sync themselves, and so are created after it. */
  readonly syncClient: () => SyncClient;
  readonly stopDriver: () => Promise<void>;
}

export function startNodeStateSync(parts: NodeParts): NodeStateSync {
  const { config, machine, network, syncClient, log, shutdown, inputs, cleanups, distances } = parts;
  const { store, replica, application, identity } = machine;
  const setAfter = followStoredSets(machine.validators, store);
  const own = (): OwnChain => {
    const { executedHeight: finalHeight, checkpointPages } = replica.status;
    return { ...setAfter(finalHeight), finalHeight, checkpointPages, timeMs: Date.now() };
  };
  const onLoaded = async (history: LoadedHistory): Promise<void> => {
    await parts.stopDriver();
    // Adopting a snapshot closes the store, so all its readers must stop first.
    await runCleanups(cleanups, log, "store");
    if (isAdoptable(history, own())) await store.adopt(history);
    shutdown.startAgain(`the state after height ${history.snapshot.height} was loaded from peers`);
  };
  const stateSync = startStateSync({
    store,
    own,
    network,
    syncClient,
    log,
    submit: inputs.submit,
    declareModulesOf: machine.ledger.declareModulesOf,
    rules: {
      planOf: application.planOf,
      chainId: identity.chainId,
      bls: identity.bls,
      commonHeightsApart: distances.commonHeightsApart,
      vouchersWanted: faultsOf(identity.genesis.validators.length) + 1,
      leadMin: config.preferBlockSync === true ? undefined : distances.stateSyncLeadMin,
      isArchive: config.history === "all",
      requestDeadlineMs: STATE_SYNC_DEADLINE_MS,
      checkpoint: config.checkpoint,
      recalledBlocks: distances.recalledBlocks,
    },
    onLoaded: (history) => void onLoaded(history).catch(shutdown.end),
    onFailure: shutdown.end,
  });
  cleanups.push({ name: "joining", run: stateSync.stop });
  return stateSync;
}

/** The number of faults that `count` validators of equal weight tolerate. */
const faultsOf = (count: number): number => Math.floor((count - 1) / 3);
