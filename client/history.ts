/** The history of an account, as one node reports it. `createLightClient` proves the position of a transaction. */

import "./codecs.ts";

import type { AccountId } from "../types/ids.ts";
import { historyRoute } from "../types/rpc/transactions.ts";
import { type Infer, select } from "../types/schema/index.ts";
import { OPERATION_KINDS, type OperationKind } from "../types/transactions/transaction.ts";

const OPERATION = ["kind?", "asset", "account", "amount", "reference", "codeName?"] as const;
const page = select(historyRoute.response, [
  "toHeight",
  "next?",
  {
    transactions: [
      "hash",
      "height",
      "index",
      "timeMs",
      "sender",
      "lane",
      "code",
      "codeName?",
      "operationCount?",
      { "operations?": OPERATION },
    ],
  },
]);
type Listed = Infer<typeof page>["transactions"][number];
type ListedOperation = NonNullable<Listed["operations"]>[number];

export interface HistoryPage extends Omit<Infer<typeof page>, "transactions"> {
  /** The newest first. Pass `next` as `before` for the next page; it is undefined on the last one. */
  readonly transactions: readonly HistoryTransaction[];
}

export interface HistoryTransaction extends Omit<Listed, "operations"> {
  readonly sender: AccountId;
  readonly codeName: string;
  /** All if the account sent the transaction, otherwise those that name it; at most 64. Undefined if nobody can read them. */
  readonly operations: readonly HistoryOperation[] | undefined;
}

export interface HistoryOperation extends ListedOperation {
  /** Undefined: a kind that this version does not know. */
  readonly kind: OperationKind | undefined;
}

export function historyPageOf(json: unknown): HistoryPage | undefined {
  const response = page.read(json);
  const transactions = response?.transactions.flatMap(transactionOf) ?? [];
  return response?.transactions.length === transactions.length ? { ...response, transactions } : undefined;
}

function transactionOf({ sender, codeName, operations, ...rest }: Listed): HistoryTransaction[] {
  const known = operations?.map(({ kind = "", ...operation }) => ({
    kind: Object.hasOwn(OPERATION_KINDS, kind) ? (kind as OperationKind) : undefined,
    ...operation,
  }));
  return sender === null ? [] : [{ ...rest, sender, codeName: codeName ?? `code ${rest.code}`, operations: known }];
}
