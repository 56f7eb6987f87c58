/** Mempool (M2): a transaction that a validator has finalized has left its mempool, so it is not dropped later without a restart in
 *  between. With the ledger, the mempool never holds more than the submitted transactions that are not yet final there. That count is
 *  skipped without the ledger, whose nonces prevent readmission after a restart, and with Byzantine validators, which may create
 *  transactions. */

import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("bounds", "safety");

/** DKG messages per validator that may wait in a mempool. */
export const KEYGEN_PER_VALIDATOR = 4;

interface Pool {
  /** The heights finalized since the validator started: above `firstHeight`, up to `lastHeight`. */
  firstHeight: number;
  lastHeight: number;
}

export function createPoolChecker(
  { honest, weights, window }: Pick<CheckedCluster, "honest" | "weights" | "window">,
  { application, sealing }: Pick<Scenario, "application" | "sealing">,
): Checker {
  const pools = weights.map((): Pool => ({ firstHeight: 0, lastHeight: 0 }));
  /** `finalHeight` is that at which it was first final. */
  const transactions = new RecentMap<string, { readonly isSubmitted?: true; readonly finalHeight?: number }>(ANY_COUNT, window);
  let submittedCount = 0;
  /** Submitted transactions that are final up to a height, by height. */
  const counts = new RecentMap<number, number>(ANY_COUNT, window);
  let counted = { height: 0, count: 0 };
  counts.set(0, 0);
  /** No client submits DKG messages. Each validator may have a few of the current and the next phase. */
  const keygenMax = sealing === undefined ? 0 : KEYGEN_PER_VALIDATOR * weights.length;
  const isCounted = application === "ledger" && honest.size === weights.length;

  function onFinalized({ validator, blocks }: TraceEventOf<"finalized">): void {
    const pool = pools[validator] as Pool;
    for (const { header, receipts } of blocks) {
      pool.lastHeight = header.height;
      if (header.height !== counted.height + 1) continue;
      let { count } = counted;
      for (const { hash } of receipts) {
        const known = transactions.get(hash);
        if (known?.finalHeight !== undefined) continue;
        transactions.set(hash, { ...known, finalHeight: header.height });
        if (known?.isSubmitted === true) count++;
      }
      counted = { height: header.height, count };
      counts.set(header.height, count);
    }
  }

  function onDropped({ atUs, validator, hash, refusal }: TraceEventOf<"dropped">): Violation | undefined {
    const { firstHeight, lastHeight } = pools[validator] as Pool;
    const height = transactions.get(hash)?.finalHeight;
    if (height === undefined || height <= firstHeight || height > lastHeight) return undefined;
    const detail = `Validator ${validator} dropped transaction ${brief(hash)} from its pool (${refusal.code}), which it had made final at height ${height}.`;
    return reportViolation(atUs, [validator], detail);
  }

  function onSizes({ atUs, validator, poolTransactions }: TraceEventOf<"sizes">): Violation | undefined {
    const final = counts.get((pools[validator] as Pool).lastHeight);
    if (!isCounted || final === undefined || poolTransactions <= submittedCount - final + keygenMax) return undefined;
    const detail = `Validator ${validator} holds ${poolTransactions} transactions in its pool, although only ${submittedCount - final} of those submitted are not final there and at most ${keygenMax} are of the key generation.`;
    return reportViolation(atUs, [validator], detail);
  }

  return {
    invariant: "bounds",
    interests: ["started", "submitted", "finalized", "dropped", "sizes"],
    observe(event) {
      if (event.type === "submitted") {
        const known = transactions.get(event.hash ?? "");
        if (event.hash === undefined || known?.isSubmitted === true) return undefined;
        transactions.set(event.hash, { ...known, isSubmitted: true });
        submittedCount++;
        return undefined;
      }
      if (!("validator" in event) || !honest.has(event.validator)) return undefined;
      switch (event.type) {
        case "started":
          pools[event.validator] = { firstHeight: event.finalHeight, lastHeight: event.finalHeight };
          return undefined;
        case "finalized":
          onFinalized(event);
          return undefined;
        case "dropped":
          return onDropped(event);
        case "sizes":
          return onSizes(event);
        default:
          return undefined;
      }
    },
  };
}
