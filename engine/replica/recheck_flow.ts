/** Rechecks pooled transactions after each block: asks the ledger for new prechecks, and drops the transactions that no longer pass. Only
 *  one recheck is open at a time (M12).
 *
 *  A *precheck* is the ledger's verdict on one transaction's fee and nonce. A *volatile* one holds for one height only, as for a free
 *  transaction. `urgent` tracks the transactions with priority, which can lose it with any block. */

import type { ParsedTransaction } from "../../types/application.ts";
import { isBelowPrices } from "../../types/fees/refusals.ts";
import type { Row } from "../mempool/batch_rows.ts";
import type { Precheck } from "../mempool/precheck.ts";
import { RECHECK_BLOCKS } from "../mempool/precheck_cache.ts";
import { type Context, recountWork } from "./context.ts";
import { dropUnderpriced } from "./offer_flow.ts";
import { moveDoubtfulRows } from "./own_rows.ts";
import { claimsOf } from "./priority_flow.ts";
import { keepDropped } from "./sealing/list_flow.ts";

/** The most bytes that one recheck sends to the ledger, not counting priority transactions. The rest waits for the next block. */
const RECHECKED_BYTES_MAX = 2 * 1024 * 1024;

/** The transactions to recheck: objects of the pools, and rows of batches. */
interface Due {
  readonly objects: readonly ParsedTransaction[];
  readonly rows: readonly Row[];
}

/** Call after each executed block. */
export function recheckPools(context: Context): void {
  const { application, prechecks, recheck, batches, urgent } = context;
  const { rows } = batches;
  if (application.query("priceRises") !== recheck.priceRises) {
    recheck.priceRises = application.query("priceRises");
    prechecks.repricedHeight = application.height;
    recheck.walkHeight = 0;
  }
  urgent.forgetLeft();
  // While a recheck is open, further blocks only note that another must follow it.
  recheck.isDueAgain = recheck.isAsked;
  if (recheck.isAsked) return;
  recheck.isAsked = true;
  const due = dueOf(context);
  const ofRows = due.rows.map((row) => ({ ...rows.fieldsOf(row), bytes: rows.viewOf(row), batch: rows.batchOf(row) }));
  const holders = urgent.holders().filter((transaction) => prechecks.find(transaction)?.height !== application.height);
  // One for each of the three requests below.
  let missingCount = 3;
  function conclude(): void {
    if (--missingCount > 0) return;
    recheck.isAsked = false;
    // Our clients' rows that no longer pass move to the open pool, which decides what to drop (M13).
    if (due.rows.length > 0) moveDoubtfulRows(context);
    urgent.recheck((transaction) => claimsOf(context, transaction) !== undefined);
    if (due.objects.length + due.rows.length > 0) context.blocks.repricedAt = undefined;
    dropUnderpriced(context);
    recountWork(context);
    if (recheck.isDueAgain) recheckPools(context);
  }
  const applyAll =
    (objects: readonly ParsedTransaction[]) =>
    (rechecked: readonly Precheck[] = []) => {
      for (const [position, precheck] of rechecked.entries()) applyRecheck(context, objects[position] as ParsedTransaction, precheck);
      conclude();
    };
  prechecks.ask(holders, { claims: "all", source: "pools" }, applyAll(holders));
  prechecks.ask(due.objects, { claims: "none", source: "pools" }, applyAll(due.objects));
  prechecks.ask(ofRows, { claims: "none", source: "pools" }, (rechecked = []) => {
    for (const [position, precheck] of rechecked.entries()) {
      const row = due.rows[position] as Row;
      // The row may belong to another transaction by now.
      if (!rows.isWaiting(row) || rows.batchOf(row) !== ofRows[position]?.batch) continue;
      prechecks.set(row, precheck);
      // An underpriced row of our own clients is left to `dropUnderpriced`, which keeps it while a proposed block holds it (FE3).
      const refusal = precheck.refusals?.present;
      if (refusal !== undefined && !(rows.isOwn(row) && isBelowPrices(refusal))) batches.drop(row, refusal);
    }
    conclude();
  });
}

/** Finds the outdated prechecks. Volatile ones are looked at after each block. Scanning all pools is costly, so it happens only every
 *  RECHECK_BLOCKS blocks, or after a price has risen. */
function dueOf(context: Context): Due {
  const { application, prechecks, recheck, batches, pool, sealing, epochs, urgent } = context;
  const { rows } = batches;
  const isFullScan = application.height >= recheck.walkHeight;
  const objects = new Set<ParsedTransaction>();
  const dueRows = new Set<Row>();
  let bytes = 0;
  function consider(transactions: Iterable<ParsedTransaction> = []): void {
    for (const transaction of transactions) {
      const precheck = prechecks.find(transaction);
      if (bytes >= RECHECKED_BYTES_MAX || (precheck !== undefined && !prechecks.isOutdated(precheck)) || urgent.has(transaction.hash))
        continue;
      objects.add(transaction);
      bytes += transaction.bytes.length;
    }
  }
  function considerRows(all: Iterable<number>): void {
    for (const row of all as Iterable<Row>) {
      if (bytes >= RECHECKED_BYTES_MAX || !rows.isWaiting(row) || !prechecks.isOutdated(prechecks.find(row) as Precheck)) continue;
      dueRows.add(row);
      bytes += rows.lengthOf(row);
    }
  }
  for (const transaction of recheck.volatile) if (poolOf(context, transaction) === undefined) recheck.volatile.delete(transaction);
  consider(epochs?.answers.values());
  consider(recheck.volatile);
  considerRows(rows.prechecks.unusual.keys());
  if (isFullScan) {
    consider(pool.transactions());
    consider(sealing?.pool.transactions());
    if (rows.hasSenders) for (const batch of rows.waitingBatches) considerRows(batch.rows);
    if (bytes < RECHECKED_BYTES_MAX) recheck.walkHeight = application.height + RECHECK_BLOCKS;
  }
  return { objects: [...objects], rows: [...dueRows] };
}

/** Stores the new precheck, and drops the transaction if it no longer passes, for example because it has ceased to be free. It would
 *  otherwise wait for ever and look like pending work. `dropUnderpriced` handles offers below the prices. */
function applyRecheck(context: Context, transaction: ParsedTransaction, precheck: Precheck): void {
  const { hash } = transaction;
  context.prechecks.set(transaction, precheck);
  const refusal = precheck.refusals?.ordered;
  if (refusal === undefined || isBelowPrices(refusal)) return;
  context.epochs?.answers.delete(hash);
  const pool = poolOf(context, transaction);
  if (pool === undefined) return;
  pool.remove([hash]);
  keepDropped(context, transaction);
  context.outbox.effects.push({ type: "dropped", hash, refusal });
}

function poolOf({ pool, sealing }: Context, transaction: ParsedTransaction) {
  const own = transaction.sealed === undefined ? pool : sealing?.pool;
  return own?.get(transaction.hash) === transaction ? own : undefined;
}
