/** D6: validates a validator's batch of transactions as a whole. The author has verified what it sends, so one malformed or forged
 *  transaction rejects the whole batch and lowers the author's score. Transactions that are already pending are skipped.
 *  SP10: its signatures are one job for the workers, and the batch has one verdict.
 *
 *  The validity of sealed and DKG transactions depends on a node's state, so they are validated one by one, like gossip. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { ParsedTransaction, ParseResult, SignatureCheck } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";

export interface BatchIngressOptions {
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
}

export function createBatchIngress(options: BatchIngressOptions): FromBatch {
  /** Returns undefined if any transaction is malformed. */
  function sort(transactions: readonly Uint8Array[]): Sorted | undefined {
    const open: ParsedTransaction[] = [];
    const checks: SignatureCheck[] = [];
    const others: Uint8Array[] = [];
    for (const bytes of transactions) {
      const parsed = options.parse(bytes);
      if (!parsed.ok) return undefined;
      const { transaction, signature } = parsed;
      if (transaction.sealed !== undefined || transaction.keygen !== undefined) others.push(bytes);
      // The replica detects duplicates itself, so the lookup is worthwhile only when it saves a signature check.
      else if (signature === undefined) open.push(transaction);
      else if (!options.isPending(transaction.hash)) {
        open.push(transaction);
        checks.push(signature);
      }
    }
    return { open, checks, others };
  }

  return (sender, transactions, done) => {
    const refuse = (): void => {
      options.penalize(sender, "invalidTransaction");
      done(false);
    };
    const sorted = sort(transactions);
    if (sorted === undefined) return refuse();
    const { open, checks, others } = sorted;
    const take = (): void => {
      if (open.length > 0) options.submit({ type: "transactions", source: { type: "peer", sender }, transactions: open });
      if (others.length === 0) done(true);
      else options.fromGossip(sender, others, done);
    };
    if (checks.length === 0) return take();
    const isTaken = options.verify(checks, (verdicts) => (verdicts.every(({ isValid }) => isValid) ? take() : refuse()));
    // Dropping is safe: a transaction that a block names is fetched by its hash.
    if (!isTaken) done(false);
  };
}
