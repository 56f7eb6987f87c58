/** Takes our own clients' transactions to the replica, cheapest checks first: parse; skip known ones; the replica's own checks; admission
 *  control (W1); then signature and seal. It works in slices, so that a large request never delays consensus. A client always gets a
 *  response: accepted, or a rejection with a code.
 *  A priority transaction overtakes other senders' transactions, but never an earlier one of its own sender (FE6, W7).
 *
 *  Modules give *priority* to transactions such as cancels and oracle reports, and `urgent` handles those. They may pass although admission
 *  control has refused them, but only after their signature is verified. A *precheck* is the ledger's verdict on fee and nonce. */

import { hashEach, isHashed } from "../../crypto/hashes.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { ParsedTransaction, ParseResult, Refusal } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { AdmissionControl } from "./admission_control.ts";
import { addressOf } from "./client_addresses.ts";
import { type ClientRequest, clientRequestOf } from "./client_batches.ts";
import type { Submission } from "./client_queue.ts";
import type { Applicant, Prechecker, PriorityRequest } from "./priority_admission.ts";
import { BAD_SIGNATURE, BUSY, HELD_CODES, STOPPING, type SubmitResult } from "./refusals.ts";
import { RequestParts } from "./request_parts.ts";
import {
  type Candidate,
  type Checked,
  SLICE,
  signaturesOf,
  type TransactionChecks,
  type TransactionChecksOptions,
} from "./transaction_checks.ts";
import type { Arrival } from "./transaction_tracker.ts";

export interface ClientIngressOptions extends Pick<TransactionChecksOptions, "urgent" | "isPending" | "limits"> {
  /** Parses a transaction of any kind. `hash` is given if another thread has computed it (W16). */
  readonly parse: (bytes: Uint8Array, hash?: TransactionHash) => ParseResult;
  /** Fetches the ledger's prechecks, which `refusalOf`, `submissionOf` and `isFinal` read. */
  readonly precheck?: Prechecker | undefined;
  /** The rejection that the replica would give regardless of signature and seal. It is checked before either. */
  readonly refusalOf: (transaction: ParsedTransaction) => Refusal | undefined;
  readonly admissionControl: Pick<AdmissionControl, "admissionRequest" | "leave">;
  /** Returns undefined if the transaction is exempt from admission control. */
  readonly submissionOf: (transaction: ParsedTransaction, connection: string, address: string | undefined) => Submission | undefined;
  readonly isFinal: (transaction: ParsedTransaction) => boolean;
  readonly submit: (input: ReplicaInput) => void;
  /** Called when the replica has accepted a client's transaction, with its arrival time on the monotonic clock. */
  readonly onAccepted: (hash: TransactionHash, arrival: Arrival) => void;
}

export interface ClientIngress {
  /** Returns one result per transaction, in order. A refusal is a result, and the promise rejects only on a bug. `connection` identifies
   *  the client where transactions have no sender. */
  fromClient(transactions: readonly Uint8Array[], connection?: string): Promise<readonly SubmitResult[]>;
  /** Receives the replica's result for a client's transaction. */
  onAdmitted(hash: TransactionHash, refusal: Refusal | undefined): void;
  /** Responds to all waiting clients, because the node is stopping. */
  stop(): void;
}

/** The results of a request so far. */
interface OpenRequest extends ClientRequest {
  /** One object for all unencrypted transactions of the request, which saves memory: the latency tracker holds it until they are final. */
  readonly arrival: Arrival;
  readonly results: SubmitResult[];
  missingCount: number;
  readonly resolve: (results: readonly SubmitResult[]) => void;
}

/** A transaction on which admission control has decided. `admissionRefusal` is its refusal, which priority may still override. */
interface Entered extends Applicant {
  readonly candidate: Candidate;
  readonly request: OpenRequest;
  readonly position: number;
  readonly submission: Submission | undefined;
  readonly admissionRefusal: Refusal | undefined;
}

const PRECHECKED_TOGETHER = 1_024;

const nextTurn = (): Promise<void> => new Promise((resume) => setImmediate(resume));

