/** Validates transactions on their way to the replica, cheapest checks first: parse; skip known ones; apply the replica's own checks
 *  (for sealed ones: chain, suite, key, expiry, nonce, fees); then verify the signature and the seal on workers. A sealed transaction is
 *  submitted with our decryption share if a worker could compute it. Our key share goes only to these workers. Parsing stays on this
 *  thread (a few µs each), in slices, so that a large batch never delays consensus.
 *
 *  A client always gets a response: accepted, or a rejection with a code. Gossip is validated here before it is forwarded, and a
 *  rejected transaction is neither kept nor forwarded. It lowers the peer's score only if no honest node could have sent it
 *  (`isPeersFault`): validators with different heights and pools rightly reject different things, and a hostile client must not turn
 *  them against each other. Admission control applies only to clients (W1). Gossip beyond the bound is dropped, since a proposed
 *  transaction that is missing is fetched by its hash. */

import { SEALED_REFUSALS } from "../../engine/mempool/refusals.ts";
import type { ReplicaInput, TransactionSource } from "../../engine/replica/interface.ts";
import type { ParsedTransaction, ParseResult, Refusal, SignatureCheck } from "../../types/application.ts";
import { createRecentHashes } from "../../types/collections/hash_list.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";
import type { TransactionIngressLimits } from "../limits.ts";
import type { SealingKeyInUse } from "../machine/sealing_setup.ts";
import type { AdmissionControl } from "./admission_control.ts";
import { type ClientRequest, clientRequestOf } from "./client_batches.ts";
import type { Submission } from "./client_queue.ts";
import { isPeersFault, type PeerCheck, type PeerContext, type PeerValidationResult, together } from "./peer_validation.ts";
import type { PriorityAdmission, PriorityRequest } from "./priority_admission.ts";
import { BAD_SIGNATURE, BUSY, STOPPING, type SubmitResult, UNFORWARDED_CODES } from "./refusals.ts";
import { createRunningChecks } from "./running_checks.ts";
import { createSeedFinder, type SeedFinder } from "./seed_finder.ts";
import { type CheckOutcome, INVALID, type WorkerCheck } from "./signature_ring.ts";
import type { SignatureWorkers } from "./signature_workers.ts";
import { type CheckSource, checkSourceOf } from "./source_windows.ts";
import type { Arrival } from "./transaction_tracker.ts";

export interface TransactionIngressOptions extends PeerContext {
  /** Parses a transaction of any kind. */
  readonly parse: (bytes: Uint8Array) => ParseResult;
  /** The rejection that the replica would give regardless of signature and seal. It is checked before either. */
  readonly refusalOf: (transaction: ParsedTransaction) => Refusal | undefined;
  /** The key that seals are checked with; undefined if it is not the live key here. */
  readonly sealingKey: (keyId: KeyId) => SealingKeyInUse | undefined;
  readonly workers: Pick<SignatureWorkers, "verify">;
  readonly admissionControl: Pick<AdmissionControl, "admissionRequest" | "leave">;
  /** W7. Without it, every transaction is ordinary. */
  readonly urgent?: PriorityAdmission | undefined;
  /** Returns undefined if the transaction is exempt from admission control. */
  readonly submissionOf: (transaction: ParsedTransaction, connection: string, address: string | undefined) => Submission | undefined;
  readonly isPending: (hash: TransactionHash) => boolean;
  /** SP12: a pending transaction may be merely attested, so it is checked when it comes by gossip or by hash. */
  readonly sharesChecks?: boolean;
  readonly isFinal: (transaction: ParsedTransaction) => boolean;
  readonly submit: (input: ReplicaInput) => void;
  readonly penalize: (sender: Sender, reason: PenaltyReason) => void;
  /** Called when the replica has accepted a client's transaction, with its arrival time on the monotonic clock. */
  readonly onAccepted: (hash: TransactionHash, arrival: Arrival) => void;
  readonly limits: TransactionIngressLimits;
}

