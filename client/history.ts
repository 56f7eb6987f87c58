/** The history of an account as a node tells it, read by hand (CL4). It is the word of that node: `createLightClient` proves the place of a transaction. */

import type { AccountId, Height, TimestampMs, TransactionHash } from "../types/ids.ts";
import "./codecs.ts";

import { OPERATION_KINDS, type OperationKind } from "../types/transactions/transaction.ts";
import { amountOf, hashOf, integerOf, listOf, objectOf, textOf } from "./json.ts";

export interface HistoryPage {
  /** What was executed after this height is not in it yet. */
  readonly toHeight: Height;
  /** The newest first. */
  readonly transactions: readonly HistoryTransaction[];
  /** Give it as `before` for the next page; undefined: this was the last one. */
  readonly next: string | undefined;
}

export interface HistoryTransaction {
  readonly hash: TransactionHash;
  readonly height: Height;
  /** In its block. */
  readonly index: number;
  readonly timeMs: TimestampMs;
  readonly sender: AccountId;
  readonly lane: "sealed" | "bundle" | "open";
  /** 0: success. */
  readonly code: number;
  readonly codeName: string;
  /** Of the account's own transactions all, of others those that name it; 64 at most. Undefined where nobody can read them. */
  readonly operations: readonly HistoryOperation[] | undefined;
  /** How many the transaction has. */
  readonly operationCount: number | undefined;
}

export interface HistoryOperation {
  /** Undefined: a kind that this version does not know. */
  readonly kind: OperationKind | undefined;
  readonly asset: number;
  readonly account: AccountId;
  readonly amount: bigint;
  readonly reference: number;
  /** "ok", or why it failed; undefined where it did not run. */
  readonly codeName: string | undefined;
}

const PAGE_MAX = 1_024;
const OPERATIONS_MAX = 1_024;

export function historyPageOf(json: unknown): HistoryPage | undefined {
  const answer = objectOf(json);
  const toHeight = integerOf(answer?.toHeight) as Height | undefined;
  const transactions = listOf(answer?.transactions, transactionOf, PAGE_MAX);
  return toHeight === undefined || transactions === undefined ? undefined : { toHeight, transactions, next: textOf(answer?.next) };
}

function transactionOf(item: unknown): HistoryTransaction | undefined {
  const json = objectOf(item);
  const [hash, sender] = [hashOf<TransactionHash>(json?.hash), hashOf<AccountId>(json?.sender)];
  const [height, index, timeMs, code] = [json?.height, json?.index, json?.timeMs, json?.code].map(integerOf);
  const lane = json?.lane;
  if (hash === undefined || sender === undefined || height === undefined || index === undefined) return undefined;
  if (timeMs === undefined || code === undefined || (lane !== "sealed" && lane !== "bundle" && lane !== "open")) return undefined;
  return {
    ...{ hash, sender, index, lane, code, height: height as Height, timeMs: timeMs as TimestampMs },
    codeName: textOf(json?.codeName) ?? `code ${code}`,
    operations: listOf(json?.operations, operationOf, OPERATIONS_MAX),
    operationCount: integerOf(json?.operationCount),
  };
}

function operationOf(item: unknown): HistoryOperation | undefined {
  const json = objectOf(item);
  const [asset, reference] = [integerOf(json?.asset), integerOf(json?.reference)];
  const [account, amount, kind] = [hashOf<AccountId>(json?.account), amountOf(json?.amount), textOf(json?.kind)];
  if (asset === undefined || reference === undefined || account === undefined || amount === undefined) return undefined;
  const isKnown = kind !== undefined && Object.hasOwn(OPERATION_KINDS, kind);
  return { kind: isKnown ? (kind as OperationKind) : undefined, asset, account, amount, reference, codeName: textOf(json?.codeName) };
}
