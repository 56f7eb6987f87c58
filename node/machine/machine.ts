/** Builds everything below the driver: keys, store, the application at the final head, and the replica state machine. */

import { CommandFailure, usageFailure } from "../../command/failure.ts";
import { createEd25519Signer, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { validatorSetContext } from "../../crypto/hashes.ts";
import type { EpochMachine } from "../../engine/replica/epochs/epoch_machine.ts";
import type { Replica } from "../../engine/replica/interface.ts";
import { createReplica } from "../../engine/replica/replica.ts";
import type { SealingOptions } from "../../engine/replica/sealing/sealing.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { createNetwork } from "../../p2p/network.ts";
import { StoreError } from "../../storage/errors.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import type { Store } from "../../storage/interface.ts";
import type { ApplicationView } from "../../types/application_view.ts";
import { Height } from "../../types/ids.ts";
import { domainOf, type SigningDomain } from "../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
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
import type { ChainAccess, ModuleProtocols, NodeLedger } from "../ledger/interface.ts";
import { blockLimitsOf, HEIGHT_DISTANCES, type HeightDistances, PROOF_LIMITS, replicaConfig } from "../limits.ts";
import type { ListedEntry } from "../modules/entry.ts";
import { createDistance, type Distance } from "../network/distance_watch.ts";
import type { Logger } from "../operator/logger.ts";
import { socketBudget } from "../operator/open_files.ts";
import { requireUnopened } from "../operator/returned_lanes.ts";
import { inactiveMessage } from "../rpc/diagnostics/inactive_message.ts";
import { stopMessage } from "../rpc/diagnostics/stop_message.ts";
import { type Cleanup, runCleanups } from "../shutdown.ts";
import { createThreads, type Threads } from "../threads/threads.ts";
import { createNodeEpochs, type NodeEpochs, startEpochMachine } from "./epochs.ts";
import { createMeters, type Meters } from "./meters.ts";
import { chooseSnapshot, type OpenStore, openStoreAt, recoverFromStore, replayForHistories } from "./recovery_start.ts";
import { createSealingOptions, sealingKeyInUse } from "./sealing_setup.ts";

export interface MachineOptions {
  readonly modules: readonly ListedEntry[];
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
  /** Whether the ledger may leave the main thread. Without it, `threads` defaults to 0. */
  readonly mayPart?: (config: NodeConfig) => boolean;
  /** Wraps the function that performs the replica's effects. */
  readonly wrapPerform?: (perform: DriverOptions["perform"]) => DriverOptions["perform"];
}

/** The production parts that a process may replace. */
export type ReplaceableParts = Pick<
  MachineOptions,
  "openStore" | "wrapMachine" | "openNetwork" | "wrapPerform" | "distances" | "threadProgram" | "mayPart"
>;

export interface Machine {
  readonly identity: NodeIdentity;
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  /** The state after the last block whose result the replica has taken (EL2). */
  readonly application: ApplicationView;
  readonly ledger: NodeLedger;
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
  readonly protocols: ModuleProtocols;
  /** The driver reports the cost of views to it, and the replica delays its proposals accordingly. */
  readonly pacing: ViewPacing;
  readonly unproven: UnprovenBlocks;
  readonly distance: Distance;
  readonly meters: Meters;
  readonly threads: Threads;
}

export async function buildMachine(config: NodeConfig, options: MachineOptions, cleanups: Cleanup[]): Promise<Machine> {
  const { log, distances = HEIGHT_DISTANCES } = options;
  const identity = await readIdentity(config, options.passphrase, log);
  const { genesis, bls, keys, self } = identity;
  const remoteSigner = await remoteSignerOf(identity, options);
  const { recovered, epochMachine, sealing, ...parts } = await replayUntilUnchanged({ config, options, identity, remoteSigner }, cleanups);
  const { ledger, store, validators, domain } = parts;
  const application = ledger.client.view;
  const epochs = createNodeEpochs(epochMachine, { identity, application, genesis: validators.set, store, remoteSigner });
  const pacing = pacingOf({ config, identity, application, sealing }, () => replica.deltaMs);
  const unproven = createUnprovenBlocks(PROOF_LIMITS, () => ledger.host.facts.wantsEachProof);
  const distance = createDistance(config.roundTripMs, log);
  const replica: Replica = createReplica({
    domain,
    validators,
    self,
    bls,
    verifyEd25519,
    ledger: ledger.client,
    sealing,
    epochs,
    config: replicaConfig(genesis.parameters, config, { pacing, unproven, distances, distance, application: genesis.application }),
    recovered,
    resumesSigning: options.resumeSigning,
    hasRemoteSigner: remoteSigner !== undefined,
  });
  store.releaseRecovered();
  const protocols = await ledger.host.endReplay();
  reportInactivity({ application, epochs, replica }, log);
  const signing = identity.isValidator ? keys : undefined;
  const signer = signing && createSigner({ ...signing, domain, self, bls, signEd25519: createEd25519Signer(signing.ed25519Seed) });
  const keygen = sealing?.keygen;
  return options.wrapMachine({
    ...parts,
    identity,
    application,
    replica,
    signer,
    remoteSigner,
    epochs,
    protocols,
    pacing,
    unproven,
    distance,
    keygen,
  });
}

interface Start extends Pick<Machine, "identity" | "remoteSigner"> {
  readonly config: NodeConfig;
  readonly options: MachineOptions;
}

/** HK9: a replay that replaces results has closed the histories. A second one writes them again. */
async function replayUntilUnchanged(start: Start, cleanups: Cleanup[]): Promise<Awaited<ReturnType<typeof openAndReplay>>["parts"]> {
  const before = cleanups.at(-1)?.name;
  const first = await openAndReplay(start, cleanups);
  if (!first.hasReplaced) return first.parts;
  await runCleanups(cleanups, start.options.log, before);
  const second = await openAndReplay(start, cleanups);
  if (!second.hasReplaced) return second.parts;
  const advice = "a handler of the application may read a clock or a random number; keep the data directory, and do not start the node";
  throw new CommandFailure("safety", `two replays of the same blocks gave different results: ${advice}`);
}

/** Opens the store, and brings the ledger, the modules and the DKG to its final head. */
async function openAndReplay({ config, options, identity, remoteSigner }: Start, cleanups: Cleanup[]) {
  const { log, modules, distances = HEIGHT_DISTANCES } = options;
  const { genesis, chainId, keys } = identity;
  // TH4: a thread imports the modules anew, so a caller's own list stays in use unless threads are asked for.
  const count = config.threads ?? (options.mayPart === undefined ? 0 : undefined);
  const threads = createThreads({ count, modules, log, program: options.threadProgram });
  const ledger = await startLedger({ config, identity, options, threads }, cleanups);
  const meters = createMeters(() => performance.now());
  const store = await openOwnStore(config, { identity, options, meters });
  cleanups.push({ name: "store", run: () => store.close() });
  requireCheckpoint(config.checkpoint, (height) => store.finality(height)?.blockHash);
  const validators = validatorSetContext({ epoch: genesis.epoch, validators: genesis.validators });
  const domain = domainOf(chainId, validators);
  const sealing =
    identity.sealing && createSealingOptions({ ...identity, sealing: identity.sealing, domain, ed25519Seed: keys?.ed25519Seed });
  cleanups.push({ name: "modules", run: () => ledger.host.stopFrom("startModules") });
  const access = chainAccessOf({ identity, store, remoteSigner, keygen: sealing?.keygen });
  replayForHistories(store, await ledger.host.startModules(access, chooseSnapshot(store)), log);
  const epochMachine = startEpochMachine(ledger.client.view, genesis, sealing?.keygen.custody);
  let hasReplaced = false;
  const onReplacing = (): Promise<void> => {
    hasReplaced = true;
    return ledger.host.stopFrom("startModules");
  };
  const parts = { threads, ledger, meters, store, validators, domain, sealing, epochMachine };
  const recovered = await recover({ ...parts, config, log, modules, distances, identity, onReplacing });
  return { parts: { ...parts, recovered }, hasReplaced };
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
    isFullNode: !identity.isValidator,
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

function reportInactivity({ application, epochs, replica }: Pick<Machine, "application" | "epochs" | "replica">, log: Logger): void {
  const refusal = epochs && inactiveMessage({ ...epochs, members: application.query("candidates").all }, replica.status);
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
    block: blockLimitsOf(identity.genesis.application),
    // The block that resumes the lane names the first height after the pause, so sealed transactions wait for that block too.
    isLanePaused: () => isPausedAt(application.height) || isPausedAt(application.height - 1),
  });
}

