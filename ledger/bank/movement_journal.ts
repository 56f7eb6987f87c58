/** MK27: the posted movements of watched accounts in the block under way, under the undo log. A chain without statements has no journal. */

import { MOVEMENT_WORK, STATEMENT_WORK } from "../../types/fees/work.ts";
import type { AccountId, TransactionHash } from "../../types/ids.ts";
import { ACCOUNT, ACCOUNT_FLAG_WATCHED, idText } from "../tables/record_layout.ts";
import { type RecordTable, recordOffset } from "../tables/record_table.ts";
import type { Undoable, UndoLog } from "../tables/undo_log.ts";
import type { WorkMeter } from "../work/work_meter.ts";
import { readAmount } from "./amounts.ts";

/** posted: a pending transfer was posted. other: deposits, rent, the rest of a closed account, and whatever a module takes or pays. */
export type MovementKind = "other" | "transfer" | "posted" | "fee";

export interface Movement {
  readonly account: AccountId;
  readonly asset: number;
  readonly counterparty: AccountId;
  readonly isCredit: boolean;
  readonly amount: bigint;
  readonly kind: MovementKind;
  /** 0 unless a transfer has one. */
  readonly reference: number;
  /** Undefined outside of a transaction's fee and operations. */
  readonly transaction: TransactionHash | undefined;
}

/** The hash is read only for a watched account, because reading it makes a string. */
type Source = { readonly hash: TransactionHash };

export class MovementJournal implements Undoable {
  /** The transaction whose operations are running. */
  running: Source | undefined;
  readonly #table: RecordTable;
  readonly #undo: UndoLog;
  readonly #work: Pick<WorkMeter, "add" | "countForBlock">;
  #movements: Movement[] = [];
  #kind: MovementKind = "other";
  #source: Source | undefined;
  #reference = 0;

  constructor(accounts: RecordTable, undo: UndoLog, work: Pick<WorkMeter, "add" | "countForBlock">) {
    this.#work = work;
    this.#table = accounts;
    this.#undo = undo;
  }

  /** Describes the next move, and only that one. */
  label(kind: MovementKind, source: Source, reference: number): void {
    this.#kind = kind;
    this.#source = source;
    this.#reference = reference;
  }

  note(payer: number, payee: number, amount: Uint32Array, from: number): void {
    const table = this.#table;
    if ((table.word(payer, ACCOUNT.flags) & ACCOUNT_FLAG_WATCHED) !== 0)
      this.#append({ slot: payer, other: payee, isCredit: false, amount: readAmount(amount, from) });
    if ((table.word(payee, ACCOUNT.flags) & ACCOUNT_FLAG_WATCHED) !== 0)
      this.#append({ slot: payee, other: payer, isCredit: true, amount: readAmount(amount, from) });
    this.#kind = "other";
    this.#source = undefined;
    this.#reference = 0;
  }

  undo(_: number, count: number): void {
    this.#movements.length = count;
  }

  /** The block's movements, in order. The journal is empty afterwards. */
  take(): readonly Movement[] {
    const movements = this.#movements;
    this.#movements = [];
    return movements;
  }

  #append(side: { readonly slot: number; readonly other: number; readonly isCredit: boolean; readonly amount: bigint }): void {
    const { slot, other, isCredit, amount } = side;
    if (amount === 0n) return;
    this.#work.add(MOVEMENT_WORK);
    this.#work.countForBlock(STATEMENT_WORK);
    const table = this.#table;
    this.#undo.saveAction(this, 0, this.#movements.length);
    this.#movements.push({
      account: idText(table.words(slot), recordOffset(slot)),
      asset: table.word(slot, ACCOUNT.asset),
      counterparty: idText(table.words(other), recordOffset(other)),
      isCredit,
      amount,
      kind: this.#kind,
      reference: this.#reference,
      transaction: (this.#source ?? this.running)?.hash,
    });
  }
}
