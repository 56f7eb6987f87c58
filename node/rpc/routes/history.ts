/** `GET /v1/accounts/:id/history`: the transactions that an account sent or that name it, the newest first, by pages. */

import { receiptAt } from "../../../storage/indexes/receipt_positions.ts";
import type { TransactionLocation } from "../../../storage/interface.ts";
import type { TransactionReceipt } from "../../../types/application.ts";
import type { AccountId, Height } from "../../../types/ids.ts";
import { type executedOperation, historyRoute, type transactionContents } from "../../../types/rpc/transactions.ts";
import type { Infer } from "../../../types/schema/index.ts";
import { shownOperations } from "../../../types/transactions/operation_json.ts";
import { OPERATION_BYTES } from "../../../types/transactions/transaction.ts";
import { slotsOf, type TransactionContent } from "../../history/contents.ts";
import { declarationsOf } from "../../modules/declarations.ts";
import { ask } from "../../threads/ask.ts";
import type { NodeCore, StoredBlock } from "../core.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import type { ServedRoute } from "../http/serve.ts";
import { serveStored } from "../http/serve_stored.ts";
import { nameResults } from "../modules/results.ts";

/** Operations shown of one transaction, which may have 1,024. */
const HISTORY_OPERATIONS_MAX = 64;
/** Transactions read before the event loop gets its turn. */
const SLICE = 8;

export const historyRoutes = (core: NodeCore): ServedRoute[] => [
  serveStored(core, historyRoute, async ({ id: account, before, count }) => {
    const { history, contents } = core;
    if (history === undefined || contents === undefined) {
      const advice = 'ask another node; its operator may have switched it off ("rpc.history" of the configuration)';
      return failureResponse(notFound("this node keeps no history of accounts", advice));
    }
    const wanted = { before: before === undefined ? undefined : locationOf(before), count };
    const [toHeight, locations] = await Promise.all([history.height, history.find(account, wanted)]);
    const transactions: Contents[] = [];
    for (let start = 0; start < locations.length; start += SLICE) {
      if (start > 0) await new Promise<void>((resolve) => setImmediate(resolve));
      for (const [height, ofHeight] of Map.groupBy(locations.slice(start, start + SLICE), (location) => location.height))
        transactions.push(...(await readContents(core, height, ofHeight, account)));
    }
    const last = locations.length < count ? undefined : locations.at(-1);
    return { account, toHeight, transactions, next: last === undefined ? null : `${last.height}-${last.index}` };
  }),
];

function locationOf(cursor: string): TransactionLocation {
  const [height, index] = cursor.split("-").map(Number);
  return { height: height as Height, index: index as number };
}

type Contents = Infer<typeof transactionContents>;

/** TH2: each request gets its own copy of the block, so it must not hold one while it waits for the next. */
async function readContents(
  core: NodeCore,
  height: Height,
  locations: readonly TransactionLocation[],
  account: AccountId,
): Promise<Contents[]> {
  const stored = await ask(core, "blockAt", height);
  return locations.flatMap((location) => contentsOf(core, stored, { location, account }) ?? []);
}

/** With an `account` that did not send the transaction, only the operations that name that account are shown. */
export function contentsOf(
  core: NodeCore,
  stored: StoredBlock | undefined,
  { location, account }: { readonly location: TransactionLocation; readonly account: AccountId | undefined },
): Contents | undefined {
  const { height, index } = location;
  const receipt = stored?.operation && receiptAt(stored.operation, index);
  if (stored?.operation === undefined || receipt === undefined) return undefined;
  const { header, transactions } = stored.block;
  const content = core.contents?.({ block: stored.block, operation: stored.operation })(index);
  const lane = index < header.sealedCount ? "sealed" : index < transactions.length ? "open" : "bundle";
  const { code, hash } = receipt;
  const operations = content && operationsOf(core, { content, account, receipt });
  return {
    height,
    index,
    timeMs: header.timeMs,
    hash,
    lane,
    // An account's history names accounts. A single transaction names its key, as its proven bytes do.
    sender: (account && content?.account) ?? content?.sender ?? null,
    code,
    codeName: core.describeCode(code),
    operations: operations ?? null,
    operationCount: content?.operations === undefined ? null : content.operations.length / OPERATION_BYTES,
  };
}

function operationsOf(
  core: NodeCore,
  given: { readonly content: TransactionContent; readonly account: AccountId | undefined; readonly receipt: TransactionReceipt },
) {
  const { content, account, receipt } = given;
  const { operations: bytes, account: sender = content.sender } = content;
  if (bytes === undefined) return undefined;
  const shown: Infer<typeof executedOperation>[] = [];
  const { operationCodeNames, hintAt } = nameResults(core, receipt, () => content);
  for (const { position, fields, accounts } of shownOperations(slotsOf(bytes), declarationsOf(core.declared))) {
    if (account !== undefined && sender !== account && !accounts.includes(account)) continue;
    const [code = null, codeName = null] = [receipt.operationCodes[position], operationCodeNames[position]];
    shown.push({ position, ...fields, code, codeName, advice: hintAt(position) });
    if (shown.length === HISTORY_OPERATIONS_MAX) break;
  }
  return shown;
}
