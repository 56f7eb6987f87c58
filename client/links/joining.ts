/** OL14: joins the open orders of one turn of the event loop into one transaction. It never waits for more. */

import { MARKET_OPERATION_KINDS } from "../../types/markets/market_operation.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ExecutedStatus } from "../answers.ts";
import { findOperationsError } from "../operations.ts";
import { atTurnEnd } from "../submissions.ts";

/** One caller's operations within a joined transaction. */
export interface Part {
  readonly first: number;
  readonly count: number;
}

/** Undefined: the caller sends its operations alone, since nothing else came in this turn or the joined transaction was not signed. */
export type Joined<Result> = { readonly result: Result; readonly part: Part } | undefined;

const JOINED_MAX = 64;
const JOINED_KINDS: readonly number[] = [MARKET_OPERATION_KINDS.place, MARKET_OPERATION_KINDS.quote];

/** Only unlinked orders and quotes are joined. A cancel would no longer have priority (MK20), and an operation that cannot be encoded would
 *  fail the others. */
export const canJoin = (operations: readonly Operation[]): boolean =>
  operations.every((each) => JOINED_KINDS.includes(each?.kind) && each.flags === 0) &&
  findOperationsError(operations, JOINED_MAX) === undefined;

interface Gathered<Result> {
  readonly operations: Operation[];
  readonly sent: PromiseWithResolvers<Result | undefined>;
  callCount: number;
}

export function createJoiner<Result extends { readonly type: string; readonly reason?: string | undefined }>(
  send: (operations: readonly Operation[]) => Promise<Result>,
): (operations: readonly Operation[]) => Promise<Joined<Result>> {
  let open: Gathered<Result> | undefined;

  function close(gathered: Gathered<Result>): void {
    if (gathered !== open) return;
    open = undefined;
    gathered.sent.resolve(gathered.callCount === 1 ? undefined : send(gathered.operations));
  }

  function begin(): Gathered<Result> {
    const gathered: Gathered<Result> = { operations: [], sent: Promise.withResolvers(), callCount: 0 };
    atTurnEnd(() => close(gathered));
    return gathered;
  }

  return (operations) => {
    if (open !== undefined && open.operations.length + operations.length > JOINED_MAX) close(open);
    open ??= begin();
    const part = { first: open.operations.length, count: operations.length };
    open.operations.push(...operations);
    open.callCount += 1;
    // Together they may exceed a fee cap that each alone keeps. But orders that are too old must not wait anew (CL25).
    const goesAlone = ({ type, reason }: Result): boolean => type === "notSent" && reason !== "waitedTooLong";
    return open.sent.promise.then((result) => (result === undefined || goesAlone(result) ? undefined : { result, part }));
  };
}

/** The status that the part would have had alone. Its height, position and fee are those of the whole. */
export function statusOfPart(status: ExecutedStatus, { first, count }: Part): ExecutedStatus {
  if (status.operationCodes.length === 0) return status;
  const operationCodes = status.operationCodes.slice(first, first + count);
  const operationCodeNames = status.operationCodeNames.slice(first, first + count);
  // The usual case takes one copy, and not three.
  if (status.code === 0 && status.advice === undefined) return { ...status, operationCodes, operationCodeNames };
  const { advice, ...rest } = status;
  const own = { ...rest, operationCodes, operationCodeNames };
  if (operationCodes.every((code) => code === 0)) return { ...own, code: 0, codeName: "ok" };
  // The node's advice is for the first failure.
  return advice !== undefined && status.operationCodes.findIndex((code) => code !== 0) >= first ? { ...own, advice } : own;
}
