/** MK35: operations whose result a module supplies after the last transaction, because another shard runs them. Until then they count as
 *  `ok`. The kernel keeps them out of every scope that spans shards, since it could not take them back. */

import type { Outcome } from "../../types/transactions/receipt_column.ts";
import { OPERATION_CODES, TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";

/** The operation in slot `failedAt` has failed, and with it the slots from `first` up to `end` of the transaction at `position`. */
export interface RoutedFailure {
  readonly position: number;
  readonly first: number;
  readonly end: number;
  readonly failedAt: number;
  readonly code: number;
}

/** `at` is the first word of an operation in the reader. Shard 0 is the ledger's own thread. */
export interface Router {
  /** The code of an operation that is linked to one of another shard, or that would leave shard 0 in a group or a call. */
  readonly refusal: number;
  shardOf(at: number): number;
  /** These slots run next: one operation, or a linked chain. */
  enter(position: number, first: number, end: number): void;
  /** In thousandths, as far as it was paid for. */
  countGas(shard: number, at: number, gas: number): void;
  /** No undo scope is open. */
  betweenTransactions(): void;
  /** After `endBlock`. */
  failures(): readonly RoutedFailure[];
}

export interface Routing {
  /** Undefined on a chain without shards. */
  router: Router | undefined;
  /** Of the running transaction in its block. */
  position: number;
}

/** Writes the failures into the outcomes of a block. Outcomes may be shared, so those that change are replaced. */
export function applyFailures(outcomes: Outcome[], failures: readonly RoutedFailure[]): void {
  const changed = new Map<number, number[]>();
  for (const { position, first, end, failedAt, code } of failures) {
    const operationCodes = changed.get(position) ?? [...(outcomes[position] as Outcome).operationCodes];
    changed.set(position, operationCodes);
    operationCodes.fill(OPERATION_CODES.linkedOperationFailed, first, end)[failedAt] = code;
    outcomes[position] = { code: TRANSACTION_CODES.operationsFailed, operationCodes };
  }
}
