/** A testnet that runs until it is stopped, and meanwhile takes commands: network faults, killing, pausing and restarting processes, and
 *  changing the load. No failure of a validator ends it. */

import { setTimeout as pause } from "node:timers/promises";
import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import { CommandFailure } from "../../command/failure.ts";
import type { FinalityChoice } from "../../command/finality_option.ts";
import type { RevisionChoice } from "../../command/revision_option.ts";
import { type RuntimeChoice, runtimeOf } from "../../command/runtimes.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { assert } from "../../types/assert.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { requireLoadable, type StrategiesChoice, strategyFilesIn, withKnownStrategies } from "../byzantine/strategy_option.ts";
import { DAMAGE_WORDS, damageStore } from "../disk/damage.ts";
import { type FaultInForce, ofLinks } from "../faults/in_force.ts";
import type { ActiveFault } from "../faults/port.ts";
import { createGuests, type Guests } from "../guests/guests.ts";
import type { Load } from "../load/load.ts";
import type { GivenParameters } from "../modules/activation.ts";
import { createMonitor, describeWaiting, type Monitor } from "../monitor/monitor.ts";
import { createRpcClient } from "../monitor/rpc_client.ts";
import { foundersOf } from "../network/consortium.ts";
import { prepareDirectory } from "../network/directory.ts";
import type { ApplicationName, NetworkFiles } from "../network/network_files.ts";
import { type RegionsChoice, topologyOf } from "../options/regions.ts";
import type { SignaturesChoice } from "../options/signatures_option.ts";
import { type Cluster, type ClusterOptions, createCluster, type ServingBuilder, type ServingValidator } from "../processes/cluster.ts";
import type { ProcessExit } from "../processes/processes.ts";
import { runningMs } from "../processes/running_time.ts";
import { createConnections } from "../proxy/connections.ts";
import { type ResolvedCommand, resolveCommand } from "../signers/commands.ts";
import type { SignersChoice } from "../signers/options.ts";
import { createSigners } from "../signers/signers.ts";
import { requireState } from "./allowed_acts.ts";
import { type ChaosRun, clusterPartsOf } from "./chaos_run.ts";
import { checkCommand, LIVE_LOAD_MAX } from "./commands.ts";
import { concludeTestnet, type Finding } from "./conclusion.ts";
import { createInjections } from "./injections.ts";
import { createLiveFaults, outcomeOf } from "./live_faults.ts";
import { createLiveModules, type LiveModules, type LiveModulesOptions } from "./live_modules.ts";
import { createObserver, LOOK_INTERVAL_MS } from "./observer.ts";
import { describeEnded, performProcessAct } from "./process_acts.ts";
import { createProcessStates } from "./process_states.ts";
import { untilSealing } from "./sealing_wait.ts";
import type { LiveStatus } from "./status.ts";
import { storeOf } from "./store_faults.ts";

export interface LiveOptions
  extends LiveModulesOptions,
    SignaturesChoice,
    SignersChoice,
    FinalityChoice,
    RevisionChoice,
    RegionsChoice,
    StrategiesChoice {
  readonly name: string;
  readonly directory: string;
  readonly application: ApplicationName;
  readonly applicationFile?: string | undefined;
  readonly parameters?: GivenParameters | undefined;
  /** Builders that the testnet starts and registers. A chaos scenario has its own. */
  readonly builders?: number;
  readonly builderFile?: string | undefined;
  readonly candidates?: number | undefined;
  /** Runs the development chain (TN20). */
  readonly isDevChain?: boolean;
  /** Whether each validator is closed, and has a full node for its clients (TN45). */
  readonly isClosed?: boolean | undefined;
  readonly runtime: RuntimeChoice;
  readonly load: number;
  readonly control: { readonly socket: string; readonly token: string };
  /** The extra settings of a chaos scenario. */
  readonly chaos?: ChaosRun;
  /** Called when a validator's process has started. */
  readonly onProcess: (pid: number) => void;
  readonly onFaults: (faults: readonly FaultInForce[]) => void;
  /** Called with the testnet's status several times a second. */
  readonly onLook?: ((status: LiveStatus) => void) | undefined;
}

