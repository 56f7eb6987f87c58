/** Verifies that a declared table has an entry, or has none for a key, against a state root (MK17). It needs SHA-256 only, so a light
 *  client in a browser can run it. */

import { bytesEqual, concatBytes, fromHex, toHex } from "../types/bytes.ts";
import type { StateRoot } from "../types/ids.ts";
import type { ModuleApi, TableApi, Values } from "../types/modules/declaration.ts";
import { FIRST_TABLES_MAX, FURTHER_DEPTH } from "../types/modules/limits.ts";
import { compareTableKeys, ENTRY_STATUS, tableLayoutOf } from "../types/modules/table_layout.ts";
import {
  META_FIELD,
  MODULE_LEAVES,
  MODULES_TAG,
  type TableProof,
  type TableRecord,
  tableProofCodec,
} from "../types/modules/table_proof.ts";
import type { PlannedModule } from "../types/modules/upgrade_plan.ts";
import { onlyAppends, usableVersionsOf } from "../types/modules/versions.ts";
import { hashPair, sha256 } from "./hashes.ts";

export type TableVerdict<V = Values> =
  /** `value` is undefined if the table has no entry with this key. */
  | { readonly ok: true; readonly value: V | undefined }
  /** `wrongDeclaration`: the proof is sound, but the chain runs a declaration of the module in which `api` cannot read this table. */
  | { readonly ok: false; readonly reason: "malformed" | "wrongRoot" | "wrongDeclaration" | "wrongKey" | "notAdjacent" };

/** Each plan and each restore asks for those of all active modules. */
const declarationHashes = new WeakMap<Uint8Array, string>();

/** The hash that identifies a declaration in upgrade plans and in the state. */
export function declarationHashOf({ bytes }: Pick<ModuleApi, "bytes">): string {
  const hash = declarationHashes.get(bytes) ?? toHex<string>(sha256(bytes));
  declarationHashes.set(bytes, hash);
  return hash;
}

/** A module's entry in an upgrade plan. Asserts that the parameters pass `api.parameters.check`. Left out, they are all zero. */
export function plannedModuleOf(api: ModuleApi, values?: Values): PlannedModule {
  const parameters = new Uint8Array(api.parameters.bytes);
  if (values !== undefined) api.parameters.encode(values, parameters, 0);
  return { id: api.id, version: api.version, declaration: declarationHashOf(api), parameters };
}

/** Never throws on any proof. Asserts that the key passes `table.key.check`. */
export function verifyTableProof(options: {
  readonly root: StateRoot;
  readonly api: ModuleApi;
  readonly table: TableApi;
  readonly key: Values;
  readonly proof: Uint8Array;
  /** CL14: a later version that the chain may run. It needs no trust, and counts only if it only appends to `api`. */
  readonly later?: ModuleApi | undefined;
}): TableVerdict {
  const { api, later } = options;
  const decoded = tableProofCodec.decode(options.proof);
  if (!decoded.ok) return { ok: false, reason: "malformed" };
  const proof = decoded.value;
  if (!bytesEqual(stateRootOf(proof, api.id), fromHex(options.root))) return { ok: false, reason: "wrongRoot" };
  const isActive = ({ bytes }: ModuleApi): boolean =>
    bytesEqual(hashPair(sha256(bytes), proof.settings), proof.moduleLeaves[MODULE_LEAVES.settings] as Uint8Array);
  const isAppendedTo = later !== undefined && isActive(later) && onlyAppends({ api, later });
  const declaration = isAppendedTo ? api : usableVersionsOf(api).find(isActive);
  const table = declaration === api ? options.table : declaration?.tables[options.table.name];
  if (table === undefined) return { ok: false, reason: "wrongDeclaration" };
  const { treeDepth } = tableLayoutOf(table);
  const isFurther = table.number >= FIRST_TABLES_MAX;
  if (proof.records.some(({ slot, siblings }) => siblings.length !== treeDepth + (isFurther ? FURTHER_DEPTH : 0) || slot >= proof.count))
    return { ok: false, reason: "malformed" };
  const leaf = proof.moduleLeaves[isFurther ? MODULE_LEAVES.events : MODULE_LEAVES.tables + table.number] as Uint8Array;
  const leafOf = ({ siblings, ...record }: TableRecord): Uint8Array => {
    const tableRoot = tableRootOf({ ...record, siblings: siblings.slice(0, treeDepth) }, proof.count);
    return climb(tableRoot, table.number - FIRST_TABLES_MAX + 1, siblings.slice(treeDepth));
  };
  if (!proof.records.every((record) => bytesEqual(leafOf(record), leaf))) return { ok: false, reason: "wrongRoot" };
  return readEntry(table, options.key, proof.records);
}

