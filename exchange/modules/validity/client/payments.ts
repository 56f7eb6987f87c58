/** ZK11: adds transfers or a withdrawal to the account's transfer batches, and finds out what became of them. However the operator
 *  responds, one call never pays twice. */

import { pause } from "../../../../client/events.ts";
import { describeUnits } from "../../../../client/modules/assets.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { Transfer } from "../crypto/accounts.ts";
import { fitsBatch, type HashedSheet, hashedTransferBatchOf, spendingOf } from "../crypto/transfer_batches.ts";
import { settlesWhenRetired } from "../versions.ts";
import { SIGNATURE_BYTES, transferBatchSigningBytes } from "../wire/batch.ts";
import { EXPIRY_MARGIN_MS, PAYMENTS_MAX, PENDING_MAX, REFUSALS, type TransferBatch } from "../wire/operator.ts";
import { type Context, findOwn, type OwnAccount, READ, type Rollup, randomBytes, rawOf, refusal, retiredRefusal, sign } from "./context.ts";
import { askOperator, type OperatorChoice, type OperatorView } from "./operator_link.ts";
import { openPayout, type WithdrawalMark, wasKept } from "./payouts.ts";

/** Transfers or a withdrawal that the operator has taken. It is plain JSON, and shows no amount. */
export interface PrivatePayment {
  readonly rollup: number;
  /** Secret, since the ids of a transfer batch's payments give its salt. */
  readonly id: string;
  /** The link of its transfer batch, and that of the transfer batch before. */
  readonly link: string;
  readonly previous: string;
  /** It cannot be settled from this time on. */
  readonly expiresAtMs: number;
  /** Of a withdrawal. */
  readonly mark?: WithdrawalMark | undefined;
}

/** settled, and void (it never will be): proven by the chain. kept: a withdrawal is settled, but your account in the asset could not take
 *  it, so it is back in your private balance. pending: the operator says that it waits. unknown: the operator does not show it, and it may
 *  have been settled or still be until it expires. */
export type PaymentOutcome = "settled" | "void" | "kept" | "pending" | "unknown";

export interface Addition {
  readonly transfers: readonly Transfer[];
  readonly withdrawal: bigint;
}

const TRANSFER_BATCH_LIFE_MS = 600_000;
const ATTEMPTS_MAX = 8;
const POLL_MS = 500;

export async function submit(context: Context, rollup: Rollup, addition: Addition, choice: OperatorChoice): Promise<PrivatePayment> {
  if (rollup.isRetired && (!settlesWhenRetired(rollup.version) || addition.transfers.length > 0)) throw retiredRefusal(rollup);
  const id = toHex(randomBytes(32));
  const payees = [...new Set(addition.transfers.map(({ payee }) => payee))];
  const signed: HashedSheet[] = [];
  const marks = new Map<string, WithdrawalMark>();
  const lastExpiry = (): number => Math.max(...signed.map(({ expiresAtMs }) => expiresAtMs));
  // Whichever attempt the operator shows, it holds all of them. Only a transfer batch that conflicts with the last one rules them all out.
  const paymentOf = (sheet: HashedSheet): PrivatePayment => {
    const { previous } = signed.at(-1) as HashedSheet;
    const mark = addition.withdrawal > 0n ? marks.get(sheet.previous) : undefined;
    return { rollup: rollup.rollup, id, link: sheet.link, previous, expiresAtMs: lastExpiry(), ...(mark && { mark }) };
  };
  try {
    while (signed.length < ATTEMPTS_MAX) {
      const own = await findOwn(context, rollup, choice.signal);
      const view = await askOperator(context, own, { ...choice, payees });
      const taken = [...view.settled, ...view.pending].find(({ payments }) => payments.includes(id));
      if (taken !== undefined) return paymentOf(taken);
      if (view.result !== "ok") throw refusal(view.result, REFUSALS[view.result]);
      const draft = draftOf(own, view, { ...addition, id, mayExtend: signed.length === 0 });
      // The chain takes one successor of a transfer batch. So the new transfer batch, or one that it builds on, must conflict with every
      // earlier attempt.
      const predecessors = [...view.settled, ...view.pending, draft].map(({ previous }) => previous);
      if (!signed.every(({ previous }) => predecessors.includes(previous))) break;
      if (addition.withdrawal > 0n && signed.length === 0) await openPayout(context, rollup, choice.signal);
      const earlier = view.pending.filter(({ previous, withdrawal }) => previous !== draft.previous && withdrawal > 0n);
      marks.set(draft.previous, { afterHeight: own.height, index: earlier.length });
      const hashed = hashedTransferBatchOf(own.scope, draft);
      const sheet = { ...hashed, signature: await sign(context, transferBatchSigningBytes(own.scope, hashed)) };
      signed.push(sheet);
      const { result } = await askOperator(context, own, { ...choice, payees, sheet });
      if (result === "ok") return paymentOf(sheet);
      if (result !== "conflict") throw refusal(result, REFUSALS[result]);
    }
    throw refusal("conflict", REFUSALS.conflict);
  } catch (error) {
    if (!(error instanceof ClientError) || signed.length === 0) throw error;
    throw unfinished(error.reason, error.advice, lastExpiry());
  }
}

