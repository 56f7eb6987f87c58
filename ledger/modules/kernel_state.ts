/** The part of the ledger's state that a module with a legacy placement may use (L28). */

import type { Changes } from "../../types/revisions.ts";
import type { AccountStore, AccountTerms } from "../bank/account_store.ts";
import type { AssetStore } from "../bank/asset_store.ts";
import type { RowDeposits } from "../bank/row_deposits.ts";
import type { FieldRoots, HashPair } from "../proofs/state_root.ts";
import type { HashBatch } from "../tables/hash_batch.ts";
import type { MetaRecord } from "../tables/meta_record.ts";
import type { PairHasher } from "../tables/pair_hasher.ts";
import type { UndoLog } from "../tables/undo_log.ts";
import type { NonceStore } from "../transactions/nonce_store.ts";

export interface KernelState {
  readonly accounts: AccountStore;
  readonly assets: AssetStore;
  readonly nonces: NonceStore;
  readonly meta: MetaRecord;
  readonly deposits: RowDeposits;
  /** RV2: a plan raises it without opening the module again, so read it at each use. */
  readonly revision: number;
  readonly changes: Changes;
  readonly isAccountTableFull: boolean;
  /** The caller has checked that the asset exists and the account does not. */
  openAccount(key: Uint32Array, terms: Partial<AccountTerms> & { readonly isIssuer: boolean }): number;
  /** A module creates its tables from these three. */
  readonly batch: HashBatch;
  readonly undo: UndoLog;
  readonly seed: Uint8Array;
  readonly hasher: PairHasher;
  /** The roots of the state's fields after the last block, for proofs. */
  readonly fields: FieldRoots;
  readonly hashPair: HashPair;
}
