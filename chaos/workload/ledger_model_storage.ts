/** Opening and closing accounts and assets in the ledger model, with their deposits, written from rules L23 and L24. Collects all
 *  conditions that fail. Shares only result codes with `ledger/`. */

import type { ChainParameters } from "../../types/genesis.ts";
import { OPERATION_CODES as OP } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, type Operation, STORAGE_DEPOSIT_ACCOUNT } from "../../types/transactions/transaction.ts";
import {
  isFunded,
  type ModelAccount,
  type ModelAsset,
  type ModelLimits,
  type ModelState,
  type Parties,
  usesReserved,
} from "./ledger_model_records.ts";
import type { ModelSenders } from "./ledger_model_senders.ts";

const RANGE = 2n ** 128n;
const ZERO = "0".repeat(64);

/** What accounts and assets use of the ledger model. */
export interface StorageContext {
  readonly state: ModelState;
  readonly senders: ModelSenders;
  readonly parameters: ChainParameters;
  readonly limits: ModelLimits;
  move(parties: Parties, amount: bigint): void;
  onUndo(undo: () => void): void;
}

interface NewAccount {
  readonly id: string;
  readonly asset: number;
  readonly isIssuer?: boolean;
  readonly depositor?: number;
}

export class ModelStorage {
  readonly #model: StorageContext;
  readonly #accounts = new Map<string, ModelAccount>();
  readonly #assets = new Set<number>();

  constructor(model: StorageContext) {
    this.#model = model;
  }

  account(id: string, asset: number): ModelAccount | undefined {
    return this.#accounts.get(`${asset}/${id}`);
  }

  hasAsset(asset: number): boolean {
    return this.#assets.has(asset);
  }

  decimalsOf(asset: number): number | undefined {
    return this.#model.state.assets.find((each) => each?.asset === asset)?.decimals;
  }

  open({ id, asset, isIssuer = false, depositor = 0 }: NewAccount): ModelAccount {
    const { state, senders, parameters } = this.#model;
    const slot = slotFor(state.accounts);
    const sender = asset === parameters.feeAsset ? senders.slotOf(id) : 0;
    const zero = { debitsPending: 0n, debitsPosted: 0n, creditsPending: 0n, creditsPosted: 0n };
    const account = { id, asset, isIssuer, slot, sender, depositor, ...zero, leaf: undefined };
    this.#accounts.set(`${asset}/${id}`, account);
    this.#put(state.accounts, slot, account);
    this.#model.onUndo(() => this.#accounts.delete(`${asset}/${id}`));
    return account;
  }

  register(asset: ModelAsset, depositor = 0): void {
    const { issuer: id, asset: number } = asset;
    this.open({ id, asset: number, isIssuer: true, depositor });
    const { assets } = this.#model.state;
    this.#put(assets, slotFor(assets), asset);
    this.#assets.add(number);
    this.#model.onUndo(() => this.#assets.delete(number));
  }

