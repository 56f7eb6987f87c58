/** Builds everything below the driver: keys, store, the application at the final head, and the replica state machine. */

import { signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { validatorSetContext } from "../../crypto/hashes.ts";
import type { EpochMachine } from "../../engine/replica/epochs/epoch_machine.ts";
import type { Replica } from "../../engine/replica/interface.ts";
import { LedgerClient } from "../../engine/replica/ledger/client.ts";
import { LedgerServer } from "../../engine/replica/ledger/server.ts";
import { createLedgerView } from "../../engine/replica/ledger/view.ts";
import { createReplica } from "../../engine/replica/replica.ts";
import type { SealingOptions } from "../../engine/replica/sealing/sealing.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { createNetwork } from "../../p2p/network.ts";
import { StoreError } from "../../storage/errors.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import type { Store } from "../../storage/interface.ts";
import { Height } from "../../types/ids.ts";
import { domainOf, type SigningDomain } from "../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import { usageFailure } from "../command/failure.ts";
import { requireCheckpoint } from "../config/checkpoint.ts";
import type { NodeConfig } from "../config/config.ts";
import { type NodeIdentity, readIdentity } from "../config/identity.ts";
import type { Passphrase } from "../config/passphrase.ts";
import type { DriverOptions } from "../driver/driver.ts";
import { createSigner, type Signer } from "../driver/signer.ts";
import { openFailure } from "../driver/store_errors.ts";
import { createUnprovenBlocks, type UnprovenBlocks } from "../driver/unproven_blocks.ts";
import { createViewPacing, type ViewPacing } from "../driver/view_pacing.ts";
import type { RemoteSigner } from "../lease/interface.ts";
import { HEIGHT_DISTANCES, type HeightDistances, PROOF_LIMITS, replicaConfig } from "../limits.ts";
import type { NodeModuleEntry } from "../modules/entry.ts";
import { createModuleHost, loadNodeParts, type ModuleHost, type NodePart } from "../modules/host.ts";
import type { ShardWorkers } from "../modules/interface.ts";
import { createVerifiers, type NodeVerifiers } from "../modules/proofs/verifiers.ts";
import type { Logger } from "../operator/logger.ts";
import { requireUnopened } from "../operator/returned_lanes.ts";
import { inactiveMessage } from "../rpc/diagnostics/inactive_message.ts";
import { stopMessage } from "../rpc/diagnostics/stop_message.ts";
import type { Cleanup } from "../shutdown.ts";
import { createThreads, type Threads } from "../threads/threads.ts";
import { type ApplicationChain, chainOf, createApplication, type NodeApplication } from "./application.ts";
import { createNodeEpochs, type NodeEpochs, startEpochMachine } from "./epochs.ts";
import { createMeters, type Meters } from "./meters.ts";
import { type OpenStore, openStoreAt, recoverFromStore, replayingWith } from "./recovery_start.ts";
import { createSealingOptions } from "./sealing_setup.ts";
import { createFailureLog } from "./upgrade_watch.ts";

export interface MachineOptions {
  readonly modules: readonly NodeModuleEntry[];
  readonly passphrase: string | Passphrase;
  readonly log: Logger;
  /** The operator confirms that the data directory is the newest, so its missing counter is written again. */
  readonly acceptMissingCounter: boolean;
  /** R17: the operator confirms that no other process has this key, and wants it to sign again. */
  readonly resumeSigning: boolean;
  /** Tests and testnets can replace how the store is opened, and can wrap the finished parts. */
  readonly openStore: OpenStore;
  readonly wrapMachine: (machine: Machine) => Machine;
  /** Default: the production values. */
  readonly distances?: HeightDistances;
  /** Default: `createNetwork` of `p2p/`. */
  readonly openNetwork?: typeof createNetwork;
  /** A file that calls `runThread`. Default: that of the release. */
  readonly threadProgram?: URL;
  /** Wraps the function that performs the replica's effects. */
  readonly wrapPerform?: (perform: DriverOptions["perform"]) => DriverOptions["perform"];
}

/** The production parts that a process may replace. */
export type ReplaceableParts = Pick<
  MachineOptions,
  "openStore" | "wrapMachine" | "openNetwork" | "wrapPerform" | "distances" | "threadProgram"
>;

export interface Machine {
  readonly identity: NodeIdentity;
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  readonly application: NodeApplication;
  readonly store: Store;
  readonly replica: Replica;
  /** The replica's DKG state, for reading only. Undefined on a chain without sealed transactions. */
  readonly keygen: Pick<Keygen, "live" | "secretShare" | "status" | "custody"> | undefined;
  /** Undefined for an observer, and with a remote signer. */
  readonly signer: Signer | undefined;
  /** Undefined with local keys. */
  readonly remoteSigner: RemoteSigner | undefined;
  /** Undefined if the validator set can never change. */
  readonly epochs: NodeEpochs | undefined;
  readonly modules: ModuleHost;
  /** The driver reports the cost of views to it, and the replica delays its proposals accordingly. */
  readonly pacing: ViewPacing;
  readonly unproven: UnprovenBlocks;
  readonly meters: Meters;
  /** Undefined if all shards run on the main thread. */
  readonly shardWorkers: ShardWorkers | undefined;
  readonly proofVerifiers: NodeVerifiers;
  readonly threads: Threads;
}

export async function buildMachine(config: NodeConfig, options: MachineOptions, cleanups: Cleanup[]): Promise<Machine> {
  const { log, distances = HEIGHT_DISTANCES } = options;
  const identity = await readIdentity(config, options.passphrase, log);
  const { genesis, chainId, bls, keys, self } = identity;
  const remoteSigner = await remoteSignerOf(identity, options);
  const { parts, chain, application, ...threads } = await startApplication({ config, identity, options }, cleanups);
  const meters = createMeters(() => performance.now());
  const store = await openOwnStore(config, { identity, options, meters });
  cleanups.push({ name: "store", run: () => store.close() });
  requireCheckpoint(config.checkpoint, (height) => store.finality(height)?.blockHash);
  const modules = startModules(parts, { chain, config, identity, application, store, remoteSigner, log });
  cleanups.push({ name: "modules", run: async () => modules.stop() });
  const validators = validatorSetContext({ epoch: genesis.epoch, validators: genesis.validators });
  const domain = domainOf(chainId, validators);
  const sealing =
    identity.sealing && createSealingOptions({ ...identity, sealing: identity.sealing, domain, ed25519Seed: keys?.ed25519Seed });
  const epochMachine = startEpochMachine(application.application, genesis, sealing?.keygen.custody);
  const recovered = await recover({ config, log, distances, identity, application, store, validators, sealing, epochMachine });
  const epochs = createNodeEpochs(epochMachine, {
    identity,
    application: application.application,
    genesis: validators.set,
    store,
    remoteSigner,
  });
  const pacing = pacingOf({ config, identity, application, sealing }, () => replica.deltaMs);
  const unproven = createUnprovenBlocks(PROOF_LIMITS, application.isCertifiedStale);
  const server = new LedgerServer(application.application, sealing?.suite);
  const replica: Replica = createReplica({
    domain,
    validators,
    self,
    bls,
    verifyEd25519,
    ledger: new LedgerClient(createLedgerView(application.application, server.firstUpdate()), server.respond),
    sealing,
    epochs,
    config: replicaConfig(genesis.parameters, config, { pacing, unproven, distances }),
    recovered,
    resumesSigning: options.resumeSigning,
    hasRemoteSigner: remoteSigner !== undefined,
  });
  store.releaseRecovered();
  modules.startDue();
  startReporting({ application, meters, epochs, replica }, log);
  const signer = identity.isValidator ? keys && createSigner({ ...keys, domain, self, bls, signEd25519 }) : undefined;
  return options.wrapMachine({
    identity,
    domain,
    validators,
    application,
    store,
    replica,
    signer,
    remoteSigner,
    epochs,
    modules,
    pacing,
    unproven,
    meters,
    ...threads,
    keygen: sealing?.keygen,
  });
}

function openOwnStore(
  config: NodeConfig,
  { identity, options, meters }: Pick<Machine, "identity" | "meters"> & { readonly options: MachineOptions },
): Promise<Store> {
  return openStoreAt(options.openStore, {
    directory: config.dataDirectory,
    identity: { chainId: identity.chainId, validatorKey: identity.storeKey },
    counterFile: config.counterFile,
    acceptMissingCounter: options.acceptMissingCounter,
    acceptOldCopy: options.resumeSigning,
    hasRemoteSigner: identity.signerAccess !== undefined,
    files: meters.around(createRealFiles()),
  });
}

/** Its code is loaded only for a node that has one. */
async function remoteSignerOf({ signerAccess }: NodeIdentity, { log, resumeSigning }: MachineOptions): Promise<RemoteSigner | undefined> {
  if (signerAccess === undefined) return undefined;
  if (resumeSigning)
    throw usageFailure("--resume-signing is for local keys; this node's signer has the record, so use `sealstone signer resume` there");
  return (await import("../lease/remote_signer.ts")).createRemoteSigner(signerAccess, log);
}

/** Metering starts only after recovery, because replayed blocks would look like a burst. */
function startReporting(
  { application, meters, epochs, replica }: Pick<Machine, "application" | "meters" | "epochs" | "replica">,
  log: Logger,
): void {
  application.listen(meters.execution);
  application.listen(createFailureLog(log));
  const refusal = epochs && inactiveMessage({ ...epochs, members: application.application.query("candidates").all }, replica.status);
  if (refusal !== undefined || replica.status.hasStoppedSigning) log.error(refusal ?? stopMessage(replica.status));
}

function pacingOf(
  given: Pick<Machine, "identity" | "application"> & { readonly config: NodeConfig; readonly sealing: SealingOptions | undefined },
  deltaMs: () => number,
): ViewPacing {
  const { config, identity, application, sealing } = given;
  const isPausedAt = (height: number): boolean => height >= 0 && sealing?.keygen.custody?.isPausedAt(Height.of(height)) === true;
  return createViewPacing({
    fixedMs: config.proposeDelayMs,
    delayMsMax: identity.genesis.parameters.deltaMsMin / 2,
    deltaMs,
    // The block that resumes the lane names the first height after the pause, so sealed transactions wait for that block too.
    isLanePaused: () => isPausedAt(application.application.height) || isPausedAt(application.application.height - 1),
  });
}

/** The application at genesis, with what it runs outside the main thread. */
async function startApplication(
  { config, identity, options }: { readonly config: NodeConfig; readonly identity: NodeIdentity; readonly options: MachineOptions },
  cleanups: Cleanup[],
) {
  const threads = createThreads({ count: config.threads, modules: options.modules, log: options.log, program: options.threadProgram });
  const parts = await loadNodeParts(options.modules);
  const shardWorkers = await startShardWorkers(parts, config.shardWorkers ?? 0, cleanups);
  const proofVerifiers = createVerifiers(parts);
  cleanups.push({ name: "proof verifiers", run: proofVerifiers.stop });
  const chain = { ...chainOf(identity.genesis, config, options.modules), shardThreads: shardWorkers, proofVerifiers };
  const application = await createApplication(chain, options.log);
  const startDue = (): void => application.ledger && proofVerifiers.startDue(application.ledger.modules);
  startDue();
  application.listen({ onExecuted: startDue });
  return { parts, chain, application, shardWorkers, proofVerifiers, threads };
}

/** SH3: they start before the ledger, which may need them for its genesis. */
async function startShardWorkers(parts: readonly NodePart[], count: number, cleanups: Cleanup[]): Promise<ShardWorkers | undefined> {
  const workers = count === 0 ? undefined : await parts.find(({ node }) => node.startShardWorkers)?.node.startShardWorkers?.(count);
  if (workers !== undefined) cleanups.push({ name: "shard workers", run: workers.stop });
  return workers;
}

/** The modules listen from the first replayed block on. */
function startModules(
  parts: readonly NodePart[],
  given: Pick<Machine, "identity" | "application" | "store" | "remoteSigner"> & {
    readonly chain: ApplicationChain;
    readonly config: NodeConfig;
    readonly log: Logger;
  },
): ModuleHost {
  const { chain, config, identity, application, store, log } = given;
  const { ledger, certified, noteProofAwaited, loadModules } = application;
  const { genesis, chainId, switches } = chain;
  const { dataDirectory, forecastStepMs, blobsGb, shardWorkers } = config;
  const { bls, keys, publicKeys } = identity;
  const signBls = keys && ((message: Uint8Array): Uint8Array => bls.sign(keys.blsSecretKey, message));
  const own = identity.isValidator
    ? { ed25519PublicKey: publicKeys.ed25519PublicKey, signBls, remoteSigner: given.remoteSigner }
    : undefined;
  const shared = { genesis, chainId, certified, store, log, dataDirectory, forecastStepMs, shardWorkers, keepsHistory: config.rpc.history };
  const contextOf =
    ledger && ((name: string) => ({ ...shared, noteProofAwaited, blobsGb, bls, own, ledger, loadModules, configured: switches[name] }));
  const modules = createModuleHost(parts, contextOf);
  application.listen(modules);
  return modules;
}

/** Brings the application and the DKG to the store's final head. */
async function recover(
  parts: Pick<Machine, "identity" | "application" | "store" | "validators"> & {
    readonly config: NodeConfig;
    readonly distances: HeightDistances;
    readonly log: Logger;
    readonly sealing: SealingOptions | undefined;
    readonly epochMachine: EpochMachine | undefined;
  },
): ReturnType<typeof recoverFromStore> {
  const { config, log, identity, application, store, validators, sealing, epochMachine: epochs } = parts;
  const { genesis, chainId } = identity;
  const directory = config.dataDirectory;
  const recovered = await recoverFromStore({
    store,
    application: application.application,
    ask: replayingWith(new LedgerServer(application.application), application.gate),
    sealing,
    epochs,
    verifyEd25519,
    validators: validators.set,
    chainId,
    genesisTimeMs: genesis.timeMs,
    genesisRules: genesis.parameters.rules,
    recalledBlocks: parts.distances.recalledBlocks,
    commonHeightsApart: parts.distances.commonHeightsApart,
    directory,
    log,
  }).catch((cause: unknown) => {
    // Damage that shows only during replay is reported like any other store error.
    throw cause instanceof StoreError ? openFailure(cause, directory) : cause;
  });
  requireUnopened(config.returnedLanes, (height) => store.operation(height));
  return recovered;
}
