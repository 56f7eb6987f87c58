/** Assembles a node's transaction ingress, and the worker threads that verify signatures and seals for it.
 *
 *  Clients' transactions pass a precheck by the ledger, admission control and the signature checks. Other validators' transactions come in
 *  batches. Open (unencrypted) and sealed (encrypted) transactions have separate admission control. The getters read the current epoch,
 *  since the validator set can change. */

import { prebuiltWorker } from "../../command/prebuild.ts";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import type { SharedChecks } from "../../engine/mempool/shared_checks.ts";
import type { Replica, ReplicaInput } from "../../engine/replica/interface.ts";
import { beginsWithKind } from "../../ledger/modules/priority_kinds.ts";
import type { Network } from "../../p2p/interface.ts";
import type { ParsedTransaction } from "../../types/application.ts";
import type { Height, TransactionHash } from "../../types/ids.ts";
import { plainReaderOf } from "../../types/transactions/plain.ts";
import { PRIORITY_BATCH_MAX } from "../../types/transactions/priority.ts";
import type { NodeConfig } from "../config/config.ts";
import type { InputQueue } from "../driver/input_queue.ts";
import { ADMISSION_LIMITS, INGRESS_LIMITS, PAYLOAD_ADMISSION_LIMITS, SEALED_ADMISSION_LIMITS, SIGNATURE_QUEUE_LIMITS } from "../limits.ts";
import { unlessFixed } from "../machine/epochs.ts";
import type { Machine } from "../machine/machine.ts";
import { sealingKeyInUse } from "../machine/sealing_setup.ts";
import { createAwaitedBatches } from "../network/awaited_batches.ts";
import type { SyncClient } from "../network/sync_client.ts";
import { currentValidators } from "../network/validator_links.ts";
import type { Logger } from "../operator/logger.ts";
import { whyNotFinalAt } from "../rpc/diagnostics/why_not_final.ts";
import { createBusyCell } from "../threads/busy_time.ts";
import { defaultVerifiers, ownCores } from "../threads/count.ts";
import { type AdmissionControl, type AdmissionControlOptions, type AdmissionLimits, createAdmissionControl } from "./admission_control.ts";
import { createBatchIngress } from "./batch_ingress.ts";
import { type ClientBatches, createClientBatches } from "./client_batches.ts";
import { createHashedParser } from "./hashed_parser.ts";
import { joinAdmissionControls } from "./lane_admission.ts";
import { createPrechecker } from "./prechecker.ts";
import { type Prechecker, PriorityAdmission } from "./priority_admission.ts";
import { PriorityChecks } from "./priority_checks.ts";
import { startSharedChecks } from "./shared_checks.ts";
import { createSignatureWorkers, SIGNATURE_WORKER_FILE, type SignatureWorkers, type SignatureWorkersOptions } from "./signature_workers.ts";
import { submissionOf } from "./submission.ts";
import { startRemotePool } from "./thread/remote_pool.ts";
import { createTransactionIngress, type TransactionIngress } from "./transaction_ingress.ts";
import type { TransactionTracker } from "./transaction_tracker.ts";
import { weightShareOf } from "./work_rate.ts";

export interface NodeIngress extends NodeBatches {
  readonly transactions: TransactionIngress;
  readonly clientBatches: ClientBatches;
  readonly admissionControl: AdmissionControl;
}

export function startIngress(parts: {
  readonly config: NodeConfig;
  readonly machine: Machine;
  readonly workers: SignatureWorkers;
  readonly network: Network;
  readonly tracker: TransactionTracker;
  readonly inputs: Pick<InputQueue, "submit">;
  readonly log: Logger;
}): NodeIngress {
  const { config, machine, workers, network, tracker, inputs, log } = parts;
  const { builder } = machine.ledger.host;
  const submit = (input: ReplicaInput): void => {
    inputs.submit(input);
    if (input.type === "transactions" || input.type === "batch") builder?.onArrival();
  };
  const admissionControl = createNodeAdmissionControl(machine, network);
  const transactions = createNodeIngress({ config, machine, workers, network, tracker, admissionControl, submit });
  const clientBatches = createNodeClientBatches({ machine, tracker, admissionControl, submit });
  const batches = createNodeBatchIngress({ config, log, machine, workers, network, ingress: transactions, submit });
  return { transactions, clientBatches, admissionControl, ...batches };
}

