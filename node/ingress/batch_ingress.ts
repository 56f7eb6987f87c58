/** D6: validates a validator's batch of transactions as a whole. The author has verified what it sends, so one malformed or forged
 *  transaction rejects the whole batch and lowers the author's score. Transactions that are already pending are skipped.
 *  SP10: its signatures are one job for the workers, and the batch has one verdict.
 *
 *  The validity of sealed and DKG transactions depends on a node's state, so they are validated one by one, like gossip. */

import { batchIdOf } from "../../crypto/hashes.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { ParsedTransaction, ParseResult, SignatureCheck } from "../../types/application.ts";
import { columnOf, type HashColumn } from "../../types/collections/hash_column.ts";
import type { BatchId, TransactionHash } from "../../types/ids.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";

/** A well-formed batch that waits for its verdict. The replica knows nothing of it, so nothing in it is pending, proposed or voted for.
 *  Its holder ends it with one call of `accept` or `drop`. */
export interface HeldBatch {
  /** D5: the same at all receivers. */
  readonly id: BatchId;
  readonly author: Sender;
  readonly hashes: HashColumn;
  /** The size of its transactions. */
  readonly bytes: number;
  /** How many signatures `check` would verify. Those of pending transactions are not among them, nor those that are checked one by one. */
  readonly signatureCount: number;
  /** Verifies the signatures as one job, also after `accept`. A forgery lowers the author's score. "busy": the queue of checks is full. */
  check(done: (verdict: "valid" | "forged" | "busy") => void): void;
  /** Gives it to the replica. */
  accept(): void;
  /** Dropping is safe: a transaction that a block names is fetched by its hash. */
  drop(): void;
}

export interface BatchIngressOptions {
  /** Decides when a batch is good. Without it, every batch is checked at once. */
  readonly decide?: (batch: HeldBatch) => void;
  readonly parse: (bytes: Uint8Array) => ParseResult;
  readonly isPending: (hash: TransactionHash) => boolean;
  /** Verifies all signatures together. Returns false if the verification queue is full. */
  readonly verify: (checks: readonly SignatureCheck[], done: (verdicts: readonly { readonly isValid: boolean }[]) => void) => boolean;
  /** Handles sealed and DKG transactions. */
  readonly fromGossip: FromBatch;
  readonly submit: (input: ReplicaInput) => void;
  readonly penalize: (sender: Sender, reason: PenaltyReason) => void;
}

/** Calls `done` once, after all transactions are validated, with whether the whole batch is valid. */
export type FromBatch = (sender: Sender, transactions: readonly Uint8Array[], done: (isRight: boolean) => void) => void;

interface Sorted {
  readonly open: readonly ParsedTransaction[];
  readonly checks: readonly SignatureCheck[];
  readonly others: readonly Uint8Array[];
  readonly hashes: HashColumn;
}

export function createBatchIngress(options: BatchIngressOptions): FromBatch {
  /** Returns undefined if any transaction is malformed. */
  function sort(transactions: readonly Uint8Array[]): Sorted | undefined {
    const open: ParsedTransaction[] = [];
    const checks: SignatureCheck[] = [];
    const others: Uint8Array[] = [];
    const hashes: TransactionHash[] = [];
    for (const bytes of transactions) {
      const parsed = options.parse(bytes);
      if (!parsed.ok) return undefined;
      const { transaction, signature } = parsed;
      hashes.push(transaction.hash);
      if (transaction.sealed !== undefined || transaction.keygen !== undefined) others.push(bytes);
      // The replica detects duplicates itself, so the lookup is worthwhile only when it saves a signature check.
      else if (signature === undefined) open.push(transaction);
      else if (!options.isPending(transaction.hash)) {
        open.push(transaction);
        checks.push(signature);
      }
    }
    return { open, checks, others, hashes: columnOf(hashes) };
  }

  return (author, transactions, done) => {
    const sorted = sort(transactions);
    if (sorted === undefined) {
      options.penalize(author, "invalidTransaction");
      return done(false);
    }
    const { open, checks, others, hashes } = sorted;
    (options.decide ?? checkAtOnce)({
      id: batchIdOf(hashes),
      author,
      hashes,
      bytes: transactions.reduce((sum, { length }) => sum + length, 0),
      signatureCount: checks.length,
      check(onVerdict) {
        if (checks.length === 0) return onVerdict("valid");
        const isTaken = options.verify(checks, (verdicts) => {
          const isValid = verdicts.every(({ isValid }) => isValid);
          if (!isValid) options.penalize(author, "invalidTransaction");
          onVerdict(isValid ? "valid" : "forged");
        });
        if (!isTaken) onVerdict("busy");
      },
      accept() {
        if (open.length > 0) options.submit({ type: "transactions", source: { type: "peer", sender: author }, transactions: open });
        if (others.length === 0) done(true);
        else options.fromGossip(author, others, done);
      },
      drop: () => done(false),
    });
  };
}

function checkAtOnce(batch: HeldBatch): void {
  batch.check((verdict) => (verdict === "valid" ? batch.accept() : batch.drop()));
}
