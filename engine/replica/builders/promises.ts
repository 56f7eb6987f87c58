/** Who pays for what waits (M6), and for what we put into a block. A sender's open and sealed transactions draw on one balance: the sealed ones
 *  first, as in a block. Judged by the last executed state; what the contents of sealed transactions will spend nobody knows before they open. */

import type { Application, CheckResult, ParsedTransaction, Refusal } from "../../../types/application.ts";
import type { BlockHash } from "../../../types/ids.ts";
import type { CheckPayable, PoolFees } from "../../mempool/open_pool.ts";
import { POOL_REFUSALS } from "../../mempool/refusals.ts";
import type { SealedPool } from "../../mempool/sealed_pool.ts";
import type { Context } from "../context.ts";
import { keepDropped } from "../sealing/list_flow.ts";

const OK: CheckResult = { ok: true };
/** Key generation messages pay nobody, and without them there is no sealing key: they give way last. */
const KEYGEN_CLASS = Number.MAX_SAFE_INTEGER;
/** More than any balance, and far from the end of what the ledger counts with. */
const PROMISED_MAX = 1n << 127n;

/** What places in the open pool cost. Fee classes are powers of two of what the chain takes. */
export function openPoolFees(application: Application, sealedPool: () => SealedPool | undefined): PoolFees {
  return {
    feeOf: (transaction) => application.query("fees", transaction).fee,
    offerOf: (transaction) => application.query("fees", transaction).offered,
    classOf(transaction, promised) {
      if (transaction.keygen !== undefined) return KEYGEN_CLASS;
      const fee = application.query("fees", transaction).fee;
      const multiple = fee > 1n ? promised / fee : promised;
      // Most promise just what is taken.
      if (multiple <= 1n) return Number(multiple);
      return multiple.toString(2).length;
    },
    checkPayable: besideWaiting(application, (sender) => sealedPool()?.promisedBy(sender) ?? 0n),
  };
}

/** The same for a sealed transaction, beside what its sender has waiting in the open pool. */
export function sealedPayable({ application, pool }: Context): CheckPayable {
  return besideWaiting(application, (sender) => pool.promisedBy(sender));
}

function besideWaiting(application: Application, promisedElsewhere: (sender: string) => bigint): CheckPayable {
  return (transaction, promised) => {
    if (transaction.keygen !== undefined) return OK;
    const all = promised + promisedElsewhere(transaction.sender);
    const checked = application.check(transaction, all);
    if (checked.ok || all === 0n) return checked;
    // Alone it would do: then it may come again when the others are final.
    return application.check(transaction).ok ? { ok: false, refusal: POOL_REFUSALS.insufficientForFee } : checked;
  };
}

/** They are executed: they leave the pools, and with them what their senders can no longer pay. */
export function leavePools(context: Context, transactions: readonly ParsedTransaction[]): void {
  const { application, pool, sealing } = context;
  const hashes = transactions.map(({ hash }) => hash);
  pool.remove(hashes);
  sealing?.pool.remove(hashes);
  const senders = new Set(transactions.map(({ sender }) => sender));
  senders.delete("");
  const check: CheckPayable = (transaction, promised) => application.check(transaction, promised);
  const dropped = [...(sealing?.pool.recheck(senders, check) ?? [])];
  const checkOpen: CheckPayable = (transaction, promised) =>
    application.check(transaction, promised + (sealing?.pool.promisedBy(transaction.sender) ?? 0n));
  dropped.push(...pool.recheck(senders, checkOpen));
  for (const { transaction, refusal } of dropped) {
    keepDropped(context, transaction);
    context.outbox.effects.push({ type: "dropped", hash: transaction.hash, refusal });
  }
}

/** What the senders of a new block's open transactions will have spent before each of them runs: in blocks that are not executed, and earlier
 *  in this one. Without it a sender could pay away what the rest of a block was to be paid with. */
export interface Purses {
  /** pays: as far as the executed state tells; from now on it is counted. later: it would, but for what stands before it. unclear: not all that its
   *  sender spends before it can be read, and another one of that sender has a place already. So what is not known costs one place for each sender. */
  judge(transaction: ParsedTransaction): "pays" | "later" | "unclear" | Refusal;
}

export function createPurses(
  context: Context,
  block: { readonly parentHash: BlockHash; readonly lane: readonly ParsedTransaction[] },
): Purses {
  const { application } = context;
  /** By sender, what stands before the new block's open transactions and is not added up yet. */
  const ahead = new Map<string, ParsedTransaction[]>();
  const spent = new Map<string, bigint>();
  /** What the contents of sealed transactions spend shows only when they open. */
  const sealers = new Set<string>();
  const placed = new Set<string>();
  let isAllRead = true;

  function put(transaction: ParsedTransaction): void {
    if (transaction.sender === "") return;
    if (transaction.sealed !== undefined) sealers.add(transaction.sender);
    const known = ahead.get(transaction.sender);
    if (known === undefined) ahead.set(transaction.sender, [transaction]);
    else known.push(transaction);
  }

  /** Most senders have one transaction in the blocks under way: only of others anything is added up. */
  function spentBy(sender: string): bigint {
    let sum = spent.get(sender) ?? 0n;
    const waiting = ahead.get(sender);
    if (waiting === undefined) return sum;
    for (const each of waiting) sum += application.query("fees", each).fee + application.query("spending", each);
    if (sum > PROMISED_MAX) sum = PROMISED_MAX;
    spent.set(sender, sum);
    ahead.delete(sender);
    return sum;
  }

  for (const transaction of block.lane) put(transaction);
  for (let hash = block.parentHash; hash !== context.blocks.execution.final.blockHash; ) {
    const body = context.blocks.bodies.get(hash);
    if (body === undefined || body.missing.size > 0) isAllRead = false;
    if (body === undefined) break;
    for (const transaction of body.transactions) if (transaction !== undefined) put(transaction);
    hash = body.proposal.header.parentHash;
  }

  return {
    judge(transaction) {
      const { sender } = transaction;
      const before = spentBy(sender);
      const checked = application.check(transaction, before);
      if (!checked.ok) return before > 0n && application.check(transaction).ok ? "later" : checked.refusal;
      if (placed.has(sender) && (!isAllRead || sealers.has(sender))) return "unclear";
      if (sender !== "") placed.add(sender);
      put(transaction);
      return "pays";
    },
  };
}
