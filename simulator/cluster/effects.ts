/** Performs the effects of one simulated replica: signing, sending and serving clients. It mirrors node/driver/effects.ts and
 *  node/ingress/transaction_ingress.ts, but signature checks take no time. */

import type { ByzantineMachine } from "../../chaos/byzantine/byzantine_validator.ts";
import { nodeCountOf } from "../../chaos/scenario/check.ts";
import { validatorOfNode } from "../../chaos/scenario/signer_plan.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";
import type { SharedChecks } from "../../engine/mempool/shared_checks.ts";
import type { Replica, ReplicaEffect, ReplicaInput, ReplicaSnapshot, TransactionSource } from "../../engine/replica/interface.ts";
import { findSeed } from "../../engine/sealing/decryption/validate.ts";
import type { LatestMessages } from "../../node/driver/latest_messages.ts";
import type { AdmissionRequest } from "../../node/ingress/admission_control.ts";
import { createBatchIngress } from "../../node/ingress/batch_ingress.ts";
import { createClientBatches } from "../../node/ingress/client_batches.ts";
import type { Store } from "../../storage/interface.ts";
import type { Application, ParsedTransaction, ParseResult, Refusal } from "../../types/application.ts";
import { unreachable } from "../../types/assert.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { Opportunity } from "../../types/blocks/building.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import { FRAME_BYTES_MAX } from "../../types/limits.ts";
import { decodeMessage, type Message } from "../../types/message.ts";
import { MissingModulesError } from "../../types/modules/missing_modules.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { createSimulatedAdmission, type SimulatedAdmission } from "./admission.ts";
import type { BallotEffect, Host, RemoteSigning } from "./host.ts";
import { createProofReaders } from "./proof_readers.ts";
import { createSimulatedRuns } from "./proposal_runs.ts";
import type { Requests } from "./requests.ts";
import { createSharedChecks } from "./shared_checks.ts";
import { type SigningIdentity, signProposal, signVote } from "./signing.ts";

type PerformedEffect = Exclude<ReplicaEffect, { readonly type: "setTimer" | "cancelTimer" }>;

export interface Effects {
  /** `feed` receives signed messages, which the replica processes in the same turn. */
  perform(effect: PerformedEffect, feed: (input: ReplicaInput) => void): void;
  /** Undefined if the validator checks every signature. */
  readonly sharedChecks: SharedChecks | undefined;
  /** Undefined with local keys. */
  readonly remote: RemoteSigning | undefined;
  /** One request of a client. */
  fromClient(transactions: readonly Uint8Array[], client: number): void;
  fromGossip(sender: Sender, transactions: readonly Uint8Array[]): void;
  /** Decodes a raw frame, or penalizes its sender. */
  fromFrame(sender: Sender, frame: Uint8Array, accept: (message: Message) => void): void;
}

export interface EffectsParts {
  readonly index: ValidatorIndex;
  readonly host: Host;
  readonly byzantineValidator: ByzantineMachine | undefined;
  readonly latest: LatestMessages;
  readonly requests: Requests;
  readonly replica: Replica;
  readonly application: Pick<Application, "query" | "check"> | undefined;
  readonly store: Pick<Store, "locate" | "boundary">;
  /** This validator's share of the live key, if it has one. */
  readonly secretShare: () => Uint8Array | undefined;
  readonly saveSnapshot: (snapshot: ReplicaSnapshot) => void;
  readonly input: (input: ReplicaInput) => void;
  /** A block that a builder may bid for. */
  readonly buildable: (opportunity: Opportunity) => void;
  readonly send: (to: number, message: WireMessage) => void;
  /** A timer of this process. */
  readonly after: (ms: number, act: () => void) => void;
}

/** As in p2p/links/link_roles.ts: builders get proposals, certificates, and the shares and seeds that decrypt blocks. Votes, inclusion
 *  lists and disputes stay among validators. */
export const isForBuilders = ({ type }: WireMessage): boolean =>
  type === "proposal" || type === "certificate" || type === "shares" || type === "seeds";

