/** The parts of a node's responses about blocks and transactions that the explorer shows. */

import { blockRoute, blocksRoute } from "../../../types/rpc/chain.ts";
import { detailsRoute, executedOperation, historyRoute } from "../../../types/rpc/transactions.ts";
import { type Infer, select } from "../../../types/schema/index.ts";

export const STEPS = ["accepted", "listed", "proposed", "certified", "final", "opened", "executed"] as const;

const ROW = ["height", "timeMs", "proposer", "builder?", "paid", "transactionCount", "sealedCount", "view"] as const;
const RESULT = ["hash", "code", "codeName?", "lane"] as const;
const RECEIPT = [...RESULT, "operationCodes", "operationCodeNames"] as const;
const OPERATION = ["position?", "kind", "asset", "account", "amount", "terms?", "slots?", "code?", "codeName?", "advice?"] as const;
const TRANSACTION = [...RESULT, "height", "index", "timeMs", "sender?", "operationCount?", { "operations?": OPERATION }] as const;
const TIMES = STEPS.map((step) => `${step}?` as const);

const rows = select(blocksRoute.response, [{ blocks: ROW }]);
const block = select(blockRoute.response, [
  ...ROW,
  "hash",
  "parentHash",
  "transactions",
  { "receipts?": RECEIPT, "bundleReceipts?": RECEIPT },
]);
const operation = select(executedOperation, OPERATION);
const details = select(detailsRoute.response, [...TRANSACTION, { "times?": TIMES }]);
const history = select(historyRoute.response, [{ transactions: TRANSACTION }, "next?"]);

export type BlockRow = Infer<typeof rows>["blocks"][number];
export type ShownBlock = NonNullable<ReturnType<typeof blockOf>>;
export type Operation = ReturnType<typeof describeOperation>;
export type Details = ReturnType<typeof describeTransaction>;

export const blockRowsOf = (json: unknown): readonly BlockRow[] | undefined => rows.read(json)?.blocks;

/** `results` are in the order of the block, followed by those of its bundle. */
export function blockOf(json: unknown) {
  const response = block.read(json);
  const results = [...(response?.receipts ?? []), ...(response?.bundleReceipts ?? [])].map((receipt) => ({
    ...receipt,
    operations: receipt.operationCodes.map((code, position) => ({ code, codeName: receipt.operationCodeNames[position] })),
  }));
  return response && { ...response, results };
}

/** A block is final before it is executed. Until then its `results` are empty. */
export const isUnexecuted = ({ receipts }: ShownBlock): boolean => receipts === undefined;

export function detailsOf(json: unknown): Details | undefined {
  const response = details.read(json);
  return response && describeTransaction(response, response.times);
}

export function operationOf(json: unknown): Operation | undefined {
  const response = operation.read(json);
  return response && describeOperation(response);
}

export function historyOf(json: unknown): { readonly transactions: readonly Details[]; readonly next: string | undefined } | undefined {
  const response = history.read(json);
  return response && { transactions: response.transactions.map((each) => describeTransaction(each)), next: response.next };
}

function describeTransaction(
  transaction: Infer<typeof history>["transactions"][number],
  times: { [Step in (typeof STEPS)[number]]?: number | undefined } = {},
) {
  return { ...transaction, operations: transaction.operations?.map(describeOperation), times };
}

/** `fields` are those of an operation on markets or of a declared module, and `terms` has them as text. */
function describeOperation({ terms: fields = {}, slots, ...rest }: Infer<typeof operation>) {
  const isDeclared = slots !== undefined;
  // Users write the text of a declared operation. It is shown whole and in quotes, so that it cannot pass for another field.
  const terms = Object.entries(fields).map(([name, term]) => `${name} ${JSON.stringify(term)}`);
  return { ...rest, fields, terms: terms.length === 0 && !isDeclared ? undefined : terms.join(", ") };
}
