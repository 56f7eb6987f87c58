/** Tracks whether senders can pay for their pooled transactions (M6) and for those that we propose. A sender's open and sealed
 *  transactions share one balance, sealed ones first, as in a block. It uses the last executed state; what sealed contents will spend is
 *  unknown until they are opened. */

import type { CheckResult, OfferRule, ParsedTransaction, Refusal } from "../../../types/application.ts";
import { LARGE_CLASS_MIN } from "../../../types/fees/work.ts";
import type { BlockHash } from "../../../types/ids.ts";
import { claimsToBeFree, FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import { type Amount, sumOf } from "../../../types/transactions/prechecks.ts";
import type { BatchRows, RowFields } from "../../mempool/batch_rows.ts";
import type { CheckPayable, PoolFees } from "../../mempool/open_pool.ts";
import type { Precheck } from "../../mempool/precheck.ts";
import type { PrecheckCache } from "../../mempool/precheck_cache.ts";
import type { PriorityPool } from "../../mempool/priority_pool.ts";
import { POOL_REFUSALS } from "../../mempool/refusals.ts";
import type { SealedPool } from "../../mempool/sealed_pool.ts";
import type { Pooled } from "../../mempool/selection.ts";
import type { Context } from "../context.ts";
import { offerRuleOf } from "../offer_flow.ts";
import { keepDropped } from "../sealing/list_flow.ts";

const OK: CheckResult = { ok: true };
/** Its code must not count as a peer's fault, since nodes of earlier releases pass such a ciphertext on. */
const UNPAID_CLASS: CheckResult = {
  ok: false,
  refusal: {
    ...POOL_REFUSALS.oversize,
    advice: "Size class 7 needs a gas limit of 256, and class 8 one of 512. Seal it in a smaller class.",
  },
};
/** Key generation messages pay no fee, but there is no sealing key without them, so they are evicted last. */
const KEYGEN_CLASS = Number.MAX_SAFE_INTEGER;
/** FE6, MK41: no offer evicts a priority or a free transaction. */
const PRIORITY_CLASS = KEYGEN_CLASS - 1;

/** The fee policy of the open pool. Fee classes are powers of two of the required fee. */
export function openPoolFees(
  {
    prechecks,
    rows,
    urgent,
  }: { readonly prechecks: PrecheckCache; readonly rows: BatchRows; readonly urgent: Pick<PriorityPool, "isProtected"> },
  sealedPool: () => SealedPool | undefined,
): PoolFees {
  return {
    feeOf: (transaction) => BigInt(prechecks.find(transaction)?.fee ?? 0),
    offerOf: (transaction) => prechecks.feesOf(transaction).offered,
    classOf(transaction, promised) {
      if (transaction.keygen !== undefined) return KEYGEN_CLASS;
      if (urgent.isProtected(transaction) || claimsToBeFree(transaction)) return PRIORITY_CLASS;
      const fees = prechecks.feesOf(transaction);
      const fee = fees.atFloors ?? fees.fee;
      const multiple = fee > 1n ? promised / fee : promised;
      // Most transactions offer exactly the required fee.
      if (multiple <= 1n) return Number(multiple);
      return multiple.toString(2).length;
    },
    checkPayable: besideWaiting(
      prechecks,
      (sender) => (sealedPool()?.promisedBy(sender) ?? 0n) + BigInt(rows.promisedBy(sender)),
      (transaction) => offerRuleOf(urgent, transaction),
    ),
  };
}

/** Checks that a sealed transaction can be paid in addition to its sender's pooled open ones. */
export function sealedPayable({ prechecks, pool, batches }: Context): CheckPayable {
  const checkPayable = besideWaiting(
    prechecks,
    (sender) => pool.promisedBy(sender) + BigInt(batches.rows.promisedBy(sender)),
    () => "present",
  );
  return (transaction, promised) => (isLargeForFree(transaction) ? UNPAID_CLASS : checkPayable(transaction, promised));
}

/** GW20: a large size class takes more of a lane, so its gas limit must be one that the class below cannot hold. */
const isLargeForFree = ({ sealed }: ParsedTransaction): boolean =>
  sealed !== undefined && sealed.sizeClass >= LARGE_CLASS_MIN && sealed.gasLimit < 2 * 2 ** sealed.sizeClass;

/** FE4: for what waits already, or what another validator has listed. It may be ordered whatever the prices are by now. */
export function orderedPayable({ prechecks }: Pick<Context, "prechecks">): CheckPayable {
  return (transaction, promised) => prechecks.check(transaction, promised, "ordered");
}

function besideWaiting(
  prechecks: PrecheckCache,
  promisedElsewhere: (sender: string) => bigint,
  ruleOf: (transaction: ParsedTransaction) => OfferRule,
): CheckPayable {
  return (transaction, promised) => {
    if (transaction.keygen !== undefined) return OK;
    const all = promised + promisedElsewhere(transaction.sender);
    const rule = ruleOf(transaction);
    const checked = prechecks.check(transaction, all, rule);
    if (checked.ok || all === 0n) return checked;
    // If the sender could pay for it alone, it may be retried once the others are final.
    return prechecks.check(transaction, 0n, rule).ok ? { ok: false, refusal: POOL_REFUSALS.insufficientForFee } : checked;
  };
}

/** Removes executed transactions from the pools, and those that their senders can no longer pay for. `senders` are checked too. */
export function leavePools(context: Context, transactions: readonly ParsedTransaction[], senders: Set<string>): void {
  const { pool, sealing } = context;
  const hashes = transactions.map(({ hash }) => hash);
  pool.remove(hashes);
  sealing?.pool.remove(hashes);
  for (const { sender } of transactions) if (sender !== "") senders.add(sender);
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
  check(pooled: Pooled): "pays" | "later" | "unclear" | Refusal;
  /** Whether `check` has said later or unclear of this sender. What it has behind that transaction need not be asked about. */
  isDeferred(sender: string): boolean;
  /** A sealed transaction of this sender may run first. */
  noteSealed(sender: string): void;
}

/** What runs before a sender's next transaction. */
interface Ahead {
  spent: Amount;
  highestNonce: number;
  /** Its spending is unknown: that of a sealed transaction shows when it opens, that of a module's operation when it runs, and that of any
   *  other with its precheck. */
  isOpaque: boolean;
  isPlaced: boolean;
}

export function createSolvency(
  context: Context,
  block: { readonly parentHash: BlockHash; readonly lane: readonly ParsedTransaction[] },
): Solvency {
  const { application, prechecks } = context;
  const { rows } = context.batches;
  const bySender = new Map<string, Ahead>();
  const deferredSenders = new Set<string>();
  const nonceWindow = application.query("nonceWindow");
  let isAllRead = true;

  function aheadOf(sender: string): Ahead {
    const known = bySender.get(sender);
    if (known !== undefined) return known;
    const ahead = { spent: 0, highestNonce: 0, isOpaque: false, isPlaced: false };
    bySender.set(sender, ahead);
    return ahead;
  }

  function put(ahead: Ahead, { nonce, sealed }: RowFields & Pick<ParsedTransaction, "sealed">, precheck: Precheck | undefined): void {
    if (precheck !== undefined) ahead.spent = sumOf(ahead.spent, sumOf(precheck.fee, precheck.spending));
    if (precheck === undefined || precheck.hidesSpending || sealed !== undefined) ahead.isOpaque = true;
    if (nonce < FREE_NONCE_MIN && nonce > ahead.highestNonce) ahead.highestNonce = nonce;
  }

  function defer<ValidationResult extends "later" | "unclear">(sender: string, result: ValidationResult): ValidationResult {
    deferredSenders.add(sender);
    return result;
  }

  const earlier: (readonly Pooled[])[] = [block.lane];
  for (let hash = block.parentHash; hash !== context.blocks.execution.final.blockHash;) {
    const body = context.blocks.bodies.get(hash);
    if (body === undefined || body.state === "incomplete") isAllRead = false;
    if (body === undefined) break;
    earlier.push(body.transactions.withSenders());
    hash = body.proposal.header.parentHash;
  }
  for (const all of earlier) {
    const unchecked = all.filter((each): each is ParsedTransaction => typeof each !== "number" && prechecks.find(each) === undefined);
    prechecks.fetch(unchecked, { claims: "none", source: "pools" });
    for (const each of all) {
      const fields = typeof each === "number" ? rows.fieldsOf(each) : each;
      put(aheadOf(fields.sender), fields, prechecks.find(each));
    }
  }

  function check(pooled: Pooled): ReturnType<Solvency["check"]> {
    const fields = typeof pooled === "number" ? rows.fieldsOf(pooled) : pooled;
    const { sender } = fields;
    const precheck = prechecks.find(pooled);
    if (precheck === undefined) return "later";
    const ahead = aheadOf(sender);
    const before = ahead.spent;
    const rule = typeof pooled === "number" || precheck.refusals === undefined ? "present" : offerRuleOf(context.urgent, pooled);
    const refusal = prechecks.refusalOf(fields, precheck, before, rule);
    if (refusal !== undefined)
      return before > 0 && prechecks.refusalOf(fields, precheck, 0, rule) === undefined ? defer(sender, "later") : refusal;
    if (sender === "") return "pays";
    // M11: what was read before the last block does not know what that has spent.
    const readHeight = precheck.isVolatile ? precheck.height : prechecks.senders.heightOf(sender);
    if (readHeight < application.height && !claimsToBeFree(fields)) ahead.isOpaque = true;
    if (fields.nonce + nonceWindow <= ahead.highestNonce) return defer(sender, "later");
    if (ahead.isPlaced && (!isAllRead || ahead.isOpaque)) return defer(sender, "unclear");
    ahead.isPlaced = true;
    put(ahead, fields, precheck);
    return "pays";
  }

  return {
    check,
    isDeferred: (sender) => deferredSenders.size > 0 && deferredSenders.has(sender),
    noteSealed(sender) {
      aheadOf(sender).isOpaque = true;
    },
  };
}
