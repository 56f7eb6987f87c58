/** Payments, balances and the faucet, with decimal amounts and symbols. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { AccountId, Height } from "../../types/ids.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { isUnavailable } from "../http.ts";
import { openAccount, transfer } from "../operations.ts";
import { findCold } from "../rent/cold.ts";
import { type FaucetReceipt, type FaucetRequest, requestFunds } from "../testnet.ts";
import { formatUnits, parseDecimal, parseUnits } from "../units.ts";
import { type Asset, asInput, describeUnits, parseAssetName, type ResolveAsset } from "./assets.ts";
import { readCurrent } from "./consistency.ts";
import { ClientError, checkKeys, inputError, orThrow, receiptOrThrow, show } from "./errors.ts";
import { fail, unanswered, withAdvice } from "./failures.ts";
import type { OperationOptions, ProvenReadOptions, ReadOptions, Receipt } from "./interface.ts";
import type { Node } from "./nodes.ts";
import { chainOf, readRpc } from "./reads.ts";
import type { Transactions } from "./send.ts";
import { accountOf, idOf, type Session } from "./session.ts";

export interface Payment extends OperationOptions {
  /** The payee's id: 64 hex digits. */
  readonly to: string;
  /** A string is a decimal in whole units, such as "12.50" or "12.50 USD". A bigint counts smallest units. */
  readonly amount: string | bigint;
  /** A symbol or a number. Default: the fee asset. */
  readonly asset?: string | number | undefined;
  /** Opens the payee's account in this asset if it has none, for a deposit that you pay. An id has no checksum, so be sure of it. Default:
   *  false, and a payment to an account that is not open fails with "payeeNotFound". */
  readonly open?: boolean | undefined;
  /** Your number for the payment, from 1 to 2^53 - 1, which statements show. Needs a chain with the module `statements`. */
  readonly reference?: number | undefined;
}

export interface BalanceOptions extends ProvenReadOptions {
  /** Default: the client's own account. */
  readonly account?: string | undefined;
  /** A symbol or a number. Default: the fee asset. */
  readonly asset?: string | number | undefined;
}

/** What an account can spend, as the validators certified it. Pending transfers are deducted, and an issuer's balance is negative. */
export interface Balance extends Asset {
  readonly account: AccountId;
  /** A decimal in whole units, such as "12.5". Undefined if `decimals` is. */
  readonly amount: string | undefined;
  /** In smallest units. */
  readonly units: bigint;
  /** For people, such as "12.5 USD". */
  readonly text: string;
  /** False if the account does not exist in this asset. Its balance is 0 then. */
  readonly isOpen: boolean;
  /** The balance is that after this block. */
  readonly height: Height;
  /** On a chain with rent: what is proven to be in cold storage, if anything. It comes on top, and a payment revives it. */
  readonly cold?: Pick<Balance, "amount" | "units" | "text">;
}

export interface FaucetOptions extends Omit<FaucetRequest, "account">, Pick<ReadOptions, "signal"> {
  /** Default: the client's own account. */
  readonly account?: string | undefined;
}

export interface PaymentContext {
  readonly session: Session;
  readonly transactions: Transactions;
  readonly resolveAsset: ResolveAsset;
}

const PAYMENT_KEYS = [
  "to",
  "amount",
  "asset",
  "open",
  "reference",
  "sealed",
  "padded",
  "prove",
  "expiresAfter",
  "fee",
  "feeCap",
  "join",
  "onSigned",
  "signal",
] satisfies (keyof Payment)[];
const UNITS_END = 2n ** 128n;
/** CL65: a payee that was paid counts as open for so long. If it has been closed since, the payment fails and moves nothing. */
const PAYEE_MS = 10_000;
const PAYEES_MAX = 4_096;

/** By payee and asset. */
export const createPayeeMemory = () => createBoundedMap<string, number>(PAYEES_MAX);

