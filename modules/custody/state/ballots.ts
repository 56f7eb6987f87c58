/** What witnesses vote on beside the log: the fee of a withdrawal (CU19), and the list of a repair (CU25). */

import { type AccountId, ZERO_HASH } from "../../../types/ids.ts";
import type { Approval } from "../api.ts";
import { isStopped, presentFeeOf } from "../wire/books.ts";
import { QUOTE_INTERVAL_MS, quorumOf } from "../wire/terms.ts";
import { approvalSequenceOf, isSameApproval, quoteSequenceOf } from "../wire/votes.ts";
import { booksOf, type CustodyContext, positionOf, store } from "./context.ts";

type ListError = "noRepair" | "creditsStopped" | "staleList";
type ApprovalError = "notWitness" | ListError;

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

export function approve(context: CustodyContext, approval: Approval): "ok" | ApprovalError {
  const { tables, sender } = context;
  const error = findApprovalError(context, approval);
  if (error !== undefined) return error;
  tables.ballots.put({ witness: sender.id }, { ...ballotOf(context, sender.id), ...approval });
  return "ok";
}

/** CU25: a list needs the venue too. Stolen keys could otherwise forgive the thief, whose withdrawals every watcher would then clear. */
export function confirm(context: CustodyContext, approval: Approval): "ok" | "notOwner" | "wrongStep" | ListError {
  const { sender, parameters, witnesses, emit } = context;
  if (sender.id !== context.issuing.successorOf(parameters.feeAccount)) return "notOwner";
  const error = findListError(context, approval);
  if (error !== undefined) return error;
  const agreeing = witnesses.filter(({ account }) => isSameApproval(ballotOf(context, account), approval));
  if (agreeing.length < quorumOf(witnesses.length)) return "wrongStep";
  const books = booksOf(context);
  books.progress++;
  books.isApproved = true;
  books.nextStep = approval.firstStep;
  books.deficitMax = approval.deficitMax;
  books.unbacked += approval.unbacked;
  store(context, books);
  emit.approved(approval);
  return "ok";
}

/** CU5: new witnesses may have no money, and cannot be sent any during a repair. */
export function freeApproval(context: CustodyContext, approval: Approval): number | undefined {
  if (findApprovalError(context, approval) !== undefined) return undefined;
  return ballotOf(context, context.sender.id).progress === approval.progress ? undefined : approvalSequenceOf(approval.progress);
}

const findApprovalError = (context: CustodyContext, approval: Approval): ApprovalError | undefined =>
  positionOf(context, context.sender.id) < 0 ? "notWitness" : findListError(context, approval);

function findListError(context: CustodyContext, { progress, unbacked }: Approval): ListError | undefined {
  const books = booksOf(context);
  if (!books.isUnderRepair) return "noRepair";
  if (isStopped(books)) return "creditsStopped";
  return progress === books.progress && books.unbacked + unbacked <= books.deposited ? undefined : "staleList";
}
