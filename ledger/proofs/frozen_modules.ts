/** MK17: the declared tables as they were after one height, for proofs against its root while execution goes on.
 *
 *  A key is found by today's index and order, and then read from the frozen records, so later changes do not count. */

import { modulePathOf } from "../../crypto/merkle_paths.ts";
import { concatBytes } from "../../types/bytes.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { compareTableKeys, ENTRY_STATUS } from "../../types/modules/table_layout.ts";
import { MODULE_LEAVES, MODULES_TAG, tableProofCodec } from "../../types/modules/table_proof.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { EntryStore } from "../modules/entry_store.ts";
import { LayoutWords } from "../modules/layout_words.ts";
import { furtherSiblingsOf, moduleLeavesOf, settingsHashOf, siblingsOf } from "../modules/module_root.ts";
import { rootsOf } from "../modules/module_tree.ts";
import type { FrozenModule, FrozenModules } from "../modules/reader.ts";
import { ZERO_ROOTS } from "../tables/pair_hasher.ts";
import type { FrozenTable } from "../tables/record_table.ts";
import { recordRoot, siblingsIn } from "./state_root.ts";

/** Call right after `state.root()`. Undefined: the chain has had no plan. */
export function freezeModules(state: LedgerState): FrozenModules | undefined {
  const { fields, hashPair, meta } = state;
  const tree = state.tree.hash();
  if (tree === undefined) return undefined;
  const metaBytes = meta.bytes;
  const metaRoot = recordRoot(metaBytes, hashPair);
  const left = hashPair(hashPair(fields.accounts, fields.senders), hashPair(fields.pendings, fields.assets));
  const stateSiblings = [fields.builders, hashPair(fields.markets, fields.history), left];
  const modules = state.tree.modules.map((stored) => ({
    stored,
    roots: rootsOf(stored),
    eventEntries: stored.events.count,
    tables: stored.stores.map(({ table }) => table.freeze()),
  }));
  return {
    apis: modules.map(({ stored }) => stored.api),
    prove(moduleName, tableName, key) {
      const module = modules.find(({ stored }) => stored.api.name === moduleName);
      const number = module?.stored.api.tables[tableName]?.number;
      if (module === undefined || number === undefined) return undefined;
      const { stored, roots } = module;
      const table = module.tables[number] as FrozenTable;
      const found = findRecords(stored.stores[number] as EntryStore, table, key);
      if (found === undefined) return undefined;
      const further = furtherSiblingsOf(roots, number, hashPair);
      const proof = tableProofCodec.encode({
        records: found.records.map((each) => ({ ...each, siblings: [...each.siblings, ...further] })),
        count: table.count,
        settings: settingsHashOf(stored),
        moduleLeaves: moduleLeavesOf(roots, hashPair),
        moduleSiblings: siblingsOf(tree, stored.api.id),
        metaRoot,
        stateSiblings,
      });
      return { value: found.value, proof };
    },
    moduleOf(id) {
      const module = modules.find(({ stored }) => stored.api.id === id);
      if (module === undefined) return undefined;
      const { api, planned, fromHeight } = module.stored;
      const pathOf: FrozenModule["pathOf"] = (leaves, { withMeta }) => [
        ...modulePathOf(leaves, moduleLeavesOf(module.roots, hashPair)),
        ...siblingsOf(tree, id),
        ...(withMeta ? [metaRoot] : []),
        ...stateSiblings,
      ];
      return { api, planned, fromHeight, eventEntries: module.eventEntries, tables: module.tables, meta: metaBytes, pathOf };
    },
    proveWhole({ module: id, number }) {
      const above = [...siblingsOf(tree, id), MODULES_TAG, metaRoot, ...stateSiblings];
      const module = modules.find(({ stored }) => stored.api.id === id);
      if (module === undefined) return { records: new Uint8Array(0), siblings: above };
      const inModule = siblingsIn(moduleLeavesOf(module.roots, hashPair), MODULE_LEAVES.tables + number, hashPair);
      return { records: recordsOf(module.tables[number] as FrozenTable), siblings: [...inModule, ...above] };
    },
  };
}

export const recordsOf = (table: FrozenTable): Uint8Array =>
  concatBytes(Array.from({ length: table.count }, (_, slot) => new Uint8Array(table.record(slot).buffer)));

/** The records that prove the key's entry, or its absence. Undefined: the table is not ordered, and has no such entry to show. */
function findRecords(store: EntryStore, table: FrozenTable, keyValue: Values) {
  const { api, layout } = store;
  const key = new LayoutWords(api.key, `the key of ${api.name}`).encode(keyValue);
  const before = api.ordered ? frozenPredecessor(store, table, key) : 0;
  const slot = api.ordered ? (table.record(before)[layout.next] as number) : store.find(key);
  const isPresent = hasKey(store, table, slot, key);
  if (!isPresent && !api.ordered) return undefined;
  const slots = isPresent
    ? Array.from({ length: layout.recordsPerEntry }, (_, index) => slot + index)
    : slot === 0
      ? [before]
      : [before, slot];
  const records = slots.map((each) => {
    const siblings = table.siblings(each);
    const record = new Uint8Array(table.record(each).buffer);
    return { slot: each, record, siblings: [...siblings, ...ZERO_ROOTS.slice(siblings.length, layout.treeDepth)] };
  });
  return { records, value: isPresent ? api.value.decode(concatBytes(records.map(({ record }) => record)), 4 * layout.value) : undefined };
}

function hasKey({ layout }: EntryStore, table: FrozenTable, slot: number, key: Uint32Array): boolean {
  if (slot === 0 || slot >= table.count) return false;
  const record = table.record(slot);
  return record[layout.status] === ENTRY_STATUS.used && compareTableKeys(layout.keyOrder, record, 0, key) === 0;
}

/** The slot of the greatest frozen key below `key`. It steps back over the keys that were added since, and forward over the deleted ones. */
function frozenPredecessor(store: EntryStore, table: FrozenTable, key: Uint32Array): number {
  const { keyOrder, keyWords, next } = store.layout;
  const current = new Uint32Array(keyWords);
  let slot = store.predecessor(key);
  for (; slot !== 0; slot = store.predecessor(current)) {
    store.readKey(slot, current, 0);
    if (hasKey(store, table, slot, current)) break;
  }
  for (let after = table.record(slot)[next] as number; after !== 0; after = table.record(slot)[next] as number) {
    if (compareTableKeys(keyOrder, table.record(after), 0, key) >= 0) break;
    slot = after;
  }
  return slot;
}