export async function pay(
  context: PaymentContext & { readonly paidUntilMs: ReturnType<typeof createPayeeMemory> },
  payment: Payment,
): Promise<Receipt> {
  const { session, transactions, paidUntilMs } = context;
  // A misspelt `asset` would otherwise mean the fee asset.
  checkKeys(payment, PAYMENT_KEYS, 'pay({ to, amount: "12.50", asset: "USD" })');
  const { to: payee, amount, asset: name, open = false, reference, ...options } = payment;
  const to = idOf(payee, "to");
  if (session.signer === undefined) orThrow(fail("noAccount"), { what: "The payment was not sent", type: "notSent" });
  if (to === session.signer?.id) throw inputError("`to` is the paying account. Name another payee.");
  if (typeof open !== "boolean") throw inputError(`\`open\` must be true or false, not ${show(open)}.`);
  if (reference !== undefined && !(Number.isSafeInteger(reference) && reference > 0))
    throw inputError(`\`reference\` must be a whole number from 1 to 2^53 - 1, not ${show(reference)}.`);
  const { asset, units, text } = await beforeSending(amountOf(context, { amount, name }));
  if (units <= 0n || units >= UNITS_END)
    throw inputError(`\`amount\` must be above 0 and below 2^128 smallest units, not ${show(amount)}.`);
  const { signal } = options;
  const lookUp = () => readRpc(session, (rpc) => rpc.account({ account: to, asset }, { nonces: 0, signal }), { signal });
  // CL52: a request would show the payee of an encrypted payment, so such a payment carries the opening unasked.
  const mayLook = async () => options.sealed === false || (await chainOf(session)).genesis.parameters.sealingSuite === SEALING_SUITES.none;
  const wasPaid = performance.now() < (paidUntilMs.peek(`${to} ${asset}`) ?? 0);
  const isNeeded = async () => !(await mayLook()) || (!wasPaid && (await lookUp()).available === undefined);
  const isOpening = open && (await beforeSending(isNeeded()));
  const operations = [...(isOpening ? [openAccount({ account: to, asset })] : []), transfer({ to, asset, amount: units, reference })];
  // Not linked, so that the transfer also succeeds if somebody else opens the account first.
  const result = await transactions.send(operations, { ...options, atomic: false });
  if (open) paidUntilMs.set(`${to} ${asset}`, result.ok ? performance.now() + PAYEE_MS : 0);
  const explained = !result.ok && result.type === "executed" ? Object.assign(result, { advice: adviceOn(result, open) }) : result;
  return receiptOrThrow(explained, { subject: `The payment of ${text} to ${to.slice(0, 8)}…`, resume: transactions.resume });
}

function adviceOn({ reason, advice }: { readonly reason: string; readonly advice: string }, open: boolean): string {
  if (reason === "reservedField") return "Only a chain with the module `statements` takes a reference.";
  return reason === "payeeNotFound" && !open ? `${advice} If the id is right, \`open: true\` or --open does that.` : advice;
}

/** A read that fails here means that nothing was sent. */
async function beforeSending<T>(reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof ClientError) || error.type !== "read") throw error;
    const { reason, advice, cause } = error;
    throw new ClientError(`The payment was not sent (${reason}). ${advice}`, { type: "notSent", reason, advice, cause });
  }
}

export async function amountOf(
  { session, resolveAsset }: Omit<PaymentContext, "transactions">,
  { amount, name }: { readonly amount: Payment["amount"]; readonly name: Payment["asset"] },
): Promise<{ readonly asset: number; readonly units: bigint; readonly text: string }> {
  if (typeof amount === "bigint") {
    const named = name === undefined ? (await chainOf(session)).genesis.parameters.feeAsset : parseAssetName(name);
    // Smallest units of a numbered asset need no proof.
    const asset = typeof named === "number" ? { asset: named, symbol: `asset ${named}`, decimals: undefined } : await resolveAsset(named);
    return { asset: asset.asset, units: amount, text: describeUnits(amount, asset) };
  }
  // A number is refused, because 5 and 5n would differ by the asset's decimals.
  if (typeof amount !== "string")
    throw inputError(`\`amount\` must be a string such as "12.50", or a bigint in smallest units, not ${show(amount)}.`);
  const [, decimal = amount, symbol] = /^\s*([\d.,]+)\s+(\S*[a-z].*)$/i.exec(amount) ?? [];
  asInput(() => parseDecimal(decimal, "the amount"));
  const asset = await resolveAsset(symbol ?? name);
  if (symbol !== undefined && name !== undefined && (await resolveAsset(name)).asset !== asset.asset)
    throw inputError(`The amount is in ${asset.symbol}, but the asset is ${show(name)}. Name only one of them.`);
  const { decimals } = asset;
  if (decimals === undefined)
    throw inputError(`Nothing proves the decimals of ${asset.symbol}, which has no symbol. Give the amount in smallest units.`);
  const units = asInput(() => parseUnits(decimal, decimals));
  return { asset: asset.asset, units, text: describeUnits(units, asset) };
}