export interface LiveTestnet {
  /** Resolves when the first block is final, the development chain has its sealing key, and the modules' workload runs. Throws
   *  CommandFailure. */
  start(): Promise<LiveStatus>;
  /** Performs any command but `down`, and returns its response. `injection` identifies it for `isCurrent`. Throws CommandFailure. */
  perform(command: unknown, injection?: symbol): Promise<unknown>;
  /** Polls the validators now. */
  readonly look: () => Promise<LiveStatus>;
  readonly lookAtGuests: Guests["look"];
  /** TN53: false once another command has ended or replaced that fault. */
  isCurrent(injection: symbol): boolean;
  /** Available once `start` has resolved. */
  readonly files: NetworkFiles;
  /** Whether clients should use this validator (TN16). */
  isHealthy(validator: number): boolean;
  readonly inForce: readonly FaultInForce[];
  /** By node: how its last process that ended by itself did so. */
  readonly ends: ReadonlyMap<number, ProcessExit>;
  readonly serving: readonly ServingValidator[];
  readonly servingBuilders: readonly ServingBuilder[];
  /** The active link faults. */
  readonly faults: readonly ActiveFault[];
  /** The connections that the command with this label has broken or frozen. */
  readonly countConnections: (label: string) => Promise<number>;
  /** Whether two honest validators have reported different final blocks or states. */
  isBroken(): boolean;
  /** Stops the load. Resolves with the violations once every transaction has its outcome and all validators report the same blocks, or at
   *  the deadline. */
  conclude(untilMs: number): Promise<readonly Finding[]>;
  /** Ends the modules' workload, as `stop` does too. */
  stopModules(): Promise<void>;
  /** Stops the modules' workload, and returns their reports by name. */
  readonly concludeWorkload: LiveModules["conclude"];
  readonly custody: LiveModules["custody"];
  /** Shuts down all processes and removes the files. */
  stop(beforeRemoval?: () => void): Promise<void>;
  /** Kills all processes synchronously, for exit handlers. */
  killAllNow(): void;
}

const FIRST_FINAL_DEADLINE_MS = 90_000;
const PAYLOAD_BYTES = 512;
const nowMs = (): number => performance.now();

