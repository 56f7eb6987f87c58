/** Connects a node's peers to its parts: who takes their messages, who answers their requests, and who asks them for blocks. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { RANGE_BYTES_MAX } from "../../types/limits.ts";
import type { InputQueue } from "../driver/input_queue.ts";
import type { NodeIngress } from "../ingress/setup.ts";
import type { HeightDistances } from "../limits.ts";
import type { Machine } from "../machine/machine.ts";
import type { ActivityLog } from "../operator/activity_log.ts";
import type { Logger } from "../operator/logger.ts";
import type { NodeRecords } from "../records.ts";
import type { Shutdown } from "../shutdown.ts";
import type { NodeStateSync } from "../state_sync/state_sync.ts";
import type { ArrivalHandlers } from "./arrivals.ts";
import { watchForDuplicateNodes } from "./duplicate_watch.ts";
import { createNetworkHandlers } from "./handlers.ts";
import { reportLinks } from "./linked_validators.ts";
import { ownStatusOf } from "./own_status.ts";
import type { RenewableNetwork } from "./renewable_network.ts";
import { createSyncClient, type SyncClient } from "./sync_client.ts";
import { createSyncServer } from "./sync_server.ts";

export function connectPeers(parts: {
  readonly machine: Machine;
  readonly records: Pick<NodeRecords, "built" | "latest" | "voteArrivals" | "budgets" | "busy">;
  readonly inputs: InputQueue;
  readonly network: RenewableNetwork;
  readonly ingress: NodeIngress;
  readonly stateSync: Pick<NodeStateSync, "take" | "isFarBehind">;
  readonly activity: ActivityLog;
  readonly distances: Pick<HeightDistances, "commonHeightsApart">;
  readonly shutdown: Shutdown;
  readonly log: Logger;
}): { readonly handlers: ArrivalHandlers; readonly syncClient: SyncClient } {
  const { machine, inputs, network, ingress, stateSync, activity, shutdown, log } = parts;
  const { built, latest, voteArrivals, budgets, busy } = parts.records;
  const { builder } = machine.ledger.host;
  const duplicates = watchForDuplicateNodes({ machine, shutdown, log }, network);
  const take = (input: ReplicaInput): void => {
    voteArrivals.noteReceived(input, performance.now());
    if (!stateSync.take(input)) inputs.submit(input);
  };
  const syncClient = ingress.awaitingBatches(
    createSyncClient({ network, submit: take, onFailure: (detail) => log.debug({ detail }, "request failed") }),
  );
  const answer = createSyncServer({
    store: machine.store,
    replica: machine.replica,
    answerBytesMax: RANGE_BYTES_MAX,
    commonHeightsApart: parts.distances.commonHeightsApart,
    currentStatus: () => ownStatusOf(machine),
  });
  const handlers = createNetworkHandlers({
    submit: take,
    ingress: ingress.transactions,
    fromBatch: ingress.fromBatch,
    sharedChecks: ingress.sharedChecks,
    parse: (bytes) => machine.replica.parse(bytes),
    answer,
    budgets,
    activity,
    onLinkUp(validator) {
      // The peer may have restarted. It gets our report of its earlier signatures, which it needs before it signs, and our latest messages.
      inputs.submit({ type: "signaturesRequest", by: validator });
      for (const message of latest.all()) network.send(validator, message);
      duplicates.onLinkUp(validator);
      voteArrivals.noteLinkUp(validator, performance.now());
      builder?.onArrival();
    },
    onLinksChanged: () => reportLinks({ machine, inputs }, network),
    onDuplicateNode: duplicates.onDuplicate,
    wantsGossip: () => !stateSync.isFarBehind,
    busyShare: () => busy.at(performance.now()),
    onBid: (bid) => built.noteBid(bid, performance.now()),
    onProposal: (proposal) => builder?.onProposal(proposal),
  });
  return { handlers, syncClient };
}