export async function balance({ session, resolveAsset }: PaymentContext, options: BalanceOptions = {}): Promise<Balance> {
  checkKeys(options, ["account", "asset", "minHeight", "linearizable", "urgent", "signal"], 'balance({ account, asset: "USD" })');
  const { signal } = options;
  const account = accountOf(session, options.account);
  const asset = await resolveAsset(options.asset);
  const query = { account, asset: asset.asset };
  /** The height that each node had executed when it first reported another balance than it could prove. */
  const awaited = new Map<Node, number>();
  let hasRent = false;
  const read = await readCurrent(session, options, async (node, { minHeight, light }) => {
    const shown = await node.rpc.account(query, { nonces: 0, signal });
    if (!shown.ok) return unanswered(shown.failure);
    hasRent ||= shown.value.lease !== undefined;
    const proven = await light.verifyBalance({ ...query, certified: shown.value.certified });
    if (!proven.ok) return withAdvice(proven);
    // CL15: certified state is a few blocks old. If the node has seen the balance change since, wait until that is certified too.
    const isCurrent = proven.value === shown.value.available;
    if (!isCurrent && !awaited.has(node)) {
      const status = await node.rpc.status({ signal });
      if (!status.ok) return unanswered(status.failure);
      awaited.set(node, status.value.executedHeight);
    }
    return proven.header.executedHeight >= Math.max(minHeight, isCurrent ? 0 : (awaited.get(node) ?? 0)) ? proven : fail("behind");
  });
  const { value, header } = orThrow(read, { what: "The balance could not be proven" });
  const height = header.executedHeight;
  const describe = (units: bigint) => {
    const amount = asset.decimals === undefined ? undefined : formatUnits(units, asset.decimals);
    return { amount, units, text: describeUnits(units, asset) };
  };
  const hot = { account, ...asset, ...describe(value ?? 0n), isOpen: value !== undefined, height };
  // CS13: one node may also deny that the chain has rent.
  if (!hasRent && (hot.isOpen || session.nodes.inOrder().length === 1)) return hot;
  const found = await findCold(session, account, { minHeight: height, signal });
  if (!found.ok && !hasRent) return hot;
  const leaves = orThrow(found, { what: "The cold balance could not be proven" }).leaves.filter((leaf) => leaf.asset === asset.asset);
  return leaves.length === 0 ? hot : { ...hot, cold: describe(leaves.reduce((sum, leaf) => sum + leaf.amount, 0n)) };
}

export async function faucet({ session }: PaymentContext, options: FaucetOptions = {}): Promise<FaucetReceipt> {
  checkKeys(options, ["account", "amount", "asset", "signal"], 'faucet({ account, amount: "100", asset: "USD" })');
  const { signal } = options;
  const request = { ...options, account: accountOf(session, options.account) };
  if (request.amount !== undefined && typeof request.amount !== "string")
    throw inputError(`\`amount\` must be a string such as "12.50", not ${show(request.amount)}.`);
  const sent = await session.nodes.ask(async ({ connection }) => {
    const answer = await requestFunds(connection, request);
    if (answer.ok) return answer;
    return isUnavailable(answer) ? fail("noFaucet") : unanswered(answer.failure);
  }, signal);
  const { value } = orThrow(sent, { what: "The faucet did not pay" });
  session.seen.noteWritten({ height: value.height, isProven: false });
  // The next transaction is drafted with a node that must know the new account.
  await readRpc(session, (rpc) => rpc.status({ signal }), { signal });
  return value;
}
