/** Admission of transactions from clients and peers: cheap checks, then the pool, then gossip. The driver has checked signatures and
 *  seals. Every refusal has a reason, and a refused transaction is neither kept nor forwarded. */

import type { ParsedTransaction, Refusal } from "../../types/application.ts";
import { Height } from "../../types/ids.ts";
import type { AuthorBatch } from "../mempool/author_shares.ts";
import type { AddResult } from "../mempool/open_pool.ts";
import { POOL_REFUSALS } from "../mempool/refusals.ts";
import type { SealedAdmission } from "../mempool/sealed_pool.ts";
import { offerToBodies } from "./blocks/body_flow.ts";
import { drainFinalQueue } from "./blocks/final_flow.ts";
import { sealedPayable } from "./builders/promises.ts";
import { armTimer, type Context } from "./context.ts";
import { refusalBeforeMembers } from "./epochs/before_members.ts";
import { admitAnswer } from "./epochs/readiness_flow.ts";
import { admitReport } from "./epochs/report_flow.ts";
import type { ReplicaInput } from "./interface.ts";
import { findKeygenError, keepIfEarly, mayCountLater, refusalOfKeygen } from "./sealing/keygen_flow.ts";
import { keepDropped, keepListed } from "./sealing/list_flow.ts";
import { keyIdAt } from "./sealing/sealing.ts";

export function acceptTransactions(context: Context, input: Extract<ReplicaInput, { type: "transactions" }>): void {
  offerToBodies(context, input.transactions);
  drainFinalQueue(context);
  const { source } = input;
  const isClient = source.type === "client";
  const isAuthored = source.type === "peer" && source.sender.type === "validator";
  const batch = isAuthored ? context.authors.begin(source.sender.validator) : undefined;
  const gossip: Uint8Array[] = [];
  for (const transaction of input.transactions) {
    const refusal = admit(context, transaction, batch);
    if (!isClient) continue;
    context.outbox.effects.push({ type: "admitted", hash: transaction.hash, refusal });
    if (refusal !== undefined) continue;
    gossip.push(transaction.bytes);
    context.republisher.note(transaction.hash, context.nowMs);
  }
  if (batch !== undefined) keepToShare(context, batch);
  if (gossip.length === 0) return;
  context.outbox.effects.push({ type: "gossipTransactions", transactions: gossip });
  armTimer(context, "republish", context.config.republishMs);
}

/** D8: enforces the batch author's share of the pool. */
function keepToShare({ authors, pool, outbox }: Context, batch: AuthorBatch): void {
  for (const transaction of authors.excessOf(batch)) {
    if (pool.get(transaction.hash) !== transaction) continue;
    pool.remove([transaction.hash]);
    outbox.effects.push({ type: "dropped", hash: transaction.hash, refusal: POOL_REFUSALS.evicted });
  }
}

export function republish(context: Context): void {
  const transactions = context.republisher.takeDue(context.nowMs);
  if (transactions.length > 0) context.outbox.effects.push({ type: "gossipTransactions", transactions });
  if (context.republisher.isWaiting) armTimer(context, "republish", context.config.republishMs);
}

const ALREADY_FINAL: Refusal = { code: "alreadyFinal", canRetry: false, advice: "it is final; ask for its status by hash" };

function admit(context: Context, transaction: ParsedTransaction, batch: AuthorBatch | undefined): Refusal | undefined {
  if (context.blocks.recentlyFinal.has(transaction.hash)) return ALREADY_FINAL;
  const early = refusalBeforeMembers(context.application, transaction);
  if (early !== undefined) return early;
  if (transaction.keygen !== undefined) {
    keepIfEarly(context, transaction);
    const refusal = refusalOfKeygen(context, transaction, transaction.keygen);
    if (refusal !== undefined) return refusal;
  }
  if (transaction.evidence !== undefined) return admitReport(context, transaction, transaction.evidence);
  if (transaction.readinessProof !== undefined) return admitAnswer(context, transaction);
  const added = transaction.sealed === undefined ? context.pool.add(transaction, batch) : addSealed(context, transaction);
  if (!added.ok) return added.refusal;
  for (const evicted of added.evicted) {
    keepDropped(context, evicted);
    context.outbox.effects.push({ type: "dropped", hash: evicted.hash, refusal: POOL_REFUSALS.evicted });
  }
  return undefined;
}

function addSealed(context: Context, transaction: ParsedTransaction): AddResult {
  const admission = admissionOf(context);
  if (context.sealing === undefined || admission === undefined) return { ok: false, refusal: SEALING_OFF };
  const added = context.sealing.pool.add(transaction, admission);
  // A transaction that an inclusion list names is kept even if the pool refuses it.
  if (!added.ok) keepListed(context.sealing, transaction, { ...admission, checkPayable: context.application.check });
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
  return { height: Height.next(height), keyId: keyIdAt(sealing, height), checkPayable: sealedPayable(context) };
}

export function refusalOf(context: Context, transaction: ParsedTransaction): Refusal | undefined {
  const early = refusalBeforeMembers(context.application, transaction);
  if (early !== undefined) return early;
  if (transaction.keygen !== undefined)
    return mayCountLater(context, transaction.keygen) ? undefined : findKeygenError(context, transaction.keygen);
  if (transaction.sealed === undefined) return undefined;
  const admission = admissionOf(context);
  if (context.sealing === undefined || admission === undefined) return SEALING_OFF;
  return context.sealing.pool.refusalOf(transaction, admission);
}

const SEALING_OFF: Refusal = { code: "sealingOff", canRetry: false, advice: "This chain takes no sealed transactions. Send an open one." };
