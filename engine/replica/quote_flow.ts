/** M12: renews the quotes of waiting transactions after execution, and drops what no longer passes. One renewal is open at a time. */

import type { ParsedTransaction } from "../../types/application.ts";
import { isBelowPrices } from "../../types/fees/refusals.ts";
import type { Row } from "../mempool/batch_rows.ts";
import type { Quote } from "../mempool/quote.ts";
import { QUOTE_BLOCKS } from "../mempool/quote_book.ts";
import { type Context, recountWork } from "./context.ts";
import { dropUnderpriced } from "./offer_flow.ts";
import { moveDoubtfulRows } from "./own_rows.ts";
import { claimsOf } from "./priority_flow.ts";
import { keepDropped } from "./sealing/list_flow.ts";

/** Of one request. The rest follows after the next block. */
const RENEWED_BYTES_MAX = 2 * 1024 * 1024;

interface Due {
  readonly objects: readonly ParsedTransaction[];
  readonly rows: readonly Row[];
}

/** Call it after execution. */
export function renewQuotes(context: Context): void {
  const { application, quotes, renewal, batches, urgent } = context;
  const { rows } = batches;
  if (application.query("priceRises") !== renewal.priceRises) {
    renewal.priceRises = application.query("priceRises");
    quotes.repricedHeight = application.height;
    renewal.walkHeight = 0;
  }
  urgent.forgetLeft();
  renewal.isDueAgain = renewal.isAsked;
  if (renewal.isAsked) return;
  renewal.isAsked = true;
  const due = dueOf(context);
  const ofRows = due.rows.map((row) => ({ ...rows.fieldsOf(row), bytes: rows.viewOf(row), batch: rows.batchOf(row) }));
  const holders = urgent.holders().filter((transaction) => quotes.find(transaction)?.height !== application.height);
  let missingCount = 3;
  function conclude(): void {
    if (--missingCount > 0) return;
    renewal.isAsked = false;
    if (due.rows.length > 0) moveDoubtfulRows(context);
    urgent.recheck((transaction) => claimsOf(context, transaction) !== undefined);
    if (due.objects.length + due.rows.length > 0) context.blocks.repricedAt = undefined;
    dropUnderpriced(context);
    recountWork(context);
    if (renewal.isDueAgain) renewQuotes(context);
  }
  const takeAll =
    (objects: readonly ParsedTransaction[]) =>
    (renewed: readonly Quote[] = []) => {
      for (const [position, quote] of renewed.entries()) takeForObject(context, objects[position] as ParsedTransaction, quote);
      conclude();
    };
  quotes.ask(holders, { claims: "all", source: "pools" }, takeAll(holders));
  quotes.ask(due.objects, { claims: "none", source: "pools" }, takeAll(due.objects));
  quotes.ask(ofRows, { claims: "none", source: "pools" }, (renewed = []) => {
    for (const [position, quote] of renewed.entries()) {
      const row = due.rows[position] as Row;
      // The row may belong to another transaction by now.
      if (!rows.isWaiting(row) || rows.batchOf(row) !== ofRows[position]?.batch) continue;
      quotes.set(row, quote);
      // FE3: `dropUnderpriced` keeps what our clients have in a block under way.
      const refusal = quote.refusals?.present;
      if (refusal !== undefined && !(rows.isOwn(row) && isBelowPrices(refusal))) batches.drop(row, refusal);
    }
    conclude();
  });
}

/** Volatile quotes after each block. The pools are walked for the others only now and then. */
function dueOf(context: Context): Due {
  const { application, quotes, renewal, batches, pool, sealing, epochs, urgent } = context;
  const { rows } = batches;
  const isWalk = application.height >= renewal.walkHeight;
  const objects = new Set<ParsedTransaction>();
  const dueRows = new Set<Row>();
  let bytes = 0;
  function consider(transactions: Iterable<ParsedTransaction> = []): void {
    for (const transaction of transactions) {
      const quote = quotes.find(transaction);
      if (bytes >= RENEWED_BYTES_MAX || (quote !== undefined && !quotes.isOutdated(quote)) || urgent.has(transaction.hash)) continue;
      objects.add(transaction);
      bytes += transaction.bytes.length;
    }
  }
  function considerRows(all: Iterable<number>): void {
    for (const row of all as Iterable<Row>) {
      if (bytes >= RENEWED_BYTES_MAX || !rows.isWaiting(row) || !quotes.isOutdated(quotes.find(row) as Quote)) continue;
      dueRows.add(row);
      bytes += rows.lengthOf(row);
    }
  }
  for (const transaction of renewal.volatile) if (poolOf(context, transaction) === undefined) renewal.volatile.delete(transaction);
  consider(epochs?.answers.values());
  consider(renewal.volatile);
  considerRows(rows.quotes.unusual.keys());
  if (isWalk) {
    consider(pool.transactions());
    consider(sealing?.pool.transactions());
    if (rows.hasSenders) for (const batch of rows.waitingBatches) considerRows(batch.rows);
    if (bytes < RENEWED_BYTES_MAX) renewal.walkHeight = application.height + QUOTE_BLOCKS;
  }
  return { objects: [...objects], rows: [...dueRows] };
}

/** A transaction that no longer passes, such as one that has ceased to be free, would wait for ever, and look like work. */
function takeForObject(context: Context, transaction: ParsedTransaction, quote: Quote): void {
  const { hash } = transaction;
  context.quotes.set(transaction, quote);
  const refusal = quote.refusals?.ordered;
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
