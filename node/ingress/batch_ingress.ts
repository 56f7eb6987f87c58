/** Validates a validator's batch of transactions as a whole. The author has verified what it sends, so one malformed or forged transaction
 *  rejects the whole batch and lowers the author's score (D6). The signatures are one job for the workers (SP10), and those of pending
 *  transactions are not checked again.
 *
 *  Plain transactions are read in place, without parsing (SP2). The validity of the others, such as sealed ones, depends on a node's state,
 *  so they are validated one by one, like gossip, and never accepted on other validators' attestations.
 *
 *  *Plain* means unencrypted and none of the validators' own messages. With *shared checks*, a batch need not be verified here once
 *  validators with more than a third of the weight have *attested* that they verified it. `urgent` lets priority transactions, such as
 *  cancels, overtake the queue. */

import { batchIdOf, hashEach, noteHashes } from "../../crypto/hashes.ts";
import type { SharedChecks, UncheckedBatch } from "../../engine/mempool/shared_checks.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { ParseResult, SignatureCheck } from "../../types/application.ts";
import { columnOf, type HashColumn } from "../../types/collections/hash_column.ts";
import type { Epoch } from "../../types/ids.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";
import { type HashedTransactions, pickFrom } from "../../types/transactions/batch.ts";
import { createPlainFields, type PlainReader } from "../../types/transactions/plain.ts";
import type { PeerChecks, PriorityChecks, Signed } from "./priority_checks.ts";
import type { SignatureWorkers } from "./signature_workers.ts";
import { type CheckSource, checkSourceOf } from "./source_windows.ts";
import type { OnBatch } from "./verifiers.ts";

export interface BatchIngressOptions {
  /** Decides whether we verify a batch or trust other validators' attestations. Without it, every batch is verified at once (SP11). */
  readonly sharedChecks?: Pick<SharedChecks, "take"> | undefined;
  /** Lets batches of priority transactions overtake. Without it, they are checked like any other (W7). */
  readonly urgent?: Pick<PriorityChecks, "isBacklogged" | "track" | "tryFirst" | "afterUrgent"> | undefined;
  readonly parse: (bytes: Uint8Array) => ParseResult;
  readonly plain: Pick<PlainReader, "read" | "signatureOf">;
  readonly isPending: (hashes: HashColumn, position: number) => boolean;
  /** Verifies all signatures together. Returns false if the verification queue is full. */
  readonly verify: (
    checks: readonly SignatureCheck[],
    done: (results: readonly { readonly isValid: boolean }[]) => void,
    source?: CheckSource,
  ) => boolean;
  readonly verifyBatch?: SignatureWorkers["verifyBatch"];
  /** Validates the transactions that are not plain. */
  readonly fromGossip: FromBatch;
  readonly submit: (input: ReplicaInput) => void;
  readonly penalize: (sender: Sender, reason: PenaltyReason) => void;
}

/** Calls `done` once, after all transactions are validated, with whether we have found the whole batch valid. Only then may it be
 *  passed on, so one that is merely attested is not. */
export type FromBatch = (sender: Sender, transactions: readonly Uint8Array[], done: (isRight: boolean) => void) => void;

/** A batch split into plain transactions (`open`) and the `others`. If the admission thread hashes it, `open` and `hashes` are set only
 *  once `verify` has its result (W16). */
interface Sorted extends PeerChecks {
  open: HashedTransactions;
  hashes: HashColumn;
  readonly others: readonly Uint8Array[];
}

const NO_HASHES = columnOf([]);
const KEY_BYTES = 32;

