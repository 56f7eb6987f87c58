/** DM11 On real processes a workload sees what a client sees: the tables as a validator's RPC has lately listed them. */

import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { type CopiedState, copyOf, type Row, rowOf, WORKLOAD_ROWS_MAX } from "./state.ts";

export interface RemoteOptions {
  /** Of the validators that serve now. */
  readonly urls: () => readonly string[];
  /** Drawn operations need only the first page of each table. */
  readonly hasWorkload: boolean;
}

/** After a reading, for each of its requests. So large tables are read less often. */
const PAUSE_MS = 40;
const REQUEST_DEADLINE_MS = 1_000;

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
    for (const table of Object.values(api.tables)) {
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
    state = copyOf(api, { height, timeMs: 0, rows });
    return requests;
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
