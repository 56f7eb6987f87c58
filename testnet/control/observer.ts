/** Polls the validators of a live testnet, and derives its status and the health of each validator. */

import { setTimeout as pause } from "node:timers/promises";
import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import type { ModulePlan } from "../modules/module_testnet.ts";
import type { Monitor } from "../monitor/monitor.ts";
import { createRecentLatency } from "../monitor/recent_latency.ts";
import type { Cluster } from "../processes/cluster.ts";
import type { createConnections } from "../proxy/connections.ts";
import type { Signers } from "../signers/signers.ts";
import { describeDivergence } from "../verdict/observed_agreement.ts";
import { createHealth } from "./health.ts";
import type { createLiveFaults } from "./live_faults.ts";
import { type LiveStatus, statusOf } from "./status.ts";

export interface Observer {
  look(): Promise<LiveStatus>;
  /** Polls until the signal is aborted, so that the status knows when finality stopped. */
  watch(signal: AbortSignal): Promise<void>;
  readonly finalHeight: () => number;
  /** A fault or a kill counts at once, before the next poll shows it. */
  readonly isHealthy: (validator: number) => boolean;
}

interface ObserverOptions {
  readonly name: string;
  readonly validators: number;
  readonly modulePlans?: readonly ModulePlan[];
  readonly onLook?: ((status: LiveStatus) => void) | undefined;
}

interface ObservedParts {
  readonly cluster: Cluster;
  readonly monitor: Monitor;
  /** By process. */
  readonly states: readonly ValidatorState[];
  readonly signers: Signers | undefined;
  readonly faults: ReturnType<typeof createLiveFaults>;
  readonly connections: ReturnType<typeof createConnections> | undefined;
  /** Undefined if all validators weigh the same. */
  readonly weights: () => readonly number[] | undefined;
  readonly loadPerSecond: () => number;
}

export const LOOK_INTERVAL_MS = 250;
/** The window for recent measurements. */
const RECENT_MS = 1_000;

export function createObserver(options: ObserverOptions, parts: ObservedParts): Observer {
  const { cluster, monitor, states, faults, connections, signers } = parts;
  const count = options.validators;
  const nowMs = (): number => performance.now();
  const health = createHealth();
  const recentFinality = createRecentLatency(RECENT_MS);
  let lastFinal = { height: 0, atMs: nowMs() };
  const frontOf = (validator: number): number => signers?.frontOf(validator) ?? validator;
  const stateOf = (validator: number): ValidatorState => states[frontOf(validator)] ?? "absent";
  const isOpen = (from: number, to: number): boolean =>
    faults.isOpen(from, to) && connections?.isOpen(frontOf(from), frontOf(to)) !== false;

  async function look(): Promise<LiveStatus> {
    const ofSigners = signers && { signers: await signers.look(cluster) };
    const sample = await monitor.sample();
    if (sample.finalHeight > lastFinal.height) lastFinal = { height: sample.finalHeight, atMs: nowMs() };
    const shown = Array.from({ length: count }, (_, validator) =>
      stateOf(validator) === "up" && faults.isByzantine(validator) ? "byzantine" : stateOf(validator),
    );
    const weights = parts.weights() ?? shown.map(() => 1);
    const ofValidators = statusOf({
      name: options.name,
      sample: { ...sample, finalHeight: lastFinal.height },
      states: shown,
      weights,
      rpcs: new Map(cluster.serving().map(({ validator, rpc }) => [validator, rpc])),
      isOpen,
      lastFinalMs: lastFinal.atMs,
      nowMs: nowMs(),
      faults: [...faults.all, ...(connections?.all ?? [])],
      loadPerSecond: parts.loadPerSecond(),
      traffic: options.modulePlans?.flatMap(({ traffic }) => traffic ?? []),
      transactionsFinal: monitor.agreement.transactions,
      finalityMs: recentFinality(monitor.finality, nowMs()),
      conflicts: [
        ...monitor.agreement.divergences.map(describeDivergence),
        ...[...sample.statuses].flatMap(([validator, { hasDiverged }]) =>
          hasDiverged ? [`validator ${validator} says that its state root differs from a certified one`] : [],
        ),
      ],
    });
    const status = { ...ofValidators, ...ofSigners };
    health.note(status, weights, nowMs());
    options.onLook?.(status);
    return status;
  }

  async function watch(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await look();
      await monitor.takeBlocks();
      await pause(LOOK_INTERVAL_MS);
    }
  }

  return {
    look,
    watch,
    finalHeight: () => lastFinal.height,
    isHealthy: (validator) => stateOf(validator) === "up" && !faults.isByzantine(validator) && health.isHealthy(validator, isOpen),
  };
}
