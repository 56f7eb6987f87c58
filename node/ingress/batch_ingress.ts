/** D6: a validator's batch of transactions, judged as a whole. Its author has checked what it sends: one transaction that is malformed or forged refuses all
 *  of it and costs the author's score. One that waits here already is passed over.
 *
 *  What is sealed or belongs to the key generation depends on where a node stands, and goes the way of gossip, one by one. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { ParsedTransaction, ParseResult, SignatureCheck } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";

export interface BatchIngressOptions {
  readonly parse: (bytes: Uint8Array) => ParseResult;
  readonly isPending: (hash: TransactionHash) => boolean;
  /** All signatures at once; false when there is too much to check. */
  readonly verify: (checks: readonly SignatureCheck[], done: (verdicts: readonly { readonly isValid: boolean }[]) => void) => boolean;
  /** Takes what is not open. */
  readonly fromGossip: FromBatch;
  readonly submit: (input: ReplicaInput) => void;
  readonly penalize: (sender: Sender, reason: PenaltyReason) => void;
}

/** `done` is called once, when all is judged: is all of it right? */
export type FromBatch = (sender: Sender, transactions: readonly Uint8Array[], done: (isRight: boolean) => void) => void;

interface Sorted {
  readonly open: readonly ParsedTransaction[];
  readonly checks: readonly SignatureCheck[];
  readonly others: readonly Uint8Array[];
}

export function createBatchIngress(options: BatchIngressOptions): FromBatch {
  /** Undefined: something in it is malformed. */
  function sort(transactions: readonly Uint8Array[]): Sorted | undefined {
    const open: ParsedTransaction[] = [];
    const checks: SignatureCheck[] = [];
    const others: Uint8Array[] = [];
    for (const bytes of transactions) {
      const parsed = options.parse(bytes);
      if (!parsed.ok) return undefined;
      const { transaction, signature } = parsed;
      if (transaction.sealed !== undefined || transaction.keygen !== undefined) others.push(bytes);
      // The machine knows what it has; asking first only spares the check of a signature.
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
    // Nothing is lost: what a block names is asked for by its hash.
    if (!isTaken) done(false);
  };
}
