/** The modules' workload on a testnet that stays up: what genesis needs for it, and its start and stop. */

import { setTimeout as wait } from "node:timers/promises";
import type { ClusterGroup } from "../clusters/group.ts";
import { activatedOf, withPlannedWorkload } from "../modules/activation.ts";
import {
  clusterNeedsOf,
  type ModulePlan,
  type ModuleReport,
  type ModuleRun,
  type RunningChain,
  startModules,
  type TestnetModule,
  type TestnetVenue,
} from "../modules/module_testnet.ts";
import { reportOf } from "../modules/shutdown.ts";
import { accountRangesOf } from "../network/parameters.ts";
import type { ClusterOptions } from "../processes/cluster.ts";
import { runningMs } from "../processes/running_time.ts";

export interface LiveModules {
  readonly genesis: Pick<
    ClusterOptions,
    "accounts" | "receipts" | "mayTrade" | "extraAssets" | "activated" | "launcherArguments" | "venue"
  >;
  /** What `--module` names, after the modules that it needs. The load draws the last one's operations, and is transfers if there is
   *  none. A module that only a workload activates is not among them, as in a testnet in the foreground. */
  readonly named: readonly TestnetModule[];
  /** Resolves when all planned traffic runs. Throws CommandFailure. */
  begin(chain: Pick<RunningChain, "files" | "targets" | "finalHeight">): Promise<void>;
  /** Stops the workload, and runs its final checks. */
  readonly conclude: () => Promise<Readonly<Record<string, ModuleReport>>>;
  readonly custody: () => ModuleRun["custody"];
  stop(): Promise<void>;
}

export interface LiveModulesOptions {
  readonly validators: number;
  /** The state root covers the results of transactions. */
  readonly receipts?: boolean;
  /** Must hold every module that `modulePlans` names. */
  readonly modules?: readonly TestnetModule[];
  readonly application: "ledger" | "null";
  /** What `--module` names. */
  readonly moduleName?: string | undefined;
  readonly modulePlans?: readonly ModulePlan[];
  /** What `--venue` names. */
  readonly testnetVenue?: TestnetVenue | undefined;
  /** Set if other clusters run beside this one. */
  readonly group?: ClusterGroup | undefined;
  /** Reports the progress of the start. */
  readonly onProgress: (text: string) => void;
}

/** `loadMax` is the highest rate of transfers that the testnet may be asked to send. They come from accounts of their own. */
export function createLiveModules(options: LiveModulesOptions, loadMax: number): LiveModules {
  const { validators, receipts, modules = [], modulePlans = [], group, onProgress, testnetVenue: venue } = options;
  const { count } = accountRangesOf({ validators, modulePlans, load: loadMax, sealed: 0, bundles: 0 });
  const named = activatedOf(modules, options);
  const activated = withPlannedWorkload(named, { modules, modulePlans });
  const shutdown = new AbortController();
  const runs = new Map<string, ModuleRun>();
  return {
    genesis: { accounts: count, receipts, ...clusterNeedsOf(modulePlans, modules), activated, venue },
    named,
    async begin(chain) {
      const pause = (ms: number): Promise<void> => wait(ms, undefined, { signal: shutdown.signal });
      const running = { ...chain, group, pause, nowMs: runningMs, say: onProgress, isMeasured: false };
      for await (const [name, run] of startModules(modules, modulePlans, running, () => venue?.start(running, shutdown.signal))) {
        if (shutdown.signal.aborted) return run.stop();
        runs.set(name, run);
      }
    },
    async conclude() {
      for (const run of runs.values()) await run.stop();
      return Object.fromEntries(await Promise.all([...runs].map(async ([name, run]) => [name, await reportOf(name, run)] as const)));
    },
    custody: () => [...runs.values()].find(({ custody }) => custody !== undefined)?.custody,
    async stop() {
      shutdown.abort();
      const running = [...runs.values()];
      runs.clear();
      for (const run of running) await run.stop();
      await venue?.ended();
    },
  };
}
