/** MK44, MK45: gets the validation result for the proof of the operation under way, and keeps a block's validation results until it is
 *  executed. GW8: from revision 1 on, a block verifies only the jobs that were listed before it. */

import { sha256 } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { bytesEqual, toHex } from "../../types/bytes.ts";

/** Verifies proofs off the ledger's thread. `job` is a statement with its proof, in the module's own encoding. */
export interface ProofVerifiers {
  /** The validation result if it is known. Otherwise the job is started, and the replica gets the input `proofsVerified` later. */
  poll(module: string, job: Uint8Array): boolean | undefined;
  /** Blocks until the validation result is known. Throws if there cannot be one. */
  wait(module: string, job: Uint8Array): boolean;
}

export interface ProofOwner {
  readonly name: string;
  readonly verifyProof: ((job: Uint8Array) => boolean) | undefined;
  /** The work of verifying one proof, if that is more than its gas buys (GW16). */
  readonly proofWork?: number | undefined;
}

/** What an operation has passed to `isProven`. */
export interface Job {
  readonly owner: ProofOwner;
  readonly bytes: Uint8Array;
  /** Charges the module's budget for it, outside the operation. */
  readonly charge: () => void;
}

type ValidationResult = (job: Job) => boolean;

export class Proofs {
  readonly #verifiers: ProofVerifiers | undefined;
  /** MK45: of the next block. A verifier remembers only its latest validation results. */
  readonly #verdicts = new Map<string, boolean>();
  /** Set during a dry run. */
  #assume: ValidationResult | undefined;
  /** GW8: set while a block with a list runs. It has the job of the running transaction, until that has asked for it. */
  #listed: { job: Job | undefined } | undefined;

  constructor(verifiers: ProofVerifiers | undefined) {
    this.#verifiers = verifiers;
  }

  get isOffThread(): boolean {
    return this.#verifiers !== undefined;
  }

  beginBlock({ hasList }: { readonly hasList: boolean }): void {
    this.#listed = hasList ? { job: undefined } : undefined;
  }

  endBlock(): void {
    this.#listed = undefined;
    this.#verdicts.clear();
  }

  /** GW8: runs the transaction for which this job was listed, and charges for the job if the transaction does not. */
  withListed<R>(job: Job, run: () => R): R {
    const listed = this.#listed;
    assert(listed !== undefined, "GW8: the block has a list");
    listed.job = job;
    const result = run();
    if (listed.job === job) job.charge();
    listed.job = undefined;
    return result;
  }

  /** GW8: whether the running operation may have this job verified. */
  admit({ bytes }: Job): boolean {
    const listed = this.#listed;
    if (listed === undefined) return true;
    if (listed.job === undefined || !bytesEqual(listed.job.bytes, bytes)) return false;
    listed.job = undefined;
    return true;
  }

  verdictOf(job: Job): boolean {
    const { owner, bytes } = job;
    if (this.#assume !== undefined) return this.#assume(job);
    if (this.#verifiers !== undefined) return this.#verdicts.get(keyOf(job)) ?? this.#verifiers.wait(owner.name, bytes);
    assert(owner.verifyProof !== undefined, `MK44: a ledger that runs ${owner.name} was given its verifier`);
    return owner.verifyProof(bytes);
  }

  /** The validation result if it is known. Otherwise the job is started. */
  poll(job: Job): boolean | undefined {
    const key = keyOf(job);
    const outcome = this.#verdicts.get(key) ?? this.#verifiers?.poll(job.owner.name, job.bytes);
    if (outcome !== undefined) this.#verdicts.set(key, outcome);
    return outcome;
  }

  /** Nobody pays for a dry run, so it takes every proof for true. */
  unverified<R>(dryRun: () => R): R {
    return this.assuming(() => true, dryRun);
  }

  assuming<R>(outcome: ValidationResult, dryRun: () => R): R {
    this.#assume = outcome;
    try {
      return dryRun();
    } finally {
      this.#assume = undefined;
    }
  }
}

const keyOf = ({ owner, bytes }: Job): string => `${owner.name} ${toHex(sha256(bytes))}`;
