/** MK44, MK45: gets the verdict on the proof of the operation under way, and finds the verdicts that a block is going to need. */

import { type ExecutableTransactions, type ParsedTransaction, TRANSACTION_KINDS } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { LONG_KINDS, SLOT } from "../../types/modules/long_operation.ts";
import type { Span } from "../../types/transactions/plain.ts";
import { OPERATIONS_AT } from "../transactions/transaction_bytes.ts";

/** Verifies proofs off the ledger's thread. `job` is a statement with its proof, in the module's own encoding. */
export interface ProofVerifiers {
  /** The verdict if it is known. Otherwise the job is started, and the replica gets the input `proofsVerified` later. */
  poll(module: string, job: Uint8Array): boolean | undefined;
  /** Blocks until the verdict is known. Throws if there cannot be one. */
  wait(module: string, job: Uint8Array): boolean;
}

export interface ProofOwner {
  readonly name: string;
  readonly verifyProof: ((job: Uint8Array) => boolean) | undefined;
}

export class Proofs {
  readonly #verifiers: ProofVerifiers | undefined;
  #mode: "execution" | "dryRun" | "polling" = "execution";
  #isAnyMissing = false;

  constructor(verifiers: ProofVerifiers | undefined) {
    this.#verifiers = verifiers;
  }

  get isOffThread(): boolean {
    return this.#verifiers !== undefined;
  }

  verdictOf({ name, verifyProof }: ProofOwner, job: Uint8Array): boolean {
    if (this.#mode === "dryRun") return true;
    if (this.#verifiers === undefined) {
      assert(verifyProof !== undefined, `MK44: a ledger that runs ${name} was given its verifier`);
      return verifyProof(job);
    }
    if (this.#mode === "execution") return this.#verifiers.wait(name, job);
    const verdict = this.#verifiers.poll(name, job);
    this.#isAnyMissing ||= verdict === undefined;
    return verdict ?? true;
  }

  /** Nobody pays for a dry run, so it takes every proof for true. */
  unverified<R>(dryRun: () => R): R {
    return this.#inMode("dryRun", dryRun);
  }

  /** Starts the jobs that the dry run asks for. Returns whether any verdict is still missing. */
  isAnyMissingIn(dryRun: () => unknown): boolean {
    this.#isAnyMissing = false;
    this.#inMode("polling", dryRun);
    return this.#isAnyMissing;
  }

  #inMode<R>(mode: "dryRun" | "polling", dryRun: () => R): R {
    this.#mode = mode;
    try {
      return dryRun();
    } finally {
      this.#mode = "execution";
    }
  }
}

/** The open transactions that begin with an operation for which `hasProof` holds. SP7: the others do not become objects. */
export function transactionsWithProof(
  transactions: ExecutableTransactions,
  hasProof: (module: number, operation: number) => boolean,
): ParsedTransaction[] {
  const found: ParsedTransaction[] = [];
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  for (let position = 0; position < transactions.length; position++) {
    const isRow = transactions.locate?.(position, span) === true;
    const { bytes } = isRow ? span : (transactions.at(position) as ParsedTransaction);
    const start = isRow ? span.start : 0;
    const slot = start + OPERATIONS_AT;
    if (bytes[start] !== TRANSACTION_KINDS.open || bytes[slot] !== LONG_KINDS.head) continue;
    if (hasProof(bytes[slot + SLOT.module] as number, bytes[slot + SLOT.operation] as number))
      found.push(transactions.at(position) as ParsedTransaction);
  }
  return found;
}