  /** Executes kinds 1, 2, 10 and 11. Returns all conditions that fail. If there are none, the operation has been executed. */
  operation(sender: string, operation: Operation, { isLast, failing }: { readonly isLast: boolean; readonly failing: number[] }): number[] {
    if (usesReserved(operation)) failing.push(OP.reservedField);
    if (operation.kind === 1) return this.#openAccount(sender, operation, failing);
    if (operation.kind === 2) return this.#registerAsset(sender, operation, failing);
    if (!this.#assets.has(operation.asset)) return [...failing, OP.assetNotFound];
    return operation.kind === 10
      ? this.#closeAccount(sender, operation, { isLast, failing })
      : this.#closeAsset(sender, operation, failing);
  }

  #openAccount(sender: string, { account: id, asset }: Operation, failing: number[]): number[] {
    const { parameters, senders, limits } = this.#model;
    if (id === ZERO) failing.push(OP.accountZero);
    if (!this.#assets.has(asset)) failing.push(OP.assetNotFound);
    if (this.account(id, asset) !== undefined) failing.push(OP.accountExists);
    // An account that can send leaves a nonce record behind, which costs a second deposit.
    const isNewSender = asset === parameters.feeAsset && senders.slotOf(id) === 0;
    const deposit = parameters.accountDeposit * (isNewSender ? 2n : 1n);
    failing.push(...this.#unpaid(sender, deposit));
    if (this.#accounts.size >= limits.accountsMax) failing.push(OP.accountTableFull);
    if (isNewSender && senders.list.length >= limits.sendersMax) failing.push(OP.accountTableFull);
    if (failing.length === 0) this.open({ id, asset, depositor: this.#chargeDeposit(sender, deposit) });
    return failing;
  }

  #registerAsset(sender: string, { asset, amount }: Operation, failing: number[]): number[] {
    const { parameters, limits } = this.#model;
    const deposit = parameters.assetDeposit + parameters.accountDeposit;
    if (amount > 38n) failing.push(OP.tooManyDecimals);
    if (this.#assets.has(asset)) failing.push(OP.assetExists);
    failing.push(...this.#unpaid(sender, deposit));
    if (this.#assets.size >= limits.assetsMax) failing.push(OP.assetTableFull);
    if (this.#accounts.size >= limits.accountsMax) failing.push(OP.accountTableFull);
    if (failing.length > 0) return failing;
    const depositor = this.#chargeDeposit(sender, deposit);
    this.register({ asset, decimals: Number(amount), issuer: sender, leaf: undefined }, depositor);
    return failing;
  }

  #closeAccount(
    sender: string,
    { account, asset }: Operation,
    { isLast, failing }: { readonly isLast: boolean; readonly failing: number[] },
  ): number[] {
    const { feeAsset, accountDeposit } = this.#model.parameters;
    const payer = this.account(sender, asset);
    const payee = this.account(account, asset);
    if (account === sender) failing.push(OP.sameAccount);
    if (payer === undefined) failing.push(OP.payerNotFound);
    if (payee === undefined) failing.push(OP.payeeNotFound);
    if (asset === feeAsset && !isLast) failing.push(OP.closesTooEarly);
    if (payer === undefined || payee === undefined) return failing;
    const rest = payer.isIssuer ? 0n : payer.creditsPosted - payer.debitsPosted;
    if (payee.creditsPosted + payee.creditsPending + rest >= RANGE) failing.push(OP.creditsOverflow);
    if (payer.isIssuer) failing.push(OP.issuerAccount);
    if (payer.debitsPending + payer.creditsPending > 0n) failing.push(OP.accountPending);
    if (failing.length > 0) return failing;
    const hasNeverSent = asset === feeAsset && payer.sender === 0;
    this.#model.move({ payer, payee }, rest);
    this.#close(payer);
    this.#giveBack(payer.depositor, accountDeposit * (hasNeverSent ? 2n : 1n));
    return failing;
  }

  #closeAsset(sender: string, { asset }: Operation, failing: number[]): number[] {
    const { state, parameters } = this.#model;
    const issuer = this.account(sender, asset);
    if (issuer?.isIssuer !== true) return [...failing, OP.notIssuer];
    if (state.accounts.filter((each) => each?.asset === asset).length > 1) failing.push(OP.assetHeld);
    if (failing.length > 0) return failing;
    this.#close(issuer);
    const at = state.assets.findIndex((each) => each?.asset === asset);
    this.#put(state.assets, at + 1, undefined);
    this.#assets.delete(asset);
    this.#model.onUndo(() => this.#assets.add(asset));
    this.#giveBack(issuer.depositor, parameters.assetDeposit + parameters.accountDeposit);
    return failing;
  }

  #close(account: ModelAccount): void {
    const name = `${account.asset}/${account.id}`;
    this.#accounts.delete(name);
    this.#put(this.#model.state.accounts, account.slot, undefined);
    this.#model.onUndo(() => this.#accounts.set(name, account));
  }

  #unpaid(sender: string, deposit: bigint): number[] {
    if (deposit === 0n) return [];
    const payer = this.#feeAccountOf(sender) as ModelAccount;
    const payee = this.#feeAccountOf(STORAGE_DEPOSIT_ACCOUNT) as ModelAccount;
    return [
      ...(isFunded(payer, deposit) ? [] : [OP.insufficientFunds]),
      ...(payer.debitsPosted + payer.debitsPending + deposit < RANGE ? [] : [OP.debitsOverflow]),
      ...(payee.creditsPosted + payee.creditsPending + deposit < RANGE ? [] : [OP.creditsOverflow]),
    ];
  }

  /** Charges a deposit. Returns the depositor's sender slot, or 0 if no deposit is due. */
  #chargeDeposit(sender: string, deposit: bigint): number {
    if (deposit === 0n) return 0;
    const payer = this.#feeAccountOf(sender) as ModelAccount;
    this.#model.move({ payer, payee: this.#feeAccountOf(STORAGE_DEPOSIT_ACCOUNT) as ModelAccount }, deposit);
    return payer.sender;
  }

  #giveBack(depositor: number, deposit: bigint): void {
    if (depositor === 0) return;
    const own = this.#feeAccountOf(this.#model.senders.list[depositor - 1]?.id ?? "");
    const hasRoom = (each: ModelAccount | undefined) => each !== undefined && each.creditsPosted + each.creditsPending + deposit < RANGE;
    const payee = [own, this.#feeAccountOf(FEE_ACCOUNT)].find(hasRoom);
    const payer = this.#feeAccountOf(STORAGE_DEPOSIT_ACCOUNT);
    if (payee !== undefined && payer !== undefined) this.#model.move({ payer, payee }, deposit);
  }

  #feeAccountOf(id: string): ModelAccount | undefined {
    return this.account(id, this.#model.parameters.feeAsset);
  }

  /** Slots count from 1. */
  #put<T>(list: (T | undefined)[], slot: number, item: T | undefined): void {
    const isNew = slot > list.length;
    const former = list[slot - 1];
    list[slot - 1] = item;
    this.#model.onUndo(() => {
      if (isNew) list.pop();
      else list[slot - 1] = former;
    });
  }
}

/** The lowest free slot, counted from 1. */
function slotFor(list: readonly unknown[]): number {
  const free = list.indexOf(undefined);
  return free < 0 ? list.length + 1 : free + 1;
}
