/** PQ3: verifies pages of an application's database against a state root, with the time and the parameters of that state. It needs
 *  SHA-256 only. */

import { concatBytes } from "../types/bytes.ts";
import type { StateRoot } from "../types/ids.ts";
import { PAGES_TABLE, pageOfRow } from "../types/modules/database.ts";
import type { ModuleApi, TableApi, Values } from "../types/modules/declaration.ts";
import { ENTRY_STATUS, tableLayoutOf } from "../types/modules/table_layout.ts";
import { MODULE_LEAVES } from "../types/modules/table_proof.ts";
import type { PageProof } from "../types/rpc/query_proof_route.ts";
import { hashPair, sha256 } from "./hashes.ts";
import { PathReader } from "./merkle_paths.ts";
import { rootOf } from "./table_proof.ts";

export interface ProvenPages {
  readonly timeMs: number;
  readonly parameters: Values;
  readonly pages: ReadonlyMap<number, Uint8Array>;
}

const RECORD_BYTES = 128;
/** In the meta record. */
const TIME_AT = 40;

/** The slots of a page's entry. Pages are added and removed only at the end, so they follow from its number. */
export function slotsOfPage(table: TableApi, page: number): number[] {
  const { recordsPerEntry: length } = tableLayoutOf(table);
  return Array.from({ length }, (_, at) => 1 + page * length + at);
}

/** Undefined if the records are not those of a used entry with this number. */
export function pageInRecords(table: TableApi, { page, records }: PageProof["pages"][number]): Uint8Array | undefined {
  const layout = tableLayoutOf(table);
  if (records.length !== RECORD_BYTES * layout.recordsPerEntry) return undefined;
  const isUsed = new DataView(records.buffer, records.byteOffset).getUint32(4 * layout.status, true) === ENTRY_STATUS.used;
  const value = isUsed && table.key.decode(records, 0)?.page === page ? table.value.decode(records, 4 * layout.value) : undefined;
  return value && pageOfRow(value);
}

/** Undefined unless the state has these pages, and runs exactly this declaration. Never throws on what the route's schema has read. */
export function verifyPages(root: StateRoot, api: ModuleApi, proof: PageProof): ProvenPages | undefined {
  const table = api.tables[PAGES_TABLE] as TableApi;
  const pages = new Map<number, Uint8Array>();
  const leaves: [number, Uint8Array][] = [];
  for (const shown of proof.pages) {
    const bytes = pageInRecords(table, shown);
    if (bytes === undefined) return undefined;
    pages.set(shown.page, bytes);
    for (const [at, slot] of slotsOfPage(table, shown.page).entries()) leaves.push([slot, recordRootAt(shown.records, at)]);
  }
  const { meta } = proof;
  const parameters = proof.parameters.length === api.parameters.bytes ? api.parameters.decode(proof.parameters, 0) : undefined;
  if (parameters === undefined || meta.length !== RECORD_BYTES) return undefined;
  const paths = new PathReader(proof.nodes);
  const tableRoot = paths.climbList(leaves, { depth: tableLayoutOf(table).treeDepth, count: proof.recordCount });
  const own = [[MODULE_LEAVES.settings, settingsLeafOf(api, proof)] as const, [MODULE_LEAVES.tables + table.number, tableRoot] as const];
  if (!paths.reachesState(root, { id: api.id, leaves: own, metaRoot: recordRootAt(meta, 0) })) return undefined;
  return { timeMs: Number(new DataView(meta.buffer, meta.byteOffset).getBigUint64(TIME_AT, true)), parameters, pages };
}

/** The leaf that binds a module's version and parameters into its root (MK15). */
function settingsLeafOf({ bytes, version }: ModuleApi, { fromHeight, parameters }: PageProof): Uint8Array {
  const head = new DataView(new ArrayBuffer(10));
  head.setUint16(0, version, true);
  head.setBigUint64(2, BigInt(fromHeight), true);
  return hashPair(sha256(bytes), sha256(concatBytes([new Uint8Array(head.buffer), parameters])));
}

const recordRootAt = (records: Uint8Array, index: number): Uint8Array =>
  rootOf([0, 32, 64, 96].map((at) => records.subarray(RECORD_BYTES * index + at, RECORD_BYTES * index + at + 32)));
