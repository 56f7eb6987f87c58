/** A customer's deposits and withdrawals with their stages, from one node's events. */

import type { AmountView } from "../../../../client/modules/amounts.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import { accountOf } from "../../../../client/modules/session.ts";
import type { Height, TransactionHash } from "../../../../types/ids.ts";
import { boundsLosses, hasVoids } from "../versions.ts";
import { addressOf, type EvmAddress } from "../wire/terms.ts";
import { amountOf, type CustodyContext, UNREAD } from "./context.ts";
import { status } from "./reads.ts";

export interface HistoryOptions extends ReadOptions {
  /** Default: the client's account. */
  readonly account?: string | undefined;
  /** `next` of the page before. */
  readonly before?: string | undefined;
  /** 1 to 100; default: 20. */
  readonly count?: number | undefined;
}

interface HistoryPage {
  /** Undefined on the last page. */
  readonly next: string | undefined;
  /** The node does not have earlier events. */
  readonly fromHeight: Height;
}

/** A deposit that a quorum has reported. Until then only the contract knows it. */
export interface DepositView {
  /** Its number in the contract's log. */
  readonly entry: number;
  readonly amount: AmountView;
  /** waiting: the account could not be opened yet; see `retry`. reverted: a repair has undone the entry.
   *  withheld: the account lacks the part `withheld`. reimbursed: the venue has paid it that part since. */
  readonly stage: "credited" | "waiting" | "reverted" | "withheld" | "reimbursed";
  /** CU124: the part that has replaced forged payments. */
  readonly withheld: AmountView;
  /** The part that went to what the account owed after a repair. */
  readonly repaid: AmountView;
  readonly height: Height;
  readonly timeMs: number;
}

export interface WithdrawalView {
  readonly id: string;
  readonly to: EvmAddress;
  readonly amount: AmountView;
  readonly fee: AmountView;
  /** signed: a quorum has signed, and the contract shows the further stages. paid: a quorum has reported the payment.
   *  held: it waits for the end of a repair. voiding: it will be refunded unless it is paid first. */
  readonly stage: "signing" | "signed" | "paid" | "held" | "voiding" | "refunded";
  /** How many witnesses have signed; undefined unless it is open. */
  readonly signatures: number | undefined;
  readonly quorum: number;
  readonly transaction: TransactionHash | undefined;
  readonly height: Height;
  readonly timeMs: number;
}

/** Newest first. `waiting` is all that waits for the account, and `owed` what its next deposits will repay. */
export type DepositPage = HistoryPage & {
  readonly deposits: readonly DepositView[];
  readonly waiting: AmountView;
  readonly owed: AmountView;
};
/** Newest first. */
export type WithdrawalPage = HistoryPage & { readonly withdrawals: readonly WithdrawalView[] };

type Position = { readonly height: number; readonly index: number };
const isAfter = (left: Position, right: Position): boolean => (left.height - right.height || left.index - right.index) > 0;
const PAGE_COUNT = 20;

export async function deposits(context: CustodyContext, given: HistoryOptions = {}): Promise<DepositPage> {
  const { raw, session } = context;
  const { account: named, before, count = PAGE_COUNT, ...options } = given;
  const where = { account: accountOf(session, named) };
  const { value: page, height } = orThrow(await raw.events.deposited({ where, before, count }, options), UNREAD);
  const later = { ...options, minHeight: height };
  const state = await status(context, later);
  const { waiting = 0n, owed = 0n } = orThrow(await raw.credits.get(where, later), UNREAD).value ?? {};
  const [credited] = waiting === 0n ? [] : orThrow(await raw.events.credited({ where, count: 1 }, later), UNREAD).value.events;
  const repairs = state.repairs === 0 ? [] : orThrow(await raw.events.repaired({ count: 100 }, later), UNREAD).value.events;
  const views = page.events.map(async (event): Promise<DepositView> => {
    const { entry, amount, repaid } = event.fields;
    // Only a forged payment leads to withholding, and it raises an alarm.
    const taken = !boundsLosses(state.version) || state.alarms === 0 ? undefined : await withheldOf(context, event, later);
    const isReverted = repairs.some((repair) => isAfter(repair, event) && repair.fields.count < entry);
    const isWaiting = waiting > 0n && repaid < amount && (credited === undefined || isAfter(event, credited));
    const stage = isReverted ? "reverted" : (taken?.stage ?? (isWaiting ? "waiting" : "credited"));
    const parts = { withheld: amountOf(state, taken?.amount ?? 0n), repaid: amountOf(state, repaid) };
    return { entry, amount: amountOf(state, amount), stage, ...parts, height: event.height, timeMs: event.timeMs };
  });
  const sums = { waiting: amountOf(state, waiting), owed: amountOf(state, owed) };
  return { deposits: await Promise.all(views), ...sums, next: page.next, fromHeight: page.fromHeight };
}