export async function outcomeOf(
  context: Context,
  rollup: Rollup,
  payment: PrivatePayment,
  choice: OperatorChoice,
): Promise<PaymentOutcome> {
  const [{ signal }, { mark }] = [choice, payment];
  const clock = Date.now() < payment.expiresAtMs ? undefined : orThrow(await rawOf(context, rollup).clock.prove({}, { signal }), READ);
  const own = await findOwn(context, rollup, signal);
  const onceSettled = async (): Promise<PaymentOutcome> => (mark && (await wasKept(context, own, mark, signal)) ? "kept" : "settled");
  if (own.record.lastSheet === payment.link) return onceSettled();
  const hasExpired = clock?.value !== undefined && clock.value.timeMs >= payment.expiresAtMs && own.height >= clock.height;
  if (hasExpired && own.record.lastSheet === payment.previous) return "void";
  const { settled = [], pending = [] } = await askOperator(context, own, choice).catch((error: unknown): Partial<OperatorView> => {
    if (error instanceof ClientError) return {};
    throw error;
  });
  const hasIt = ({ payments }: TransferBatch): boolean => payments.includes(payment.id);
  if (settled.some(hasIt)) return onceSettled();
  if (settled.some(({ previous }) => previous === payment.previous)) return "void";
  return pending.some(hasIt) ? "pending" : "unknown";
}

/** Throws ClientError unless it is settled within `waitMs`. */
export async function awaitSettled(context: Context, rollup: Rollup, payment: PrivatePayment, choice: OperatorChoice & { waitMs: number }) {
  const untilMs = Date.now() + choice.waitMs;
  let outcome: PaymentOutcome = "pending";
  while (Date.now() < untilMs && choice.signal?.aborted !== true) {
    await pause(POLL_MS, choice.signal);
    outcome = await outcomeOf(context, rollup, payment, choice).catch((error: unknown) => {
      if (error instanceof ClientError) return "unknown" as const;
      throw error;
    });
    if (outcome === "settled") return;
    if (outcome === "kept")
      throw refusal("withdrawalKept", "Your account in the asset could not take the money, so it stays in the rollup. Withdraw again.");
    if (outcome === "void") throw refusal("sheetVoid", "Its sheet has expired or was replaced, so nothing was paid. Pay again.");
  }
  const why = outcome === "pending" ? "It still waits at the operator." : "The operator no longer shows it.";
  throw unfinished(choice.signal?.aborted === true ? "aborted" : "deadline", why, payment.expiresAtMs);
}

function unfinished(reason: string, why: string, expiresAtMs: number): ClientError {
  const advice = `${why} It is signed, and may be settled until ${new Date(expiresAtMs).toISOString()}: see your balance before you repeat it.`;
  return new ClientError(`The payment is not settled yet (${reason}). ${advice}`, { type: "unfinished", reason, advice });
}

/** The last transfer batch with the addition, or else its successor. */
function draftOf(
  own: OwnAccount,
  { pending }: OperatorView,
  added: Addition & { readonly id: string; readonly mayExtend: boolean },
): TransferBatch {
  const { id, transfers, withdrawal } = added;
  const free = own.units - spendingOf(pending);
  if (spendingOf([added]) > free)
    throw refusal("insufficientFunds", `Your private balance has ${describeUnits(free, own.rollup.asset)} that no waiting sheet spends.`);
  const [last, nowMs, signature] = [pending.at(-1), Date.now(), new Uint8Array(SIGNATURE_BYTES)];
  if (last !== undefined && added.mayExtend && last.payments.length < PAYMENTS_MAX && last.expiresAtMs > nowMs + 2 * EXPIRY_MARGIN_MS) {
    const longer = { transfers: [...last.transfers, ...transfers], withdrawal: last.withdrawal + withdrawal };
    if (fitsBatch(own.scope, own.scope.id, longer.transfers))
      return { ...longer, previous: last.previous, expiresAtMs: last.expiresAtMs, payments: [...last.payments, id], signature };
  }
  if (pending.length >= PENDING_MAX) throw refusal("queueFull", REFUSALS.queueFull);
  const previous = last?.link ?? own.record.lastSheet;
  return { transfers, withdrawal, previous, expiresAtMs: nowMs + TRANSFER_BATCH_LIFE_MS, payments: [id], signature };
}
