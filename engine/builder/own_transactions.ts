/** Signs the transactions that a user's file adds to a block (BF4). They expire with that block, so nobody can use one that it has shown. */

import type { Application, ParsedTransaction } from "../../types/application.ts";
import type { AccountId, ChainId, Height } from "../../types/ids.ts";
import { BUNDLE_TRANSACTIONS_MAX, TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { encodeMarketOperation, isEncodable, MARKET_OPERATION_KINDS, type MarketOperation } from "../../types/markets/market_operation.ts";
import { NONCE_WORDS, type SenderState } from "../../types/transactions/prechecks.ts";
import { buildTransaction, type Operation } from "../../types/transactions/transaction.ts";

export interface OwnSigner {
  /** By hash. */
  readonly signed: ReadonlyMap<string, ParsedTransaction>;
  /** Returns the error as a string. */
  sign(operations: unknown): ParsedTransaction | string;
}

/** Prices may rise before the block runs. The chain charges only what is due. */
const FEE_FACTOR = 4n;
const MARKET_TYPES: readonly unknown[] = [...Object.keys(MARKET_OPERATION_KINDS), "orderLimitSet", "cancelAfterTime"];
const NO_SIGNATURE = new Uint8Array(64);

export function createOwnSigner(options: {
  readonly application: Pick<Application, "parse" | "query">;
  readonly account: AccountId;
  readonly chainId: ChainId;
  readonly height: Height;
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Transactions whose nonces are spoken for. */
  readonly pending: readonly ParsedTransaction[];
}): OwnSigner {
  const { application, account, chainId, height, pending } = options;
  const signed = new Map<string, ParsedTransaction>();
  let nonce: number | undefined;

  function sign(given: unknown): ParsedTransaction | string {
    if (signed.size >= BUNDLE_TRANSACTIONS_MAX) return `one block has room for ${BUNDLE_TRANSACTIONS_MAX} such transactions`;
    if (!Array.isArray(given) || given.length === 0 || given.length > TRANSACTION_OPERATIONS_MAX)
      return `expected a list of 1 to ${TRANSACTION_OPERATIONS_MAX} operations`;
    const operations = Array.from(given, readOperation);
    if (!operations.every((each) => each !== undefined))
      return `operation ${operations.indexOf(undefined)} lacks a field, or has one out of range`;
    const state = application.query("senderState", account);
    if ("code" in state) return `the builder's account can send nothing (${state.code})`;
    nonce ??= pending.reduce((next, each) => (each.sender === account ? Math.max(next, each.nonce + 1) : next), nextNonceOf(state));
    const payload = { chainId, sender: account, nonce, expiryHeight: height, feeMax: 0n, operations };
    const draft = application.parse(buildTransaction({ payload, sign: () => NO_SIGNATURE }));
    if (!draft.ok) return `the chain refuses it (${draft.refusal.code})`;
    const feeMax = FEE_FACTOR * application.query("fees", draft.transaction).fee;
    const parsed = application.parse(buildTransaction({ payload: { ...payload, feeMax }, sign: options.sign }));
    if (!parsed.ok) return `the chain refuses it (${parsed.refusal.code})`;
    nonce++;
    signed.set(parsed.transaction.hash, parsed.transaction);
    return parsed.transaction;
  }

  return { signed, sign };
}

/** The nonce after the highest used one. */
function nextNonceOf({ nonceBase, usedNonces }: SenderState): number {
  const window = 32 * NONCE_WORDS;
  const isUsed = (nonce: number): boolean => (((usedNonces[(nonce % window) >> 5] as number) >>> (nonce % 32)) & 1) === 1;
  let next = nonceBase + window;
  while (next > nonceBase && !isUsed(next - 1)) next--;
  return next;
}

function readOperation(given: unknown): Operation | undefined {
  const fields = Object(given) as Readonly<Record<string, unknown>>;
  if ("type" in fields) {
    const isKnown = MARKET_TYPES.includes(fields.type) && isEncodable(given as MarketOperation);
    return isKnown ? encodeMarketOperation(given as MarketOperation) : undefined;
  }
  const { kind, flags, index, asset, account, amount, reference } = fields;
  const isInRange =
    isBelow(kind, 2 ** 8) && isBelow(flags, 2 ** 8) && isBelow(index, 2 ** 16) && isBelow(asset, 2 ** 32) && isBelow(reference, 2 ** 53);
  const isAmount = typeof amount === "bigint" && amount >= 0n && amount < 2n ** 128n;
  return isInRange && isAmount && typeof account === "string" && /^[0-9a-f]{64}$/.test(account) ? (given as Operation) : undefined;
}

export const isBelow = (value: unknown, end: number): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) < end;