export interface TransactionIngress {
  /** Returns one result per transaction, in order. Never rejects. `connection` identifies the client where transactions have no sender. */
  fromClient(transactions: readonly Uint8Array[], connection?: string): Promise<readonly SubmitResult[]>;
  /** Handles gossip. Pending and final transactions are skipped, and recently verified ones are not verified again. Resolves to whether
   *  the message may be forwarded: nothing in it lowers the peer's score, everything was validated, and at least one transaction is valid
   *  or known. Never rejects. */
  fromGossip(sender: Sender, transactions: readonly Uint8Array[]): Promise<boolean>;
  /** Handles the response to a body request. Transactions are passed on even if seen before, since a proposal waits for them. */
  fromRequest(source: TransactionSource, transactions: readonly Uint8Array[]): void;
  /** Receives the replica's result for a client's transaction. */
  onAdmitted(hash: TransactionHash, refusal: Refusal | undefined): void;
  /** Responds to all waiting clients, because the node is stopping. */
  stop(): void;
  readonly droppedBatches: number;
  readonly urgent: PriorityAdmission | undefined;
  /** SP15: the workers that check seals also find seeds. */
  readonly findSeeds: SeedFinder;
}

/** Transactions parsed before the event loop gets its turn; also the size of one batch for the workers. */
const SLICE = 64;

type Settle = (refusal: Refusal | undefined) => void;

/** Clients that wait for one transaction's result. */
interface Admission {
  readonly arrival: Arrival;
  readonly settles: Settle[];
}

type Candidate = Extract<ParseResult, { readonly ok: true }>;

/** A client's transaction that has passed admission control. */
interface Entered {
  readonly candidate: Candidate;
  readonly settle: Settle;
}

const signaturesOf = (candidates: readonly Candidate[]): readonly SignatureCheck[] =>
  candidates.map(({ signature }) => signature).filter((signature) => signature !== undefined);

/** The result of checking a candidate: the transaction, with our decryption share if one was computed. */
interface Checked {
  readonly transaction: ParsedTransaction;
  readonly refusal: Refusal | undefined;
}

