/** PQ4: reads rows of an SQL table, in the worker, from pages that it verifies against a certified state. */

import { pageInRecords, verifyPages } from "../../../crypto/page_proof.ts";
import { PAGES_TABLE } from "../../../types/modules/database.ts";
import type { TableApi } from "../../../types/modules/declaration.ts";
import type { DeclarationJson } from "../../../types/modules/declaration_json.ts";
import { sqlRowsRouteOf } from "../../../types/rpc/sql_rows_route.ts";
import { type RowsRequest, readRows, type SqlRows } from "../../../types/sqlite_file/rows.ts";
import { whyFailed } from "../ask.ts";
import type { Verdict } from "../proof/questions.ts";
import type { Node } from "../proof/worker.ts";
import { apiOf, unprovenOf } from "./row_proof.ts";

export interface SqlTask {
  readonly type: "sqlRows";
  readonly declaration: DeclarationJson;
  readonly request: RowsRequest;
}

export type SqlResult = Verdict<undefined> & {
  /** Also if the header is too old to count, as during a halt. They are then the node's word. */
  readonly rows?: SqlRows;
  /** Why the node gave no pages. It follows the node's name in a sentence. */
  readonly whyUnanswered?: string;
};

export async function proveSqlRows({ declaration, request }: SqlTask, { call, light }: Pick<Node, "call" | "light">): Promise<SqlResult> {
  const api = apiOf(declaration);
  const answer = await call(sqlRowsRouteOf(api), { ...request, key: JSON.stringify(request.key), fast: 1 });
  if (!answer.ok) {
    const unproven = unprovenOf(answer.failure);
    return unproven.reason === "notCertified" ? unproven : { ...unproven, whyUnanswered: whyFailed(answer.failure) };
  }
  const proof = answer.value;
  if (proof.version !== api.version) return { ok: false, reason: "changed" };
  const certified = await light.verifyStateRoot(proof);
  if (!certified.ok && !LATE.includes(certified.reason)) return certified;
  if (certified.ok && verifyPages(certified.value, api, proof) === undefined) return { ok: false, reason: "wrongRoot" };
  const pages = new Map(proof.pages.map((shown) => [shown.page, pageInRecords(api.tables[PAGES_TABLE] as TableApi, shown)]));
  const pageOf = (page: number): Uint8Array => {
    const bytes = pages.get(page);
    if (bytes === undefined) throw new RangeError(`the proof lacks page ${page}`);
    return bytes;
  };
  try {
    return { ...(certified.ok ? { ...certified, value: undefined } : certified), rows: readRows(pageOf, request) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { ok: false, reason: "incomplete" };
  }
}

/** What an honest node causes if it lags, or if the chain stands still. */
const LATE: readonly string[] = ["stale", "behind"];
