/** The indexer's own ledger, which executes a node's blocks as that node did (IX1). */

import { CommandFailure, usageFailure } from "../../../command/failure.ts";
import type { ReplicaSnapshot } from "../../../engine/replica/interface.ts";
import type { ApplicationChain } from "../../../node/machine/application.ts";
import { openReplayer } from "../../../node/machine/replay.ts";
import type { LedgerReader } from "../../../node/modules/service.ts";
import type { ReplayBlock } from "../../../storage/logs/replay_codec.ts";
import type { ExecutionResult } from "../../../types/application.ts";
import { damagedSnapshot } from "./database/snapshots.ts";

export interface Replay {
  readonly ledger: LedgerReader;
  /** Executes the next block. Throws CommandFailure "safety" unless it reaches the node's state root. */
  execute(block: ReplayBlock): Promise<ExecutionResult>;
  snapshot(): ReplicaSnapshot;
}

/** Begins at the snapshot, or else at genesis. */
export async function openReplay(chain: ApplicationChain, snapshot: ReplicaSnapshot | undefined): Promise<Replay> {
  if (chain.genesis.application !== "ledger") throw usageFailure("this chain runs no ledger, so it has nothing to index");
  const replayer = await openReplayer(chain);
  if (snapshot !== undefined && !(await replayer.restore(snapshot))) throw damagedSnapshot();
  return {
    ledger: replayer.ledger,
    async execute(stored) {
      const executed = await replayer.execute(stored);
      if (executed !== undefined) return executed.result;
      const advice = "Run the node's release, with its --application and --config, or follow another node";
      const { height } = stored.block.header;
      throw new CommandFailure("safety", `block ${height} does not give the node's state root here, and was not indexed. ${advice}`);
    },
    snapshot: replayer.snapshot,
  };
}
