/** Every posted movement of a block, for an indexer. Unlike the journal of statements it counts no work, and no rule reads it. */

import type { AccountId, TransactionHash } from "../../types/ids.ts";
import { ACCOUNT, ASSET, idText } from "../tables/record_layout.ts";
import { type RecordTable, recordOffset } from "../tables/record_table.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";
import { readAmount } from "./amounts.ts";
import type { AssetStore } from "./asset_store.ts";

export interface LoggedMovement {
  readonly payer: AccountId;
  readonly payee: AccountId;
  readonly asset: number;
  /** As they were then. The same block may close the asset, and register its number again. */
  readonly decimals: number;
  readonly amount: bigint;
  readonly isFee: boolean;
  /** Undefined outside of a transaction's operations. */
  readonly transaction: TransactionHash | undefined;
}

export class MovementLog implements Undoable {
  /** The transaction whose operations are running. */
  running: { readonly hash: TransactionHash } | undefined;
  readonly #accounts: RecordTable;
  readonly #assets: AssetStore;
  readonly #undo: UndoLog;
  #movements: LoggedMovement[] = [];
  #isFee = false;

  constructor(accounts: RecordTable, assets: AssetStore, undo: UndoLog) {
    this.#accounts = accounts;
    this.#assets = assets;
    this.#undo = undo;
  }

  /** The next movement is a transaction's fee. */
  expectFee(): void {
    this.#isFee = true;
  }

  note(payer: number, payee: number, amount: Uint32Array, from: number): void {
    const accounts = this.#accounts;
    const asset = accounts.word(payer, ACCOUNT.asset);
    this.#undo.saveAction(this, 0, this.#movements.length);
    this.#movements.push({
      payer: idText(accounts.words(payer), recordOffset(payer)),
      payee: idText(accounts.words(payee), recordOffset(payee)),
      asset,
      decimals: this.#assets.table.word(this.#assets.slotOf(asset), ASSET.decimals),
      amount: readAmount(amount, from),
      isFee: this.#isFee,
      transaction: this.running?.hash,
    });
    this.#isFee = false;
  }

  undo(_: number, count: number): void {
    this.#movements.length = count;
  }

  /** The movements since the last call, in order. */
  take(): readonly LoggedMovement[] {
    const movements = this.#movements;
    this.#movements = [];
    return movements;
  }
}