export function createClientIngress(options: ClientIngressOptions, checks: TransactionChecks): ClientIngress {
  const { limits, urgent } = options;
  /** The submitted transactions that wait for the replica's result, by hash. Several requests may wait for one. */
  const admissions = new Map<TransactionHash, Entered[]>();
  /** By sender: a transaction whose priority is undecided, and all that came after it. */
  const lines = new Map<string, Entered[]>();
  /** By sender: admits the next slice of its unfinished request, and returns whether more are left. */
  const unfinished = new Map<string, () => boolean>();
  const unread = new RequestParts(PRECHECKED_TOGETHER);
  let admissionCount = 0;
  let isStopped = false;

  async function fromClient(encoded: readonly Uint8Array[], connection = ""): Promise<readonly SubmitResult[]> {
    if (encoded.length === 0) return [];
    const { promise, resolve, reject } = Promise.withResolvers<readonly SubmitResult[]>();
    const arrival = { atMs: performance.now(), isSealed: false };
    const results = new Array<SubmitResult>(encoded.length);
    const priority = urgent?.request(release);
    let request: OpenRequest | undefined;
    const hashes = isHashed(encoded) ? hashEach(encoded) : undefined;

    async function admitPart(start: number): Promise<void> {
      const parsed = encoded
        .slice(start, start + PRECHECKED_TOGETHER)
        .map((bytes, index) => options.parse(bytes, hashes?.at(start + index)));
      const transactions = parsed.filter((each) => each.ok).map(({ transaction }) => transaction);
      const prechecked = options.precheck?.(transactions);
      if (prechecked !== undefined) await prechecked;
      // Admission begins only after the wait. Otherwise requests that waited together would all find no backlog, and be admitted whole
      // (W1).
      request ??= { ...clientRequestOf(options.admissionControl, connection), arrival, results, missingCount: encoded.length, resolve };
      let first = 0;
      await inSlices(transactions, () => {
        if (first < parsed.length) admitSlice(parsed.slice(first, first + SLICE), start + first, request as OpenRequest, priority);
        first += SLICE;
        return first < parsed.length;
      });
    }

    unread.add(addressOf(connection), encoded.length, (start) => void admitPart(start).catch(reject));
    return promise;
  }

  /** Calls `admitNext` once per turn of the event loop, until it returns false. The prechecks of several requests may arrive together, so
   *  these senders' earlier requests are finished first, to keep their order (FE6). */
  async function inSlices(transactions: readonly ParsedTransaction[], admitNext: () => boolean): Promise<void> {
    if (unfinished.size > 0) for (const { sender } of transactions) while (unfinished.get(sender)?.() === true);
    if (!admitNext()) return;
    for (const { sender } of transactions) if (sender !== "") unfinished.set(sender, admitNext);
    do await nextTurn();
    while (admitNext());
    for (const { sender } of transactions) if (unfinished.get(sender) === admitNext) unfinished.delete(sender);
  }

  function admitSlice(
    slice: readonly ParseResult[],
    start: number,
    request: OpenRequest,
    priority: PriorityRequest<Entered> | undefined,
  ): void {
    const ready: Entered[] = [];
    for (const [index, parsed] of slice.entries()) {
      const entered = enter(parsed, request, start + index);
      if (!("candidate" in entered)) {
        respond(request, start + index, entered);
        continue;
      }
      // Marks the transaction "undecided" if it may have priority. `advance` below starts the signature checks that decide it.
      priority?.offer(entered);
      const { sender } = entered.candidate.transaction;
      const line = lines.get(sender);
      if (line === undefined && entered.priority === "undecided") lines.set(sender, [entered]);
      else (line ?? ready).push(entered);
    }
    dispatch(ready, request);
    priority?.advance();
  }

  function enter(candidate: ParseResult, request: OpenRequest, position: number): Entered | SubmitResult {
    if (!candidate.ok) return { hash: undefined, refusal: candidate.refusal };
    const { transaction } = candidate;
    const { hash } = transaction;
    if (options.isPending(hash) || options.isFinal(transaction)) return { hash, refusal: undefined };
    const refusal = options.refusalOf(transaction);
    if (refusal !== undefined) return { hash, refusal };
    if (isStopped) return { hash, refusal: STOPPING };
    const submission = options.submissionOf(transaction, request.connection, request.address);
    const admissionRefusal = admissionCount >= limits.admissionsMax ? BUSY : submission && request.admissionRequest.enter(submission);
    return { candidate, request, position, submission, admissionRefusal, isRefused: admissionRefusal !== undefined, priority: "ordinary" };
  }

  /** Dispatches the transactions that waited for these decisions on priority, up to each sender's next undecided one. */
  function release(decided: readonly Entered[]): void {
    const ready: Entered[] = [];
    for (const { candidate } of decided) {
      const line = lines.get(candidate.transaction.sender) ?? [];
      while (line.length > 0 && line[0]?.priority !== "undecided") ready.push(line.shift() as Entered);
      if (line.length === 0) lines.delete(candidate.transaction.sender);
    }
    for (let start = 0, end = 0; start < ready.length; start = end) {
      const { request } = ready[start] as Entered;
      while (ready[end]?.request === request) end++;
      dispatch(ready.slice(start, end), request);
    }
  }

  /** Sends verified priority transactions straight to the replica, and queues the others for their signature checks. */
  function dispatch(ready: readonly Entered[], { admissionRequest }: OpenRequest): void {
    const ahead: Entered[] = [];
    const queued: Entered[] = [];
    for (const entered of ready) {
      const { priority, admissionRefusal, candidate } = entered;
      if (priority === "forged") settle(entered, BAD_SIGNATURE);
      else if (priority === "ordinary" && admissionRefusal !== undefined) settle(entered, admissionRefusal);
      else (priority === "ordinary" || isBehind(candidate, queued) ? queued : ahead).push(entered);
    }
    const outcomes = ahead.map(({ candidate: { transaction } }) => ({ transaction, refusal: undefined }));
    for (const { transaction } of outcomes) checks.verified.add(transaction.hash);
    submit(outcomes, ahead);
    const candidates = queued.map(({ candidate }) => candidate);
    checks.check(candidates, (checked) => submit(checked, queued), admissionRequest.checkSource?.());
  }

  /** Whether an earlier transaction of the sender has not reached the replica yet. The priority transaction then follows it through the
   *  queue (FE6). */
  function isBehind(urgentOne: Candidate, queued: readonly Entered[]): boolean {
    const isSameSender = ({ candidate }: Entered): boolean => candidate.transaction.sender === urgentOne.transaction.sender;
    return queued.some(isSameSender) || urgent?.checks.isBehind(signaturesOf([urgentOne])) === true;
  }

  function submit(checked: readonly Checked[], all: readonly Entered[]): void {
    const valid: ParsedTransaction[] = [];
    for (const [index, { transaction, refusal }] of checked.entries()) {
      const entered = all[index] as Entered;
      if (isStopped || refusal !== undefined) {
        settle(entered, isStopped ? STOPPING : refusal);
        continue;
      }
      admissionCount += 1;
      if (admissions.get(transaction.hash)?.push(entered) !== undefined) continue;
      admissions.set(transaction.hash, [entered]);
      valid.push(transaction);
    }
    if (valid.length > 0) options.submit({ type: "transactions", source: { type: "client" }, transactions: valid });
  }

  /** Ends a transaction's admission, and records its result for the client. */
  function settle({ candidate, request, position, submission, admissionRefusal, priority }: Entered, refusal: Refusal | undefined): void {
    const { hash } = candidate.transaction;
    if (submission !== undefined && admissionRefusal === undefined)
      // A full queue of checks says nothing about the transaction (W12).
      options.admissionControl.leave(
        submission,
        refusal === undefined ? hash : undefined,
        refusal?.code === BUSY.code ? undefined : refusal,
      );
    // An object is a granted priority pass, which holds reserved capacity until now.
    if (typeof priority === "object") priority.leave();
    // A transaction that is pending or final already is reported as accepted, or the client would sign a second one.
    respond(request, position, { hash, refusal: HELD_CODES.has(refusal?.code ?? "") ? undefined : refusal });
  }

  return {
    fromClient,
    onAdmitted(hash, refusal) {
      const waiting = admissions.get(hash);
      if (waiting === undefined) return;
      admissions.delete(hash);
      admissionCount -= waiting.length;
      const { request, candidate } = waiting[0] as Entered;
      if (refusal === undefined)
        options.onAccepted(hash, candidate.transaction.sealed === undefined ? request.arrival : { ...request.arrival, isSealed: true });
      // A duplicate waits in the pool, so admission control counts it like an accepted transaction.
      for (const entered of waiting) settle(entered, refusal?.code === "duplicate" ? undefined : refusal);
    },
    stop() {
      isStopped = true;
      for (const waiting of admissions.values()) for (const entered of waiting) settle(entered, STOPPING);
      admissions.clear();
      admissionCount = 0;
    },
  };
}

function respond(request: OpenRequest, position: number, result: SubmitResult): void {
  request.results[position] = result;
  if (--request.missingCount === 0) request.resolve(request.results);
}
