/** CU19: the witnesses' quotes for the fee of a withdrawal. */

import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import { presentFeeOf } from "../wire/books.ts";
import { QUOTE_INTERVAL_MS } from "../wire/terms.ts";
import { quoteSequenceOf } from "../wire/votes.ts";
import { booksOf, type CustodyContext, positionOf, store } from "./context.ts";

const BLANK = { quote: 0n, quotedAtMs: 0, progress: 0, firstStep: ZERO_HASH, deficitMax: 0n, unbacked: 0n };

export const ballotOf = ({ tables }: CustodyContext, witness: AccountId) => tables.ballots.get({ witness }) ?? BLANK;

export function quoteFee(context: CustodyContext, quote: bigint): "ok" | "notWitness" {
  const { tables, sender, block, witnesses, parameters, emit } = context;
  if (positionOf(context, sender.id) < 0) return "notWitness";
  tables.ballots.put({ witness: sender.id }, { ...ballotOf(context, sender.id), quote, quotedAtMs: block.timeMs });
  const descending = witnesses.map(({ account }) => ballotOf(context, account).quote).sort((left, right) => Number(right - left));
  const quotedFee = descending[Math.floor(witnesses.length / 2)] as bigint;
  const books = booksOf(context);
  const fee = presentFeeOf(parameters, quotedFee);
  if (fee !== presentFeeOf(parameters, books.quotedFee)) emit.feeSet({ fee });
  store(context, { ...books, quotedFee });
  return "ok";
}

export function freeQuote(context: CustodyContext): number | undefined {
  const { sender, block } = context;
  if (positionOf(context, sender.id) < 0) return undefined;
  const { quotedAtMs } = ballotOf(context, sender.id);
  return block.timeMs >= quotedAtMs + QUOTE_INTERVAL_MS ? quoteSequenceOf(quotedAtMs) : undefined;
}
