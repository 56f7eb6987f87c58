/** Admission of transactions from clients and peers: cheap checks, then the pool, then gossip. The driver has checked signatures and
 *  seals. Every refusal has a reason, and a refused transaction is neither kept nor forwarded. */

import type { ParsedTransaction, Refusal } from "../../types/application.ts";
import { hashesOf } from "../../types/collections/hash_column.ts";
import { Height } from "../../types/ids.ts";
import { claimsToBeFree } from "../../types/sealing/key_holder.ts";
import { isPlain, NO_ROW, type Row } from "../mempool/batch_rows.ts";
import type { AddResult } from "../mempool/open_pool.ts";
import type { PriorityPart } from "../mempool/priority_pool.ts";
import { NOT_PRECHECKED, POOL_REFUSALS, TOO_MANY_DEFERRED } from "../mempool/refusals.ts";
import type { SealedAdmission } from "../mempool/sealed_pool.ts";
import { offerToBodies } from "./blocks/body_flow.ts";
import { drainFinalQueue } from "./blocks/final_flow.ts";
import { REPUBLISH_BYTES_MAX, REPUBLISH_TRANSACTIONS_MAX } from "./blocks/republish.ts";
import { orderedPayable, sealedPayable } from "./builders/promises.ts";
import { armTimer, type Context, keyHeightOf } from "./context.ts";
import { refusalBeforeMembers } from "./epochs/before_members.ts";
import { admitReadinessProof } from "./epochs/readiness_flow.ts";
import { admitReport } from "./epochs/report_flow.ts";
import type { ReplicaInput } from "./interface.ts";
import { holdOwnRows, makeWayFor } from "./own_rows.ts";
import { claimsOf, precheckIfNew, priorityCapacityFor } from "./priority_flow.ts";
import { findKeygenError, keepIfEarly, mayCountLater, refusalOfKeygen } from "./sealing/keygen_flow.ts";
import { keepDropped, keepListed } from "./sealing/list_flow.ts";
import { keyIdAt } from "./sealing/sealing.ts";

export function acceptTransactions(context: Context, { source, transactions }: Extract<ReplicaInput, { type: "transactions" }>): void {
  offerToBodies(context, transactions);
  drainFinalQueue(context);
  context.entrance.enter(transactions, source.type === "client" ? "self" : "relayed", () => {
    if (source.type === "client") admitOwn(context, transactions);
    else context.blocks.work.noteWaiting(transactions.filter((transaction) => admit(context, transaction, "relayed") === undefined));
  });
}

function admitOwn(context: Context, transactions: readonly ParsedTransaction[]): void {
  const { rows } = context.batches;
  const held = holdOwnRows(context, transactions);
  const accepted: ParsedTransaction[] = [];
  const urgent: ParsedTransaction[] = [];
  for (const transaction of transactions) {
    const row = held.get(transaction) ?? NO_ROW;
    const refusal = admit(context, transaction, "self", row);
    if (rows.isHeld(row)) rows.retire(row);
    context.outbox.effects.push({ type: "admitted", hash: transaction.hash, refusal });
    if (refusal !== undefined) continue;
    if (context.blocks.bodies.find(transaction.hash) !== undefined)
      context.blocks.work.noteWaiting([rows.isWaiting(row) ? row : transaction]);
    (context.urgent.mayOvertake(transaction) ? urgent : accepted).push(transaction);
    if (!rows.isWaiting(row)) context.republisher.note(transaction.hash, context.nowMs);
  }
  if (urgent.length > 0) context.outbox.effects.push({ ...gossipOf(urgent), isPriority: true });
  if (accepted.length > 0) context.outbox.effects.push(gossipOf(accepted.length === transactions.length ? transactions : accepted));
  if (urgent.length + accepted.length > 0) armTimer(context, "republish", context.config.republishMs);
}

const gossipOf = (accepted: readonly ParsedTransaction[]) =>
  ({ type: "gossipTransactions", transactions: accepted.map(({ bytes }) => bytes), hashes: hashesOf(accepted) }) as const;

export function republish(context: Context): void {
  const { republisher, batches, nowMs, config } = context;
  const transactions = [...republisher.takeDue(nowMs)];
  const room = { count: REPUBLISH_TRANSACTIONS_MAX, bytes: REPUBLISH_BYTES_MAX };
  while (room.count > 0 && room.bytes > 0) {
    const batch = batches.republish({ dueMs: nowMs - config.republishMs, nowMs });
    if (batch.length === 0) break;
    transactions.push(...batch);
    room.count -= batch.length;
    for (const { length } of batch) room.bytes -= length;
  }
  if (transactions.length > 0) context.outbox.effects.push({ type: "gossipTransactions", transactions });
  if (republisher.isWaiting || batches.isOwnWaiting) armTimer(context, "republish", config.republishMs);
}

export const ALREADY_FINAL: Refusal = { code: "alreadyFinal", canRetry: false, advice: "it is final; ask for its status by hash" };