export function startSignatureWorkers(
  config: NodeConfig,
  { identity, threads }: Pick<Machine, "identity" | "threads">,
  log: Logger,
): SignatureWorkers {
  const count = config.signatureWorkers ?? defaultVerifiers(ownCores());
  const busyCells = Array.from({ length: count }, createBusyCell);
  for (const [index, cell] of busyCells.entries()) threads.busyCells.set(`verifier-${index}`, cell);
  const options: SignatureWorkersOptions = {
    ...SIGNATURE_QUEUE_LIMITS,
    count,
    busyCells,
    hasTables: config.signatureTables ?? true,
    verifyEd25519,
    checkSeal: identity.sealing?.suite.check,
    workerFile: prebuiltWorker("node/ingress/signature_worker.ts") ?? SIGNATURE_WORKER_FILE,
    onEvent({ code, detail }) {
      const advice = 'libsodium checks every signature until the next start; set "signatureTables" to false and report this message';
      if (code === "tablesOff") log.error(`signature tables are off, because ${detail}; ${advice}`);
      else if (code === "died") log.warn(detail);
      else log.debug(detail);
    },
  };
  return createSignatureWorkers(options, threads.hasOwn("admission") ? startRemotePool(threads, options) : undefined);
}

const openLimitsOf = ({ application }: Pick<Machine, "application">): AdmissionLimits =>
  application.name !== "ledger" ? PAYLOAD_ADMISSION_LIMITS : ADMISSION_LIMITS;

const validatorsOf = ({ epochs, validators }: Machine) => (epochs?.machine.validators ?? validators).set.validators;
const validatorCountOf = (machine: Machine): number => validatorsOf(machine).length;

function createNodeAdmissionControl(machine: Machine, network: Network): AdmissionControl {
  const { replica } = machine;
  const admissionControlOf = (
    own: Pick<AdmissionControlOptions, "lane" | "limits" | "waiting" | "urgentTotal" | "expectedUrgentPerSecond">,
  ): AdmissionControl =>
    createAdmissionControl({
      ...own,
      get validatorCount() {
        return validatorCountOf(machine);
      },
      weightShareOf: (proposer) => weightShareOf(validatorsOf(machine), proposer),
      deltaMs: () => replica.deltaMs,
      whyNotFinal: () => whyNotFinalAt({ replica: replica.status, ...currentValidators(machine, network.peers) }),
      nowMs: () => performance.now(),
      random: Math.random,
    });
  return joinAdmissionControls({
    open: admissionControlOf({
      lane: "open",
      limits: openLimitsOf(machine),
      waiting: () => replica.waiting,
      urgentTotal: () => replica.urgentTotal,
      expectedUrgentPerSecond: () => machine.ledger.host.facts.expectedUrgentPerSecond,
    }),
    sealed: admissionControlOf({ lane: "sealed", limits: SEALED_ADMISSION_LIMITS, waiting: () => replica.waitingSealed }),
  });
}

function createPriorityAdmission(machine: Machine, workers: SignatureWorkers, precheck: Prechecker): PriorityAdmission {
  const { replica } = machine;
  let hookSignatureCount = 0;
  const checks = new PriorityChecks({
    verify: workers.verify,
    isPriorityBatch: (transactions) =>
      transactions.length <= PRIORITY_BATCH_MAX && transactions.every((bytes) => beginsWithKind(bytes, replica.priorityKinds())),
    hookSignatureCount: () => hookSignatureCount,
    validatorCount: () => validatorCountOf(machine),
    nowMs: () => performance.now(),
  });
  const roomFor: Replica["priorityCapacityFor"] = (transaction) => {
    hookSignatureCount += replica.prechecks.find(transaction)?.hookSignatureCount ?? 0;
    return replica.priorityCapacityFor(transaction);
  };
  return new PriorityAdmission(checks, roomFor, precheck);
}

