/** Checks parsed transactions on the worker threads, each once: first the signature, and then, for an encrypted (*sealed*) one, the
 *  costlier proof that its ciphertext is well-formed (the *seal*). With a valid seal, a worker also computes our share of the threshold
 *  decryption. Our secret key share goes only to these workers. */

import { SEALED_REFUSALS } from "../../engine/mempool/refusals.ts";
import type { ParsedTransaction, ParseResult, Refusal, SignatureCheck } from "../../types/application.ts";
import { createRecentHashes, type RecentHashes } from "../../types/collections/hash_list.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import type { TransactionIngressLimits } from "../limits.ts";
import type { SealingKeyInUse } from "../machine/sealing_setup.ts";
import type { PriorityAdmission } from "./priority_admission.ts";
import { BAD_SIGNATURE, BUSY } from "./refusals.ts";
import { createRunningChecks } from "./running_checks.ts";
import { type CheckOutcome, INVALID, type WorkerCheck } from "./signature_ring.ts";
import type { SignatureWorkers } from "./signature_workers.ts";
import type { CheckSource } from "./source_windows.ts";

export interface TransactionChecksOptions {
  /** The key that seals are checked with; undefined if it is not the live key here. */
  readonly sealingKey: (keyId: KeyId) => SealingKeyInUse | undefined;
  readonly workers: Pick<SignatureWorkers, "verify">;
  /** Lets priority transactions overtake. Without it, every transaction is ordinary (W7). */
  readonly urgent?: PriorityAdmission | undefined;
  readonly isPending: (hash: TransactionHash) => boolean;
  /** Whether the node accepts batches on other validators' word that they verified them. A pending transaction may then be unverified, so
   *  it is checked when it arrives again (SP12). */
  readonly sharesChecks?: boolean;
  readonly limits: TransactionIngressLimits;
}

export interface TransactionChecks {
  check(candidates: readonly Candidate[], done: (checked: readonly Checked[]) => void, source?: CheckSource): void;
  /** Recent transactions that were found valid. */
  readonly verified: RecentHashes<TransactionHash>;
  /** Whether the transaction is pending, and this node has verified it. */
  isPendingChecked(hash: TransactionHash): boolean;
}

/** Transactions parsed before the event loop gets its turn; also the size of one batch for the workers. */
export const SLICE = 64;

export type Candidate = Extract<ParseResult, { readonly ok: true }>;

export const signaturesOf = (candidates: readonly Candidate[]): readonly SignatureCheck[] =>
  candidates.map(({ signature }) => signature).filter((signature) => signature !== undefined);

/** The result of checking a candidate: the transaction, with our decryption share if one was computed. */
export interface Checked {
  readonly transaction: ParsedTransaction;
  readonly refusal: Refusal | undefined;
}

export function createTransactionChecks(options: TransactionChecksOptions): TransactionChecks {
  const { workers, urgent } = options;
  const verified = createRecentHashes<TransactionHash>(options.limits.verifiedMax);
  const running = createRunningChecks<Checked>(options.limits.repeatedBytesMax);
  const isPendingChecked = (hash: TransactionHash): boolean =>
    options.isPending(hash) && (options.sharesChecks !== true || verified.has(hash));

  /** Calls `done` with each result, in order. A transaction that is already being checked is not checked again. Those that do not fit are
   *  rejected as busy. */
  function check(candidates: readonly Candidate[], done: (checked: readonly Checked[]) => void, source?: CheckSource): void {
    const checked: Checked[] = candidates.map(({ transaction }) => ({ transaction, refusal: undefined }));
    if (candidates.every(({ signature, seal }) => signature === undefined && seal === undefined)) return done(checked);
    const ours: number[] = [];
    const endTracking = urgent?.checks.track(signaturesOf(candidates));
    // The results still awaited: one for our own job, and one for each running check that we join.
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

  return { check, verified, isPendingChecked };
}
