/** What a node answers about blocks, transactions and accounts, as far as the explorer shows it; read by hand. */

import { amountOf, integerOf, type JsonObject, listOf, objectOf, signedAmountOf, textOf } from "../../json.ts";
import { numberOf } from "../ask.ts";

export interface BlockRow {
  readonly height: number;
  readonly timeMs: number;
  readonly proposer: number;
  readonly builder: string | undefined;
  readonly paid: bigint;
  readonly transactionCount: number;
  readonly sealedCount: number;
  readonly view: number;
}

export interface ShownBlock extends BlockRow {
  readonly hash: string;
  readonly parentHash: string;
  /** In the order of the block, those of a bundle behind it. */
  readonly results: readonly Result[];
  readonly transactions: readonly string[];
}

export interface Result {
  readonly hash: string;
  readonly code: number;
  readonly codeName: string;
  readonly lane: string;
}

export const STEPS = ["accepted", "listed", "proposed", "certified", "final", "opened", "executed"] as const;

export interface Details {
  readonly hash: string;
  readonly height: number;
  readonly index: number;
  readonly lane: string;
  readonly sender: string | undefined;
  readonly code: number;
  readonly codeName: string;
  readonly timeMs: number;
  /** Undefined: nobody can read them. */
  readonly operations: readonly Operation[] | undefined;
  readonly operationCount: number | undefined;
  readonly times: Partial<Record<(typeof STEPS)[number], number>>;
}

export interface Operation {
  readonly kind: string;
  readonly asset: number;
  readonly account: string;
  readonly amount: bigint;
  /** Of its first slot. */
  readonly position: number | undefined;
  /** What to do about its failure. */
  readonly advice: string | undefined;
  /** The fields of an operation on markets or of a declared module, in words. */
  readonly terms: string | undefined;
  /** Undefined: it did not run. */
  readonly code: number | undefined;
  readonly codeName: string | undefined;
}

export interface ShownAccount {
  readonly available: bigint | undefined;
  readonly executedHeight: number;
  readonly builder: { readonly bond: bigint; readonly feeRecipient: string; readonly unbondingHeight: number | undefined } | undefined;
}

export interface Assets {
  readonly feeAsset: number;
  /** Decimals by asset. */
  readonly decimals: ReadonlyMap<number, number>;
}

const LIST_MAX = 65_536;

export const blockRowsOf = (value: unknown): readonly BlockRow[] | undefined =>
  listOf(objectOf(value)?.blocks, (item) => blockRowOf(objectOf(item)), LIST_MAX);

function blockRowOf(json: JsonObject | undefined): BlockRow | undefined {
  const [height, timeMs, proposer] = [integerOf(json?.height), integerOf(json?.timeMs), integerOf(json?.proposer)];
  if (json === undefined || height === undefined || timeMs === undefined || proposer === undefined) return undefined;
  const count = (name: string): number => integerOf(json[name]) ?? 0;
  return {
    ...{ height, timeMs, proposer, builder: textOf(json.builder), paid: amountOf(json.paid) ?? 0n },
    ...{ transactionCount: count("transactionCount"), sealedCount: count("sealedCount"), view: count("view") },
  };
}

export function blockOf(value: unknown): ShownBlock | undefined {
  const json = objectOf(value);
  const row = blockRowOf(json);
  const [hash, parentHash] = [textOf(json?.hash), textOf(json?.parentHash)];
  const transactions = listOf(json?.transactions, textOf, LIST_MAX);
  if (row === undefined || hash === undefined || parentHash === undefined || transactions === undefined) return undefined;
  const results = [json?.receipts, json?.bundleReceipts].flatMap((list) => listOf(list, resultOf, LIST_MAX) ?? []);
  return { ...row, hash, parentHash, transactions, results };
}

function resultOf(value: unknown): Result | undefined {
  const json = objectOf(value);
  const [hash, code] = [textOf(json?.hash), integerOf(json?.code)];
  if (hash === undefined || code === undefined) return undefined;
  return { hash, code, codeName: nameOfCode(code, json?.codeName), lane: textOf(json?.lane) ?? "" };
}

