/** Our own clients' transactions wait as rows while no rule of the open pool can refuse, evict or drop them. Before one can, they move to
 *  the open pool. So those rules have one implementation (M13). */

import type { ParsedTransaction } from "../../types/application.ts";
import { hashesOf } from "../../types/collections/hash_column.ts";
import { isPlain, type Row } from "../mempool/batch_rows.ts";
import { isUsual, type Precheck } from "../mempool/precheck.ts";
import type { PoolEntry } from "../mempool/sender_heap.ts";
import type { Context } from "./context.ts";

/** Fewer cost less as objects than as a batch. */
const OWN_ROWS_MIN = 4;
/** Rows are taken while the pools are less than a quarter full, and move once they are half full. */
const TAKEN_PART = 1 / 4;
const KEPT_PART = 1 / 2;

/** Copies the usual ones of these prechecked transactions into our ring. Returns their rows, which do not wait yet. */
export function holdOwnRows(context: Context, all: readonly ParsedTransaction[]): ReadonlyMap<ParsedTransaction, Row> {
  const { batches, prechecks, config } = context;
  const held = new Map<ParsedTransaction, Row>();
  if (all.length < (config.ownRowsMin ?? OWN_ROWS_MIN) || context.isObserver || !isWithin(context, TAKEN_PART, 0)) return held;
  // A sender's sum of fees stays an exact number.
  const feeMax = Number.MAX_SAFE_INTEGER / config.pool.senderCountMax;
  const found = all.map((transaction) => (transaction.sender !== "" && isPlain(transaction) ? prechecks.find(transaction) : undefined));
  const isFit = (position: number): boolean => {
    const precheck = found[position];
    return precheck !== undefined && isUsual(precheck) && precheck.claims === undefined && precheck.fee <= feeMax;
  };
  const fieldsAt = (position: number): ParsedTransaction => all[position] as ParsedTransaction;
  const offered = { transactions: all.map(({ bytes }) => bytes), hashes: hashesOf(all), isFit, fieldsAt };
  batches.hold("self", offered, context.nowMs, (position, row) => {
    prechecks.set(row, found[position] as Precheck);
    held.set(fieldsAt(position), row);
  });
  return held;
}

/** Call it before the open pool is asked to take a transaction. Returns whether that may wait as a row. */
export function makeWayFor(context: Context, { sender, bytes }: ParsedTransaction): boolean {
  const { pool, batches, config } = context;
  if (!keepOwnRowsWithin(context, bytes.length)) return false;
  const ownCount = batches.rows.ownCountOf(sender);
  if (ownCount + pool.countOf(sender) < KEPT_PART * config.pool.senderCountMax) return true;
  if (ownCount > 0) moveOwnRows(context, (each) => each === sender);
  return false;
}

/** Moves all our rows to the open pool, and returns false, if the pools are filling up (M5). */
export function keepOwnRowsWithin(context: Context, addedBytes: number): boolean {
  if (isWithin(context, KEPT_PART, addedBytes)) return true;
  if (context.batches.rows.ownCount > 0) moveOwnRows(context, () => true);
  return false;
}

/** Moves a sender's rows to the open pool if one of them no longer passes on top of all that the sender has promised. Returns these senders
 *  (M2, M6, FE3). */
export function moveDoubtfulRows(context: Context): ReadonlySet<string> {
  const { batches, pool, sealing, prechecks } = context;
  const { rows } = batches;
  const doubtful = new Set<string>();
  for (const row of batches.ownRows()) {
    const fields = rows.fieldsOf(row);
    const { sender } = fields;
    const precheck = prechecks.find(row) as Precheck;
    const beside = rows.promisedBy(sender) - Number(precheck.fee);
    const isElsewhere = pool.hasSender(sender) || sealing?.pool.hasSender(sender) === true;
    const promised = isElsewhere ? BigInt(beside) + pool.promisedBy(sender) + (sealing?.pool.promisedBy(sender) ?? 0n) : beside;
    if (!isUsual(precheck) || prechecks.refusalOf(fields, precheck, promised, "present") !== undefined) doubtful.add(sender);
  }
  if (doubtful.size > 0) moveOwnRows(context, (sender) => doubtful.has(sender));
  return doubtful;
}

/** What these senders have in the open pool is queued again with their rows, in the order of arrival. */
function moveOwnRows(context: Context, isMoved: (sender: string) => boolean): void {
  const { batches, pool, prechecks, republisher, nowMs } = context;
  const { rows } = batches;
  const moved: Pick<PoolEntry, "transaction" | "firstArrival">[] = [];
  const objects = new Map<Row, ParsedTransaction>();
  let entry = pool.oldest;
  function takePooledBefore(arrival: number): void {
    for (; entry !== undefined && entry.arrival < arrival; entry = entry.next) if (isMoved(entry.transaction.sender)) moved.push(entry);
  }
  for (const row of batches.ownRows()) {
    if (!isMoved(rows.senderOf(row))) continue;
    takePooledBefore(rows.pooledBefore(row));
    const transaction = rows.moveOut(row);
    prechecks.set(transaction, prechecks.find(row) as Precheck);
    republisher.note(transaction.hash, nowMs);
    objects.set(row, transaction);
    moved.push({ transaction, firstArrival: rows.pooledBefore(row) });
  }
  takePooledBefore(Number.POSITIVE_INFINITY);
  pool.requeue(moved);
  context.backlog.noteMoved(objects);
}

function isWithin({ batches, config }: Context, part: number, addedBytes: number): boolean {
  const { count, bytes } = batches.total;
  return count < part * config.pool.countMax && bytes + addedBytes <= part * config.pool.bytesMax;
}
