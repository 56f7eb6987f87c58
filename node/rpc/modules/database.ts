/** QL12: serves an application's database from one certified state, however long its reader takes and whatever is written meanwhile. */

import type { FrozenTable } from "../../../ledger/tables/record_table.ts";
import { PAGE_BYTES, PAGES_TABLE } from "../../../types/modules/database.ts";
import type { ModuleApi, TableApi } from "../../../types/modules/declaration.ts";
import { tableLayoutOf } from "../../../types/modules/table_layout.ts";
import { databaseRouteOf, PART_HEAD_BYTES, PART_PAGES } from "../../../types/rpc/database_route.ts";
import { busy, failureResponse, notFound } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import type { ModulesCore } from "./core.ts";

interface Kept {
  readonly table: FrozenTable;
  readonly endMs: number;
  readers: number;
  timer?: ReturnType<typeof setTimeout>;
}

/** A kept state holds the earlier content of every page that is written, which is at most a copy of the database. */
const KEPT_MAX = 2;
const IDLE_MS = 15_000;
const KEPT_MS_MAX = 30 * 60_000;

export function serveDatabase(api: ModuleApi, { certified, noteProofAwaited, queryTime }: ModulesCore): ServedRoute {
  const route = databaseRouteOf(api);
  const { recordsPerEntry, value } = tableLayoutOf(api.tables[PAGES_TABLE] as TableApi);
  const countOf = (table: FrozenTable): number => (table.count - 1) / recordsPerEntry;
  const kept = new Map<number, Kept>();

  function partOf(table: FrozenTable, { from, height }: Readonly<Record<"from" | "height", number>>): Response {
    const startMs = performance.now();
    const count = Math.max(0, Math.min(PART_PAGES, countOf(table) - from));
    const part = new Uint8Array(PART_HEAD_BYTES + count * PAGE_BYTES);
    new DataView(part.buffer).setBigUint64(0, BigInt(height), true);
    const entry = new Uint32Array(32 * recordsPerEntry);
    const page = new Uint8Array(entry.buffer, 4 * value, PAGE_BYTES);
    for (let at = 0; at < count; at++) {
      for (let record = 0; record < recordsPerEntry; record++)
        entry.set(table.record(1 + (from + at) * recordsPerEntry + record), 32 * record);
      part.set(page, PART_HEAD_BYTES + at * PAGE_BYTES);
    }
    queryTime.spend(performance.now() - startMs, performance.now());
    return new Response(part, { headers: { "content-type": route.contentType } });
  }

  function keep(height: number, state: Kept): void {
    clearTimeout(state.timer);
    kept.delete(height);
    if (state.readers === 0 || performance.now() > state.endMs) return;
    kept.set(height, state);
    state.timer = setTimeout(() => kept.delete(height), IDLE_MS);
    state.timer.unref();
  }

  function begin(heightMin: number): Response {
    const frozen = certified()?.frozen;
    const module = frozen?.modules?.moduleOf(api.id);
    const table = module?.api.database === undefined ? undefined : module.tables.at(-1);
    if (frozen === undefined || table === undefined || frozen.height < heightMin) {
      noteProofAwaited?.({ isMissing: true });
      return failureResponse({ ...busy("this node has no certified state of that height yet"), code: "notCertified" });
    }
    const { height } = frozen;
    if (countOf(table) > PART_PAGES) {
      if (!kept.has(height) && kept.size === KEPT_MAX) return failureResponse(busy(`${KEPT_MAX} exports are under way already`));
      const state = kept.get(height) ?? { table, endMs: performance.now() + KEPT_MS_MAX, readers: 0 };
      state.readers++;
      keep(height, state);
    }
    return partOf(table, { from: 0, height });
  }

  return serve(route, ({ from, height }) => {
    const retryAfterMs = queryTime.waitMs(performance.now());
    if (retryAfterMs > 0)
      return failureResponse({ ...busy("queries and exports have used up their share of this node's time"), retryAfterMs });
    if (from === 0) return begin(height);
    const state = kept.get(height);
    if (state === undefined)
      return failureResponse(notFound(`this node no longer keeps the state at height ${height}`, "begin again at page 0"));
    if (from + PART_PAGES >= countOf(state.table)) state.readers--;
    keep(height, state);
    return partOf(state.table, { from, height });
  });
}