async function startLedger(
  given: Pick<Machine, "identity" | "threads"> & { readonly config: NodeConfig; readonly options: MachineOptions },
  cleanups: Cleanup[],
): Promise<NodeLedger> {
  const { config, identity, options, threads } = given;
  const { genesis, bls, sealing } = identity;
  const { modules, log } = options;
  const connectionsMax = socketBudget(config.listen).rpcConnectionsMax;
  const mayPart = options.mayPart?.(config) ?? true;
  const half = mayPart && threads.hasOwn("ledger") ? await import("../ledger/remote.ts") : await import("../ledger/local.ts");
  return half.startLedger({ config, genesis, modules, bls, suite: sealing?.suite, connectionsMax, threads, log }, cleanups);
}

function chainAccessOf({
  identity,
  store,
  remoteSigner,
  keygen,
}: Pick<Machine, "identity" | "store" | "remoteSigner" | "keygen">): ChainAccess {
  const { bls, keys, publicKeys } = identity;
  const signBls = keys && ((message: Uint8Array): Uint8Array => bls.sign(keys.blsSecretKey, message));
  return {
    store,
    own: identity.isValidator ? { ed25519PublicKey: publicKeys.ed25519PublicKey, signBls, remoteSigner } : undefined,
    sealingPublicKey: (keyId) => sealingKeyInUse(keygen, keyId)?.publicKey ?? keygen?.custody?.retiredKey(keyId),
  };
}

/** Brings the application and the DKG to the store's final head. */
async function recover(
  parts: Pick<Machine, "identity" | "ledger" | "store" | "validators"> & {
    readonly config: NodeConfig;
    readonly distances: HeightDistances;
    readonly log: Logger;
    readonly modules: MachineOptions["modules"];
    readonly onReplacing: () => Promise<void>;
    readonly sealing: SealingOptions | undefined;
    readonly epochMachine: EpochMachine | undefined;
  },
): ReturnType<typeof recoverFromStore> {
  const { config, log, identity, ledger, store, validators, sealing, epochMachine: epochs } = parts;
  const { genesis, chainId } = identity;
  const directory = config.dataDirectory;
  const recovered = await recoverFromStore({
    store,
    application: ledger.client.view,
    async ask(request) {
      const reply = await ledger.replay(request);
      if ("update" in reply) ledger.client.view.apply(reply.update);
      return reply;
    },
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
    modules: parts.modules,
    onReplacing: parts.onReplacing,
  }).catch((cause: unknown) => {
    // Damage that shows only during replay is reported like any other store error.
    throw cause instanceof StoreError ? openFailure(cause, directory) : cause;
  });
  requireUnopened(config.returnedLanes, (height) => store.operation(height));
  if (identity.isValidator) return recovered;
  // E32: a full node signs nothing, so the records and the signing stop of a restored store are not its own.
  return { ...recovered, consensus: { ...recovered.consensus, records: [], stop: undefined } };
}