/** Looks up a key in records that are already proven to be in the table. */
function readEntry(table: TableApi, key: Values, records: readonly TableRecord[]): TableVerdict {
  const layout = tableLayoutOf(table);
  const wanted = new Uint32Array(layout.keyWords);
  table.key.encode(key, new Uint8Array(wanted.buffer), 0);
  const wordsOf = ({ record }: TableRecord): Uint32Array => new Uint32Array(record.slice().buffer);
  // A free entry, or a later record of an entry, may hold any bytes where a first record has its key.
  const isEntry = (each: TableRecord): boolean =>
    each.slot > 0 && (each.slot - 1) % layout.recordsPerEntry === 0 && wordsOf(each)[layout.status] === ENTRY_STATUS.used;
  const orderOf = (each: TableRecord): number => compareTableKeys(layout.keyOrder, wordsOf(each), 0, wanted);
  const [first, second] = records as [TableRecord, TableRecord | undefined];
  if (isEntry(first) && orderOf(first) === 0) {
    const isWhole = records.length === layout.recordsPerEntry && records.every(({ slot }, index) => slot === first.slot + index);
    const value = isWhole ? table.value.decode(concatBytes(records.map(({ record }) => record)), 4 * layout.value) : undefined;
    return value === undefined ? { ok: false, reason: "malformed" } : { ok: true, value };
  }
  const isBefore = first.slot === 0 || (isEntry(first) && orderOf(first) < 0);
  if (!table.ordered || !isBefore) return { ok: false, reason: "wrongKey" };
  if (records.length > 2 || second?.slot === 0) return { ok: false, reason: "malformed" };
  const isAdjacent = wordsOf(first)[layout.next] === (second?.slot ?? 0) && (second === undefined || orderOf(second) > 0);
  return isAdjacent ? { ok: true, value: undefined } : { ok: false, reason: "notAdjacent" };
}

/** The state root that a proof of the module `id` leads to. */
export function stateRootOf(proof: TableProof, id: number): Uint8Array {
  const modules = climb(rootOf(proof.moduleLeaves), id, proof.moduleSiblings);
  return climb(hashPair(proof.metaRoot, hashPair(modules, MODULES_TAG)), META_FIELD, proof.stateSiblings);
}

/** The root of a table of `count` records that this one leads to. */
export function tableRootOf({ slot, record, siblings }: TableRecord, count: number): Uint8Array {
  const length = new Uint8Array(32);
  new DataView(length.buffer).setUint32(0, count, true);
  const leaf = rootOf([0, 32, 64, 96].map((at) => record.subarray(at, at + 32)));
  return hashPair(climb(leaf, slot, siblings), length);
}

/** The root over a power of two of leaves. */
export function rootOf(leaves: readonly Uint8Array[]): Uint8Array {
  const half = leaves.length / 2;
  return half < 1 ? (leaves[0] as Uint8Array) : hashPair(rootOf(leaves.slice(0, half)), rootOf(leaves.slice(half)));
}

function climb(leaf: Uint8Array, index: number, siblings: readonly Uint8Array[]): Uint8Array {
  return siblings.reduce((node, sibling, level) => ((index >>> level) & 1 ? hashPair(sibling, node) : hashPair(node, sibling)), leaf);
}
