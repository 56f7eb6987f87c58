/** The reads and proofs that the ledger's `query` answers beside the engine's `Queries` (L29). None of them changes the state. */

import type { ParsedTransaction } from "../types/application.ts";
import type { GasSchedule } from "../types/fees/gas.ts";
import type { GasEstimate } from "../types/fees/work.ts";
import type { GenesisAsset } from "../types/genesis.ts";
import type { AccountId, StateRoot } from "../types/ids.ts";
import type { BlockExecutor } from "./block_executor.ts";
import type { FeeMeter } from "./fees/fee_meter.ts";
import type { TariffReading } from "./fees/tariff.ts";
import { accountKey } from "./genesis_state.ts";
import type { LedgerState } from "./ledger_state.ts";
import { type AssetOwners, listOpenPendings, listOwners, type OpenPending } from "./modules/owners.ts";
import { createObserver, type LedgerObserver } from "./observer.ts";
import { decodeAccountRecord } from "./proofs/account_proof.ts";
import { type AccountQueryResult, queryAccount, readAccount } from "./proofs/account_query.ts";
import { type FrozenAccounts, freezeAccounts } from "./proofs/frozen_accounts.ts";
import { idText, idWords } from "./tables/record_layout.ts";
import type { TableSize } from "./tables/table_sizes.ts";
import type { BlockWork } from "./work/block_work.ts";
import { estimateGas } from "./work/estimate.ts";

export interface LedgerQueries {
  account(key: { readonly account: AccountId; readonly asset: number }): Omit<AccountQueryResult, "proof">;
  /** The same with a proof against the current root, which is most of its cost. */
  accountProof(key: { readonly account: AccountId; readonly asset: number }): AccountQueryResult;
  /** Up to `count` registered assets by ascending number, from the number `from` on. */
  assets(page: { readonly from: number; readonly count: number }): readonly GenesisAsset[];
  /** Everybody who has the asset. It reads the whole state, so no route may call it. */
  owners(asset: number): AssetOwners;
  /** All transfers that are still pending. No route may call it either. */
  openPendings(): readonly OpenPending[];
  /** For an indexer and the feed, and valid until the next `restore`. No route may call it. */
  observer(): LedgerObserver;
  /** The time of the last executed block. */
  timeMs(): number;
  /** The state as it is now, for proofs against its root at any later time. It is cheap; see `RecordTable.freeze`. */
  frozenState(): FrozenAccounts;
  /** What the account can pay as fees. It is 0 if the account is not open, and negative for an issuer that has overdrawn it. */
  feeBalance(account: AccountId): bigint;
  /** AK1: the account for which a public key signs, or has signed. */
  accountOfKey(key: AccountId): AccountId;
  /** L3: whether a transaction with this nonce could be accepted now. */
  isNonceFree(account: AccountId, nonce: number): boolean;
  /** Whether a transaction of this account has ever used a nonce. */
  hasSigned(account: AccountId): boolean;
  /** X59: the nodes that cover the entries of all heights so far, from the leaves up. Undefined: the chain keeps no history. */
  historyEdge(): readonly Uint8Array[] | undefined;
  /** FE2: the prices of the next block, and the use of the last. Undefined on a chain with fixed fees. */
  tariff(): TariffReading | undefined;
  tableSizes(): readonly TableSize[];
  /** RW2: what a record locks in a table that is under half full. */
  recordDeposit(): bigint;
  /** GW1: the gas of operations in the next block. Undefined before revision 1. */
  gasSchedule(): GasSchedule | undefined;
  /** The counted work of the last block that this ledger has executed since it was opened or restored. */
  work(): BlockWork;
  /** GW11: the gas that the operations of an open transaction need now. Undefined before revision 1. */
  estimateGas(transaction: ParsedTransaction): GasEstimate | undefined;
}

/** `current` returns the state after the last executed block, which a restore replaces. */
export function createLedgerQueries(
  current: () => { readonly state: LedgerState; readonly root: StateRoot; readonly meter: FeeMeter; readonly executor: BlockExecutor },
  feeAsset: number,
): LedgerQueries {
  return {
    account: (key) => readAccount(current().state, key, feeAsset),
    accountProof: (key) => queryAccount(current().state, key, feeAsset),
    assets: (page) => current().state.assets.list(page),
    owners: (asset) => listOwners(current().state, current().executor, asset),
    openPendings: () => listOpenPendings(current().state),
    observer: () => createObserver(current().state, current().executor),
    timeMs: () => current().state.meta.timeMs,
    frozenState() {
      const { state, root } = current();
      return freezeAccounts(state, root);
    },
    feeBalance(account) {
      const { accounts } = current().state;
      const slot = accounts.find(accountKey(account, feeAsset));
      return slot === 0 ? 0n : decodeAccountRecord(accounts.table.record(slot)).available;
    },
    accountOfKey(key) {
      const { resolveKey } = current().executor.dispatch.reader;
      if (resolveKey === undefined) return key;
      const words = idWords(key);
      resolveKey(words, 0);
      return idText(words, 0);
    },
    isNonceFree(account, nonce) {
      const { accounts, nonces } = current().state;
      return nonces.validate(accounts.senderOf(accounts.find(accountKey(account, feeAsset))), nonce) === "fresh";
    },
    hasSigned(account) {
      const { nonces } = current().state;
      const slot = nonces.find(accountKey(account, feeAsset));
      if (slot === 0) return false;
      // A deposit opens a window too.
      const { base, used } = nonces.window(slot);
      return base > 0 || used.length > 0;
    },
    historyEdge: () => current().state.history?.edge(),
    tariff: () => current().meter.reading,
    gasSchedule: () => current().meter.schedule,
    work: () => current().executor.work,
    estimateGas: (transaction) => estimateGas(transaction, current().executor.terms, current().executor.runtime),
    recordDeposit: () => current().state.deposits.terms?.recordDeposit ?? 0n,
    tableSizes: () => current().state.tableSizes(),
  };
}