export function createTransactionIngress(options: TransactionIngressOptions): TransactionIngress {
  const { parse, workers, limits, urgent } = options;
  const verified = createRecentHashes<TransactionHash>(options.limits.verifiedMax);
  const running = createRunningChecks<Checked>(options.limits.repeatedBytesMax);
  const admissions = new Map<TransactionHash, Admission>();
  let admissionCount = 0;
  let droppedBatches = 0;
  let isStopped = false;
  const isPendingChecked = (hash: TransactionHash): boolean =>
    options.isPending(hash) && (options.sharesChecks !== true || verified.has(hash));

  /** Calls `done` with each result, in order. A transaction that is already being checked is not checked again. Those that do not fit are
   *  rejected as busy. */
  function check(candidates: readonly Candidate[], done: (checked: readonly Checked[]) => void, source?: CheckSource): void {
    const checked: Checked[] = candidates.map(({ transaction }) => ({ transaction, refusal: undefined }));
    if (candidates.every(({ signature, seal }) => signature === undefined && seal === undefined)) return done(checked);
    const ours: number[] = [];
    const endTracking = urgent?.checks.track(signaturesOf(candidates));
    let missing = 1;
    const settle = (): void => {
      if (--missing > 0) return;
      endTracking?.();
      done(checked);
    };
    for (const [position, { transaction }] of candidates.entries()) {
      const { hash } = transaction;
      if (!running.isRunning(hash)) {
        running.begin(hash);
        ours.push(position);
        continue;
      }
      const onResult = (result: Checked): void => {
        checked[position] = result;
        settle();
      };
      if (running.join(hash, transaction.bytes.length, onResult)) missing += 1;
      else checked[position] = { transaction, refusal: BUSY };
    }
    const conclude = (outcomes: readonly Checked[]): void => {
      for (const [index, result] of outcomes.entries()) {
        checked[ours[index] as number] = result;
        running.end(result.transaction.hash, result);
      }
      settle();
    };
    const own = ours.map((position) => candidates[position] as Candidate);
    if (!checkNew(own, source, conclude)) conclude(own.map(({ transaction }) => ({ transaction, refusal: BUSY })));
  }

  /** Checks signatures, then seals, of candidates not known to be valid. Returns false if the workers' queue is full. */
  function checkNew(
    candidates: readonly Candidate[],
    source: CheckSource | undefined,
    done: (checked: readonly Checked[]) => void,
  ): boolean {
    const checked: Checked[] = candidates.map(({ transaction }) => ({ transaction, refusal: undefined }));
    const unknown = candidates.map(({ transaction }) => !verified.has(transaction.hash) && !isPendingChecked(transaction.hash));

    function refuse(position: number, refusal: Refusal): void {
      checked[position] = { ...(checked[position] as Checked), refusal };
    }

    function checkAll(
      select: (candidate: Candidate) => WorkerCheck | undefined,
      validate: (result: CheckOutcome, position: number) => void,
      then: () => void,
    ): boolean {
      const positions: number[] = [];
      const checks: WorkerCheck[] = [];
      for (const [position, candidate] of candidates.entries()) {
        if (unknown[position] !== true || checked[position]?.refusal !== undefined) continue;
        const check = select(candidate);
        if (check === undefined) continue;
        positions.push(position);
        checks.push(check);
      }
      const onResults = (outcomes: readonly CheckOutcome[]): void => {
        for (const [index, position] of positions.entries()) validate(outcomes[index] ?? INVALID, position);
        then();
      };
      return workers.verify(checks, onResults, source);
    }

    function checkSeals(): boolean {
      const keys = candidates.map(({ seal }) => seal && options.sealingKey(seal.keyId));
      for (const [position, { seal }] of candidates.entries()) {
        const isSealable = seal === undefined || keys[position] !== undefined;
        if (!isSealable && checked[position]?.refusal === undefined) refuse(position, SEALED_REFUSALS.noSealingKey);
      }
      const validate = ({ isValid, share }: CheckOutcome, position: number): void => {
        const { transaction, seal } = candidates[position] as Candidate;
        if (!isValid) return refuse(position, SEALED_REFUSALS.badSeal);
        if (seal === undefined || share === undefined) return;
        // The share belongs to the key that the seal names, even if the live key or the epoch has changed since.
        const ownShare = { keyId: seal.keyId, epoch: keys[position]?.epoch, share };
        checked[position] = { transaction: { ...transaction, ownShare }, refusal: undefined };
      };
      return checkAll(sealCheckOf, validate, conclude);
    }

    function conclude(): void {
      for (const { transaction, refusal } of checked) if (refusal === undefined) verified.add(transaction.hash);
      done(checked);
    }

    return checkAll(
      ({ signature }) => signature,
      ({ isValid }, position) => {
        if (!isValid) refuse(position, BAD_SIGNATURE);
      },
      () => {
        if (candidates.every(({ seal }) => seal === undefined)) return conclude();
        if (checkSeals()) return;
        for (const [position, { seal }] of candidates.entries()) {
          if (seal !== undefined && checked[position]?.refusal === undefined) refuse(position, BUSY);
        }
        done(checked);
      },
    );
  }

  function sealCheckOf({ seal }: Candidate): WorkerCheck | undefined {
    const key = seal === undefined ? undefined : options.sealingKey(seal.keyId);
    return seal && key && { publicKey: key.publicKey, label: seal.label, sealed: seal.sealed, secretShare: key.secretShare };
  }

  async function fromClient(encoded: readonly Uint8Array[], connection = ""): Promise<readonly SubmitResult[]> {
    const request = clientRequestOf(options.admissionControl, connection);
    const priorityRequest = urgent?.request();
    const results: Promise<readonly SubmitResult[]>[] = [];
    for (let start = 0; start < encoded.length; start += SLICE) {
      if (start > 0) await new Promise<void>((resolve) => setImmediate(resolve));
      results.push(admitSlice(encoded.slice(start, start + SLICE), request, priorityRequest));
    }
    return (await Promise.all(results)).flat();
  }

  function admitSlice(
    encoded: readonly Uint8Array[],
    { arrivedAtMs, admissionRequest, connection, address }: ClientRequest,
    priorityRequest: PriorityRequest | undefined,
  ): Promise<readonly SubmitResult[]> {
    const { promise, resolve } = Promise.withResolvers<readonly SubmitResult[]>();
    const ahead: Entered[] = [];
    const queued: Entered[] = [];
    let settledCount = 0;
    const results: SubmitResult[] = encoded.map((bytes, index) => {
      const parsed = parse(bytes);
      if (!parsed.ok) return { hash: undefined, refusal: parsed.refusal };
      const { hash } = parsed.transaction;
      if (options.isPending(hash) || options.isFinal(parsed.transaction)) return { hash, refusal: undefined };
      const refusal = options.refusalOf(parsed.transaction);
      if (refusal !== undefined) return { hash, refusal };
      if (isStopped) return { hash, refusal: STOPPING };
      const submission = options.submissionOf(parsed.transaction, connection, address);
      const closed = admissionCount >= limits.admissionsMax ? BUSY : submission && admissionRequest.enter(submission);
      const leave = (refusal: Refusal | undefined): void => {
        if (submission !== undefined && closed === undefined)
          // W12: a full queue of checks says nothing about the transaction.
          options.admissionControl.leave(submission, refusal === undefined ? hash : undefined, refusal === BUSY ? undefined : refusal);
      };
      const pass = priorityRequest?.enter(parsed, { isRefused: closed !== undefined });
      if (pass === "forged") leave(BAD_SIGNATURE);
      if (pass === "forged" || (pass === undefined && closed !== undefined))
        return { hash, refusal: pass === "forged" ? BAD_SIGNATURE : closed };
      const settle: Settle = (refusal) => {
        leave(refusal);
        pass?.leave();
        if (refusal !== undefined) results[index] = { hash, refusal };
        if (++settledCount === ahead.length + queued.length) resolve(results);
      };
      (pass === undefined || isBehind(parsed, queued) ? queued : ahead).push({ candidate: parsed, settle });
      return { hash, refusal: undefined };
    });
    if (ahead.length + queued.length === 0) resolve(results);
    const outcomes = ahead.map(({ candidate: { transaction } }) => ({ transaction, refusal: undefined }));
    for (const { transaction } of outcomes) verified.add(transaction.hash);
    submitForClients(outcomes, ahead, arrivedAtMs);
    const candidates = queued.map(({ candidate }) => candidate);
    check(candidates, (checked) => submitForClients(checked, queued, arrivedAtMs), admissionRequest.checkSource?.());
    return promise;
  }

  /** FE6: whether an earlier transaction of the sender has not reached the replica yet. The priority transaction then follows it through
   *  the queue. */
  function isBehind(urgentOne: Candidate, queued: readonly Entered[]): boolean {
    const isSameSender = ({ candidate }: Entered): boolean => candidate.transaction.sender === urgentOne.transaction.sender;
    return queued.some(isSameSender) || urgent?.checks.isBehind(signaturesOf([urgentOne])) === true;
  }

  function submitForClients(checked: readonly Checked[], entered: readonly Entered[], arrivedAtMs: number): void {
    const valid: ParsedTransaction[] = [];
    for (const [index, { transaction, refusal }] of checked.entries()) {
      const { settle } = entered[index] as Entered;
      if (isStopped) settle(STOPPING);
      else if (refusal !== undefined) settle(refusal);
      else if (awaitResult(transaction, settle, arrivedAtMs)) valid.push(transaction);
    }
    if (valid.length > 0) options.submit({ type: "transactions", source: { type: "client" }, transactions: valid });
  }

  /** Returns true if the transaction must be submitted to the replica, and false if it already awaits a result there. */
  function awaitResult({ hash, sealed }: ParsedTransaction, settle: Settle, atMs: number): boolean {
    admissionCount += 1;
    const admission = admissions.get(hash);
    const arrival = { atMs, isSealed: sealed !== undefined };
    if (admission === undefined) admissions.set(hash, { arrival, settles: [settle] });
    else admission.settles.push(settle);
    return admission === undefined;
  }

  /** Resolves like `fromGossip`. */
  async function fromPeer(source: TransactionSource, encoded: readonly Uint8Array[], validate: PeerCheck): Promise<boolean> {
    const outcomes: Promise<PeerValidationResult>[] = [];
    for (let start = 0; start < encoded.length; start += SLICE) {
      const candidates: Candidate[] = [];
      let result: PeerValidationResult = "useless";
      for (const bytes of encoded.slice(start, start + SLICE)) {
        const parsed = parse(bytes);
        const outcome = parsed.ok ? validate(parsed.transaction) : parsed.refusal;
        if (parsed.ok && outcome === undefined) candidates.push(parsed);
        else if (outcome === "known") result = together(result, "useful");
        else if (outcome !== undefined && (!parsed.ok || isPeersFault(outcome, parsed.transaction, options))) {
          penalizeSource(source);
          result = "wrong";
        } else if (outcome !== undefined && UNFORWARDED_CODES.has(outcome.code)) result = "wrong";
      }
      const first = result;
      outcomes.push(checkSlice(source, candidates).then((second) => together(first, second)));
    }
    return (await Promise.all(outcomes)).reduce(together, "useless") === "useful";
  }

  function checkSlice(source: TransactionSource, candidates: readonly Candidate[]): Promise<PeerValidationResult> {
    if (candidates.length === 0) return Promise.resolve("useless");
    if (isStopped) return Promise.resolve("wrong");
    if (urgent?.checks.isBacklogged === true && candidates.every(({ seal }) => seal === undefined)) {
      const encoded = candidates.map(({ transaction }) => transaction.bytes);
      if (urgent.checks.passes("relays", encoded, signaturesOf(candidates)))
        for (const { transaction } of candidates) verified.add(transaction.hash);
    }
    return new Promise((resolve) => {
      const conclude = (checked: readonly Checked[]): void => {
        const transactions = checked.flatMap(({ transaction, refusal }) => (refusal === undefined ? [transaction] : []));
        const isForged = checked.some(({ transaction, refusal }) => isPeersFault(refusal, transaction, options));
        if (isForged) penalizeSource(source);
        if (transactions.length > 0) options.submit({ type: "transactions", source, transactions });
        const isDropped = checked.some(({ refusal }) => refusal === BUSY);
        if (isDropped) droppedBatches += 1;
        resolve(isForged || isDropped ? "wrong" : transactions.length > 0 ? "useful" : "useless");
      };
      check(candidates, conclude, source.type === "peer" ? checkSourceOf(source.sender) : undefined);
    });
  }

  function penalizeSource(source: TransactionSource): void {
    if (source.type === "peer") options.penalize(source.sender, "invalidTransaction");
  }

  return {
    fromClient,
    urgent,
    findSeeds: createSeedFinder(workers, options.submit),
    fromGossip(sender, encoded) {
      return fromPeer({ type: "peer", sender }, encoded, (transaction) => {
        const { hash } = transaction;
        // A verified transaction that is not pending was rejected by a full pool, or superseded. If it arrives again, it must reach the
        // replica.
        return isPendingChecked(hash) || (verified.has(hash) && options.isFinal(transaction)) ? "known" : options.refusalOf(transaction);
      });
    },
    fromRequest(source, encoded) {
      // A proposal waits for these transactions, so the pool's rules do not apply.
      void fromPeer(source, encoded, () => undefined);
    },
    onAdmitted(hash, refusal) {
      const admission = admissions.get(hash);
      if (admission === undefined) return;
      admissions.delete(hash);
      admissionCount -= admission.settles.length;
      if (refusal === undefined) options.onAccepted(hash, admission.arrival);
      // "duplicate" says that the pool holds it already: for the client that is acceptance.
      for (const settle of admission.settles) settle(refusal?.code === "duplicate" ? undefined : refusal);
    },
    stop() {
      isStopped = true;
      for (const { settles } of admissions.values()) for (const settle of settles) settle(STOPPING);
      admissions.clear();
      admissionCount = 0;
    },
    get droppedBatches() {
      return droppedBatches;
    },
  };
}
