/** M9: work starts our view timer, but the leader may lack it, and then has no reason to propose. So while a proposal is late, one
 *  waiting transaction is published, whoever brought it. At most one leaves in a view. */

import { leastDeltaMsOf } from "../../../consensus/distance.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import type { VerifyEd25519 } from "../../../types/backends.ts";
import { Height, View } from "../../../types/ids.ts";
import { selectOpen } from "../../mempool/selection.ts";
import { armTimer, type Context } from "../context.ts";

/** The wait is Δ/2, and at most this many times the least Δ. The leader's delay is a sample for Δ, so without a fixed bound a peer
 *  could raise Δ view after view. */
const WAIT_DELTAS_MIN_MAX = 4;

export class WorkRelay {
  readonly #verifyEd25519: VerifyEd25519;
  #view = View.ZERO;
  /** Undefined while we wait for no proposal. Infinity once a transaction has left in this view. */
  #dueMs: number | undefined;

  constructor(verifyEd25519: VerifyEd25519) {
    this.#verifyEd25519 = verifyEd25519;
  }

  /** Call it at the end of every step. */
  advance(context: Context, { hasWork }: { readonly hasWork: boolean }): void {
    const { consensus, config, nowMs } = context;
    if (consensus.view !== this.#view) [this.#view, this.#dueMs] = [consensus.view, undefined];
    if (this.#dueMs === Number.POSITIVE_INFINITY) return;
    if (!hasWork || context.isObserver || context.blocks.tipView >= consensus.view) {
      this.#dueMs = undefined;
      return;
    }
    const { proposeDelayMs } = config.consensus;
    this.#dueMs ??= nowMs + proposeDelayMs + Math.min(consensus.deltaMs / 2, WAIT_DELTAS_MIN_MAX * leastDeltaMsOf(config.consensus));
    if (nowMs < this.#dueMs) return armTimer(context, "relay", Math.ceil(this.#dueMs - nowMs));
    this.#dueMs = Number.POSITIVE_INFINITY;
    const transaction = this.#firstWaiting(context);
    if (transaction !== undefined) context.outbox.effects.push({ type: "gossipTransactions", transactions: [transaction.bytes] });
  }

  /** The oldest transaction that no block under way carries, an open one if there is any. */
  #firstWaiting(context: Context): ParsedTransaction | undefined {
    const { blocks, batches, plain, sealing } = context;
    const { rows } = batches;
    const carried = blocks.work.carriedByTip(blocks.execution.final.blockHash);
    const [first] = selectOpen(context, {
      countMax: 1,
      bytesMax: Number.POSITIVE_INFINITY,
      height: Height.ZERO,
      isCarried: (pooled) => (typeof pooled === "number" ? carried.hasAt(rows.hashes, pooled) : carried.has(pooled.hash)),
      isWorthy: () => true,
    });
    if (typeof first === "number") {
      // SP11: a row may be merely attested, and we answer for what we send.
      const transaction = rows.copyOf(first);
      const check = plain.signatureOf(transaction.bytes, 0, transaction.bytes.length);
      return check === undefined || this.#verifyEd25519(check.publicKey, check.message, check.signature) ? transaction : undefined;
    }
    if (first !== undefined) return first;
    for (const transaction of sealing?.pool.transactions() ?? []) if (!carried.has(transaction.hash)) return transaction;
    return undefined;
  }
}
