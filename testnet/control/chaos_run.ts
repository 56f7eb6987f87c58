/** What a chaos scenario changes in a live testnet. */

import { allowsSmallDisks } from "../disk/small_disk.ts";
import type { GivenChain } from "../network/network_files.ts";
import type { RegionsTopology } from "../options/regions.ts";
import type { ChainTiming, ClusterOptions } from "../processes/cluster.ts";
import type { StateSyncDistances } from "../processes/state_sync_distances.ts";
import type { SignersChoice } from "../signers/options.ts";
import type { Watch } from "../trace/watches.ts";
import type { FaultCommand } from "./commands.ts";

export interface ChaosRun extends SignersChoice, Pick<ClusterOptions, "hosts" | "amendGenesis"> {
  /** The timing of the chain that the testnet creates. */
  readonly timing: ChainTiming;
  /** Replaces the testnet's own chain, and has accounts for a scenario's clients. The testnet then sends no load itself. */
  readonly chain?: GivenChain;
  /** The current weights by node, if the validator set changes. Undefined means the chain's weights. */
  readonly presentWeights?: () => readonly number[] | undefined;
  /** Validators that do not start with the others. */
  readonly late: readonly number[];
  /** The triggers that the scenario's faults wait for. If this is absent, validators record no trace events either. */
  readonly watches?: readonly Watch[];
  /** For the configuration of every node. */
  readonly forecastStepMs?: number;
  /** Shorter distances, so that a short run reaches state sync. */
  readonly stateSync?: StateSyncDistances;
  /** Seeds the random decisions of faults. */
  readonly seed: number;
  /** Routes the connections between validators through a relay, so that they can be reset or frozen. */
  readonly breaksConnections?: true;
  /** The relay delays all connections by these. */
  readonly distances?: RegionsTopology;
  /** Returns the checkout that a validator runs from, or undefined for this one. */
  readonly checkoutOf?: (validator: number) => string | undefined;
  /** Faults that are active from the start. */
  readonly begin: readonly FaultCommand[];
  /** Validators under a permanent fault, which need not have every final block at the end. */
  readonly exempt?: readonly number[];
  /** Validators that get a small disk of their own, if the machine allows it. They are never restarted. */
  readonly smallDisks?: readonly number[];
}

export function clusterPartsOf(
  { timing, chain, late, watches, checkoutOf, forecastStepMs, stateSync, smallDisks = [] }: ChaosRun,
  directory: string,
) {
  const small = smallDisks.length > 0 && allowsSmallDisks(directory) ? smallDisks : [];
  const forecast = forecastStepMs === undefined ? {} : { forecastStepMs };
  const launch = stateSync && { launcherArguments: ["--state-sync", JSON.stringify(stateSync)] };
  return { timing, chain, late, checkoutOf, ...forecast, smallDisks: small, ...launch, ...(watches === undefined ? {} : { watches }) };
}
