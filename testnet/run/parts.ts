/** The state of one measured run, which its start, its schedule and its conclusion share. */

import type { Counterexample } from "../../chaos/modules/counterexample.ts";
import type { TallySummary } from "../../chaos/modules/tally.ts";
import type { CommandFailure } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import type { BuildersContext, BuildersRun } from "../builders/builders_run.ts";
import type { ClusterGroup } from "../clusters/group.ts";
import type { Dashboard } from "../dashboard/server.ts";
import type { Load } from "../load/load.ts";
import type { SealedWorkload } from "../load/sealed_workload.ts";
import type { FundedAccount, TransactionSource } from "../load/transactions.ts";
import type { ModuleReport, ModuleRun, TestnetModule } from "../modules/module_testnet.ts";
import type { Monitor } from "../monitor/monitor.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import type { WarmUp } from "../monitor/warm_up.ts";
import type { RunDirectory } from "../network/directory.ts";
import type { TestnetOptions } from "../options/options.ts";
import type { Cluster } from "../processes/cluster.ts";
import type { Connections } from "../proxy/connections.ts";
import type { ApplicationAudit } from "../verdict/application_audit.ts";
import type { Evidence } from "../verdict/run_verdict.ts";
import type { KillOneReport } from "./kill_one.ts";
import { pause } from "./pauses.ts";

export interface RunContext {
  readonly options: TestnetOptions;
  readonly modules: readonly TestnetModule[];
  readonly output: Output;
  /** The command line that started the run. */
  readonly replayCommand: string;
  /** Aborted when the user asks the run to end, or when it fails. */
  readonly ending: AbortController;
  /** Milliseconds since this process started, excluding time in which it was suspended (TN15). */
  readonly nowMs: () => number;
  /** Set if other clusters run beside this one. They share `ending`. */
  readonly group?: ClusterGroup | undefined;
}

/** What the run has created so far. Shutdown and the exit handler clean up whatever exists. */
export interface Parts {
  directory: RunDirectory | undefined;
  cluster: Cluster | undefined;
  relay?: Connections;
  client: RpcClient;
  dashboard: Dashboard | undefined;
  /** Accounts that the dashboard lends to its users. */
  idleAccounts: FundedAccount[];
  monitor: Monitor | undefined;
  source: TransactionSource | undefined;
  load: Load | undefined;
  sealed: SealedWorkload | undefined;
  builders: BuildersRun | undefined;
  /** By module name. */
  readonly moduleRuns: Map<string, ModuleRun>;
  readonly moduleReports: Map<string, ModuleReport>;
  /** TV6: ends the waits of the modules' workload. */
  readonly modulesEnding: AbortController;
  audit?: ApplicationAudit;
  operations?: TallySummary;
  /** TV5: the operations that led to the application's violation. */
  counterexample?: Counterexample | undefined;
  readonly evidence: Evidence;
  keyReadyMs: number | undefined;
  killOne: KillOneReport | undefined;
  /** TN3: how many transactions the kill may have lost. */
  lostMax: number;
  firstFinalMs: number | undefined;
  /** The first one. */
  failure: CommandFailure | undefined;
  warmUp?: WarmUp;
  measuredFrom: { readonly atMs: number; readonly transactions: number; readonly sealed: number } | undefined;
  measured: { readonly ms: number; readonly transactions: number; readonly sealed: number };
}

export interface Watched {
  readonly cluster: Cluster;
  readonly monitor: Monitor;
}

export const buildersContext = (context: RunContext, { client }: Parts, watched: Watched): BuildersContext => ({
  ...context,
  ...watched,
  client,
  pause: (ms) => pause(context, ms),
});

/** Open transactions that do not belong to the load. */
export const otherOpenOf = ({ builders, moduleRuns }: Parts): number =>
  [...moduleRuns.values()].reduce((sum, run) => sum + run.openTransactions(), builders?.registrations ?? 0);

/** What the validators have accepted of a load. */
export const takenOf = (load: Load | undefined): number => (load?.counters.submitted ?? 0) - (load?.counters.refused ?? 0);
