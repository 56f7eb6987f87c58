/** A cluster of real validator processes, with its files and RPC addresses. The processes are spawned first, so that they load their
 *  code while this process generates their keys. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { isQuorumOf } from "../../chaos/checks/quorum.ts";
import { CommandFailure, EXIT_CODES } from "../../command/failure.ts";
import type { FinalityChoice } from "../../command/finality_option.ts";
import type { RevisionChoice } from "../../command/revision_option.ts";
import { PROJECT_ROOT, type RuntimeName, runtimeOf } from "../../command/runtimes.ts";
import type { ChainParameters } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { TOKEN_VARIABLE } from "../control/token.ts";
import { activationPlanOf, type GivenParameters, withPlanned } from "../modules/activation.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import { writeApplicationFile } from "../network/directory.ts";
import type { ApplicationName, NetworkFiles, NetworkPlan } from "../network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../network/parameters.ts";
import { longestRoundTripMsOf, type RegionsChoice } from "../options/regions.ts";
import type { SignaturesChoice } from "../options/signatures_option.ts";
import type { Route } from "../proxy/connections.ts";
import { latestRevisionOf } from "./checkout.ts";
import { inheritedVariables } from "./environments.ts";
import { inputOf, type Layout, planOf } from "./process_plans.ts";
import { createSupervisor, ProcessEnded, type ProcessExit, type ProcessPlan, type ReadyLine } from "./processes.ts";

export interface ServingValidator {
  readonly validator: number;
  readonly rpc: string;
}

export interface ServingBuilder {
  readonly builder: number;
  readonly rpc: string;
}

export interface Cluster {
  readonly size: number;
  /** Writes all files and resolves when every validator serves, except the late ones. */
  start(): Promise<NetworkFiles>;
  /** Validators that are up, in order. */
  serving(): readonly ServingValidator[];
  /** The last height of the earlier run on a resumed network. It is 0 on a new network, and until a validator serves. */
  heightBefore(): number;
  /** More than two thirds of the weight is up. */
  hasQuorum(): boolean;
  runtimeOf(validator: number): RuntimeName;
  /** Undefined unless that process is up. */
  rpcOf(index: number): string | undefined;
  kill(validator: number): Promise<void>;
  /** `options` are added to the validator's command line for this start only. */
  restart(validator: number, options?: readonly string[]): Promise<ReadyLine>;
  /** Sends SIGTERM, as an operator would. Resolves when the process has exited, or at once if it was not running. */
  end(validator: number): Promise<void>;
  /** Suspends the process. Its connections stay open. */
  pause(validator: number): void;
  resume(validator: number): void;
  /** Resolves when every builder serves. Call it after `start`. */
  startBuilders(): Promise<readonly ServingBuilder[]>;
  /** Builders that are up, in order. */
  builders(): readonly ServingBuilder[];
  /** Kills all builders permanently. */
  killBuilders(): Promise<void>;
  /** Shuts all processes down gracefully. */
  stop(): Promise<void>;
  /** Ends all processes at once; for exit handlers. */
  killAllNow(): void;
}

/** Processes that are numbered after the builders, and reported like them. `restart` starts them. */
export interface MoreProcesses {
  plansOf(nodePlanOf: (validator: number, folder: string) => ProcessPlan): readonly ProcessPlan[];
  /** Called when the configurations have been written, or written again. */
  beforeStart(files: NetworkFiles): Promise<void>;
  /** The process that serves as this validator now. */
  frontOf(validator: number): number;
}

export type ChainTiming = Pick<ChainParameters, "deltaMsMin" | "deltaMsMax" | "heartbeatMs"> & {
  /** A setting of the nodes (LT6). */
  readonly roundTripMs?: number | undefined;
};

export interface ClusterOptions extends Layout, SignaturesChoice, FinalityChoice, RevisionChoice, RegionsChoice {
  /** Whether the validators accept bids. */
  readonly takesBids: boolean;
  readonly application: ApplicationName;
  /** Declared modules of the list that a new genesis activates. */
  readonly activated?: readonly TestnetModule[] | undefined;
  /** The parameters of the application, or else of the last of `activated`. */
  readonly parameters?: GivenParameters | undefined;
  /** Makes it the development chain of the testnet with this name. */
  readonly devName?: string | undefined;
  readonly candidates?: NetworkPlan["candidates"];
  readonly accounts: number;
  /** Whether the state root covers the results of transactions. Defaults to false. */
  readonly receipts?: boolean | undefined;
  readonly mayTrade?: NetworkPlan["mayTrade"];
  readonly extraAssets?: NetworkPlan["extraAssets"];
  readonly forecastStepMs?: number | undefined;
  readonly shardWorkers?: readonly number[] | undefined;
  /** Overrides the chain's default timing. */
  readonly timing?: Partial<ChainTiming>;
  readonly venue?: NetworkPlan["venue"];
  readonly amendGenesis?: NetworkPlan["amendGenesis"];
  /** Validators that `start` leaves out; `restart` starts them. */
  readonly late?: readonly number[];
  /** Routes the connections between validators through a proxy. By default they connect directly. */
  readonly route?: Route | undefined;
  readonly more?: MoreProcesses | undefined;
  /** Called for each validator that is ready, and for one that ends without being asked to. */
  readonly onReady: (
    name: { readonly validator: number } | { readonly builder: number },
    ready: ReadyLine,
    pid: number | undefined,
  ) => void;
  readonly onCrash: (exit: ProcessExit) => void;
}