function createNodeIngress(parts: {
  readonly config: Pick<NodeConfig, "signatures">;
  readonly machine: Machine;
  readonly workers: SignatureWorkers;
  readonly network: Network;
  readonly tracker: TransactionTracker;
  readonly admissionControl: AdmissionControl;
  readonly submit: (input: ReplicaInput) => void;
}): TransactionIngress {
  const { machine, workers, network, tracker, admissionControl, submit } = parts;
  const { replica, store, unproven, keygen } = machine;
  const precheck = createPrechecker(replica.prechecks);
  return createTransactionIngress({
    parse: createHashedParser(plainReaderOf(machine.application), replica.parse),
    precheck,
    refusalOf: (transaction) => replica.refusalOf(transaction),
    sealingKey: (keyId) => sealingKeyInUse(keygen, keyId),
    // The encryption key changes with the validator set. A node that is behind may not know yet that the set can change, so a peer in a
    // later epoch counts too (E45).
    get canKeyChange() {
      return unlessFixed(machine.epochs) !== undefined || network.peers.some(({ status }) => (status?.epoch ?? 0) > machine.domain.epoch);
    },
    get canFeesChange() {
      return machine.ledger.host.facts.canFeesChange;
    },
    finalHeight: () => replica.status.executedHeight,
    peerHeight: () => highestOf(network.peers.flatMap(({ status }) => status?.finalHeight ?? [])),
    workers,
    admissionControl,
    urgent: createPriorityAdmission(machine, workers, precheck),
    submissionOf: (transaction, connection, address) =>
      submissionOf(replica.prechecks, transaction, { connection, address, openLimits: openLimitsOf(machine) }),
    isPending: (hash) => replica.isPending(hash),
    sharesChecks: parts.config.signatures === "shared",
    isFinal: (transaction) =>
      mayBeFinal(replica, transaction) &&
      (unproven.locate(transaction.hash) ?? store.locate(transaction.hash, { isLate: true })) !== undefined,
    submit,
    penalize: (sender, reason) => network.penalize(sender, reason),
    onAccepted: tracker.noteAccepted,
    limits: INGRESS_LIMITS,
  });
}

function createNodeClientBatches(parts: {
  readonly machine: Machine;
  readonly tracker: TransactionTracker;
  readonly admissionControl: AdmissionControl;
  readonly submit: (input: ReplicaInput) => void;
}): ClientBatches {
  const { replica, store, unproven, application } = parts.machine;
  return createClientBatches({
    plain: plainReaderOf(application),
    isKnown: (hashes, position) =>
      replica.isPendingAt(hashes, position) ||
      unproven.hasAt(hashes, position) ||
      (store.mayBeLate(hashes, position) && store.locate(hashes.at(position) as TransactionHash, { isLate: true }) !== undefined),
    admissionControl: parts.admissionControl,
    submit: parts.submit,
    onAccepted: parts.tracker.noteAllAccepted,
    admissionsMax: INGRESS_LIMITS.admissionsMax,
  });
}

interface NodeBatches {
  readonly fromBatch: TransactionIngress["fromGossip"];
  /** Wraps a sync client so that it waits for incoming batches before it requests transactions (D11). */
  readonly awaitingBatches: (client: SyncClient) => SyncClient;
  readonly sharedChecks: SharedChecks | undefined;
}

function createNodeBatchIngress(parts: {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly machine: Pick<Machine, "replica" | "identity" | "application">;
  readonly workers: SignatureWorkers;
  readonly network: Network;
  readonly ingress: TransactionIngress;
  readonly submit: (input: ReplicaInput) => void;
}): NodeBatches {
  const { machine, workers, network, ingress, submit } = parts;
  const sharedChecks = startSharedChecks({ ...parts, replica: machine.replica });
  const fromBatch = createBatchIngress({
    sharedChecks,
    urgent: ingress.urgent?.checks,
    parse: (bytes) => machine.replica.parse(bytes),
    plain: plainReaderOf(machine.application),
    isPending: (hashes, position) => machine.replica.isPendingAt(hashes, position),
    verify: workers.verify,
    verifyBatch: workers.verifyBatch,
    fromGossip: (sender, transactions, done) => void ingress.fromGossip(sender, transactions).then(done),
    submit,
    penalize: (sender, reason) => network.penalize(sender, reason),
  });
  const awaited = createAwaitedBatches({
    waitMsMax: machine.identity.genesis.parameters.deltaMsMin / 2,
    isPending: (hash) => machine.replica.isPending(hash) || machine.replica.isEntering(hash),
    bodyStateOf: (blockHash) => machine.replica.bodyStateOf(blockHash),
    submit,
    nowMs: () => performance.now(),
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  });
  return {
    fromBatch: (sender, transactions) => awaited.note(new Promise((resolve) => fromBatch(sender, transactions, resolve))),
    awaitingBatches: (client) => ({
      ...client,
      perform(effect) {
        if (effect.request.type === "transactions") sharedChecks?.onWanted(effect.request.hashes);
        void awaited.perform(effect, client.perform);
      },
    }),
    sharedChecks,
  };
}

/** A final transaction has used its nonce, so the application rejects it, and most lookups need no disk read. A transaction without a
 *  sender has no nonce (L4). */
function mayBeFinal({ prechecks }: Replica, transaction: ParsedTransaction): boolean {
  return transaction.sender === "" || !prechecks.check(transaction, 0n, "ordered").ok;
}

const highestOf = (heights: readonly Height[]): Height | undefined =>
  heights.reduce<Height | undefined>((highest, height) => (highest === undefined || height > highest ? height : highest), undefined);
