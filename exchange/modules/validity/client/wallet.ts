/** The calls of an owner, in decimals and symbols. ZK5 balances and ZK8, ZK16 exits need no operator. */

import { pause } from "../../../../client/events.ts";
import { describeUnits } from "../../../../client/modules/assets.ts";
import { ClientError, checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { Receipt } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { checkKeyCounts } from "../../../../client/rekey/deposits.ts";
import { blindingOf, tagOf, unmaskBalance } from "../crypto/accounts.ts";
import { fitsBatch } from "../crypto/transfer_batches.ts";
import { commitsBalances, hidesPayees } from "../versions.ts";
import { hexOfElement, numberOfBytes, ZERO_HEX } from "../wire/elements.ts";
import { AMOUNT_LIMIT, ID_MAX, SALT_BYTES, SHAPES } from "../wire/shapes.ts";
import {
  amountOf,
  CHOICE_KEYS,
  type Context,
  deriveKey,
  findId,
  findOwn,
  findRollup,
  type OwnAccount,
  READ,
  type Rollup,
  type RollupChoice,
  randomBytes,
  rawOf,
  signerOf,
  statusOf,
  unitsOf,
} from "./context.ts";
import { askOperator, type OperatorChoice } from "./operator_link.ts";
import { findPayees } from "./payees.ts";
import { type Addition, awaitSettled, submit } from "./payments.ts";
import { openPayout } from "./payouts.ts";

/** A balance that the wallet has unmasked from a proven record. */
export interface PrivateBalance {
  readonly rollup: number;
  /** The account's id in the rollup, by which others can pay it. */
  readonly id: number;
  readonly symbol: string;
  /** After all settled payments, and with all deposits. */
  readonly amount: string;
  readonly units: bigint;
  readonly isExiting: boolean;
  readonly height: number;
}

/** The balance after a deposit. */
export interface PrivateDeposit extends PrivateBalance {
  readonly receipt: Receipt;
  /** False: the operator was not reached, and nobody can pay the account until a later deposit or payment reaches it. */
  readonly isRegistered: boolean;
}

/** One transfer inside a rollup. */
export interface PrivateTransfer {
  /** An account of the chain, or its id in the rollup. In version 1 a node learns which account you look up, so give the id there. */
  readonly to: string | number;
  /** A decimal, or a bigint of the smallest units. */
  readonly amount: string | bigint;
}

/** How far an exit is. `remainingMs` is in dispute time. `showsKey`: its last step publishes the view key, and so all past balances. That
 *  is so in version 1, and for an account that no batch has named since the upgrade. */
export type PrivateExit = { readonly showsKey: boolean } & (
  | { readonly stage: "waiting"; readonly rollup: number; readonly remainingMs: number }
  | { readonly stage: "exited"; readonly rollup: number; readonly symbol: string; readonly amount: string; readonly receipt: Receipt }
);

export const OPERATOR_KEYS = [...CHOICE_KEYS, "operatorUrl"] as const;
const COMMITMENT_WAIT_MS = 120_000;
const EXIT_POLL_MS = { min: 200, max: 5_000 };

export function balanceOf({ rollup, scope, units, record, height }: OwnAccount): PrivateBalance {
  const { asset } = rollup;
  return {
    rollup: rollup.rollup,
    id: scope.id,
    symbol: asset.symbol,
    amount: amountOf(asset, units),
    units,
    isExiting: record.isExiting,
    height,
  };
}

export async function deposit(context: Context, request: OperatorChoice & { readonly amount: string | bigint }): Promise<PrivateDeposit> {
  checkKeys(request, [...OPERATOR_KEYS, "amount"], 'deposit({ amount: "100", asset: "USD" })');
  const [{ client }, { signal }, signer] = [context, request, signerOf(context)];
  await checkKeyCounts(client, signer);
  const found = await findRollup(context, request);
  const [{ rollup }, raw, amount] = [found, rawOf(context, found), unitsOf(found, request.amount)];
  const isNew = (await findId(context, found, signer.id, signal)) === undefined;
  const keyNonce = numberOfBytes(randomBytes(SALT_BYTES));
  const tags = isNew ? [tagOf(await deriveKey(signer, found, keyNonce)), tagOf(await deriveKey(signer, found, keyNonce))] : [];
  if (tags[0] !== tags[1]) throw inputError("This signer's signatures are not deterministic, so it could never find its view key again.");
  const opening = tags.slice(0, 1).map((tag) => raw.operations.open({ rollup, tag, keyNonce }));
  const receipt = await client.send([...opening, raw.operations.deposit({ rollup, amount })], { signal, debits: [found.asset.asset] });
  const own = await findOwn(context, found, signal);
  const view = await askOperator(context, own, request).catch((error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
  });
  return { ...balanceOf(own), receipt, isRegistered: view?.result === "ok" };
}

export async function transfersOf(
  context: Context,
  rollup: Rollup,
  given: readonly PrivateTransfer[],
  signal?: AbortSignal,
  operatorUrl?: string,
): Promise<Addition> {
  const shape = SHAPES[rollup.shape];
  const whom = hidesPayees(rollup.version)
    ? `payees in at most ${shape.places / shape.groupSize - 1} of the groups of ${shape.groupSize} ids, besides your own. Split it`
    : `at most ${shape.places - 1} other accounts`;
  const limit = `One payment has at most ${shape.transfers} transfers, to ${whom}.`;
  if (!Array.isArray(given as unknown) || given.length > shape.transfers) throw inputError(limit);
  const checked = given.map((transfer) => {
    checkKeys(transfer, ["to", "amount"], '{ to: ACCOUNT, amount: "5" }');
    const [{ to }, amount] = [transfer, unitsOf(rollup, transfer.amount)];
    if (amount >= AMOUNT_LIMIT) throw inputError(`A transfer is at most ${describeUnits(AMOUNT_LIMIT - 1n, rollup.asset)}. Split it.`);
    return { to: typeof to === "number" ? to : idOf(to, "to"), amount };
  });
  const owners = new Set(checked.flatMap(({ to }) => (typeof to === "number" ? [] : [to])));
  const ids = await findPayees(context, rollup, [...owners], { signal, operatorUrl });
  const transfers = checked.map(({ to, amount }) => {
    const payee = typeof to === "number" ? to : ids.get(to);
    if (payee === undefined || !Number.isInteger(payee) || payee < 1 || payee > Math.min(ID_MAX, rollup.lastId))
      throw inputError(`The payee ${show(to)} has no account in rollup ${rollup.rollup}. It opens one with: sealstone private deposit 0`);
    return { payee, amount };
  });
  const payer = (await findId(context, rollup, signerOf(context).id, signal)) ?? 0;
  if (payer !== 0 && !fitsBatch(rollup, payer, transfers)) throw inputError(limit);
  return { transfers, withdrawal: 0n };
}

export async function exit(context: Context, request: RollupChoice & { readonly wait?: boolean | undefined }): Promise<PrivateExit> {
  checkKeys(request, [...CHOICE_KEYS, "wait"], 'exit({ asset: "USD", wait: true })');
  const [{ client }, { signal }] = [context, request];
  const found = await findRollup(context, request);
  const { rollup, asset } = found;
  const before = await findOwn(context, found, signal);
  if (!before.record.isExiting) {
    if (commitsBalances(found.version) && (await needsKey(context, before, signal))) await askForCommitment(context, found, signal);
    await client.send([rawOf(context, found).operations.exit({ rollup })], { signal });
  }
  const leaving = await findOwn(context, found, signal);
  const willShowKey = await needsKey(context, leaving, signal);
  for (;;) {
    const remainingMs = leaving.record.exitAtMs - (await statusOf(context, { signal })).disputeMs;
    if (remainingMs <= 0) break;
    if (request.wait !== true || signal?.aborted === true) return { stage: "waiting", rollup, remainingMs, showsKey: willShowKey };
    await pause(Math.min(EXIT_POLL_MS.max, Math.max(EXIT_POLL_MS.min, remainingMs)), signal);
  }
  // A plan may have upgraded the module meanwhile.
  const own = await findOwn(context, await findRollup(context, { rollup, signal }), signal);
  const showsKey = await needsKey(context, own, signal);
  if (own.units > 0n) await openPayout(context, own.rollup, signal);
  const receipt = await client.send([claimOf(context, own, { showsKey })], { sealed: false, signal });
  return { stage: "exited", rollup, symbol: asset.symbol, amount: amountOf(asset, own.units), receipt, showsKey };
}

/** ZK28: an empty transfer batch has the operator name the account, which it never does once that is leaving. An exit goes on without
 *  it. */
async function askForCommitment(context: Context, rollup: Rollup, signal: AbortSignal | undefined): Promise<void> {
  try {
    const payment = await submit(context, rollup, { transfers: [], withdrawal: 0n }, { signal });
    await awaitSettled(context, rollup, payment, { signal, waitMs: COMMITMENT_WAIT_MS });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
  }
}

/** ZK16: only a proof that is as recent as the account's may say that it has no commitment. */
async function needsKey({ raw }: Context, { scope, record, height }: OwnAccount, signal: AbortSignal | undefined): Promise<boolean> {
  if (record.salt === 0n || !commitsBalances(scope.version)) return record.salt !== 0n;
  const proven = await raw.commitments.prove({ rollup: scope.rollup, id: scope.id }, { minHeight: height, signal });
  return orThrow(proven, READ).value === undefined;
}

function claimOf(context: Context, { scope, record, key }: OwnAccount, { showsKey }: { readonly showsKey: boolean }) {
  const [{ operations }, { rollup }, { salt }] = [rawOf(context, scope), scope, record];
  if (showsKey || salt === 0n) return operations.claim({ rollup, key: showsKey ? hexOfElement(key) : ZERO_HEX });
  return operations.claimBalance({ rollup, balance: unmaskBalance(key, record), blinding: hexOfElement(blindingOf({ key, salt })) });
}