/** Puts a prechecked transaction into the pool of its kind, or says why not. M13: it may wait in its held `row` instead. */
export function admit(context: Context, transaction: ParsedTransaction, part: PriorityPart = "relayed", row = NO_ROW): Refusal | undefined {
  if (context.blocks.recentlyFinal.has(transaction.hash)) return ALREADY_FINAL;
  const early = refusalBeforeMembers(context.application, transaction);
  if (early !== undefined) return early;
  if (transaction.keygen !== undefined) {
    keepIfEarly(context, transaction);
    const refusal = refusalOfKeygen(context, transaction, transaction.keygen);
    if (refusal !== undefined) return refusal;
  }
  if (transaction.evidence !== undefined) return admitReport(context, transaction, transaction.evidence);
  if (transaction.readinessProof !== undefined) return admitReadinessProof(context, transaction);
  const added = transaction.sealed === undefined ? addOpen(context, transaction, part, row) : addSealed(context, transaction);
  if (!added.ok) return added.refusal;
  if (row === NO_ROW && context.prechecks.find(transaction)?.isVolatile === true) context.recheck.volatile.add(transaction);
  for (const evicted of added.evicted) {
    keepDropped(context, evicted);
    context.outbox.effects.push({ type: "dropped", hash: evicted.hash, refusal: POOL_REFUSALS.evicted });
  }
  return undefined;
}

/** M1 and M2 hold for the open pool and the batches together. */
function addOpen(context: Context, transaction: ParsedTransaction, part: PriorityPart, row: Row): AddResult {
  const { pool, batches, urgent, nowMs } = context;
  const isHeld = batches.rows.isHeld(row);
  if ((!isHeld && batches.has(transaction.hash)) || pool.has(transaction.hash)) return { ok: false, refusal: POOL_REFUSALS.duplicate };
  // M5: a transaction without a sender offers nothing for which another would be evicted.
  const isFull = transaction.sender === "" && isPlain(transaction) && !batches.hasRoomFor(transaction.bytes.length);
  if (isFull) return { ok: false, refusal: pool.refusalOf(transaction) ?? POOL_REFUSALS.poolFull };
  // A validator's batch has its own bound (D8), and its author's blocks will name what we refuse.
  if (typeof part !== "number" && isOverDeferredShare(context, transaction)) return { ok: false, refusal: TOO_MANY_DEFERRED };
  if (batches.hasNonce(transaction)) return { ok: false, refusal: POOL_REFUSALS.nonceConflict };
  if (!isHeld && !context.prechecks.hasOwn(transaction)) return { ok: false, refusal: NOT_PRECHECKED };
  if (makeWayFor(context, transaction) && isHeld) return addRow(context, transaction, row);
  const claims = claimsOf(context, transaction);
  const added =
    claims === undefined ? pool.add(transaction) : urgent.add({ transaction, part, sinceMs: nowMs }, claims, () => pool.add(transaction));
  batches.trim();
  if (added.ok) context.backlog.noteArrival(transaction, { isOwn: part === "self" });
  return added;
}

/** M13: the open pool decides, and would evict nothing for it. */
function addRow({ pool, batches, backlog }: Context, transaction: ParsedTransaction, row: Row): AddResult {
  const refusal = pool.refusalOf(transaction);
  if (refusal !== undefined) return { ok: false, refusal };
  batches.rows.admit(row, pool.takeArrival());
  backlog.noteArrival(row, { isOwn: true });
  return { ok: true, evicted: [] };
}

/** M8. FE7 bounds those with priority, and the application the free ones (MK41). */
function isOverDeferredShare(context: Context, transaction: ParsedTransaction): boolean {
  if (!context.backlog.hasTooManyDeferred(transaction.sender)) return false;
  return !claimsToBeFree(transaction) && priorityCapacityFor(context, transaction) === undefined;
}

function addSealed(context: Context, transaction: ParsedTransaction): AddResult {
  const admission = admissionOf(context);
  if (context.sealing === undefined || admission === undefined) return { ok: false, refusal: SEALING_OFF };
  const added = context.sealing.pool.add(transaction, admission);
  // A transaction that an inclusion list names is kept even if the pool refuses it.
  if (!added.ok) keepListed(context.sealing, transaction, { ...admission, checkPayable: orderedPayable(context) });
  return added;
}

/** The admission rules for sealed transactions at our head; undefined on a chain without sealing. */
function admissionOf(context: Context): SealedAdmission | undefined {
  const {
    sealing,
    blocks: { execution },
  } = context;
  const { height } = execution.final;
  if (sealing === undefined) return undefined;
  return { height: Height.next(height), keyId: keyIdAt(sealing, keyHeightOf(context)), checkPayable: sealedPayable(context) };
}

export function refusalOf(context: Context, transaction: ParsedTransaction): Refusal | undefined {
  const early = refusalBeforeMembers(context.application, transaction);
  if (early !== undefined) return early;
  if (transaction.keygen !== undefined)
    return mayCountLater(context, transaction.keygen) ? undefined : findKeygenError(context, transaction.keygen);
  if (transaction.sealed === undefined) return isOverDeferredShare(context, transaction) ? TOO_MANY_DEFERRED : undefined;
  const admission = admissionOf(context);
  if (context.sealing === undefined || admission === undefined) return SEALING_OFF;
  precheckIfNew(context, transaction);
  return context.sealing.pool.refusalOf(transaction, admission);
}

const SEALING_OFF: Refusal = { code: "sealingOff", canRetry: false, advice: "This chain takes no sealed transactions. Send an open one." };
