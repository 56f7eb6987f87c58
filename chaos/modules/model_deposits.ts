/** Row deposits in the kernel's model, written from RW2 to RW4. The modules' own models need not know them: they run on its tables. */

import type { Genesis } from "../../types/genesis.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { DEPOSITS_PER_PAGE, revision } from "../../types/modules/revision.ts";
import type { Fullness } from "../../types/modules/rows.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { OPERATION_CODES as OP } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { isFunded, type ModelAccount, type Parties } from "../workload/ledger_model_records.ts";
import type { ModelStorage } from "../workload/ledger_model_storage.ts";
import type { ModelTable } from "./model_table.ts";
import { encodeChecked } from "./model_table_access.ts";

export interface ModelRow {
  readonly module: number;
  readonly table: number;
  readonly position: number;
  readonly records: number;
}

export interface DepositsHost {
  readonly genesis: Genesis;
  readonly storage: Pick<ModelStorage, "account" | "open">;
  move(parties: Parties, amount: bigint): void;
  /** The module `revision`, while rows take deposits. */
  active(): { readonly parameters: Values; readonly tables: readonly ModelTable[] } | undefined;
  /** The id that has this nonce window. */
  idOf(sender: number): string;
  onTransfer(transfer: { readonly payer: string; readonly payee: string; readonly asset: number; readonly amount: bigint }): void;
}

const RANGE = 2n ** 128n;
const HOLDER = moduleAccountOf(revision.id);
const EMPTY_PAGE = revision.tables.deposits.value.decode(new Uint8Array(128), 0) as Values;

export class ModelDeposits {
  readonly #host: DepositsHost;

  constructor(host: DepositsHost) {
    this.#host = host;
  }

  get isOn(): boolean {
    return this.#base > 0n;
  }

  /** Takes the deposit of a new row, and returns a result code. `bounds` do not count the row yet. */
  lock(row: ModelRow, id: string, bounds: readonly Fullness[]): number {
    if (!this.isOn) return OP.ok;
    const { storage, genesis } = this.#host;
    const memory = { used: this.#records, max: (this.#host.active()?.parameters.recordsMax as number) || 2 ** 25 };
    const exponents = [...bounds, memory].map(({ used, max }) => Number((32n * BigInt(used)) / BigInt(max)) - 15);
    const amount = BigInt(row.records) * this.#base * 2n ** BigInt(Math.min(16, Math.max(0, ...exponents)));
    const [payer, holder] = [this.#account(id), this.#account(HOLDER)];
    if (payer === undefined) return OP.payerNotFound;
    if (!isFunded(payer, amount)) return OP.insufficientFunds;
    if (payer.debitsPosted + payer.debitsPending + amount >= RANGE) return OP.debitsOverflow;
    if (holder !== undefined && !hasRoom(holder, amount)) return OP.creditsOverflow;
    if (memory.used + row.records > memory.max) return MODULE_CODES.tableFull;
    this.#move(payer, holder ?? storage.open({ id: HOLDER, asset: genesis.parameters.feeAsset }), amount);
    this.#setRow(row, payer.sender, amount);
    this.#count(id, { records: row.records, rows: 1, amount });
    return OP.ok;
  }

  /** Returns false if the row has no deposit. */
  release(row: ModelRow): boolean {
    const page = this.#host.active() && this.#get(0, pageKeyOf(row));
    const index = row.position % DEPOSITS_PER_PAGE;
    if (page === undefined || page[`payer${index}`] === 0) return false;
    const [id, amount] = [this.#host.idOf(page[`payer${index}`] as number), page[`amount${index}`] as bigint];
    this.#setRow(row, 0, 0n);
    this.#count(id, { records: -row.records, rows: -1, amount: -amount });
    const payee = [this.#account(id), this.#account(FEE_ACCOUNT)].find((each) => each !== undefined && hasRoom(each, amount));
    if (payee !== undefined) this.#move(this.#account(HOLDER) as ModelAccount, payee, amount);
    return true;
  }

  get #base(): bigint {
    const parameters = this.#host.active()?.parameters;
    return parameters === undefined ? 0n : (parameters.recordDeposit as bigint) || this.#host.genesis.parameters.accountDeposit;
  }

  get #records(): number {
    return (this.#get(2, {})?.records as number | undefined) ?? 0;
  }

  #setRow(row: ModelRow, payer: number, amount: bigint): void {
    const index = row.position % DEPOSITS_PER_PAGE;
    const page = { ...(this.#get(0, pageKeyOf(row)) ?? EMPTY_PAGE), [`payer${index}`]: payer, [`amount${index}`]: amount };
    this.#set(0, pageKeyOf(row), Object.values(page).some(Boolean) ? page : undefined);
  }

  #count(account: string, change: { readonly records: number; readonly rows: number; readonly amount: bigint }): void {
    this.#set(2, {}, { records: this.#records + change.records });
    const before = (this.#get(1, { account }) ?? { amount: 0n, rows: 0 }) as { readonly amount: bigint; readonly rows: number };
    const rows = before.rows + change.rows;
    this.#set(1, { account }, rows === 0 ? undefined : { amount: before.amount + change.amount, rows });
  }

  #get(number: number, key: Values): Values | undefined {
    const table = this.#host.active()?.tables[number] as ModelTable;
    const entry = table.entries[table.find(encodeChecked(table.api.key, key, "a key of revision")) ?? -1];
    return entry && table.api.value.decode(entry.value, 0);
  }

  #set(number: number, key: Values, value: Values | undefined): void {
    const table = this.#host.active()?.tables[number] as ModelTable;
    const bytes = encodeChecked(table.api.key, key, "a key of revision");
    const position = table.find(bytes) ?? table.add(bytes);
    if (value === undefined) table.remove(position);
    else table.write(position, encodeChecked(table.api.value, value, "a value of revision"));
  }

  #account(id: string): ModelAccount | undefined {
    return this.#host.storage.account(id, this.#host.genesis.parameters.feeAsset);
  }

  #move(payer: ModelAccount, payee: ModelAccount, amount: bigint): void {
    this.#host.move({ payer, payee }, amount);
    this.#host.onTransfer({ payer: payer.id, payee: payee.id, asset: payer.asset, amount });
  }
}

const pageKeyOf = ({ module, table, position }: ModelRow): Values => ({ module, table, page: Math.floor(position / DEPOSITS_PER_PAGE) });

const hasRoom = ({ creditsPosted, creditsPending }: ModelAccount, amount: bigint): boolean =>
  creditsPosted + creditsPending + amount < RANGE;
