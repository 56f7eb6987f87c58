/** Tracks whether senders can pay for their pooled transactions (M6) and for those that we propose. A sender's open and sealed
 *  transactions share one balance, sealed ones first, as in a block. It uses the last executed state; what sealed contents will spend is
 *  unknown until they are opened. */

import type { CheckResult, OfferRule, ParsedTransaction, Refusal } from "../../../types/application.ts";
import type { ApplicationView } from "../../../types/application_view.ts";
import type { BlockHash } from "../../../types/ids.ts";
import { claimsToBeFree, FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import type { CheckPayable, PoolFees } from "../../mempool/open_pool.ts";
import type { PriorityPool } from "../../mempool/priority_pool.ts";
import { POOL_REFUSALS } from "../../mempool/refusals.ts";
import type { SealedPool } from "../../mempool/sealed_pool.ts";
import type { Context } from "../context.ts";
import { offerRuleOf } from "../offer_flow.ts";
import { keepDropped } from "../sealing/list_flow.ts";

const OK: CheckResult = { ok: true };
/** Key generation messages pay no fee, but there is no sealing key without them, so they are evicted last. */
const KEYGEN_CLASS = Number.MAX_SAFE_INTEGER;
/** FE6, MK41: no offer evicts a priority or a free transaction. */
const PRIORITY_CLASS = KEYGEN_CLASS - 1;
/** More than any balance, and well below the ledger's 128-bit limit. */
const PROMISED_MAX = 1n << 127n;

/** The fee policy of the open pool. Fee classes are powers of two of the required fee. */
export function openPoolFees(
  application: ApplicationView,
  sealedPool: () => SealedPool | undefined,
  urgent: Pick<PriorityPool, "isProtected">,
): PoolFees {
  return {
    feeOf: (transaction) => application.query("fees", transaction).fee,
    offerOf: (transaction) => application.query("fees", transaction).offered,
    classOf(transaction, promised) {
      if (transaction.keygen !== undefined) return KEYGEN_CLASS;
      if (urgent.isProtected(transaction) || claimsToBeFree(transaction)) return PRIORITY_CLASS;
      const fees = application.query("fees", transaction);
      const fee = fees.atFloors ?? fees.fee;
      const multiple = fee > 1n ? promised / fee : promised;
      // Most transactions offer exactly the required fee.
      if (multiple <= 1n) return Number(multiple);
      return multiple.toString(2).length;
    },
    checkPayable: besideWaiting(
      application,
      (sender) => sealedPool()?.promisedBy(sender) ?? 0n,
      (transaction) => offerRuleOf(urgent, transaction),
    ),
  };
}

/** Checks that a sealed transaction can be paid in addition to its sender's pooled open ones. */
export function sealedPayable({ application, pool }: Context): CheckPayable {
  return besideWaiting(
    application,
    (sender) => pool.promisedBy(sender),
    () => "present",
  );
}

/** FE4: for what waits already, or what another validator has listed. It may be ordered whatever the prices are by now. */
export function orderedPayable({ application }: Pick<Context, "application">): CheckPayable {
  return (transaction, promised) => application.check(transaction, promised, "ordered");
}

function besideWaiting(
  application: ApplicationView,
  promisedElsewhere: (sender: string) => bigint,
  ruleOf: (transaction: ParsedTransaction) => OfferRule,
): CheckPayable {
  return (transaction, promised) => {
    if (transaction.keygen !== undefined) return OK;
    const all = promised + promisedElsewhere(transaction.sender);
    const rule = ruleOf(transaction);
    const checked = application.check(transaction, all, rule);
    if (checked.ok || all === 0n) return checked;
    // If the sender could pay for it alone, it may be retried once the others are final.
    return application.check(transaction, 0n, rule).ok ? { ok: false, refusal: POOL_REFUSALS.insufficientForFee } : checked;
  };
}

/** Removes executed transactions from the pools, and those that their senders can no longer pay for. */
export function leavePools(context: Context, transactions: readonly ParsedTransaction[]): void {
  const { pool, sealing } = context;
  const hashes = transactions.map(({ hash }) => hash);
  pool.remove(hashes);
  sealing?.pool.remove(hashes);
  const senders = new Set(transactions.map(({ sender }) => sender));
  senders.delete("");
  const check = orderedPayable(context);
  const dropped = [...(sealing?.pool.recheck(senders, check) ?? [])];
  const checkOpen: CheckPayable = (transaction, promised) =>
    check(transaction, promised + (sealing?.pool.promisedBy(transaction.sender) ?? 0n));
  dropped.push(...pool.recheck(senders, checkOpen));
  for (const { transaction, refusal } of dropped) {
    keepDropped(context, transaction);
    context.outbox.effects.push({ type: "dropped", hash: transaction.hash, refusal });
  }
}

/** Tracks what each sender will have spent before a new block's open transaction runs, in unexecuted blocks and earlier in this one.
 *  Otherwise a sender could transfer away the funds for its later fees. */
export interface Solvency {
  /** pays: affordable by the executed state, and counted from now on. later: affordable only without the sender's earlier transactions,
   *  or their nonces leave its own below the window (L3), so that it would fail and pay nothing.
   *  unclear: the sender has unknown spending ahead of it and already has a transaction in this block. Unknown spending thus costs at most
   *  one unpaid transaction per sender. */
  check(transaction: ParsedTransaction): "pays" | "later" | "unclear" | Refusal;
  /** Whether `check` has said later or unclear of this sender. What it has behind that transaction need not be asked about. */
  isDeferred(sender: string): boolean;
  /** A sealed transaction of this sender may run first. */
  noteSealed(sender: string): void;
}

export function createSolvency(
  context: Context,
  block: { readonly parentHash: BlockHash; readonly lane: readonly ParsedTransaction[] },
): Solvency {
  const { application } = context;
  /** By sender, the earlier transactions that have not been added up yet. */
  const ahead = new Map<string, ParsedTransaction[]>();
  const spent = new Map<string, bigint>();
  /** The senders with unknown spending: that of a sealed transaction shows when it opens, and that of a module's operation when it runs. */
  const opaqueSenders = new Set<string>();
  const placed = new Set<string>();
  const deferredSenders = new Set<string>();
  const highestNonces = new Map<string, number>();
  const nonceWindow = application.query("nonceWindow");
  let isAllRead = true;

  function put(transaction: ParsedTransaction): void {
    if (transaction.sender === "") return;
    if (transaction.sealed !== undefined) opaqueSenders.add(transaction.sender);
    const known = ahead.get(transaction.sender);
    if (known === undefined) ahead.set(transaction.sender, [transaction]);
    else known.push(transaction);
  }

  /** Most senders have one transaction in flight, so sums are computed only for the others. */
  function spentBy(sender: string): bigint {
    let sum = spent.get(sender) ?? 0n;
    const waiting = ahead.get(sender);
    if (waiting === undefined) return sum;
    for (const each of waiting) sum += application.query("fees", each).fee + application.query("spending", each);
    if (waiting.some((each) => application.query("hidesSpending", each))) opaqueSenders.add(sender);
    for (const { nonce } of waiting)
      if (nonce < FREE_NONCE_MIN && nonce > (highestNonces.get(sender) ?? 0)) highestNonces.set(sender, nonce);
    if (sum > PROMISED_MAX) sum = PROMISED_MAX;
    spent.set(sender, sum);
    ahead.delete(sender);
    return sum;
  }

  function defer<ValidationResult extends "later" | "unclear">(sender: string, result: ValidationResult): ValidationResult {
    deferredSenders.add(sender);
    return result;
  }

  for (const transaction of block.lane) put(transaction);
  for (let hash = block.parentHash; hash !== context.blocks.execution.final.blockHash; ) {
    const body = context.blocks.bodies.get(hash);
    if (body === undefined || body.state === "incomplete") isAllRead = false;
    if (body === undefined) break;
    for (const transaction of body.transactions.accountable()) put(transaction);
    hash = body.proposal.header.parentHash;
  }

  return {
    check(transaction) {
      const { sender } = transaction;
      const before = spentBy(sender);
      const rule = offerRuleOf(context.urgent, transaction);
      const checked = application.check(transaction, before, rule);
      if (!checked.ok) return before > 0n && application.check(transaction, 0n, rule).ok ? defer(sender, "later") : checked.refusal;
      if (transaction.nonce + nonceWindow <= (highestNonces.get(sender) ?? 0)) return defer(sender, "later");
      if (placed.has(sender) && (!isAllRead || opaqueSenders.has(sender))) return defer(sender, "unclear");
      if (sender !== "") placed.add(sender);
      put(transaction);
      return "pays";
    },
    isDeferred: (sender) => deferredSenders.size > 0 && deferredSenders.has(sender),
    noteSealed: (sender) => void opaqueSenders.add(sender),
  };
}