/** Undefined if the whole deposit was credited. A repair lets another deposit have the same entry, but in a later block. */
async function withheldOf(
  { raw }: CustodyContext,
  { height, fields: { entry } }: { readonly height: Height; readonly fields: { readonly entry: number } },
  options: ReadOptions,
) {
  const [event] = orThrow(await raw.events.withheld({ where: { entry }, height, count: 1 }, options), UNREAD).value.events;
  if (event === undefined) return undefined;
  const [repaid] = orThrow(await raw.events.reimbursed({ where: { entry }, count: 1 }, options), UNREAD).value.events;
  return { amount: event.fields.amount, stage: repaid !== undefined && isAfter(repaid, event) ? "reimbursed" : "withheld" } as const;
}

export async function withdrawals(context: CustodyContext, given: HistoryOptions = {}): Promise<WithdrawalPage> {
  const { raw, session } = context;
  const { account: named, before, count = PAGE_COUNT, ...options } = given;
  const where = { account: accountOf(session, named) };
  const { value: page, height: minHeight } = orThrow(await raw.events.withdrawn({ where, before, count }, options), UNREAD);
  const later = { ...options, minHeight };
  const state = await status(context, later);
  const { quorum } = state;
  const views = page.events.map(async ({ fields: { id, to, amount, fee }, transaction, height, timeMs }): Promise<WithdrawalView> => {
    const signatures = orThrow(await raw.withdrawal({ id }, later), UNREAD).value?.signatures.length;
    const usual = signatures === undefined ? "paid" : signatures < quorum ? "signing" : "signed";
    const stage = hasVoids(state.version) ? await stageOf(context, { id, usual, quorum }, later) : usual;
    const amounts = { amount: amountOf(state, amount), fee: amountOf(state, fee) };
    return { id, to: addressOf(to), ...amounts, stage, signatures, quorum, transaction, height, timeMs };
  });
  return { withdrawals: await Promise.all(views), next: page.next, fromHeight: page.fromHeight };
}

/** `usual` is the stage if the withdrawal is neither held nor voided. */
async function stageOf(
  { raw }: CustodyContext,
  { id, usual, quorum }: { readonly id: string; readonly usual: WithdrawalView["stage"]; readonly quorum: number },
  options: ReadOptions,
): Promise<WithdrawalView["stage"]> {
  if (usual !== "paid") {
    const { value } = orThrow(await raw.voids.get({ id }, options), UNREAD);
    const signers = value?.signers.toString(2).replaceAll("0", "").length ?? 0;
    return value?.isCancelled === true || signers >= quorum ? "voiding" : usual;
  }
  const { value: held, height: minHeight } = orThrow(await raw.held.get({ id }, options), UNREAD);
  if (held !== undefined) return "held";
  // A repair may have undone the earlier of the two.
  const [refund] = orThrow(await raw.events.refunded({ where: { id }, count: 1 }, { ...options, minHeight }), UNREAD).value.events;
  const [payment] = orThrow(await raw.events.paid({ where: { id }, count: 1 }, { ...options, minHeight }), UNREAD).value.events;
  if (refund !== undefined && (payment === undefined || isAfter(refund, payment))) return "refunded";
  // Without either event, it was released between these reads.
  return payment === undefined ? "signing" : "paid";
}