export function createBatchIngress(options: BatchIngressOptions): FromBatch {
  const { plain, sharedChecks, urgent } = options;
  const fields = createPlainFields();
  /** With shared checks a pending transaction may be merely attested, and we attest only what we have checked. */
  const isChecked = sharedChecks === undefined ? options.isPending : () => false;

  /** Splits the batch and collects its signatures. Returns undefined if any transaction is malformed. */
  function sort(transactions: readonly Uint8Array[]): Sorted | undefined {
    const hashes = hashEach(transactions);
    const checks: SignatureCheck[] = [];
    const others = new Map<number, Uint8Array>();
    for (let position = 0; position < transactions.length; position++) {
      const bytes = transactions[position] as Uint8Array;
      if (plain.read(bytes, 0, bytes.length, fields)) {
        const signature = plain.signatureOf(bytes, 0, bytes.length);
        // The replica detects duplicates itself, so the lookup is worthwhile only when it saves a signature check.
        if (signature !== undefined && !isChecked(hashes, position)) checks.push(signature);
      } else if (options.parse(bytes).ok) others.set(position, bytes);
      else return undefined;
    }
    const open = others.size === 0 ? { transactions, hashes } : pickFrom({ transactions, hashes }, (position) => !others.has(position));
    const verify: Sorted["verify"] = (done, source) => {
      if (checks.length > 0) return options.verify(checks, (results) => done(results.every(({ isValid }) => isValid)), source);
      done(true);
      return true;
    };
    return { transactions, signed: checks, verify, open, others: [...others.values()], hashes };
  }

  /** Leaves hashes and signatures to the admission thread, if all transactions are plain. Shared checks need the hashes first (W16). */
  function sortForThread(transactions: readonly Uint8Array[]): Sorted | undefined {
    const { verifyBatch } = options;
    if (verifyBatch === undefined || sharedChecks !== undefined) return undefined;
    const signed: Signed[] = [];
    for (const bytes of transactions) {
      if (!plain.read(bytes, 0, bytes.length, fields)) return undefined;
      if (fields.senderAt >= 0) signed.push({ publicKey: bytes.subarray(fields.senderAt, fields.senderAt + KEY_BYTES) });
    }
    const verify: Sorted["verify"] = (done, source) => {
      const conclude: OnBatch = ({ hashes, isValid }) => {
        noteHashes(transactions, hashes);
        sorted.hashes = hashes;
        sorted.open = { transactions, hashes };
        done(isValid);
      };
      return verifyBatch({ transactions, isSigned: signed.length > 0 }, conclude, source);
    };
    const sorted: Sorted = { transactions, signed, verify, open: { transactions: [], hashes: NO_HASHES }, others: [], hashes: NO_HASHES };
    return sorted;
  }

  /** Verifies the batch in the ordinary queue, or waits for attestations, and then submits it to the replica. */
  function checkInTurn(author: Sender, sorted: Sorted, done: (isRight: boolean) => void): void {
    const { signed, others } = sorted;
    const endTracking = urgent?.track(signed);
    function accept(attestedIn: Epoch | undefined): void {
      endTracking?.();
      const { open } = sorted;
      if (open.transactions.length > 0) options.submit({ type: "batch", source: { type: "peer", sender: author }, ...open, attestedIn });
      const conclude = (isRight: boolean): void => done(isRight && attestedIn === undefined);
      if (others.length === 0) conclude(true);
      else options.fromGossip(author, others, conclude);
    }
    const batch: Pick<UncheckedBatch, "check" | "accept" | "drop"> = {
      check(onResult) {
        const conclude = (isValid: boolean): void => {
          if (!isValid) options.penalize(author, "invalidTransaction");
          onResult(isValid ? "valid" : "forged");
        };
        if (!sorted.verify(conclude, checkSourceOf(author))) onResult("busy");
      },
      accept: (attestedIn) =>
        sharedChecks === undefined || urgent === undefined ? accept(attestedIn) : urgent.afterUrgent(() => accept(attestedIn)),
      drop() {
        endTracking?.();
        done(false);
      },
    };
    if (sharedChecks === undefined) batch.check((result) => (result === "valid" ? batch.accept() : batch.drop()));
    else sharedChecks.take({ ...namesOf(author, sorted), ...batch });
  }

  return (author, transactions, done) => {
    const sorted = sortForThread(transactions) ?? sort(transactions);
    if (sorted === undefined) {
      options.penalize(author, "invalidTransaction");
      return done(false);
    }
    const { signed, others } = sorted;
    // A batch that is merely attested cannot gain priority, so with shared checks every validator verifies a priority batch (SP11).
    const wouldWait = signed.length > 0 && others.length === 0 && (sharedChecks !== undefined || urgent?.isBacklogged === true);
    if (!wouldWait || author.type === "self" || urgent === undefined) return checkInTurn(author, sorted, done);
    urgent.tryFirst(author.peer, sorted, (hasPassed) => {
      if (!hasPassed) return checkInTurn(author, sorted, done);
      options.submit({ type: "batch", source: { type: "peer", sender: author }, ...sorted.open });
      // The batch is submitted already. Shared checks still get it, as valid, because other validators may wait for our attestation.
      sharedChecks?.take({
        ...namesOf(author, sorted),
        check: (onResult) => onResult("valid"),
        accept: () => undefined,
        drop: () => undefined,
      });
      done(true);
    });
  };
}

const namesOf = (author: Sender, { hashes, signed }: Sorted) => ({ id: batchIdOf(hashes), author, hashes, signatureCount: signed.length });
