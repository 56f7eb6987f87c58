/** `GET /v1/accounts/:id/history`: the transactions that an account sent or that name it, the newest first, by pages. */

import type { Hono } from "hono";
import * as z from "zod";
import { receiptAt } from "../../../storage/indexes/receipt_positions.ts";
import type { TransactionLocation } from "../../../storage/interface.ts";
import type { AccountId, Height } from "../../../types/ids.ts";
import { operationJson } from "../../../types/transactions/operation_json.ts";
import { OPERATION_BYTES, operationFromSsz, operationType } from "../../../types/transactions/transaction.ts";
import type { TransactionContent } from "../../history/contents.ts";
import type { NodeCore } from "../core.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import { accountText, readParameters, wholeNumber } from "../http/parameters.ts";

export const HISTORY_PAGE_MAX = 100;
/** Of one transaction; it may have a thousand. */
export const HISTORY_OPERATIONS_MAX = 64;
/** Transactions read before the event loop gets its turn. */
const SLICE = 8;

const BEFORE = "before must be what `next` of an earlier page was";
export const historyParameters = {
  path: z.object({ id: accountText("an account is 64 lower-case hex digits") }),
  query: z.object({
    before: z
      .string({ error: BEFORE })
      .regex(/^[1-9]\d{0,11}-\d{1,5}$/, { error: BEFORE })
      .optional()
      .meta({ description: "`next` of the page before; left out: begin with the newest" }),
    count: wholeNumber({ min: 1, max: HISTORY_PAGE_MAX, error: `count must be a number from 1 to ${HISTORY_PAGE_MAX}` }).default(50),
  }),
};

export function addHistoryRoute(app: Hono, core: NodeCore): void {
  app.get("/v1/accounts/:id/history", async (context) => {
    const asked = readParameters(context, historyParameters, "for example /v1/accounts/<key>/history?count=20");
    if (asked instanceof Response) return asked;
    const { history, contents } = core;
    if (history === undefined || contents === undefined) {
      const advice = 'ask another node; its operator may have switched it off ("rpc.history" of the configuration)';
      return failureResponse(notFound("this node keeps no history of accounts", advice));
    }
    const places = history.find(asked.id, { before: asked.before === undefined ? undefined : placeOf(asked.before), count: asked.count });
    const transactions: HistoryTransaction[] = [];
    for (const [at, place] of places.entries()) {
      const shown = transactionJson(core, { place, account: asked.id });
      if (shown !== undefined) transactions.push(shown);
      if (at % SLICE === SLICE - 1) await new Promise<void>((resolve) => setImmediate(resolve));
    }
    const last = places.length < asked.count ? undefined : places.at(-1);
    const next = last === undefined ? null : `${last.height}-${last.index}`;
    return context.json({ account: asked.id, toHeight: history.height, transactions, next });
  });
}

function placeOf(cursor: string): TransactionLocation {
  const [height, index] = cursor.split("-").map(Number);
  return { height: height as Height, index: index as number };
}

type HistoryTransaction = Readonly<Record<string, unknown>>;

/** `account`: only operations that name it, unless it sent them; undefined: all. */
export function transactionJson(
  core: NodeCore,
  { place, account }: { readonly place: TransactionLocation; readonly account: AccountId | undefined },
): HistoryTransaction | undefined {
  const { height, index } = place;
  const stored = core.blockAt(height);
  const receipt = stored?.operation && receiptAt(stored.operation, index);
  if (stored?.operation === undefined || receipt === undefined) return undefined;
  const { header, transactions } = stored.block;
  const content = core.contents?.({ block: stored.block, operation: stored.operation })(index);
  const lane = index < header.sealedCount ? "sealed" : index < transactions.length ? "open" : "bundle";
  const { code, operationCodes, hash } = receipt;
  const operations = content && operationsJson(core, { content, account, codes: operationCodes });
  return {
    ...{ height, index, timeMs: header.timeMs, hash, lane, sender: content?.sender ?? null },
    ...{ code, codeName: core.describeCode(code), operations: operations ?? null },
    operationCount: content?.operations === undefined ? null : content.operations.length / OPERATION_BYTES,
  };
}

function operationsJson(
  core: NodeCore,
  given: { readonly content: TransactionContent; readonly account: AccountId | undefined; readonly codes: readonly number[] },
) {
  const { content, account, codes } = given;
  const { operations: bytes, sender } = content;
  if (bytes === undefined) return undefined;
  const shown: unknown[] = [];
  for (let position = 0; position * OPERATION_BYTES < bytes.length && shown.length < HISTORY_OPERATIONS_MAX; position++) {
    const encoded = bytes.subarray(position * OPERATION_BYTES, (position + 1) * OPERATION_BYTES);
    const operation = operationFromSsz(operationType.deserialize(encoded));
    if (account !== undefined && sender !== account && operation.account !== account) continue;
    const code = codes[position];
    shown.push({
      position,
      ...operationJson(operation),
      code: code ?? null,
      codeName: code === undefined ? null : core.describeCode(code),
    });
  }
  return shown;
}
