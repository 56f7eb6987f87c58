/** PQ4: serves the proven pages from which the dashboard reads the rows of an SQL table. */

import { parseJson } from "../../../types/feed/messages.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { sqlRowsRouteOf } from "../../../types/rpc/sql_rows_route.ts";
import { t } from "../../../types/schema/index.ts";
import { readRows } from "../../../types/sqlite_file/rows.ts";
import { badRequest, busy, failureResponse } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import type { ModulesCore } from "./core.ts";
import { NOT_CERTIFIED } from "./not_certified.ts";
import { createPageProver } from "./page_prover.ts";

const KEY_COLUMNS_MAX = 64;
const typedKey = t.list(t.string, KEY_COLUMNS_MAX);

export const sqlRowsRoute = (api: ModuleApi, { certified, queryTime }: ModulesCore): ServedRoute =>
  serve(sqlRowsRouteOf(api), ({ table, after, ...given }) => {
    const key = typedKey.read(parseJson(given.key));
    if (key === undefined) return failureResponse(badRequest("key must be a JSON list of strings", 'give one such as ["ada","7"]'));
    const state = certified(given);
    const module = state?.frozen.modules?.moduleOf(api.id);
    if (state === undefined || module?.api.version !== api.version) return failureResponse(NOT_CERTIFIED);
    const startMs = performance.now();
    const retryAfterMs = queryTime.waitMs(startMs);
    if (retryAfterMs > 0)
      return failureResponse({ ...busy("queries of modules have used up their share of this node's time"), retryAfterMs });
    try {
      const prover = createPageProver(module);
      readRows(prover.pageOf, { table, key, after });
      return { ...prover.prove(), header: state.header, certificate: state.certificate };
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      return failureResponse(badRequest(error.message, "correct the request, or export the database"));
    } finally {
      const endMs = performance.now();
      queryTime.spend(endMs - startMs, endMs);
    }
  });
