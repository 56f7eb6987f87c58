/** Builds a runnable replica from a simulated disk, as node/machine/machine.ts does from a store. */

import type { KeygenCheat } from "../../chaos/byzantine/strategy.ts";
import { blocksKeptOf } from "../../chaos/scenario/pruning.ts";
import { hasSigner } from "../../chaos/scenario/signer_plan.ts";
import type { VerifyLater } from "../../chaos/workload/fixture.ts";
import { type Fixture, GENESIS_TIME_MS } from "../../chaos/workload/fixture.ts";
import type { ReplicaConfig } from "../../engine/replica/config.ts";
import { storedViolationReports } from "../../engine/replica/epochs/report_flow.ts";
import type { Durable, Replica } from "../../engine/replica/interface.ts";
import { LedgerClient } from "../../engine/replica/ledger/client.ts";
import { LedgerServer } from "../../engine/replica/ledger/server.ts";
import { createLedgerView } from "../../engine/replica/ledger/view.ts";
import { createReplica } from "../../engine/replica/replica.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import { chooseSnapshot, replayStore } from "../../node/machine/recovery_start.ts";
import type { Application } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { bytesEqual } from "../../types/bytes.ts";
import { type StoreId, TimestampMs, type ValidatorIndex } from "../../types/ids.ts";
import { STORE_ID_BYTES } from "../../types/members/members.ts";
import { createSimulatedDisk, type SimulatedDisk } from "./disk.ts";
import type { ConnectLedger } from "./ledger_thread.ts";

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

/** E24: with a remote signer only the id of its record counts, so the stores of its nodes have another. */
const OTHER_STORE = "ff".repeat(STORE_ID_BYTES) as StoreId;

/** The disk of a node that has never run. */
export function emptyDisk({ chainId, storeKeys }: Pick<Fixture, "chainId" | "storeKeys">, index: number): SimulatedDisk {
  const validatorKey = storeKeys[index];
  assert(validatorKey !== undefined, "the node has a key");
  return createSimulatedDisk({ chainId, validatorKey });
}

interface AssemblyParts {
  readonly fixture: Fixture;
  readonly disk: SimulatedDisk;
  readonly self: ValidatorIndex | undefined;
  readonly config: ReplicaConfig;
  /** Set for a Byzantine validator that cheats in the distributed key generation (DKG). */
  readonly cheat: KeygenCheat | undefined;
  /** R17: the operator asks at this start to resume signing. */
  readonly resumesSigning?: boolean;
  readonly verifyLater?: VerifyLater;
  readonly connectLedger?: ConnectLedger;
}

/** Opens the disk and replays what it holds. `self`: undefined for an observer. */
export function assemble(parts: AssemblyParts): Assembly {
  const { fixture, disk, self, config, cheat } = parts;
  const opened = disk.open();
  if (!opened.ok) return opened;
  const { store } = opened;
  const hasRemoteSigner = hasSigner(fixture.scenario, self);
  const application = fixture.createApplication(self, parts.verifyLater);
  const keygen = fixture.sealing === undefined ? undefined : fixture.createKeygen(self, cheat);
  const sealing =
    keygen === undefined || fixture.sealing === undefined
      ? undefined
      : { suite: fixture.suite, keygen, sign: listSignerOf(fixture, self), config: fixture.sealing };
  const epochs = fixture.createEpochs(self, { store: hasRemoteSigner ? OTHER_STORE : disk.storeId, application, custody: keygen?.custody });
  const genesisTimeMs = TimestampMs.of(GENESIS_TIME_MS);
  chooseSnapshot(store);
  const { result, derived } = replayStore({
    store,
    application,
    sealing,
    epochs: epochs?.machine,
    verifyEd25519: fixture.ed25519.verify,
    validators: fixture.validators.set,
    chainId: fixture.chainId,
    genesisTimeMs,
    genesisRules: fixture.genesis.parameters.rules,
    commonHeightsApart: config.consensus.commonHeightsApart,
    recalledBlocks: blocksKeptOf(fixture.scenario.protocol),
  });
  if (!result.ok) return { ok: false, reason: `the store does not replay: ${result.failure.reason} at height ${result.failure.height}` };
  const [other] = result.replaced;
  if (other !== undefined) {
    // A node always replaces such results. Without the fault, they show that execution is not deterministic.
    const wasWrong = fixture.scenario.faults.some(({ action }) => action.type === "wrongResult" && action.validator === self);
    if (!wasWrong) return { ok: false, reason: `executing final block ${other.height} again gives another state root` };
    disk.replaceOperations(result.replaced);
  }
  const rewritten: Durable | undefined =
    derived.length === 0 ? undefined : { records: [], blocks: [], finality: [], operations: derived, evidence: [] };
  if (rewritten !== undefined) {
    disk.begin(rewritten);
    disk.commit();
  }
  const server = new LedgerServer(application, sealing?.suite);
  const port = parts.connectLedger?.(server, application) ?? server.respond;
  const replica = createReplica({
    domain: fixture.domain,
    validators: fixture.validators,
    self,
    bls: fixture.bls,
    verifyEd25519: fixture.ed25519.verify,
    ledger: new LedgerClient(createLedgerView(application, server.firstUpdate()), port),
    sealing,
    epochs: epochs && { ...epochs, violationReports: storedViolationReports(store, fixture.validators.set) },
    config,
    recovered: result.recovered,
    hasRemoteSigner,
    ...(parts.resumesSigning === undefined ? {} : { resumesSigning: parts.resumesSigning }),
  });
  return { ok: true, replica, application, keygen, restoredHeight: store.recovered.snapshot?.height, rewritten };
}

/** KG7: whether the dealers had to reveal this node's key share. */
export function isShareRevealed({ suite }: Fixture, keygen: Keygen | undefined): boolean {
  if (keygen?.secretShare === undefined) return false;
  const own = suite.publicKeyOf(keygen.secretShare);
  const validatorIndex = keygen.live?.key.shareKeys.findIndex((shareKey) => bytesEqual(shareKey, own));
  return keygen.status.revealed.some((index) => index === validatorIndex);
}

function listSignerOf(fixture: Fixture, self: ValidatorIndex | undefined): ((message: Uint8Array) => Uint8Array) | undefined {
  if (self === undefined || hasSigner(fixture.scenario, self)) return undefined;
  return (message) => fixture.ed25519.sign(fixture.ed25519SecretKeys[self] as Uint8Array, message);
}
