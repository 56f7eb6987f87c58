/** Real validators for the closed loop (SP16), with a Δmin so long that no view times out under it. No process or file stays behind. */

import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import type { FinalityChoice } from "../../command/finality_option.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import type { LoadTarget } from "../../testnet/load/load.ts";
import { waitForSealingKey } from "../../testnet/load/sealed_workload.ts";
import { type ApplicationName, type NetworkFiles, writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import type { SignaturesChoice } from "../../testnet/options/signatures_option.ts";
import { createSupervisor, ProcessEnded, type ProcessPlan } from "../../testnet/processes/processes.ts";
import { moveToSigners } from "../../testnet/signers/files.ts";
import { layoutOf, signerPlanOf } from "../../testnet/signers/layout.ts";
import { assert } from "../../types/assert.ts";
import type { SealingKey } from "../../types/sealing/sealing.ts";
import { inDirectory, untilInterrupted } from "./harness.ts";

export interface MeasuredClusterPlan extends SignaturesChoice, FinalityChoice {
  readonly validators: number;
  /** So many of them are stopped before the work begins. */
  readonly down?: number | undefined;
  /** Whether the state root covers results (X59). */
  readonly receipts?: boolean | undefined;
  /** Whether each validator signs through a remote signer on loopback. */
  readonly hasSigners?: boolean | undefined;
  readonly application: ApplicationName;
  readonly accounts: number;
  /** May change the configurations. */
  readonly beforeStart?: (files: NetworkFiles) => Promise<void>;
}

export interface MeasuredValidator extends LoadTarget {
  readonly pid: number;
  /** Full garbage collections of its main thread so far. Undefined on a runtime that does not report them. */
  readonly collections: () => number | undefined;
}

export interface MeasuredCluster {
  readonly files: NetworkFiles;
  readonly validators: readonly MeasuredValidator[];
  /** Undefined with the null application. */
  readonly sealingKey: SealingKey | undefined;
  /** Aborted when a validator exits, on Ctrl-C, and when the cluster ends. */
  readonly signal: AbortSignal;
}

const DELTA_MS_MIN = 1_000;
const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 5_000;
const CRASH_REPORT_MS = 250;

/** `work` begins after the DKG, whose cost it should not see. */
export function withMeasuredCluster<Result>(
  plan: MeasuredClusterPlan,
  work: (cluster: MeasuredCluster) => Promise<Result>,
): Promise<Result> {
  return untilInterrupted((interrupted) =>
    inDirectory(async (directory) => {
      const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
      const parameters = { ...parametersFor(plan.application, 0), deltaMsMin: DELTA_MS_MIN };
      const files = await writeNetworkFiles({ ...plan, directory, builders: 0, takesBids: false, parameters, bls, sealing });
      const signed =
        plan.hasSigners === true ? layoutOf({ hasStandby: false }, { directory, validators: plan.validators, builders: 0 }) : [];
      if (signed.length > 0) await moveToSigners(files, signed);
      const ending = new AbortController();
      await plan.beforeStart?.(files);
      const signal = AbortSignal.any([interrupted, ending.signal]);
      const supervisor = createSupervisor({
        plans: [...files.validators.map(processOf), ...signed.map((each) => signerPlanOf(each, OWN_RUNTIME))],
        cwd: PROJECT_ROOT,
        env: { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE },
        onCrash: (exit) => ending.abort(new ProcessEnded(exit)),
      });
      async function start({ index, configPath }: ValidatorFiles): Promise<MeasuredValidator> {
        const { rpc } = await supervisor.start(index, READY_DEADLINE_MS);
        const pid = supervisor.pidOf(index);
        assert(pid !== undefined, "a validator that is ready has a process");
        const collections = () => statSync(collectionsPathOf(configPath), { throwIfNoEntry: false })?.size;
        return { validator: index, rpc, pid, collections };
      }
      try {
        await Promise.all(signed.map(({ signer }) => supervisor.start(signer.index, READY_DEADLINE_MS)));
        const validators = await Promise.all(files.validators.map(start));
        const pause = (ms: number): Promise<void> => setTimeout(ms, undefined, { signal });
        const waiting = { files, targets: () => validators, nowMs: () => performance.now(), pause };
        const sealingKey = plan.application === "null" ? undefined : await waitForSealingKey(waiting);
        const { down = 0 } = plan;
        for (const { validator } of validators.slice(0, down)) await supervisor.stop(validator, STOP_DEADLINE_MS);
        return await work({ files, validators: validators.slice(down), sealingKey, signal });
      } catch (error) {
        // Clients notice a crash first, but its report says more.
        await setTimeout(CRASH_REPORT_MS);
        signal.throwIfAborted();
        throw error;
      } finally {
        ending.abort();
        await supervisor.stopAll(STOP_DEADLINE_MS);
      }
    }),
  );
}

type ValidatorFiles = NetworkFiles["validators"][number];

const collectionsPathOf = (configPath: string): string => join(dirname(configPath), "collections");

function processOf({ index, configPath }: ValidatorFiles): ProcessPlan {
  return {
    index,
    name: `validator ${index}`,
    runtime: OWN_RUNTIME,
    input: JSON.stringify(["--config", configPath]),
    commandLine: commandLineOf(OWN_RUNTIME, "scripts/bench/measured_validator.ts", [collectionsPathOf(configPath)]),
    logPath: join(dirname(configPath), "log"),
  };
}
