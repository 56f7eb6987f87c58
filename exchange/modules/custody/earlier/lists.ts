/** Version 2, frozen. CU25: witnesses approve the list of a repair, and the fee account confirms it. */

import { ZERO_HASH } from "../../../../types/ids.ts";
import type { Approval } from "../api.ts";
import { ballotOf } from "../state/ballots.ts";
import { type Books, booksOf, type CustodyContext, positionOf, store } from "../state/context.ts";
import { deficitOf, isStopped } from "../wire/books.ts";
import { quorumOf } from "../wire/terms.ts";
import { approvalSequenceOf, isSameApproval } from "../wire/votes.ts";

type ListError = "noRepair" | "creditsStopped" | "staleList";
type ApprovalError = "notWitness" | ListError;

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

/** Why the list does not let its repair end yet. */
export function findUnfinished(books: Books): "wrongStep" | "deficitLeft" | undefined {
  if (!books.isApproved || books.nextStep !== ZERO_HASH) return "wrongStep";
  return deficitOf(books) > books.deficitMax ? "deficitLeft" : undefined;
}