const READY_DEADLINE_MS = 60_000;
const STOP_DEADLINE_MS = 5_000;
/** Another program may take a port after we chose it. All validators then restart on new ports, up to this many times. */
const PORT_ATTEMPTS = 3;

/** Starts the processes, which load their code and wait; `start` lets them run. */
export function createCluster(options: ClusterOptions): Cluster {
  const indices = Array.from({ length: options.validators }, (_, index) => index);
  /** Builders are numbered after the validators. */
  const builderIndices = Array.from({ length: options.builders }, (_, index) => options.validators + index);
  const ready = new Map<number, ReadyLine>();
  const paused = new Map<number, ReadyLine>();
  const plans = [...indices, ...builderIndices].map((index) => planOf(options, index, folderOf(options, index)));
  const supervisor = createSupervisor({
    plans: [...plans, ...(options.more?.plansOf((validator, folder) => planOf(options, validator, folder)) ?? [])],
    cwd: PROJECT_ROOT,
    env: { ...inheritedVariables(), SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE, ...tokenOf(options) },
    onCrash: (exit) => {
      ready.delete(exit.index);
      options.onCrash(exit);
    },
  });
  for (const index of [...indices, ...builderIndices]) mkdirSync(folderOf(options, index), { recursive: true, mode: 0o700 });
  const early = indices.filter((index) => options.late?.includes(index) !== true);
  for (const index of early) supervisor.prepare(index);

  let heightBefore = 0;
  let hasStarted = false;
  let isStopped = false;
  let starting: Promise<unknown> | undefined;

  async function startOne(index: number, more: readonly string[] = []): Promise<ReadyLine> {
    if (isStopped) throw new CommandFailure("usage", "the testnet has ended");
    const input = index < plans.length ? inputOf(options, folderOf(options, index), more) : undefined;
    const line = await supervisor.start(index, READY_DEADLINE_MS, input);
    ready.set(index, line);
    if (!hasStarted && options.directory.kept !== undefined) heightBefore = Math.max(heightBefore, line.height);
    const name = index < options.validators ? { validator: index } : { builder: index - options.validators };
    options.onReady(name, line, supervisor.pidOf(index));
    return line;
  }

  const servingIn = (among: readonly number[]): readonly { readonly index: number; readonly rpc: string }[] =>
    among.flatMap((index) => {
      const line = ready.get(options.more?.frontOf(index) ?? index);
      return line === undefined ? [] : [{ index, rpc: line.rpc }];
    });

  const serving = (): readonly ServingValidator[] => servingIn(indices).map(({ index, rpc }) => ({ validator: index, rpc }));
  const builders = (): readonly ServingBuilder[] =>
    servingIn(builderIndices).map(({ index, rpc }) => ({ builder: index - options.validators, rpc }));

  async function start(): Promise<NetworkFiles> {
    const { path, kept } = options.directory;
    const plan = (operator?: AccountId) => applicationPlanOf(options, operator);
    const roundTripMs = options.regions === undefined ? options.timing?.roundTripMs : longestRoundTripMsOf(options.regions);
    if (kept !== undefined) {
      await plan();
      const { openNetworkFiles } = await import("../network/kept_network.ts");
      return startOn(await openNetworkFiles(path, kept, { ...options, roundTripMs }));
    }
    const [{ loadBlsBackend }, { loadSealingBackend }, { writeNetworkFiles }] = await Promise.all([
      import("../../node/machine/bls_backend.ts"),
      import("../../node/machine/sealing_backend.ts"),
      import("../network/network_files.ts"),
    ]);
    const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
    const { validators, builders: builderCount, takesBids, application, accounts } = options;
    const checkout = options.checkoutOf?.(0);
    const parameters = { ...parametersFor(application, builderCount), ...options.timing };
    const files = await writeNetworkFiles({
      directory: path,
      validators,
      builders: builderCount,
      takesBids,
      signatures: options.signatures,
      finality: options.finality,
      revision: options.revision ?? (checkout === undefined ? undefined : latestRevisionOf(checkout)),
      applicationFile: options.applicationFile,
      builderFile: options.builderFile,
      application,
      accounts,
      receipts: options.receipts,
      activated: options.activated,
      mayTrade: options.mayTrade,
      extraAssets: options.extraAssets,
      forecastStepMs: options.forecastStepMs,
      roundTripMs,
      shardWorkers: options.shardWorkers,
      parameters,
      chain: options.chain,
      venue: options.venue,
      amendGenesis: options.amendGenesis,
      devName: options.devName,
      candidates: options.candidates,
      plan,
      route: options.route,
      bls,
      sealing,
    });
    options.hosts?.moveIn([...files.validators, ...files.builders].map(({ configPath }) => configPath));
    return startOn(files);
  }

  async function startOn(files: NetworkFiles): Promise<NetworkFiles> {
    for (let attempt = 1; ; attempt++) {
      try {
        await options.more?.beforeStart(files);
        await Promise.all(early.map((index) => startOne(index)));
        hasStarted = true;
        if (options.applicationFile !== undefined) writeApplicationFile(options.directory.path, options.applicationFile);
        return files;
      } catch (error) {
        if (attempt === PORT_ATTEMPTS || !(error instanceof ProcessEnded) || !mayHaveLostItsPort(error.exit)) throw error;
        await supervisor.stopAll(0);
        ready.clear();
        const { writeConfigurations } = await import("../network/network_files.ts");
        await writeConfigurations(files);
      }
    }
  }

  return {
    size: options.validators,
    start() {
      const files = start();
      starting = files;
      return files;
    },
    serving,
    heightBefore: () => heightBefore,
    hasQuorum: () =>
      isQuorumOf(
        serving().map(({ validator }) => validator),
        options.chain?.weights ?? indices.map(() => 1),
      ),
    runtimeOf: (validator) => runtimeOf(options.runtime, validator),
    rpcOf: (index) => ready.get(index)?.rpc,
    async kill(validator) {
      ready.delete(validator);
      paused.delete(validator);
      await supervisor.kill(validator);
    },
    restart: startOne,
    async end(validator) {
      ready.delete(validator);
      paused.delete(validator);
      await supervisor.stop(validator, STOP_DEADLINE_MS);
    },
    pause(validator) {
      const line = ready.get(validator);
      if (line === undefined) return;
      ready.delete(validator);
      paused.set(validator, line);
      supervisor.pause(validator);
    },
    resume(validator) {
      const line = paused.get(validator);
      if (line === undefined) return;
      paused.delete(validator);
      ready.set(validator, line);
      supervisor.resume(validator);
    },
    async startBuilders() {
      for (const index of builderIndices) supervisor.prepare(index);
      await Promise.all(builderIndices.map((index) => startOne(index)));
      return builders();
    },
    builders,
    async killBuilders() {
      for (const index of builderIndices) ready.delete(index);
      await Promise.all(builderIndices.map((index) => supervisor.kill(index)));
    },
    async stop() {
      isStopped = true;
      ready.clear();
      await supervisor.stopAll(STOP_DEADLINE_MS);
      // A start may still be writing files. Its caller handles its failure.
      await Promise.allSettled([starting]);
      options.hosts?.moveOut();
    },
    killAllNow: () => supervisor.killAllNow(),
  };
}

