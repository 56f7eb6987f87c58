/** PQ1: runs a query of an application on nothing but its database's pages. A node does so to learn which pages a proof needs, and a
 *  client to compute the output from proven ones. */

import { type Database, readOnlyFile } from "./database.ts";
import type { Named, Values } from "./declaration.ts";
import { QUERY_WORK_MAX } from "./limits.ts";

/** What this needs of an application's handlers. */
export interface PageHandlers {
  readonly database?: Database | undefined;
  readonly respond?: Named<(input: Values, context: never) => Values | undefined> | undefined;
}

/** The state after one block. `pageOf` throws if it lacks the page. */
export interface PageState {
  readonly height: number;
  readonly timeMs: number;
  readonly parameters: Values;
  pageOf(page: number): Uint8Array;
}

export type PageResult =
  | { readonly ok: true; readonly output: Values | undefined }
  /** unprovable: the handler has used `member` of its context, which no page proves. */
  | { readonly ok: false; readonly reason: "unprovable"; readonly member: string }
  /** The handler, its work or `pageOf` has failed. */
  | { readonly ok: false; readonly reason: "threw"; readonly error: unknown };

const UNPROVABLE = ["tables", "bank", "members"];

/** The application must have a database and this query. A handler that catches a failure still fails. */
export function queryOnPages(
  handlers: PageHandlers,
  { name, input }: { readonly name: string; readonly input: Values },
  state: PageState,
): PageResult {
  const { height, timeMs, parameters, pageOf } = state;
  const file = readOnlyFile({ timeMs, workMax: QUERY_WORK_MAX, pageOf });
  let member: string | undefined;
  let result: PageResult;
  try {
    const context = { height, timeMs, parameters, db: (handlers.database as Database).connect(file) };
    for (const each of UNPROVABLE) {
      const get = (): never => {
        member ??= each;
        throw new TypeError(`a proven query cannot use ${each}`);
      };
      Object.defineProperty(context, each, { get });
    }
    const output = handlers.respond?.[name]?.(input, context as never);
    if (output !== undefined && (typeof output !== "object" || output === null))
      throw new TypeError("it must return an object or undefined");
    result = { ok: true, output };
  } catch (error) {
    result = { ok: false, reason: "threw", error };
  }
  if (member !== undefined) return { ok: false, reason: "unprovable", member };
  return file.failure === undefined ? result : { ok: false, reason: "threw", error: file.failure.error };
}