export function createLiveTestnet(options: LiveOptions): LiveTestnet {
  const { chaos, validators: count, onProcess } = options;
  const client = createRpcClient();
  const directory = prepareDirectory(options.directory);
  const builders = chaos?.chain?.builders.length ?? options.builders ?? 0;
  const { states, ends, listeners } = createProcessStates({ validators: count, builders, late: chaos?.late ?? [], onProcess });
  const faults = createLiveFaults({ count: count + builders, seed: chaos?.seed ?? 0, begin: chaos?.begin ?? [], nowMs });
  const injections = createInjections();
  let load: Load | undefined;
  let loadPerSecond = options.load;
  let networkFiles: NetworkFiles | undefined;
  const shutdown = new AbortController();
  const modules = createLiveModules(options, LIVE_LOAD_MAX);
  const { connections, guestRoute } = relayOf(options);
  const onTakeover = (validator: number): void => {
    monitor.restarted(validator);
    load?.resubmit(validator);
  };
  const signers = createSigners(options.signers ?? chaos?.signers, { ...options, builders, client, states, onTakeover });
  const topology = { validators: count, builders, takesBids: builders > 0, more: signers, route: connections?.route };
  const cluster: Cluster = createCluster({ ...topology, ...modules.genesis, ...processOptionsOf(options, directory), ...listeners });
  const guests = createGuests({ ...launchOf(options, modules), directory: directory.path, client, route: guestRoute });
  const monitor: Monitor = createMonitor({ client, validators: count, targets: () => cluster.serving(), nowMs });
  const seats = foundersOf(options);
  const observed = { cluster, monitor, states, faults, connections, signers, weights: () => weightsOf(chaos) ?? seats };
  const { look, watch, finalHeight, isHealthy } = createObserver(options, { ...observed, loadPerSecond: () => loadPerSecond });
  /** Clients use only honest validators, since a Byzantine one may drop transactions. */
  const honest = (): readonly ServingValidator[] => cluster.serving().filter(({ validator }) => !faults.isByzantine(validator));

  async function prepareLoad(files: NetworkFiles): Promise<void> {
    const { createWorkload } = await import("../run/workload.ts");
    const { application, applicationFile, validators } = options;
    const memory = chaos === undefined ? {} : { rememberMs: Number.POSITIVE_INFINITY };
    const plan = {
      application,
      applicationFile,
      validators,
      load: LIVE_LOAD_MAX,
      sealed: 0,
      bundles: 0,
      activated: modules.named,
      payloadBytes: PAYLOAD_BYTES,
      operationsPerTransaction: 1,
    };
    const finalized = (): number => monitor.agreement.transactions;
    const targets = () => honest().map(({ validator, rpc }) => ({ validator, rpc: guests.frontOf(validator) ?? rpc }));
    ({ load } = await createWorkload({ options: plan, files, client, targets, finalized, ...memory }));
  }

  function startLoad(): void {
    if (shutdown.signal.aborted) return;
    load?.pace(loadPerSecond);
    load?.start();
  }

  async function start(): Promise<LiveStatus> {
    options.onProgress(`starting ${count} validators`);
    const files = await (options.isClosed === true ? guests.startClosed(builders, cluster.start) : cluster.start());
    networkFiles = files;
    await signers?.start(cluster);
    if (chaos?.chain === undefined && !isConsortium(files.genesis)) await prepareLoad(files);
    // Blocks of the load would take the cores from the DKG, for which the user waits.
    const awaitsKey = options.isDevChain === true && files.genesis.parameters.sealingSuite !== SEALING_SUITES.none;
    if (!awaitsKey) startLoad();
    if (builders > 0 && chaos !== undefined) await cluster.startBuilders();
    const untilMs = runningMs() + FIRST_FINAL_DEADLINE_MS;
    for (;;) {
      const status = await look();
      if (status.finalHeight > 0) {
        if (awaitsKey) await untilSealing(cluster).then(startLoad);
        void watch(shutdown.signal);
        if (builders > 0 && chaos === undefined) {
          options.onProgress("starting and registering the builders");
          const { startBuilders } = await import("../builders/builders.ts");
          const wait = (ms: number): Promise<void> => pause(ms, undefined, { signal: shutdown.signal });
          await startBuilders({ files, cluster, client, finalHeight, nowMs: runningMs, pause: wait });
        }
        await modules.begin({ files, targets: honest, finalHeight });
        return status;
      }
      if (shutdown.signal.aborted) throw new CommandFailure("usage", `${options.name} was ended before it was up`);
      if (runningMs() > untilMs) {
        const head = `no final block within ${FIRST_FINAL_DEADLINE_MS / 1_000} s`;
        throw new CommandFailure("liveness", [head, ...describeWaiting(await monitor.sample())].join("\n  "));
      }
      options.onProgress("waiting for the first final block");
      await pause(LOOK_INTERVAL_MS);
    }
  }

  async function perform(value: unknown, injection?: symbol): Promise<unknown> {
    const checked = checkCommand(value, count + builders);
    // A command means the node that is active now, not at the last poll.
    if (checked.type === "named" || checked.type === "process") await signers?.look(cluster);
    const edited = checked.type === "fault" ? strategyFilesIn(withKnownStrategies(checked, options.strategyFiles)) : [];
    if (edited.length > 0) await requireLoadable(edited);
    const command = resolveCommand(checked, { signers, validators: count, states });
    return injections.track(command, injection, () => performResolved(command));
  }

  async function performResolved(command: ResolvedCommand): Promise<unknown> {
    switch (command.type) {
      case "status": {
        const status = await look();
        return {
          ...status,
          ...(options.regions && { regions: options.regions }),
          guests: await guests.look(),
          ended: describeEnded(ends, { states, excusing: chaos === undefined ? [] : faults.active }),
        };
      }
      case "fault":
        faults.set(withKnownStrategies(command, options.strategyFiles));
        options.onFaults(faults.active);
        for (let index = 0; index < count; index++) if (faults.isByzantine(index)) load?.resubmit(index);
        return { done: outcomeOf(command) };
      case "heal": {
        const ended = [...faults.all.map(({ label }) => label), ...(connections?.heal() ?? [])];
        faults.clear();
        options.onFaults(faults.active);
        return { done: ended.length === 0 ? "there was no fault between validators" : `over: ${ended.join("; ")}` };
      }
      case "connections":
        if (connections === undefined)
          throw new CommandFailure("usage", "the connections of this testnet are direct: only one that was started with up can break them");
        return { done: connections.perform(command) };
      case "add": {
        const { guest, finalHeight: height, rpc } = await guests.addFullNode();
        return { done: `full node ${guest} has joined at height ${height ?? 0}: ${rpc}/v1/status`, guest, rpc };
      }
      case "twin": {
        requireState("twin", { name: `validator ${command.validator}`, state: states[command.validator] as ValidatorState });
        const end = await guests.addTwin(command.validator);
        const what = end === undefined ? "still runs beside the first, which must not be" : `has ended: ${end.text}`;
        return { done: `the second process with the key of validator ${command.validator} ${what}`, exitCode: end?.exitCode ?? null };
      }
      case "process":
        return { done: await performProcessAct(command, { cluster, monitor, load, directory: directory.path, count, states, ends }) };
      case "damage": {
        const { validator, damage } = command;
        requireState("damage", { name: `validator ${validator}`, state: states[validator] as ValidatorState });
        damageStore(storeOf(directory.path, { node: validator, validators: count }), damage);
        return {
          done: `the store of validator ${validator} is ${DAMAGE_WORDS[damage.type]}; "restart ${validator}" shows what comes of it`,
        };
      }
      case "admit":
      case "remove":
        return { done: await (await import("./membership.ts")).changeMembers(command, { files: networkFiles, seats }, cluster.serving()) };
      case "load":
        if (chaos?.chain !== undefined) throw new CommandFailure("usage", "the clients of a scenario are its own");
        if (networkFiles && isConsortium(networkFiles.genesis)) throw new CommandFailure("usage", "only its members write to a consortium");
        loadPerSecond = command.perSecond;
        load?.pace(loadPerSecond);
        return { done: loadPerSecond === 0 ? "no more transactions" : `${loadPerSecond} transactions/s from now on` };
      case "down":
        throw new CommandFailure("usage", "whoever keeps the testnet ends it");
      default:
        return command satisfies never;
    }
  }

  function conclude(untilMs: number): ReturnType<LiveTestnet["conclude"]> {
    const mayLag = (validator: number): boolean => faults.isByzantine(validator) || chaos?.exempt?.includes(validator) === true;
    return concludeTestnet({ cluster, monitor, load, mayLag, untilMs: runningMs() + untilMs - nowMs(), nowMs: runningMs });
  }

  return {
    start,
    perform,
    look,
    lookAtGuests: guests.look,
    isCurrent: injections.isCurrent,
    get files() {
      assert(networkFiles !== undefined, "the testnet has started");
      return networkFiles;
    },
    isHealthy,
    ends,
    get serving() {
      return cluster.serving();
    },
    get servingBuilders() {
      return cluster.builders();
    },
    get inForce() {
      return faults.active;
    },
    get faults() {
      return [...ofLinks(faults.active), ...(connections?.stalls ?? [])];
    },
    countConnections: async (label) => connections?.count(label) ?? 0,
    isBroken: () => monitor.agreement.isBroken(faults.isByzantine),
    conclude,
    ...workloadOf(modules),
    async stop(beforeRemoval) {
      shutdown.abort();
      void load?.stop(AbortSignal.abort());
      // The processes end also if a workload has failed.
      await modules.stop().finally(async () => {
        await guests.stop();
        client.close();
        await cluster.stop();
        connections?.close();
        beforeRemoval?.();
        directory.remove();
      });
    },
    killAllNow() {
      guests.killAllNow();
      cluster.killAllNow();
    },
  };
}

