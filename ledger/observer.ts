/** What an indexer reads of a ledger that it runs itself: every movement of money, and the tables as records. Observing changes no root. */

import type { AccountId } from "../types/ids.ts";
import { MovementLog } from "./bank/movement_log.ts";
import type { BlockExecutor } from "./block_executor.ts";
import type { LedgerState } from "./ledger_state.ts";
import type { EntryStore } from "./modules/entry_store.ts";
import { type AccountRecord, decodeAccountRecord } from "./proofs/account_proof.ts";
import { idText } from "./tables/record_layout.ts";
import { type RecordTable, recordOffset } from "./tables/record_table.ts";

export interface LedgerObserver {
  /** Starts to log movements, which the caller must take after each block. `onBegin` runs before each block's first hook. */
  follow(onBegin: () => void): Pick<MovementLog, "take">;
  /** At the end of each block, names the owner of each record that it has written or closed. Undefined ends that. */
  watchAccounts(onChange: ((account: AccountId) => void) | undefined): void;
  accounts(): Iterable<AccountRecord>;
  /** Those of the hub. Empty on a chain without markets. */
  marketTables(): readonly RecordTable[];
  /** Undefined while the module is not active. A plan may replace the store. */
  storeOf(module: number, table: string): EntryStore | undefined;
}

export function createObserver(state: LedgerState, executor: BlockExecutor): LedgerObserver {
  const { accounts } = state;
  return {
    follow(onBegin) {
      executor.onBegin = onBegin;
      accounts.log = new MovementLog(accounts.table, state.assets, state.undo);
      return accounts.log;
    },
    watchAccounts(onChange) {
      const { table, formerIds } = accounts;
      table.onChanges =
        onChange &&
        (({ items, count }) => {
          for (const slot of items.subarray(0, count)) onChange(idText(table.words(slot), recordOffset(slot)));
          for (const key of formerIds.values()) onChange(idText(key, 0));
        });
    },
    *accounts() {
      for (let slot = 1; slot < accounts.table.count; slot++) {
        if (!accounts.isFree(slot)) yield decodeAccountRecord(accounts.table.record(slot));
      }
    },
    marketTables: () => state.storeIn("markets")?.tables ?? [],
    storeOf: (module, table) => state.tree.moduleOf(module)?.stores.find(({ api }) => api.name === table),
  };
}