/** Proofs have numbers, and names are the node's: it must not be able to call a failure "ok", or a success anything else. */
function nameOfCode(code: number, reported: unknown): string {
  return code === 0 ? "ok" : `code ${code}: ${textOf(reported) ?? "unknown"}`;
}

export function detailsOf(value: unknown): Details | undefined {
  const json = objectOf(value);
  const result = resultOf(value);
  const [height, index, timeMs] = [integerOf(json?.height), integerOf(json?.index), integerOf(json?.timeMs)];
  if (json === undefined || result === undefined || height === undefined || index === undefined || timeMs === undefined) return undefined;
  const times = objectOf(json.times) ?? {};
  return {
    ...{ ...result, height, index, timeMs, sender: textOf(json.sender) },
    operations: listOf(json.operations, operationOf, LIST_MAX),
    operationCount: integerOf(json.operationCount),
    times: Object.fromEntries(STEPS.flatMap((name) => (numberOf(times[name]) === undefined ? [] : [[name, numberOf(times[name])]]))),
  };
}

export function operationOf(value: unknown): Operation | undefined {
  const json = objectOf(value);
  const [kind, asset, account, amount] = [textOf(json?.kind), integerOf(json?.asset), textOf(json?.account), amountOf(json?.amount)];
  if (kind === undefined || asset === undefined || account === undefined || amount === undefined) return undefined;
  const isDeclared = json?.slots !== undefined;
  // Users write the text of a declared operation. It is shown whole and in quotes, so that it cannot pass for another field.
  const termText = (term: unknown): string => (isDeclared ? JSON.stringify(term) : String(term).slice(0, 64));
  const fields = Object.entries(objectOf(json?.terms) ?? {}).map(([name, term]) => `${name} ${termText(term)}`);
  const terms = fields.length === 0 && !isDeclared ? undefined : fields.join(", ");
  const code = integerOf(json?.code);
  const codeName = code === undefined ? undefined : nameOfCode(code, json?.codeName);
  return { kind, asset, account, amount, code, terms, codeName, position: integerOf(json?.position), advice: textOf(json?.advice) };
}

export interface HistoryPage {
  readonly transactions: readonly Details[];
  /** Of the next page; undefined: this is the last one. */
  readonly next: string | undefined;
}

export function historyOf(value: unknown): HistoryPage | undefined {
  const json = objectOf(value);
  const transactions = listOf(json?.transactions, detailsOf, LIST_MAX);
  return transactions === undefined ? undefined : { transactions, next: textOf(json?.next) };
}

export function accountOf(value: unknown): ShownAccount | undefined {
  const json = objectOf(value);
  const executedHeight = integerOf(json?.executedHeight);
  if (json === undefined || executedHeight === undefined) return undefined;
  const builder = objectOf(json.builder);
  return {
    executedHeight,
    available: signedAmountOf(objectOf(json.record)?.available),
    builder: builder && {
      ...{ bond: amountOf(builder.bond) ?? 0n, feeRecipient: textOf(builder.feeRecipient) ?? "" },
      unbondingHeight: integerOf(builder.unbondingHeight),
    },
  };
}

/** Those of genesis. */
export function assetsOf(value: unknown): Assets | undefined {
  const genesis = objectOf(objectOf(value)?.genesis);
  const feeAsset = integerOf(objectOf(genesis?.parameters)?.feeAsset);
  if (feeAsset === undefined) return undefined;
  const assetOf = (item: unknown): readonly [number, number] | undefined => {
    const [asset, decimals] = [integerOf(objectOf(item)?.asset), integerOf(objectOf(item)?.decimals)];
    return asset === undefined || decimals === undefined ? undefined : [asset, decimals];
  };
  return { feeAsset, decimals: new Map(listOf(genesis?.assets, assetOf, LIST_MAX) ?? []) };
}
