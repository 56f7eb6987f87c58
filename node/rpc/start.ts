/** Starts a node's RPC server, and gives it what it reads of the replica, the network and ingress. */

import type { Network } from "../../p2p/interface.ts";
import { builderAccessOf } from "../builder/access.ts";
import type { Barriers } from "../driver/barriers.ts";
import type { NodeIngress } from "../ingress/setup.ts";
import type { SignatureWorkers } from "../ingress/signature_workers.ts";
import type { Machine } from "../machine/machine.ts";
import type { SyncClient } from "../network/sync_client.ts";
import type { NodeRecords } from "../records.ts";
import type { Cleanup } from "../shutdown.ts";
import type { NodeStateSync } from "../state_sync/state_sync.ts";
import { createEngineCore } from "./engine_core.ts";

/** Resolves to the server's URL. */
export function startRpc(parts: {
  readonly machine: Machine;
  readonly records: Pick<NodeRecords, "tracker" | "sealed" | "built" | "views" | "voteArrivals" | "summaries">;
  readonly network: Network;
  readonly barriers: Barriers;
  readonly workers: SignatureWorkers;
  readonly ingress: NodeIngress;
  readonly syncClient: Pick<SyncClient, "stop">;
  readonly stateSync: Pick<NodeStateSync, "progress">;
  readonly cleanups: Cleanup[];
}): Promise<string> {
  const { machine, records, barriers, network, workers, syncClient, stateSync, cleanups } = parts;
  const { transactions, clientBatches, admissionControl, sharedChecks } = parts.ingress;
  const { host } = machine.ledger;
  const core = createEngineCore({
    ...machine,
    ...records,
    barrier: barriers.wait,
    network,
    ingress: transactions,
    clientBatches,
    admissionControl,
    sharedChecks,
    stateSync,
    checkCounts: workers.counts,
    signatureTables: workers.tables,
  });
  // Clients that trade over a persistent connection get their outcomes pushed. A chain without a ledger has none.
  if (machine.identity.genesis.application === "ledger") records.tracker.listener = host.outcomes;
  const stop = (): Promise<void> => {
    // Waiting clients get their responses before the RPC server stops.
    for (const part of [syncClient, transactions, clientBatches, records.tracker, barriers]) part.stop();
    return host.stopFrom("serve");
  };
  cleanups.push({ name: "rpc", run: stop });
  return host.serve(core, builderAccessOf(machine, { network, workers }));
}
