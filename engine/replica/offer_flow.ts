/** Offers and gas on a chain whose prices move (FE3, FE4, FE13): what the pools may keep, and how much gas a block may hold. */

import type { ExecutableTransactions, GasCounter, OfferRule, ParsedTransaction } from "../../types/application.ts";
import { BLOCK_GAS_MAX } from "../../types/fees/prices.ts";
import { isBelowPrices } from "../../types/fees/refusals.ts";
import {
  BLOCK_WORK_MAX,
  DECRYPTION_WORK,
  LANE_WORK_MIN,
  SIGNATURE_WORK,
  SLOT_WORK,
  TRANSACTIONS_WORK_MIN,
  WORK_PER_GAS,
} from "../../types/fees/work.ts";
import type { Span } from "../../types/transactions/plain.ts";
import { OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import type { BatchRows } from "../mempool/batch_rows.ts";
import type { PriorityPool } from "../mempool/priority_pool.ts";
import type { Pooled } from "../mempool/selection.ts";
import type { Context } from "./context.ts";
import { keepDropped } from "./sealing/list_flow.ts";

/** FE6, FE7: only a transaction that holds its keys may offer less than the present prices. */
export function offerRuleOf(urgent: Pick<PriorityPool, "isProtected">, transaction: ParsedTransaction): OfferRule {
  return urgent.isProtected(transaction) ? "ordered" : "present";
}

/** FE3, FE4: drops what no longer covers the present prices. Call it after execution. It walks the pools only if a price has risen or a
 *  priority transaction was demoted. What a block under way carries is kept, since it will run, and is looked at again the next time. */
export function dropUnderpriced(context: Context): void {
  const { application, blocks, pool, sealing, urgent } = context;
  const rises = application.query("priceRises");
  const changes = rises + urgent.totals.demoted;
  if (rises === 0 || changes === blocks.repricedAt) return;
  blocks.repricedAt = changes;
  const carried = blocks.work.carriedByTip(blocks.execution.final.blockHash);
  for (const each of sealing === undefined ? [pool] : [pool, sealing.pool]) {
    for (const transaction of [...each.transactions()]) {
      const checked = context.prechecks.check(transaction, 0, offerRuleOf(urgent, transaction));
      if (checked.ok || !isBelowPrices(checked.refusal)) continue;
      if (carried.has(transaction.hash)) {
        blocks.repricedAt = undefined;
        continue;
      }
      each.remove([transaction.hash]);
      keepDropped(context, transaction);
      context.outbox.effects.push({ type: "dropped", hash: transaction.hash, refusal: checked.refusal });
    }
  }
}

/** FE13: returns a function that takes a transaction's gas from that of `blocks` blocks, or returns false if too little is left. Undefined while
 *  the bytes of a block bound its gas. `workMax` also bounds their signatures, slots and allowances (GW10). Rows need `rows`. */
export function createGasBudget(
  gasOf: GasCounter | undefined,
  blocks = 1,
  workMax = Number.POSITIVE_INFINITY,
  rows?: BatchRows,
): ((pooled: Pooled) => boolean) | undefined {
  if (gasOf === undefined) return undefined;
  let left = blocks * BLOCK_GAS_MAX;
  let workLeft = workMax;
  const costOf = createCostReader(gasOf, rows);
  return (pooled) => {
    const { gas, work } = costOf(pooled);
    if (gas > left) return false;
    if (work > workLeft) return false;
    left -= gas;
    workLeft -= work;
    return true;
  };
}

/** SP5: returns a function that gives the fraction of a block's gas that a transaction takes, or of `workMax` if that is larger. */
export function createGasFraction(
  gasOf: GasCounter | undefined,
  workMax: number | undefined,
  rows: BatchRows,
): ((pooled: Pooled) => number) | undefined {
  if (gasOf === undefined) return undefined;
  const costOf = createCostReader(gasOf, rows);
  return (pooled) => {
    const { gas, work } = costOf(pooled);
    return Math.max(gas / BLOCK_GAS_MAX, workMax === undefined ? 0 : work / Math.max(1, workMax));
  };
}

function createCostReader(gasOf: GasCounter, rows: BatchRows | undefined): (pooled: Pooled) => { gas: number; work: number } {
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  const gasOfPooled = (pooled: Pooled): number => {
    if (typeof pooled !== "number") return pooled.sealed === undefined ? gasOf(pooled) : 0;
    (rows as BatchRows).locate(pooled, span);
    return gasOf.inPlace?.(span.bytes, span.start, span.end) ?? gasOf((rows as BatchRows).transactionOf(pooled));
  };
  return (pooled) => {
    const transaction = typeof pooled === "number" ? (rows as BatchRows).fieldsOf(pooled) : pooled;
    const gas = gasOfPooled(pooled);
    return { gas, work: WORK_PER_GAS * gas + SLOT_WORK * transaction.operationCount };
  };
}

/** GW10: the work that the ledger can reserve for open transactions beside this sealed lane. Voters do not ask for it, since a builder
 *  fills its unencrypted part before the lane is known. */
export function workBeside(lane: readonly ParsedTransaction[]): number {
  const workOf = ({ bytes }: ParsedTransaction): number =>
    DECRYPTION_WORK + SIGNATURE_WORK + SLOT_WORK * Math.ceil(bytes.length / OPERATION_BYTES);
  return lane.reduce((left, sealed) => left - workOf(sealed), BLOCK_WORK_MAX - (lane.length === 0 ? 0 : LANE_WORK_MIN));
}

/** GW17: while passes wait or take most of each block, a leader accepts no larger unencrypted part from a builder than it would take
 *  itself. */
export function leavesWorkForPasses({ application }: Pick<Context, "application">, tail: readonly ParsedTransaction[]): boolean {
  const workMax = application.query("leaderWork");
  if (workMax > 2 * TRANSACTIONS_WORK_MIN) return true;
  const takeGas = createGasBudget(application.query("gasCounter"), 1, workMax);
  return takeGas === undefined || tail.every((transaction) => takeGas(transaction));
}

/** FE13: whether the open transactions among these fit the gas of a block. GW6: a row does not become an object. */
export function fitsBlockGas(gasOf: GasCounter | undefined, transactions: ExecutableTransactions): boolean {
  if (gasOf === undefined) return true;
  const { inPlace } = gasOf;
  const span: Span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  let gas = 0;
  for (let position = 0; position < transactions.length; position++) {
    if (inPlace !== undefined && transactions.locate?.(position, span) === true) gas += inPlace(span.bytes, span.start, span.end);
    else {
      const transaction = transactions.at(position) as ParsedTransaction;
      if (transaction.sealed === undefined) gas += gasOf(transaction);
    }
  }
  return gas <= BLOCK_GAS_MAX;
}
