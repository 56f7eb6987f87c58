/** The model's sums, credits and records, which all its rules share. */

import { sha256 } from "../../../../crypto/hashes.ts";
import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { IssuingAccess } from "../../../../ledger/modules/issuing.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { type CustodyControls, type CustodyLog, custody, type WithdrawalRecord } from "../api.ts";

export type Context = ModuleContext<typeof custody> & { readonly issuing: IssuingAccess };
export type Input<Name extends keyof typeof custody.operations> = ValuesOf<(typeof custody.operations)[Name]>;
type Fields = CustodyLog & CustodyControls;
export type Sums = Partial<{ [Name in keyof Fields as Fields[Name] extends bigint ? Name : never]: bigint }>;

export const ZERO = "0".repeat(64) as AccountId;
export const hash = (hex: string): string => toHex(sha256(fromHex(hex)));
export const word = (value: number): string => value.toString(16).padStart(64, "0");
export const chunksOf = (bytes: Uint8Array, size: number): string[] => toHex(bytes).match(new RegExp(`.{1,${2 * size}}`, "g")) ?? [];
const BLANK = custody.tables.controls.value.decode(new Uint8Array(1_024), 0) as CustodyControls;

export class ModelBooks {
  readonly context: Context;
  readonly tables: Context["tables"];
  readonly witnesses: readonly AccountId[];
  readonly isFirstVersion: boolean;
  /** Version 2. */
  readonly hasLists: boolean;
  readonly isBounded: boolean;
  /** The height at which each withdrawal was made, by id. */
  readonly madeAt = new Map<string, number>();

  constructor(context: Context) {
    this.context = context;
    this.tables = context.tables;
    this.witnesses = chunksOf(context.parameters.witnesses, 52).map((each) => each.slice(0, 64) as AccountId);
    this.isFirstVersion = context.api.version === 1;
    this.hasLists = context.api.version === 2;
    this.isBounded = context.api.version > 2;
  }

  get log(): CustodyLog {
    return this.tables.log.get({}) as CustodyLog;
  }

  get controls(): CustodyControls {
    return this.tables.controls.get({}) ?? { ...BLANK, chainId: this.context.chainId };
  }

  /** The sender's, or -1. */
  get position(): number {
    return this.witnesses.indexOf(this.context.sender.id);
  }

  get deficit(): bigint {
    const { owed, unmatched } = this.log;
    const { unbacked, forgiven, reclaimed, charged, covered, burnt } = this.controls;
    return owed + unmatched + unbacked + forgiven + reclaimed - (charged + covered + burnt);
  }

  /** The deficit without the money in the module's account. */
  get uncovered(): bigint {
    const { bank, parameters } = this.context;
    return this.deficit + bank.supplyOf(parameters.asset) - this.log.issued;
  }

  get isStopped(): boolean {
    const { stoppingGuardian, stoppingWitnesses } = this.controls;
    return stoppingGuardian !== ZERO || stoppingWitnesses > 0;
  }

  get isClosed(): boolean {
    const { isUnderRepair, chainId } = this.controls;
    return isUnderRepair || chainId !== this.context.chainId;
  }

  get fee(): bigint {
    const { withdrawalFee, withdrawalFeeMax } = this.context.parameters;
    const { quotedFee } = this.controls;
    if (withdrawalFeeMax === 0n || quotedFee < withdrawalFee) return withdrawalFee;
    if (quotedFee > withdrawalFeeMax) return withdrawalFeeMax;
    return quotedFee;
  }

  /** It writes only the rows that change, since the model has the same bounds of work as the module. */
  set(change: Partial<Fields>): void {
    const names = Object.keys(change);
    if (names.some((name) => !(name in BLANK))) this.tables.log.put({}, { ...this.log, ...change });
    if (names.some((name) => name in BLANK) && !this.isFirstVersion) this.tables.controls.put({}, { ...this.controls, ...change });
  }

  add(change: Sums, sign = 1n): void {
    const before = { ...this.log, ...(Object.keys(change).some((name) => name in BLANK) ? this.controls : BLANK) };
    this.set(Object.fromEntries(Object.entries(change).map(([name, amount]) => [name, before[name as keyof Sums] + sign * amount])));
  }

  /** Runs after each operation and plan. */
  liftRestriction(): void {
    const { isRestricted, isUnderRepair } = this.controls;
    if (isRestricted && !isUnderRepair && this.log.owed === 0n) this.set({ isRestricted: false });
  }

  due(account: AccountId): bigint {
    const { waiting = 0n, owed = 0n } = this.tables.credits.get({ account }) ?? {};
    return waiting - owed;
  }

  setDue(account: AccountId, due: bigint): void {
    const { credits } = this.tables;
    const { waiting = 0n, owed = 0n } = credits.get({ account }) ?? {};
    const row = due < 0n ? { waiting: 0n, owed: -due } : { waiting: due, owed: 0n };
    this.add({ waiting: row.waiting - waiting, owed: row.owed - owed });
    if (due === 0n) credits.delete({ account });
    else credits.put({ account }, row);
  }

  credit(to: AccountId, more: bigint): void {
    const { bank, issuing, emit, parameters } = this.context;
    const { asset } = parameters;
    const amount = this.due(to) + more;
    let openingCost: bigint | undefined;
    if (amount > 0n && bank.tryPay({ to, asset, amount }) === "ok") openingCost = 0n;
    else if (amount > 0n && asset === bank.feeAsset) openingCost = issuing.openWith({ to, amount });
    this.setDue(to, openingCost === undefined ? amount : 0n);
    if (openingCost === undefined) return;
    this.add({ issued: amount });
    emit.credited({ account: to, amount, openingCost });
  }

  /** Stores a row of `withheld`, or deletes it. Returns the amount that it had. */
  setWithheld(entry: number, row?: ValuesOf<typeof custody.tables.withheld.value>): bigint {
    const { withheld, withheldSum } = this.tables;
    const before = withheld.get({ entry })?.amount ?? 0n;
    if (row !== undefined) withheld.put({ entry }, row);
    else if (before === 0n) return 0n;
    else withheld.delete({ entry });
    withheldSum.put({}, { withheld: (withheldSum.get({})?.withheld ?? 0n) - before + (row?.amount ?? 0n) });
    return before;
  }

  endRecord(id: string, { number, amount }: WithdrawalRecord): void {
    const { withdrawals, held, voids, signatures } = this.tables;
    for (const table of [withdrawals, held, voids]) if (table.has({ id })) table.delete({ id });
    for (let position = 0; position < 16; position++) signatures.delete({ number, position });
    this.add({ unpaid: -amount });
  }

  refund(id: string, record: WithdrawalRecord, why: "voided" | "forged" | "repair"): void {
    this.endRecord(id, record);
    this.context.emit.refunded({ ...record, id, why });
    this.credit(record.account, record.amount);
  }
}
