/** Builds a runnable replica from a simulated disk, as node/machine/machine.ts does from a store. */

import type { ReplicaConfig } from "../../engine/replica/config.ts";
import { storedAccusations } from "../../engine/replica/epochs/report_flow.ts";
import type { Durable, Replica } from "../../engine/replica/interface.ts";
import { createReplica } from "../../engine/replica/replica.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import { chooseSnapshot, replayStore } from "../../node/machine/recovery_start.ts";
import type { Application } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { bytesEqual } from "../../types/bytes.ts";
import { TimestampMs, type ValidatorIndex } from "../../types/ids.ts";
import type { KeygenCheat } from "../byzantine/strategy.ts";
import { blocksKeptOf } from "../scenario/pruning.ts";
import { createSimulatedDisk, type SimulatedDisk } from "./disk.ts";
import type { VerifyLater } from "./proof_verifiers.ts";
import { GENESIS_TIME_MS, type World } from "./world.ts";

export type Assembly =
  | {
      readonly ok: true;
      readonly replica: Replica;
      readonly application: Application;
      readonly keygen: Keygen | undefined;
      /** Height of the snapshot that its state came from. */
      readonly restoredHeight: number | undefined;
      /** Execution results that the log had lost, recomputed and written again. */
      readonly rewritten: Durable | undefined;
    }
  /** The node refuses to start, for this reason. */
  | { readonly ok: false; readonly reason: string };

/** The disk of a node that has never run. */
export function emptyDisk({ chainId, storeKeys }: Pick<World, "chainId" | "storeKeys">, index: number): SimulatedDisk {
  const validatorKey = storeKeys[index];
  assert(validatorKey !== undefined, "the node has a key");
  return createSimulatedDisk({ chainId, validatorKey });
}

/** Opens the disk and replays what it holds. `self`: undefined for an observer. */
export function assemble(parts: {
  readonly world: World;
  readonly disk: SimulatedDisk;
  readonly self: ValidatorIndex | undefined;
  readonly config: ReplicaConfig;
  /** Set for a Byzantine validator that cheats in the distributed key generation (DKG). */
  readonly cheat: KeygenCheat | undefined;
  /** R17: the operator asks at this start to resume signing. */
  readonly resumesSigning?: boolean;
  readonly verifyLater?: VerifyLater;
}): Assembly {
  const { world, disk, self, config, cheat } = parts;
  const opened = disk.open();
  if (!opened.ok) return opened;
  const { store } = opened;
  const application = world.createApplication(self, parts.verifyLater);
  const keygen = world.sealing === undefined ? undefined : world.createKeygen(self, cheat);
  const sealing =
    keygen === undefined || world.sealing === undefined
      ? undefined
      : { suite: world.suite, keygen, sign: listSignerOf(world, self), config: world.sealing };
  const epochs = world.createEpochs(self, { store: disk.storeId, application, custody: keygen?.custody });
  const genesisTimeMs = TimestampMs.of(GENESIS_TIME_MS);
  chooseSnapshot(store);
  const { result, derived } = replayStore({
    store,
    application,
    sealing,
    epochs: epochs?.machine,
    verifyEd25519: world.ed25519.verify,
    validators: world.validators.set,
    chainId: world.chainId,
    genesisTimeMs,
    genesisRules: world.genesis.parameters.rules,
    commonHeightsApart: config.consensus.commonHeightsApart,
    recalledBlocks: blocksKeptOf(world.scenario.protocol),
  });
  if (!result.ok) return { ok: false, reason: `the store does not replay: ${result.failure.reason} at height ${result.failure.height}` };
  const [other] = result.replaced;
  if (other !== undefined) {
    // A node always replaces such results. Without the fault, they show that execution is not deterministic.
    const wasWrong = world.scenario.faults.some(({ action }) => action.type === "wrongResult" && action.validator === self);
    if (!wasWrong) return { ok: false, reason: `executing final block ${other.height} again gives another state root` };
    disk.replaceOperations(result.replaced);
  }
  const rewritten: Durable | undefined =
    derived.length === 0 ? undefined : { records: [], blocks: [], finality: [], operations: derived, evidence: [], shares: [] };
  if (rewritten !== undefined) {
    disk.begin(rewritten);
    disk.commit();
  }
  const replica = createReplica({
    domain: world.domain,
    validators: world.validators,
    self,
    bls: world.bls,
    verifyEd25519: world.ed25519.verify,
    application,
    sealing,
    epochs: epochs && { ...epochs, accusations: storedAccusations(store, world.validators.set) },
    config,
    recovered: result.recovered,
    ...(parts.resumesSigning === undefined ? {} : { resumesSigning: parts.resumesSigning }),
  });
  return { ok: true, replica, application, keygen, restoredHeight: store.recovered.snapshot?.height, rewritten };
}

/** KG7: whether the dealers had to reveal this node's key share. */
export function isShareRevealed({ suite }: World, keygen: Keygen | undefined): boolean {
  if (keygen?.secretShare === undefined) return false;
  const own = suite.publicKeyOf(keygen.secretShare);
  const validatorIndex = keygen.live?.key.shareKeys.findIndex((shareKey) => bytesEqual(shareKey, own));
  return keygen.status.revealed.some((index) => index === validatorIndex);
}

function listSignerOf(world: World, self: ValidatorIndex | undefined): ((message: Uint8Array) => Uint8Array) | undefined {
  if (self === undefined) return undefined;
  return (message) => world.ed25519.sign(world.ed25519SecretKeys[self] as Uint8Array, message);
}
