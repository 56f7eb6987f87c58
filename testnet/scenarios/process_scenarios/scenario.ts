/** A chaos scenario that no scenario file can express, because it is about which processes exist and which code they run. Each has a file
 *  here and a line in `all.ts`, or stands in the `sim/testnet/chaos.ts` of its module. */

import type { Check, Counted, FaultEffects, Observation } from "../../../chaos/verdict/verdict.ts";
import type { Values } from "../../../types/modules/declaration.ts";
import type { ChaosRun } from "../../control/chaos_run.ts";
import type { LiveStatus } from "../../control/status.ts";
import type { ModuleReport } from "../../modules/module_testnet.ts";
import type { NetworkFiles } from "../../network/network_files.ts";

export interface ProcessScenario {
  readonly name: string;
  /** What it demonstrates, like the opening comment of a scenario file. */
  readonly purpose: string;
  readonly validators: number;
  /** The scenario file with the same fault and checks, which `--driver simulated` runs in its place. */
  readonly simulatedAs?: string | undefined;
  /** Takes a checkout of an older release, `--from DIR`. */
  readonly takesCheckout: boolean;
  /** Runs on a testnet with this module active, whose load the script sets. It gets only the checks of a run with older releases. */
  readonly loadedModule?: string;
  /** Replace some of the parameters that this module has in the simulator. */
  readonly parameters?: Values;
  /** Runs on a testnet with these options of modules, such as `{ shards: "2" }`, and with the same checks. */
  readonly traffic?: Readonly<Record<string, string | boolean>>;
  /** With `traffic` or a checkout: transactions a second. Left out: 20, which is about as many blocks. */
  readonly load?: number;
  /** With `traffic`: the load is transfers. Left out, it is random operations of a module that the traffic activates, if there is one. */
  readonly hasOnlyTransfers?: true;
  /** With `traffic`: its validators alternate between Node and Deno wherever both are installed, unless `--runtime` is given. */
  readonly mixesRuntimes?: true;
  /** Returns the testnet's settings, and the script to run after the start. */
  prepare(checkout: string | undefined): {
    readonly chaos?: Partial<ChaosRun>;
    /** Throws CommandFailure on a violation. */
    readonly tell: (stage: Stage) => Promise<void>;
  };
}

export interface Stage {
  readonly files: NetworkFiles;
  /** TV8: the effects of what the script has done so far. The testnet must still run. */
  countFaults(): Promise<readonly FaultEffects[]>;
  readonly checks: readonly Check[];
  /** Sends commands to the testnet in order, as one fault. Returns the last response. Without commands it only announces the label. */
  act(label: string, validators: readonly number[], ...commands: readonly object[]): Promise<unknown>;
  /** Records a fault that is no command. If its count is 0, the run is inconclusive. */
  count(label: string, effects: Counted): void;
  check(observation: Observation): void;
  /** Sets the load without announcing it. Needs `loadedModule`. */
  pace(perSecond: number): Promise<unknown>;
  status(): Promise<LiveStatus>;
  /** Why validators have ended by themselves, for those that were not started again. */
  exits(): Promise<readonly string[]>;
  /** SH25: the validator's first shard worker dies in the next block that moves a market. */
  killWorkerInMove(validator: number): Promise<void>;
  /** Stops the modules' `traffic`, and returns their reports by name. Their checks become the run's. */
  concludeWorkload(): Promise<Readonly<Record<string, ModuleReport>>>;
  /** TV3: waits until all validators have the blocks that were final at the call, and each has voted and led a new final block. Throws
   *  CommandFailure "liveness". */
  goOn(): Promise<void>;
}
