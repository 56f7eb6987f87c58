/** The parts of a node's responses about blocks, transactions and accounts that the explorer shows. */

import { accountRoute, blockRoute, blocksRoute } from "../../../types/rpc/chain.ts";
import { detailsRoute, executedOperation, historyRoute } from "../../../types/rpc/transactions.ts";
import { LIST_MAX } from "../../../types/rpc/values.ts";
import { type Infer, select, t } from "../../../types/schema/index.ts";

export const STEPS = ["accepted", "listed", "proposed", "certified", "final", "opened", "executed"] as const;

const ROW = ["height", "timeMs", "proposer", "builder?", "paid", "transactionCount", "sealedCount", "view"] as const;
const RESULT = ["hash", "code", "codeName?", "lane"] as const;
const OPERATION = ["position?", "kind", "asset", "account", "amount", "terms?", "slots?", "code?", "codeName?", "advice?"] as const;
const TRANSACTION = [...RESULT, "height", "index", "timeMs", "sender?", "operationCount?", { "operations?": OPERATION }] as const;
const TIMES = STEPS.map((step) => `${step}?` as const);

const rows = select(blocksRoute.response, [{ blocks: ROW }]);
const block = select(blockRoute.response, [
  ...ROW,
  "hash",
  "parentHash",
  "transactions",
  { "receipts?": RESULT, "bundleReceipts?": RESULT },
]);
const operation = select(executedOperation, OPERATION);
const details = select(detailsRoute.response, [...TRANSACTION, { "times?": TIMES }]);
const history = select(historyRoute.response, [{ transactions: TRANSACTION }, "next?"]);
const BUILDER = ["bond", "feeRecipient", "unbondingHeight?"] as const;
const account = select(accountRoute.response, ["executedHeight", { "record?": ["available"], "builder?": BUILDER }]);
// The SDK's reader of a whole genesis needs the codecs, which only the worker loads.
const assets = t.object({
  genesis: t.object({ parameters: t.object({ feeAsset: t.u32 }), assets: t.list(t.object({ asset: t.u32, decimals: t.u8 }), LIST_MAX) }),
});

export type BlockRow = Infer<typeof rows>["blocks"][number];
export type ShownBlock = NonNullable<ReturnType<typeof blockOf>>;
export type Operation = ReturnType<typeof describeOperation>;
export type Details = ReturnType<typeof describeTransaction>;
export type ShownAccount = NonNullable<ReturnType<typeof accountOf>>;
export type Assets = NonNullable<ReturnType<typeof assetsOf>>;

export const blockRowsOf = (json: unknown): readonly BlockRow[] | undefined => rows.read(json)?.blocks;

/** `results` are in the order of the block, followed by those of its bundle. */
export function blockOf(json: unknown) {
  const response = block.read(json);
  const results = [...(response?.receipts ?? []), ...(response?.bundleReceipts ?? [])];
  return response && { ...response, results: results.map((result) => ({ ...result, codeName: nameOfCode(result.code, result.codeName) })) };
}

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

export function accountOf(json: unknown) {
  const response = account.read(json);
  return response && { ...response, available: response.record?.available };
}

/** The fee asset, and the decimals of each asset of the genesis. */
export function assetsOf(json: unknown): { readonly feeAsset: number; readonly decimals: ReadonlyMap<number, number> } | undefined {
  const genesis = assets.read(json)?.genesis;
  return (
    genesis && { feeAsset: genesis.parameters.feeAsset, decimals: new Map(genesis.assets.map(({ asset, decimals }) => [asset, decimals])) }
  );
}

/** Proofs cover result codes and not their names, so a node must not be able to call a failure "ok", or a success anything else. */
const nameOfCode = (code: number, reported = "unknown"): string => (code === 0 ? "ok" : `code ${code}: ${reported}`);

function describeTransaction(
  transaction: Infer<typeof history>["transactions"][number],
  times: { [Step in (typeof STEPS)[number]]?: number | undefined } = {},
) {
  const { code, codeName, operations } = transaction;
  return { ...transaction, codeName: nameOfCode(code, codeName), operations: operations?.map(describeOperation), times };
}

/** `terms` has, as text, the fields of an operation on markets or of a declared module. */
function describeOperation({ terms = {}, slots, codeName, ...rest }: Infer<typeof operation>) {
  const isDeclared = slots !== undefined;
  // Users write the text of a declared operation. It is shown whole and in quotes, so that it cannot pass for another field.
  const termText = (term: unknown): string => (isDeclared ? JSON.stringify(term) : String(term).slice(0, 64));
  const fields = Object.entries(terms).map(([name, term]) => `${name} ${termText(term)}`);
  return {
    ...rest,
    terms: fields.length === 0 && !isDeclared ? undefined : fields.join(", "),
    codeName: rest.code === undefined ? undefined : nameOfCode(rest.code, codeName),
  };
}
