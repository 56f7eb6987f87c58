/** Connects the driver to a node: where the replica's effects go, and who observes its steps. */

import { CommandFailure } from "../../command/failure.ts";
import type { Durable, Replica } from "../../engine/replica/interface.ts";
import type { NodeConfig } from "../config/config.ts";
import type { NodeIngress } from "../ingress/setup.ts";
import type { SignatureWorkers } from "../ingress/signature_workers.ts";
import type { Machine } from "../machine/machine.ts";
import type { UpgradeCheck } from "../machine/upgrade_watch.ts";
import { reportLinks } from "../network/linked_validators.ts";
import { followValidators } from "../network/network.ts";
import type { RenewableNetwork } from "../network/renewable_network.ts";
import type { ActivityLog } from "../operator/activity_log.ts";
import type { Logger } from "../operator/logger.ts";
import type { NodeRecords } from "../records.ts";
import type { Shutdown } from "../shutdown.ts";
import type { NodeStateSync } from "../state_sync/state_sync.ts";
import type { Barriers } from "./barriers.ts";
import { createClock, systemClockSource } from "./clock.ts";
import { createDriver } from "./driver.ts";
import { createEffects } from "./effects.ts";
import type { InputQueue } from "./input_queue.ts";

const DIVERGED_HINT =
  'nothing is signed any more. Keep the data directory, and compare with the other nodes: the release, the file of --application, "members" and "markets" in the configuration, and "plan" in the genesis. ' +
  'Correct what differs, and start the node on the same directory: it replaces its wrong results and histories. "After a divergence" in the manual has the steps';

/** Returns the function that performs an effect of the replica. */
export function createNodeEffects(parts: {
  readonly config: NodeConfig;
  readonly machine: Machine;
  readonly records: Pick<NodeRecords, "tracker" | "sealed" | "built" | "latest" | "views" | "budgets">;
  readonly inputs: InputQueue;
  readonly barriers: Barriers;
  readonly network: RenewableNetwork;
  readonly ingress: Pick<NodeIngress, "transactions" | "clientBatches" | "admissionControl">;
  readonly stateSync: NodeStateSync;
  readonly activity: Pick<ActivityLog, "onFinalized">;
  readonly checkUpgrade: UpgradeCheck;
  readonly shutdown: Pick<Shutdown, "end">;
  readonly log: Logger;
}): ReturnType<typeof createEffects> {
  const { config, machine, inputs, network, ingress, stateSync, activity, shutdown, log } = parts;
  const { tracker, sealed, built, latest, views, budgets } = parts.records;
  const { store, signer, remoteSigner, ledger, unproven } = machine;
  const { builder } = ledger.host;
  const onRenewed = (): void => reportLinks({ machine, inputs }, network);
  const follow = followValidators({ config, machine }, { network, onRenewed, onFailure: (error) => shutdown.end(error) });
  return createEffects({
    signer,
    remoteSigner,
    network,
    latest,
    ingress: ingress.transactions,
    clientBatches: ingress.clientBatches,
    admissionControl: ingress.admissionControl,
    tracker,
    sealed,
    views,
    unproven,
    barriers: parts.barriers,
    syncClient: stateSync,
    store,
    log,
    isResuming: () => machine.replica.status.isResuming,
    onEpoch: () => undefined,
    onFinalized: (blocks) => {
      activity.onFinalized(blocks);
      ledger.host.onFinal(blocks);
      built.noteFinal(blocks);
      budgets.noteFinal(blocks);
      follow?.();
      builder?.onFinal(blocks);
      parts.checkUpgrade(blocks.at(-1)?.header.height ?? 0, shutdown.end);
    },
    onProposed: (block) => built.noteProposed(block, performance.now()),
    onBuildable: (opportunity) => builder?.onBuildable(opportunity),
    onDiverged: (message) => shutdown.end(new CommandFailure("safety", `diverged: ${message}; ${DIVERGED_HINT}`)),
  });
}

/** Starts the loop that steps the replica, writes what must be durable, and then performs the effects. */
export function startDriver(parts: {
  readonly machine: Machine;
  readonly records: Pick<NodeRecords, "views" | "voteArrivals" | "busy" | "summaries">;
  readonly inputs: InputQueue;
  readonly perform: ReturnType<typeof createEffects>;
  readonly workers: Pick<SignatureWorkers, "poll">;
  readonly shutdown: Pick<Shutdown, "end">;
}): { stop(): Promise<void> } {
  const { inputs, perform, workers, shutdown } = parts;
  const { views, voteArrivals, busy, summaries } = parts.records;
  const { replica, store, meters, remoteSigner, ledger, pacing } = parts.machine;
  const save = async (durable: Durable): Promise<void> => {
    await meters.timeSave(() => store.save(durable));
    summaries.note(durable);
    // The driver takes no step during a save, so this save held the blocks of all steps so far.
    replica.noteSaved();
  };
  const step: Replica["step"] = (input, moment) => {
    views.note(input, moment);
    voteArrivals.noteSigned(input, moment.nowMs);
    pacing.note(input, moment.nowMs);
    const stepped = replica.step(input, moment);
    remoteSigner?.onStep(input, stepped.effects);
    return stepped;
  };
  const driver = createDriver({
    replica: { step },
    store: { save },
    now: createClock(systemClockSource),
    inputs,
    perform,
    isLedgerBlocked: () => ledger.isBlocked?.() === true,
    onRound(isSettled) {
      ledger.poll(isSettled);
      workers.poll();
    },
    onTurn(ms) {
      pacing.noteBusy(ms);
      busy.note(ms, performance.now());
    },
    onHalt: shutdown.end,
  });
  driver.start();
  return driver;
}
