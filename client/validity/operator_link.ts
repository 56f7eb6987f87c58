/** ZK11: a wallet's request to the operator. It believes no sheet that it has not signed itself. */

import { type HashedSheet, hashedSheetOf, isSignedBy, isWellFormed, splitSheets } from "../../crypto/validity/sheets.ts";
import { asciiBytes } from "../../types/bytes.ts";
import { hexOfElement } from "../../types/validity/elements.ts";
import {
  OPERATOR_PATH,
  type OperatorRequest,
  type OperatorResponse,
  requestSchema,
  responseSchema,
} from "../../types/validity/operator.ts";
import { request } from "../http.ts";
import { type Context, type OwnAccount, type RollupChoice, refusal } from "./context.ts";

/** Which rollup a call means, and where its operator is. */
export interface OperatorChoice extends RollupChoice {
  /** Default: the address that the operator has put on the chain. */
  readonly operatorUrl?: string | undefined;
}

export interface OperatorView {
  readonly result: OperatorResponse["result"];
  readonly settled: readonly HashedSheet[];
  readonly pending: readonly HashedSheet[];
}

const REQUEST_DEADLINE_MS = 15_000;

/** Whether a view key may travel to this address. */
export function isSafeUrl(text: string): boolean {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  return url?.protocol === "https:" || (url?.protocol === "http:" && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname));
}

/** Throws ClientError "operatorUnreachable". */
export async function askOperator(
  { session }: Context,
  { rollup, scope, key, record }: OwnAccount,
  { payees = [], sheet, operatorUrl, signal }: OperatorChoice & Partial<Pick<OperatorRequest, "payees" | "sheet">>,
): Promise<OperatorView> {
  const unreachable = (why: string) =>
    refusal("operatorUnreachable", `The operator of rollup ${rollup.rollup} ${why}. To leave without it: sealstone private exit`);
  const base = operatorUrl ?? rollup.url;
  if (!isSafeUrl(base)) throw unreachable(base === "" ? "has named no address yet" : "needs an https address, or one on this machine");
  const json = requestSchema.write({ rollup: scope.rollup, id: scope.id, key: hexOfElement(key), payees, ...(sheet && { sheet }) });
  const body = { contentType: "application/json", bytes: asciiBytes(JSON.stringify(json)) };
  const url = `${base.replace(/\/+$/, "")}${OPERATOR_PATH}`;
  const answer = await request(session.options.fetch ?? fetch, { url, body, deadlineMs: REQUEST_DEADLINE_MS, signal });
  const response = answer.ok ? responseSchema.read(answer.value.json) : undefined;
  if (response === undefined) throw unreachable(answer.ok ? "sent no valid response" : "does not respond");
  const sheets = response.sheets.filter((each) => isWellFormed(scope, each)).map((each) => hashedSheetOf(scope, each));
  // The links from the proven state vouch for the settled ones.
  const { settled, pending } = splitSheets(sheets, record.lastSheet);
  if (!pending.every((each) => isSignedBy(record.owner, scope, each))) throw unreachable("shows a sheet that you have not signed");
  return { result: response.result, settled, pending };
}