/** The refusal for a seal that cannot be checked, which the mempool would reject too. */
const UNKNOWN_KEY: Refusal = { code: "wrongSealingKey", canRetry: false, advice: "ask for the sealing key and seal again" };
const NO_KEY: Refusal = { code: "noSealingKey", canRetry: true, advice: "ask for the sealing key in a moment" };
const BAD_SEAL: Refusal = { code: "badSeal", canRetry: false, advice: "seal again" };
const BAD_SIGNATURE: Refusal = { code: "badSignature", canRetry: false, advice: "sign it with the sender's key" };
const UNCONTROLLED: AdmissionRequest = { enter: () => undefined };

export function createEffects(parts: EffectsParts): Effects {
  const { index: validator, host, byzantineValidator, replica } = parts;
  const validatorCount = host.fixture.scenario.weights.length;
  const nodeCount = nodeCountOf(host.fixture.scenario);
  const waiting = new Map<TransactionHash, number[]>();
  /** Undefined while the identity is that of the first epoch. */
  let identity: SigningIdentity | undefined;
  const runs = createSimulatedRuns({ ...parts, penalize });
  const proofReaders = createProofReaders(parts);
  const owner = validatorOfNode(host.fixture.scenario, validator);
  const remote = host.connectSigner({ ...parts, node: validator, boundary: (epoch) => parts.store.boundary(epoch), cast: castSigned });

  function broadcast(message: Message, except?: ReadonlySet<number>): void {
    parts.latest.note(message);
    const count = isForBuilders(message) ? nodeCount : validatorCount;
    const versionFor = runs.versionsOf(message);
    for (let to = 0; to < count; to++) if (to !== validator && except?.has(to) !== true) parts.send(to, versionFor(to));
  }

  function castVote(payload: VotePayload, isResend: boolean, feed: (input: ReplicaInput) => void): void {
    const payloads = byzantineValidator === undefined ? [payload] : byzantineValidator.ballots(payload);
    for (const each of payloads) {
      const vote = signVote(host.fixture, validator, each, identity);
      host.emit({ type: "signedVote", atUs: host.scheduler.nowUs, validator, vote, isResend });
      broadcast({ type: "vote", vote });
      if (isSamePayload(each, payload)) feed({ type: "signedVote", vote });
    }
  }

  function castProposal(effect: Extract<ReplicaEffect, { type: "signProposal" }>, feed: (input: ReplicaInput) => void): void {
    const { header, justification, transactionHashes, lists, bid } = effect;
    const unsigned = { header, ...justification, transactionHashes, lists, bid };
    const proposals = byzantineValidator === undefined ? [unsigned] : byzantineValidator.proposals(unsigned);
    for (const each of proposals) {
      const proposal: Proposal = signProposal(host.fixture, validator, each, identity);
      host.emit({ type: "signedProposal", atUs: host.scheduler.nowUs, validator, proposal });
      broadcast({ type: "proposal", proposal });
      if (each.header === header) feed({ type: "signedProposal", proposal });
    }
  }

  /** Checkers know signatures by their validator, whichever of its nodes sends them. */
  function castSigned(effect: BallotEffect, signature: Uint8Array): void {
    const by = { atUs: host.scheduler.nowUs, validator: owner as number };
    if (effect.type === "signVote") {
      const vote = { ballot: effect.ballot, validator: (identity as SigningIdentity).self, signature };
      host.emit({ type: "signedVote", ...by, vote, isResend: effect.isResend });
      broadcast({ type: "vote", vote });
      return parts.input({ type: "signedVote", vote });
    }
    const { header, justification, transactionHashes, lists, bid } = effect;
    const proposal = { header, ...justification, transactionHashes, lists, bid, signature };
    host.emit({ type: "signedProposal", ...by, proposal });
    broadcast({ type: "proposal", proposal });
    parts.input({ type: "signedProposal", proposal });
  }

  function onEpoch({ domain, validators, self }: Extract<ReplicaEffect, { type: "epochBegan" }>): void {
    if (self !== undefined) identity = { domain, self };
    const seats = validators.set.validators.map(({ ed25519PublicKey }) => host.fixture.storeKeys.indexOf(ed25519PublicKey));
    host.emit({ type: "epochBegan", atUs: host.scheduler.nowUs, validator, domain, seats });
  }

  function penalize(sender: Sender, reason: PenaltyReason): void {
    const relay = sender.type === "relay" ? host.validatorOf(sender.peer) : undefined;
    host.emit({ type: "penalized", atUs: host.scheduler.nowUs, validator, sender, reason, relay });
  }

  function offer(source: TransactionSource, encoded: readonly Uint8Array[], isSkipped: (hash: TransactionHash) => boolean): void {
    const transactions: ParsedTransaction[] = [];
    let isInvalid = false;
    for (const bytes of encoded) {
      const parsed = host.transactions.parse(bytes);
      if (!parsed.ok) isInvalid = true;
      else if (isSkipped(parsed.transaction.hash)) continue;
      else if (!host.transactions.isSigned(parsed)) isInvalid = true;
      else {
        const result = host.transactions.sealResult(parsed, replica.sealingKey?.key);
        if (result === "valid") transactions.push(withOwnShare(parsed.transaction));
        else if (result === "invalid") isInvalid = true;
      }
    }
    if (isInvalid && source.type === "peer") penalize(source.sender, "invalidTransaction");
    if (transactions.length > 0) parts.input({ type: "transactions", source, transactions });
  }

  const isKnown = (hash: TransactionHash): boolean => replica.isPending(hash) || parts.store.locate(hash) !== undefined;
  const isKnownAt = (hashes: HashColumn, position: number): boolean => isKnown(hashes.at(position) as TransactionHash);

  const sharedChecks = createSharedChecks(parts);
  /** D6: uses the same batch ingress as real nodes. */
  const fromBatch = createBatchIngress({
    sharedChecks,
    parse: (bytes) => host.transactions.parse(bytes),
    plain: host.transactions.plain,
    isPending: isKnownAt,
    verify(checks, done) {
      done(checks.map((check) => ({ isValid: host.transactions.isSignedBy(check) })));
      return true;
    },
    fromGossip(sender, transactions, done) {
      offer({ type: "peer", sender }, transactions, isKnown);
      done(true);
    },
    submit: parts.input,
    penalize,
  });

  const admission = createSimulatedAdmission(parts);
  const clientBatches = clientBatchesOf(parts, { isKnown: isKnownAt, admission });

  function fromClient(transactions: readonly Uint8Array[], client: number): void {
    const answer = (hash: TransactionHash | undefined, refusal: Refusal | undefined): void =>
      host.emit({ type: "answered", atUs: host.scheduler.nowUs, validator, client, hash, refusal });
    byzantineValidator?.submitted(transactions);
    const admissionRequest = admission?.control.admissionRequest() ?? UNCONTROLLED;
    if (!clientBatches.takes(transactions)) {
      const admitAll = (): void => {
        for (const bytes of transactions) admitAlone(bytes, { client, admissionRequest }, answer);
      };
      if (admission === undefined || host.fixture.scenario.protocol.ledgerMs === undefined) return admitAll();
      // M10: admission control reads the prechecks.
      const parsed = transactions.map(host.transactions.parse).flatMap((each) => (each.ok ? [each.transaction] : []));
      return replica.prechecks.fetch(parsed, { claims: "unverified", source: "unverified" }, () => parts.after(0, admitAll));
    }
    clientBatches.admit(transactions, { arrivedAtMs: 0, admissionRequest, connection: `${client}` }, (results) => {
      for (const { hash, refusal } of results) answer(hash, refusal);
    });
  }

  function admitAlone(
    bytes: Uint8Array,
    { client, admissionRequest }: { readonly client: number; readonly admissionRequest: AdmissionRequest },
    answer: (hash: TransactionHash | undefined, refusal: Refusal | undefined) => void,
  ): void {
    const parsed = host.transactions.parse(bytes);
    if (!parsed.ok) return answer(undefined, parsed.refusal);
    const { hash } = parsed.transaction;
    if (replica.isPending(hash) || parts.store.locate(hash) !== undefined) return answer(hash, undefined);
    if (!host.transactions.isSigned(parsed)) return answer(hash, BAD_SIGNATURE);
    const error = sealRefusal(parsed);
    if (error !== undefined) return answer(hash, error);
    const clients = waiting.get(hash);
    if (clients !== undefined) return void clients.push(client);
    const closed = admission?.enter(parsed.transaction, admissionRequest);
    if (closed !== undefined) return answer(hash, closed);
    waiting.set(hash, [client]);
    proofReaders.noteSubmitted(parsed.transaction, client);
    parts.input({ type: "transactions", source: { type: "client" }, transactions: [withOwnShare(parsed.transaction)] });
  }

  /** Validators with an even index get their shares from workers, and the other replicas compute them. The results are identical. */
  function withOwnShare(transaction: ParsedTransaction): ParsedTransaction {
    const { sealed: envelope } = transaction;
    const secretShare = envelope === undefined || validator % 2 === 1 ? undefined : parts.secretShare();
    if (envelope === undefined || secretShare === undefined) return transaction;
    const share = host.fixture.suite.shareOf(secretShare, envelope.sealed);
    return { ...transaction, ownShare: { keyId: envelope.keyId, epoch: replica.sealingKey?.handed?.epoch, share } };
  }

  function sealRefusal(parsed: Extract<ParseResult, { ok: true }>): Refusal | undefined {
    const key = replica.sealingKey?.key;
    const result = host.transactions.sealResult(parsed, key);
    if (result === "valid") return undefined;
    if (result === "invalid") return BAD_SEAL;
    return key === undefined ? NO_KEY : UNKNOWN_KEY;
  }

  /** UP7: as in node/machine/upgrade_watch.ts. */
  function stopIfModulesAreMissing(executedHeight: number): void {
    const missing = parts.application?.query("missingModules");
    if (missing !== undefined && missing.height <= executedHeight + 1) throw new MissingModulesError(missing);
  }

  function onAdmitted(hash: TransactionHash, result: Refusal | undefined): void {
    const refusal = result?.code === "duplicate" ? undefined : result;
    admission?.leave(hash, refusal);
    for (const client of waiting.get(hash) ?? [])
      host.emit({ type: "answered", atUs: host.scheduler.nowUs, validator, client, hash, refusal });
    waiting.delete(hash);
  }

  return {
    perform(effect, feed) {
      remote?.afterWrite(effect);
      switch (effect.type) {
        case "signVote":
          return remote ? undefined : castVote(effect.ballot, effect.isResend, feed);
        case "signProposal":
          return remote ? undefined : castProposal(effect, feed);
        case "broadcastCertificate":
          host.emit({ type: "certificate", atUs: host.scheduler.nowUs, validator, certificate: effect.certificate });
          return broadcast({ type: "certificate", certificate: effect.certificate }, effect.except);
        case "sendCertificate":
          return parts.send(effect.to, { type: "certificate", certificate: effect.certificate });
        case "sendDirect":
          if (owner === undefined && effect.message.type !== "headerRequest") return;
          for (let to = 0; to < (isForBuilders(effect.message) ? nodeCount : validatorCount); to++) {
            if (to !== validator && (effect.to === undefined || effect.to === to)) parts.send(to, effect.message);
          }
          return;
        case "signingStop":
        case "signMessage":
        case "showSigner":
        case "fetchSignerBlock":
        case "roleChanged":
        case "releaseLease":
          return;
        case "executed": {
          const { blockHash, header } = effect.block;
          host.emit({ type: "executed", atUs: host.scheduler.nowUs, validator, height: header.height, blockHash });
          proofReaders.noteExecuted([effect.block]);
          return admission?.noteExecuted([effect.block]);
        }
        case "barrierEnded":
          if (effect.height === undefined) return;
          return host.emit({ type: "barrier", atUs: host.scheduler.nowUs, validator, beganUs: effect.id, height: effect.height });
        case "epochBegan":
          return onEpoch(effect);
        case "broadcastBoundary":
          return broadcast({ type: "boundary", proof: effect.proof });
        case "sendBoundary": {
          const proof = parts.store.boundary(effect.epoch);
          if (proof !== undefined) parts.send(effect.to, { type: "boundary", proof });
          return;
        }
        case "broadcastSignaturesRequest":
          for (let to = 0; to < validatorCount; to++) if (to !== validator) parts.send(to, { type: "signaturesRequest" });
          return;
        case "sendSignatures":
          return parts.send(effect.to, { type: "signatures", held: effect.held });
        case "gossipTransactions":
          runs.noteBatch("self", effect.transactions);
          for (let to = 0; to < nodeCount; to++) {
            if (to !== validator) parts.send(to, { type: "transactions", transactions: effect.transactions });
          }
          return;
        case "verifyTransactions":
          return offer(effect.source, effect.transactions, () => false);
        case "findSeeds": {
          const found = effect.tasks.map((task) => ({ position: task.position, seed: findSeed(host.fixture.suite, task) }));
          return parts.input({ type: "seedsFound", blockHash: effect.blockHash, found });
        }
        case "request":
          if (effect.request.type === "transactions") sharedChecks?.onWanted(effect.request.hashes);
          return parts.requests.perform(effect);
        case "admitted":
          return onAdmitted(effect.hash, effect.refusal);
        case "batchAdmitted":
          return clientBatches.onAdmitted(effect.requestId, effect.refusals);
        case "dropped":
          admission?.control.noteDropped(effect.hash, effect.refusal);
          return host.emit({ atUs: host.scheduler.nowUs, validator, ...effect });
        case "ordered":
        case "opened":
        case "validated":
          return host.emit({ atUs: host.scheduler.nowUs, validator, ...effect });
        case "finalized":
          admission?.noteExecuted(effect.blocks);
          proofReaders.noteExecuted(effect.blocks);
          host.emit({ atUs: host.scheduler.nowUs, validator, ...effect });
          return stopIfModulesAreMissing(effect.blocks.at(-1)?.header.height ?? 0);
        case "snapshotDue":
          return parts.saveSnapshot(effect.snapshot);
        case "diverged":
        case "certified":
          return host.emit({ atUs: host.scheduler.nowUs, validator, ...effect });
        case "enteredView":
          return host.emit({ atUs: host.scheduler.nowUs, validator, ...effect, deltaMs: parts.replica.deltaMs });
        case "buildable":
          return parts.buildable(effect.opportunity);
        case "penalize":
          return penalize(effect.sender, effect.reason);
        default:
          return unreachable(effect);
      }
    },
    sharedChecks,
    remote,
    fromClient,
    fromGossip(sender, transactions) {
      if (sender.type !== "validator") return offer({ type: "peer", sender }, transactions, isKnown);
      fromBatch(sender, transactions, () => undefined);
      runs.noteBatch(sender.validator, transactions);
    },
    fromFrame(sender, frame, accept) {
      if (runs.take(sender, frame)) return;
      const decoded = frame.length > FRAME_BYTES_MAX ? undefined : decodeMessage(frame);
      if (decoded?.ok === true) accept(decoded.message);
      else penalize(sender, "malformedMessage");
    },
  };
}

/** SP2: the same as in real nodes. */
function clientBatchesOf(
  { host, input }: EffectsParts,
  {
    isKnown,
    admission,
  }: { readonly isKnown: (hashes: HashColumn, position: number) => boolean; readonly admission: SimulatedAdmission | undefined },
) {
  return createClientBatches({
    plain: host.transactions.plain,
    isKnown,
    admissionControl: admission?.control ?? { leave: () => undefined, noteWaiting: () => undefined },
    submit: input,
    onAccepted: () => undefined,
    admissionsMax: Number.POSITIVE_INFINITY,
  });
}

function isSamePayload(left: VotePayload, right: VotePayload): boolean {
  return left.kind === right.kind && left.view === right.view && left.blockHash === right.blockHash;
}
