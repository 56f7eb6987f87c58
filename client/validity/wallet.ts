/** The calls of an owner, in decimals and symbols. ZK5 balances and ZK8 exits need no operator. */

import { tagOf } from "../../crypto/validity/accounts.ts";
import { fitsShape } from "../../crypto/validity/sheets.ts";
import { hexOfElement, numberOfBytes } from "../../types/validity/elements.ts";
import { AMOUNT_LIMIT, ID_MAX, SALT_BYTES, SHAPES } from "../../types/validity/shapes.ts";
import { pause } from "../events.ts";
import { describeUnits } from "../modules/assets.ts";
import { ClientError, checkKeys, inputError, show } from "../modules/errors.ts";
import type { Receipt } from "../modules/interface.ts";
import { idOf } from "../modules/session.ts";
import {
  amountOf,
  CHOICE_KEYS,
  type Context,
  deriveKey,
  findId,
  findOwn,
  findRollup,
  type OwnAccount,
  type Rollup,
  type RollupChoice,
  randomBytes,
  signerOf,
  statusOf,
  unitsOf,
} from "./context.ts";
import { askOperator, type OperatorChoice } from "./operator_link.ts";
import type { Addition } from "./payments.ts";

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
  /** An account of the chain, or its id in the rollup. With an id, no node learns whom you look up. */
  readonly to: string | number;
  /** A decimal, or a bigint of the smallest units. */
  readonly amount: string | bigint;
}

/** How far an exit is. `remainingMs` is in dispute time. */
export type PrivateExit =
  | { readonly stage: "waiting"; readonly rollup: number; readonly remainingMs: number }
  | { readonly stage: "exited"; readonly rollup: number; readonly symbol: string; readonly amount: string; readonly receipt: Receipt };

export const OPERATOR_KEYS = [...CHOICE_KEYS, "operatorUrl"] as const;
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
  const [{ client, raw }, { signal }] = [context, request];
  const found = await findRollup(context, request);
  const [{ rollup }, amount] = [found, unitsOf(found, request.amount)];
  const isNew = (await findId(context, found, signerOf(context).id, signal)) === undefined;
  const keyNonce = numberOfBytes(randomBytes(SALT_BYTES));
  const tags = isNew ? [tagOf(await deriveKey(context, found, keyNonce)), tagOf(await deriveKey(context, found, keyNonce))] : [];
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
): Promise<Addition> {
  const shape = SHAPES[rollup.shape];
  const limit = `One payment has at most ${shape.transfers} transfers, to at most ${shape.places - 1} other accounts.`;
  if (!Array.isArray(given as unknown) || given.length > shape.transfers) throw inputError(limit);
  const transfers = [];
  for (const transfer of given) {
    checkKeys(transfer, ["to", "amount"], '{ to: ACCOUNT, amount: "5" }');
    const [{ to }, amount] = [transfer, unitsOf(rollup, transfer.amount)];
    if (amount >= AMOUNT_LIMIT) throw inputError(`A transfer is at most ${describeUnits(AMOUNT_LIMIT - 1n, rollup.asset)}. Split it.`);
    const payee = typeof to === "number" ? to : await findId(context, rollup, idOf(to, "to"), signal);
    if (payee === undefined || !Number.isInteger(payee) || payee < 1 || payee > Math.min(ID_MAX, rollup.lastId))
      throw inputError(`The payee ${show(to)} has no account in rollup ${rollup.rollup}. It opens one with: sealstone private deposit 0`);
    transfers.push({ payee, amount });
  }
  const payer = (await findId(context, rollup, signerOf(context).id, signal)) ?? 0;
  if (payer !== 0 && !fitsShape(shape, payer, transfers)) throw inputError(limit);
  return { transfers, withdrawal: 0n };
}

export async function exit(context: Context, request: RollupChoice & { readonly wait?: boolean | undefined }): Promise<PrivateExit> {
  checkKeys(request, [...CHOICE_KEYS, "wait"], 'exit({ asset: "USD", wait: true })');
  const [{ client, raw }, { signal }] = [context, request];
  const found = await findRollup(context, request);
  const { rollup, asset } = found;
  if (!(await findOwn(context, found, signal)).record.isExiting) await client.send([raw.operations.exit({ rollup })], { signal });
  const { record, key } = await findOwn(context, found, signal);
  for (;;) {
    const remainingMs = record.exitAtMs - (await statusOf(context, { signal })).disputeMs;
    if (remainingMs <= 0) break;
    if (request.wait !== true || signal?.aborted === true) return { stage: "waiting", rollup, remainingMs };
    await pause(Math.min(EXIT_POLL_MS.max, Math.max(EXIT_POLL_MS.min, remainingMs)), signal);
  }
  const { units } = await findOwn(context, found, signal);
  const receipt = await client.send([raw.operations.claim({ rollup, key: hexOfElement(key) })], { sealed: false, signal });
  return { stage: "exited", rollup, symbol: asset.symbol, amount: amountOf(asset, units), receipt };
}
