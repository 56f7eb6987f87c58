/** DM11 On real processes a workload sees what a client sees: the tables as a validator's RPC has lately listed them. */

import type { CallRoute } from "../../../client/route_caller.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { PAGE_BYTES } from "../../../types/modules/database.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { type CopiedState, copyOf, ownTablesOf, type Row, type Rows, rowOf, WORKLOAD_ROWS_MAX, withSqlRows } from "./state.ts";

export interface RemoteOptions {
  /** Of the validators that serve now. */
  readonly urls: () => readonly string[];
  /** Drawn operations need only the first page of each table. */
  readonly hasWorkload: boolean;
}

/** After a reading, for each of its requests. So large tables are read less often. */
const PAUSE_MS = 40;
const REQUEST_DEADLINE_MS = 1_000;
const DATABASE_BYTES_MAX = 32 * 2 ** 20;
/** So much of a database counts as one request. */
const REQUEST_BYTES = 2 ** 15;
const DRAWN_ROWS = 100;

/** The returned function gives the newest copy at once, and starts the next reading if that is due. So nothing runs once it is no longer
 *  called. A validator that is behind or does not respond changes nothing. */
export function followRemoteState(api: ModuleApi, { urls, hasWorkload }: RemoteOptions): () => CopiedState {
  let state = copyOf(api, { height: 0, timeMs: 0, rows: {} });
  let dueMs = 0;
  let turn = 0;

  /** Returns the number of requests. */
  async function read(baseUrl: string): Promise<number> {
    // A simulated run needs neither.
    const { createRpc } = await import("../../../client/rpc.ts");
    const { PAGE_COUNT_MAX, tableRoutesOf } = await import("../../../types/rpc/module_routes.ts");
    const pagesMax = hasWorkload ? Math.ceil(WORKLOAD_ROWS_MAX / PAGE_COUNT_MAX) : 1;
    const rpc = createRpc({ baseUrl, deadlineMs: REQUEST_DEADLINE_MS });
    const rows: Record<string, Row[]> = {};
    let [{ height }, requests] = [state, 0];
    for (const table of ownTablesOf(api)) {
      const own: Row[] = [];
      let after: string | undefined;
      for (let page = 0; page === 0 || (after !== undefined && page < pagesMax); page++) {
        const answer = await rpc.call(tableRoutesOf(api, table).list, { after, count: PAGE_COUNT_MAX });
        requests++;
        if (!answer.ok || answer.value.height < height) return requests;
        for (const entry of answer.value.entries) own.push(rowOf(table, entry));
        [height, after] = [answer.value.height, answer.value.next ?? undefined];
      }
      rows[table.name] = own.slice(0, WORKLOAD_ROWS_MAX);
    }
    if (api.database !== undefined) return requests + (await readDatabaseBeside(rows, rpc.call));
    state = copyOf(api, { height, timeMs: 0, rows });
    return requests;
  }

  /** Returns the number of requests. Once the file is too large, the workload goes on with the last copy. */
  async function readDatabaseBeside(rows: Rows, call: CallRoute): Promise<number> {
    const { readDatabase } = await import("../../../client/modules/database_file.ts");
    const parts: Uint8Array[] = [];
    const onPart = (part: Uint8Array, fileBytes: number): boolean => fileBytes <= DATABASE_BYTES_MAX && parts.push(part) > 0;
    const answer = await readDatabase(call, { api, minHeight: state.height, patienceMs: 0, onPart });
    if (!answer.ok) return 1;
    if (parts.length === 0) return Number.POSITIVE_INFINITY;
    const file = concatBytes(parts);
    const pageOf = (page: number): Uint8Array => file.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
    state = copyOf(api, {
      height: answer.value.height,
      timeMs: 0,
      rows: withSqlRows(rows, pageOf, hasWorkload ? WORKLOAD_ROWS_MAX : DRAWN_ROWS),
    });
    return Math.ceil(file.length / REQUEST_BYTES);
  }

  return () => {
    const serving = performance.now() < dueMs ? [] : urls();
    if (serving.length > 0) {
      dueMs = Number.POSITIVE_INFINITY;
      void read(serving[turn++ % serving.length] as string).then((requests) => {
        dueMs = performance.now() + PAUSE_MS * Math.max(1, requests);
      });
    }
    // Block time follows the validators' clocks, which are this machine's unless a fault shifts them.
    return { ...state, timeMs: Date.now() };
  };
}
