/** Reserved capacity (FE6, FE7), in a scenario with a flood and without faults. A transaction has a right to go first if it only cancels,
 *  all its cancels succeed, and no other transaction of its sender was waiting. Such a transaction is final within a few blocks. No other
 *  one overtakes what its validator was given well before it. Priority is read from bytes and receipts, not asked of the ledger. */

import { MARKET_OPERATION_KINDS } from "../../types/markets/market_operation.ts";
import { signedTransactionCodec } from "../../types/transactions/transaction.ts";
import type { TraceEventOf } from "../trace/events.ts";
import type { Checker, Violation } from "./checker.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("noCensorship", "safety");

/** Blocks that are proposed and not final, and those that are built while a transaction travels. */
const BLOCKS_MAX = 6;
/** Transactions that a validator got this far apart reach all others in that order. */
const APART_US = 50_000;
const CANCELS: readonly number[] = [MARKET_OPERATION_KINDS.cancel, MARKET_OPERATION_KINDS.cancelAll];

interface Waiting {
  readonly hash: string;
  readonly validator: number;
  readonly sender: string;
  readonly atUs: number;
  readonly finalHeight: number;
  readonly onlyCancels: boolean;
  readonly isBehindSender: boolean;
}

export function createPriorityChecker(): Checker {
  /** In order of submission. */
  const waiting = new Map<string, Waiting>();
  let finalHeight = 0;
  let overtakings = 0;

  function onSubmitted({ atUs, validator, bytes, hash }: TraceEventOf<"submitted">): void {
    const decoded = signedTransactionCodec.decode(bytes);
    if (!decoded.ok || hash === undefined || waiting.has(hash)) return;
    const { sender, operations } = decoded.value.payload;
    const onlyCancels = operations.every(({ kind }) => CANCELS.includes(kind));
    const isBehindSender = onlyCancels && [...waiting.values()].some((other) => other.sender === sender && !other.onlyCancels);
    waiting.set(hash, { hash, validator, sender, atUs, finalHeight, onlyCancels, isBehindSender });
  }

  /** Returns what is wrong with a transaction that has just become final. */
  function validate(final: Waiting, { hasSucceeded }: { readonly hasSucceeded: boolean }): string | undefined {
    const isEarlier = (other: Waiting): boolean => other.validator === final.validator && other.atUs + APART_US <= final.atUs;
    const overtaken = [...waiting.values()].find(isEarlier);
    const name = `Transaction ${brief(final.hash)}, final at height ${finalHeight},`;
    if (!final.onlyCancels || !hasSucceeded || final.isBehindSender)
      return overtaken && `${name} had no right to overtake ${brief(overtaken.hash)}, which validator ${final.validator} got earlier.`;
    if (overtaken !== undefined) overtakings++;
    const blocks = finalHeight - final.finalHeight;
    return blocks <= BLOCKS_MAX ? undefined : `${name} cancels open orders, and waited for ${blocks} blocks.`;
  }

  function onFinalized({ atUs, blocks }: TraceEventOf<"finalized">): Violation | undefined {
    for (const { header, receipts } of blocks) {
      if (header.height <= finalHeight) continue;
      finalHeight = header.height;
      for (const { hash, code, operationCodes } of receipts) {
        const final = waiting.get(hash);
        waiting.delete(hash);
        const detail = final && validate(final, { hasSucceeded: code === 0 && operationCodes.every((each) => each === 0) });
        if (detail !== undefined) return reportViolation(atUs, [header.proposer], detail);
      }
    }
    return undefined;
  }

  return {
    invariant: "noCensorship",
    interests: ["submitted", "finalized"],
    observe(event) {
      if (event.type === "submitted") onSubmitted(event);
      return event.type === "finalized" ? onFinalized(event) : undefined;
    },
    observed: () => ({ count: overtakings }),
    finish: (atUs) =>
      overtakings > 0 ? undefined : reportViolation(atUs, [], "No cancel overtook the flood. Blocks may be too large for it."),
  };
}