/** Connections that are neither delayed nor broken stay direct, which saves processor time. */
function relayOf({ chaos, regions, validators }: LiveOptions) {
  const distances = regions === undefined ? chaos?.distances : topologyOf(regions, validators);
  const isRelayed = chaos === undefined || chaos.breaksConnections === true || distances !== undefined;
  const connections = isRelayed ? createConnections(nowMs, distances) : undefined;
  return { connections, guestRoute: distances && connections?.route };
}

const launchOf = ({ runtime, applicationFile, validators, control, onProcess }: LiveOptions, { genesis }: LiveModules) => ({
  validators,
  control,
  onProcess,
  runtime: runtimeOf(runtime, 0),
  applicationFile,
  launcherArguments: genesis.launcherArguments,
});

const workloadOf = ({ conclude, stop, custody }: LiveModules) => ({ concludeWorkload: conclude, stopModules: stop, custody });

const weightsOf = (chaos: ChaosRun | undefined): readonly number[] | undefined => chaos?.presentWeights?.() ?? chaos?.chain?.weights;

function processOptionsOf(options: LiveOptions, directory: ClusterOptions["directory"]) {
  const { runtime, application, applicationFile, parameters, control, signatures, finality, revision, isDevChain, name } = options;
  return {
    directory,
    runtime,
    application,
    applicationFile,
    parameters,
    control,
    signatures,
    finality,
    revision,
    regions: options.regions,
    candidates: options.candidates,
    builderFile: options.builderFile,
    devName: isDevChain === true ? name : undefined,
    mixesThreads: options.chaos !== undefined,
    hosts: options.chaos?.hosts,
    ...(options.chaos?.amendGenesis && { amendGenesis: options.chaos.amendGenesis }),
    ...(options.chaos && clusterPartsOf(options.chaos, directory.path)),
  };
}
