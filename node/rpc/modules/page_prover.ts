/** PQ2: runs a query on a frozen state, and proves the pages that it has read. */

import { type NodeAt, pathsOf } from "../../../crypto/merkle_paths.ts";
import { pageInRecords, slotsOfPage } from "../../../crypto/page_proof.ts";
import type { FrozenModule } from "../../../ledger/modules/reader.ts";
import { ZERO_ROOTS } from "../../../ledger/tables/pair_hasher.ts";
import { META } from "../../../ledger/tables/record_layout.ts";
import type { FrozenTable } from "../../../ledger/tables/record_table.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { PAGES_TABLE } from "../../../types/modules/database.ts";
import type { TableApi, Values } from "../../../types/modules/declaration.ts";
import { type PageHandlers, type PageResult, queryOnPages } from "../../../types/modules/page_query.ts";
import { tableLayoutOf } from "../../../types/modules/table_layout.ts";
import { MODULE_LEAVES } from "../../../types/modules/table_proof.ts";
import { getLong } from "../../../types/rpc/order_link.ts";
import { type PageProof, PROVEN_PAGES_MAX } from "../../../types/rpc/query_proof_route.ts";

export type ProvedQuery =
  | { readonly ok: true; readonly output: Values | undefined; readonly proof: Omit<PageProof, "header" | "certificate"> }
  | Exclude<PageResult, { ok: true }>
  | { readonly ok: false; readonly reason: "tooManyPages" };

/** `handlers` must be those of the module's version, which has a database. */
export function proveQuery(
  module: FrozenModule,
  handlers: PageHandlers,
  query: { readonly name: string; readonly input: Values },
): ProvedQuery {
  const { api, planned, meta } = module;
  const prover = createPageProver(module);
  const view = new DataView(meta.buffer, meta.byteOffset);
  const [height, timeMs] = [getLong(view, 4 * META.height), getLong(view, 4 * META.timeMs)];
  const parameters = api.parameters.decode(planned.parameters, 0) as Values;
  const result = queryOnPages(handlers, query, { height, timeMs, parameters, pageOf: prover.pageOf });
  if (prover.isOverLimit()) return { ok: false, reason: "tooManyPages" };
  return result.ok ? { ...result, proof: prover.prove() } : result;
}

/** `prove` covers the pages that `pageOf` has given. That throws a RangeError for a page that cannot be proven. */
export function createPageProver(module: FrozenModule) {
  const { api, planned, fromHeight, meta } = module;
  const declared = api.tables[PAGES_TABLE] as TableApi;
  const table = module.tables[declared.number] as FrozenTable;
  const read = new Map<number, Uint8Array>();
  const isOverLimit = (): boolean => read.size > PROVEN_PAGES_MAX;

  function pageOf(page: number): Uint8Array {
    const records = read.get(page) ?? concatBytes(slotsOfPage(declared, page).map((slot) => new Uint8Array(table.record(slot).buffer)));
    read.set(page, records);
    const bytes = isOverLimit() ? undefined : pageInRecords(declared, { page, records });
    if (bytes === undefined) throw new RangeError(`page ${page} cannot be proven`);
    return bytes;
  }

  function prove(): Omit<PageProof, "header" | "certificate"> {
    const pages = Array.from(read, ([page, records]) => ({ page, records })).sort((left, right) => left.page - right.page);
    const slots = pages.flatMap(({ page }) => slotsOfPage(declared, page));
    const nodes = concatBytes([
      ...pathsOf(slots, tableLayoutOf(declared).treeDepth, siblingReaderOf(table, slots)),
      ...module.pathOf([MODULE_LEAVES.settings, MODULE_LEAVES.tables + declared.number], { withMeta: false }),
    ]);
    return { version: api.version, fromHeight, parameters: planned.parameters, meta, recordCount: table.count, pages, nodes };
  }

  // A proof has at least one page, also if nothing is read.
  pageOf(0);
  return { pageOf, prove, isOverLimit };
}

/** A frozen table gives whole paths. Each node that is asked for lies on the path of the first or the last slot of a run. */
function siblingReaderOf(table: FrozenTable, slots: readonly number[]): NodeAt {
  const nodes = new Map<string, Uint8Array>();
  for (const [at, slot] of slots.entries()) {
    if (slots[at - 1] === slot - 1 && slots[at + 1] === slot + 1) continue;
    for (const [level, node] of table.siblings(slot).entries()) nodes.set(`${level} ${(slot >>> level) ^ 1}`, node);
  }
  return (level, position) => nodes.get(`${level} ${position}`) ?? (ZERO_ROOTS[level] as Uint8Array);
}
