/** Puts the signature checks of priority transactions ahead of the workers' queue (W7). It also tracks the signers of all ordinary checks
 *  under way, because a transaction must not overtake an earlier one of its sender (FE6).
 *
 *  Modules give priority to transactions such as cancels; their queue is called URGENT. Each peer has a rate budget for such checks, so
 *  that it cannot fill that queue with forgeries. */

import { type Budget, createBudget } from "../../p2p/rate_limiter.ts";
import type { SignatureCheck } from "../../types/application.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { PeerKey } from "../../types/sender.ts";
import { PRIORITY_BATCH_MAX } from "../../types/transactions/priority.ts";
import type { CheckOutcome } from "./signature_ring.ts";
import type { SignatureWorkers } from "./signature_workers.ts";
import { type CheckSource, URGENT } from "./source_windows.ts";

export interface PriorityChecksOptions {
  readonly verify: SignatureWorkers["verify"];
  /** Whether a peer's transactions are a batch of priority ones. */
  readonly isPriorityBatch: (transactions: readonly Uint8Array[]) => boolean;
  /** The number of signatures that modules' hooks have verified so far. */
  readonly hookSignatureCount: () => number;
  readonly validatorCount: () => number;
  readonly nowMs: () => number;
}

export type Signed = Pick<SignatureCheck, "publicKey">;

/** Transactions that a peer has sent together. */
export interface PeerChecks {
  readonly transactions: readonly Uint8Array[];
  /** One for each signature to check. */
  readonly signed: readonly Signed[];
  /** `done` gets whether all are valid. Returns false if the queue is full. */
  readonly verify: (done: (isValid: boolean) => void, source: CheckSource | undefined) => boolean;
}

/** Behind fewer checks than this, going first gains nothing. */
const BACKLOG_CHECKS_MIN = 16;
/** The rate of priority checks for each validator, and for all other peers together. */
const CHECKS_PER_SECOND = 1_000;
const CHECKS_BURST = 4 * PRIORITY_BATCH_MAX;
/** All validators together get at most this many budgets. Otherwise a faulty third of a large set could take all of the workers' time. */
const VALIDATOR_BUDGETS_MAX = 4;
const PEERS_MAX = 1_024;

export class PriorityChecks {
  readonly #options: PriorityChecksOptions;
  /** The number of ordinary checks, by signer. */
  readonly #underWay = new Map<number, number>();
  /** For each batch that is in `tryFirst`, the callbacks of `afterUrgent` that wait for it. */
  readonly #followers: (() => void)[][] = [];
  readonly #budgets = createBoundedMap<PeerKey | "relays", Budget>(PEERS_MAX);
  #count = 0;

  constructor(options: PriorityChecksOptions) {
    this.#options = options;
  }

  get isBacklogged(): boolean {
    return this.#count >= BACKLOG_CHECKS_MIN;
  }

  /** Grows by the signatures that modules check to tell whether a transaction has priority (MK20). */
  get hookSignatureCount(): number {
    return this.#options.hookSignatureCount();
  }

  /** Marks these signers as having a transaction on its way to the replica. Call the returned function once, when it has arrived. */
  track(checks: readonly Signed[]): () => void {
    const signers = checks.map(({ publicKey }) => signerOf(publicKey));
    this.#tally(signers, 1);
    return () => this.#tally(signers, -1);
  }

  /** Whether a transaction of one of these signers is on its way. */
  isBehind(checks: readonly Signed[]): boolean {
    return checks.some(({ publicKey }) => this.#underWay.has(signerOf(publicKey)));
  }

  /** Checks ahead of all ordinary checks. `done` gets undefined if the urgent queue is full. */
  verify(checks: readonly SignatureCheck[], done: (verdicts: readonly CheckOutcome[] | undefined) => void): void {
    if (!this.#options.verify(checks, done, URGENT)) done(undefined);
  }

  /** Tries to verify a peer's transactions ahead of the queue. `done` gets true if they have priority, may overtake, and are validly
   *  signed. Otherwise the caller queues them as usual, which also deals with a forgery. */
  tryFirst(peer: PeerKey | "relays", { transactions, signed, verify }: PeerChecks, done: (hasPassed: boolean) => void): void {
    if (!this.#mayPass(peer, transactions, signed)) return done(false);
    const followers: (() => void)[] = [];
    const conclude = (hasPassed: boolean): void => {
      done(hasPassed);
      for (const act of followers) act();
      this.#followers.splice(this.#followers.indexOf(followers), 1);
    };
    this.#followers.push(followers);
    if (!verify(conclude, URGENT)) conclude(false);
  }

  /** Calls `act` once the peers' batches that are in `tryFirst` now have ended. A batch that needs no check would overtake them (FE6). */
  afterUrgent(act: () => void): void {
    if (this.#followers.at(-1)?.push(act) === undefined) act();
  }

  #tally(signers: readonly number[], change: 1 | -1): void {
    this.#count += change * signers.length;
    for (const signer of signers) {
      const count = (this.#underWay.get(signer) ?? 0) + change;
      if (count === 0) this.#underWay.delete(signer);
      else this.#underWay.set(signer, count);
    }
  }

  #mayPass(peer: PeerKey | "relays", transactions: readonly Uint8Array[], checks: readonly Signed[]): boolean {
    const { isPriorityBatch, validatorCount, nowMs } = this.#options;
    const budget = this.#budgets.get(peer) ?? createBudget({ perSecond: CHECKS_PER_SECOND, burst: CHECKS_BURST, nowMs: nowMs() });
    this.#budgets.set(peer, budget);
    if (budget.waitMs(nowMs()) > 0) return false;
    const before = this.hookSignatureCount;
    const mayPass = isPriorityBatch(transactions) && !this.isBehind(checks);
    const weight = peer === "relays" ? 1 : Math.max(1, validatorCount() / VALIDATOR_BUDGETS_MAX);
    budget.spend(weight * (this.hookSignatureCount - before + (mayPass ? checks.length : 0)), nowMs());
    return mayPass;
  }
}

/** The first 30 bits of a key, a small integer that is cheap as a map key. A collision only sends a transaction through the ordinary queue,
 *  and an attacker could cause that anyway by naming the key in a forgery. */
const signerOf = (key: Uint8Array): number =>
  (key[0] as number) | ((key[1] as number) << 8) | ((key[2] as number) << 16) | (((key[3] as number) & 63) << 24);