/** Also loads the file where no plan is needed, so that a mistake in it is reported once, and not as the crash of every validator. */
async function applicationPlanOf(options: ClusterOptions, operator?: AccountId): Promise<UpgradePlan | undefined> {
  const { activated = [], applicationFile, parameters, chain, directory } = options;
  const ofModules = await activationPlanOf(activated, applicationFile === undefined ? parameters : undefined, operator);
  if (applicationFile === undefined) return ofModules;
  const { genesisPlanOf, loadApplication } = await import("../../node/modules/application_file.ts");
  const loaded = await loadApplication(applicationFile);
  if (directory.kept !== undefined) await (await import("../network/kept_network.ts")).requireKeptApplication(directory.path, loaded);
  if (directory.kept !== undefined || (chain !== undefined && "plan" in chain)) return undefined;
  const hasParameters = parameters !== undefined || loaded.api.parameters.bytes > 0;
  return hasParameters ? withPlanned(ofModules, loaded.api, parameters ?? {}) : genesisPlanOf(loaded, ofModules);
}

const tokenOf = ({ control }: ClusterOptions): Readonly<Record<string, string>> =>
  control === undefined ? {} : { [TOKEN_VARIABLE]: control.token };

const folderOf = ({ directory, validators }: Layout, index: number): string => join(directory.path, folderNameOf(index, validators));

/** The directories in which the network's validators, and then its builders, record trace events. */
export const factsOf = (directory: string, { validators, builders }: { readonly validators: number; readonly builders: number }) =>
  Array.from({ length: validators + builders }, (_, index) => join(directory, folderNameOf(index, validators), "facts"));

export const folderNameOf = (index: number, validators: number): string => (index < validators ? `v${index}` : `b${index - validators}`);

/** A taken port is a failure of the environment. Any other such failure recurs, and is reported after the last attempt. */
const mayHaveLostItsPort = ({ exitCode }: ProcessExit): boolean => exitCode === EXIT_CODES.environment;
