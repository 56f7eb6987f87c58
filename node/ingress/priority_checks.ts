/** W7: checks the signatures of priority transactions on the main thread, ahead of what waits for the workers. It knows all checks that are
 *  under way, because a transaction must not overtake an earlier one of its sender (FE6). */

import { type Budget, createBudget } from "../../p2p/rate_limiter.ts";
import type { SignatureCheck } from "../../types/application.ts";
import type { VerifyEd25519 } from "../../types/backends.ts";
import { bytesEqual } from "../../types/bytes.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { PeerKey } from "../../types/sender.ts";
import { PRIORITY_BATCH_MAX } from "../../types/transactions/priority.ts";

export interface PriorityChecksOptions {
  readonly verifyEd25519: VerifyEd25519;
  /** Whether a peer's transactions are a batch of priority ones. */
  readonly isPriorityBatch: (transactions: readonly Uint8Array[]) => boolean;
  /** As in `PlainReader`. */
  readonly hookSignatureCount: () => number;
  readonly validatorCount: () => number;
  readonly nowMs: () => number;
}

/** Behind fewer checks than this, the workers are as fast as the main thread. */
const BACKLOG_CHECKS_MIN = 16;
/** What one peer, and all peers that are not validators together, may have checked on the main thread. */
const CHECKS_PER_SECOND = 1_000;
const CHECKS_BURST = 4 * PRIORITY_BATCH_MAX;
/** A larger set shares the checks of so many validators, or its faulty third could take all of the thread's time. */
const VALIDATOR_BUDGETS_MAX = 4;
const PEERS_MAX = 1_024;

export class PriorityChecks {
  readonly #options: PriorityChecksOptions;
  readonly #underWay = new Set<readonly SignatureCheck[]>();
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

  /** The transactions of these checks are on their way to the replica until the result is called. */
  track(checks: readonly SignatureCheck[]): () => void {
    this.#underWay.add(checks);
    this.#count += checks.length;
    return () => {
      if (this.#underWay.delete(checks)) this.#count -= checks.length;
    };
  }

  /** Whether a transaction of one of these signers is on its way. */
  isBehind(checks: readonly SignatureCheck[]): boolean {
    const byStart = Map.groupBy(checks, ({ publicKey }) => startOf(publicKey));
    for (const earlier of this.#underWay) {
      for (const { publicKey } of earlier) {
        if (byStart.get(startOf(publicKey))?.some((check) => bytesEqual(check.publicKey, publicKey)) === true) return true;
      }
    }
    return false;
  }

  isValid({ publicKey, message, signature }: SignatureCheck): boolean {
    return this.#options.verifyEd25519(publicKey, message, signature);
  }

  /** True if a peer's transactions have priority, may overtake, and are validly signed. Otherwise they take the ordinary way, which also
   *  deals with a forgery. */
  passes(peer: PeerKey | "relays", transactions: readonly Uint8Array[], checks: readonly SignatureCheck[]): boolean {
    const { isPriorityBatch, validatorCount, nowMs } = this.#options;
    const budget = this.#budgets.get(peer) ?? createBudget({ perSecond: CHECKS_PER_SECOND, burst: CHECKS_BURST, nowMs: nowMs() });
    this.#budgets.set(peer, budget);
    if (budget.waitMs(nowMs()) > 0) return false;
    const before = this.hookSignatureCount;
    const mayPass = isPriorityBatch(transactions) && !this.isBehind(checks);
    const weight = peer === "relays" ? 1 : Math.max(1, validatorCount() / VALIDATOR_BUDGETS_MAX);
    budget.spend(weight * (this.hookSignatureCount - before + (mayPass ? checks.length : 0)), nowMs());
    return mayPass && checks.every((check) => this.isValid(check));
  }
}

const startOf = (key: Uint8Array): number => (key[0] as number) | ((key[1] as number) << 8) | ((key[2] as number) << 16);
