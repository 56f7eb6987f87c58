/** Opens and closes accounts and assets. L23: creating a permanent record takes a deposit. L24: closing it refunds the depositor and
 *  frees the slot. Each operation checks everything before it changes anything, in the order of the codes (L5). */

import { assert } from "../../types/assert.ts";
import type { ChainParameters } from "../../types/genesis.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { OPERATION_CODES as CODES } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../types/transactions/transaction.ts";
import { accountKey, takesDeposits } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ASSET_DECIMALS_MAX } from "../limits.ts";
import type { KernelState } from "../modules/kernel_state.ts";
import type { Tenancy } from "../modules/tenancy.ts";
import { ACCOUNT, ID_WORDS } from "../tables/record_layout.ts";
import { OPERATION, PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import { AMOUNT_WORDS, copyWords, isAmountZero, writeAmount } from "./amounts.ts";

/** Offsets in `#deposits`: the deposit for an account, for an account that can send, and for an asset with its issuer's account. */
const ACCOUNT_ONLY = 0;
const ACCOUNT_AND_NONCES = AMOUNT_WORDS;
const ASSET_AND_ACCOUNT = 2 * AMOUNT_WORDS;

export class StorageExecutor {
  readonly #state: LedgerState;
  readonly #reader: TransactionReader;
  readonly #words: Uint32Array;
  readonly #feeAsset: number;
  readonly #deposits = new Uint32Array(3 * AMOUNT_WORDS);
  /** Slot of STORAGE_DEPOSIT_ACCOUNT; 0 on a chain that takes no deposits. */
  readonly #depositSlot: number;
  readonly #key = new Uint32Array(ACCOUNT.keyWords);
  /** The key of the depositor's account in the fee asset. */
  readonly #depositorKey = new Uint32Array(ACCOUNT.keyWords);
  readonly #rest = new Uint32Array(AMOUNT_WORDS);

  constructor(state: LedgerState, reader: TransactionReader, parameters: ChainParameters) {
    const { feeAsset, accountDeposit, assetDeposit } = parameters;
    this.#state = state;
    this.#reader = reader;
    this.#words = reader.words;
    this.#feeAsset = feeAsset;
    this.#depositorKey[ACCOUNT.asset] = feeAsset;
    writeAmount(this.#deposits, ACCOUNT_ONLY, accountDeposit);
    writeAmount(this.#deposits, ACCOUNT_AND_NONCES, 2n * accountDeposit);
    writeAmount(this.#deposits, ASSET_AND_ACCOUNT, assetDeposit + accountDeposit);
    this.#depositSlot = takesDeposits(parameters) ? state.accounts.find(accountKey(STORAGE_DEPOSIT_ACCOUNT, feeAsset)) : 0;
    assert(!takesDeposits(parameters) || this.#depositSlot !== 0, "the deposit account is open since genesis");
  }

  /** The slot of the deposit account, which cannot send; 0 if there is none. */
  get depositSlot(): number {
    return this.#depositSlot;
  }

  /** CS1: on a chain with rent, the account is opened only if that is paid too. */
  openAccount(at: number, tenancy: Tenancy | undefined): number {
    if (tenancy === undefined) return this.#open(at);
    const { undo, accounts } = this.#state;
    undo.open();
    const code = this.#open(at) || tenancy.payOpening(accounts.find(this.#key), this.#payer());
    if (code === CODES.ok) undo.close();
    else undo.rollBack();
    return code;
  }

  #open(at: number): number {
    const words = this.#words;
    const reader = this.#reader;
    if (reader.hasIndex(at) || reader.hasAmount(at) || reader.hasReference(at)) return CODES.reservedField;
    if (!reader.hasAccount(at)) return CODES.accountZero;
    const { accounts, assets, nonces } = this.#state;
    const asset = words[at + OPERATION.asset] as number;
    if (!assets.has(asset)) return CODES.assetNotFound;
    const key = this.#keyOf(at + OPERATION.account, asset);
    if (this.#state.payees.isOnlyKey(key, ACCOUNT.id)) return CODES.payeeNotFound;
    if (accounts.find(key) !== 0) return CODES.accountExists;
    const sender = asset === this.#feeAsset ? nonces.find(key) : 0;
    const deposit = asset === this.#feeAsset && sender === 0 ? ACCOUNT_AND_NONCES : ACCOUNT_ONLY;
    const unpaid = this.#validateDeposit(deposit);
    if (unpaid !== CODES.ok) return unpaid;
    const isNewSender = deposit === ACCOUNT_AND_NONCES;
    if (this.#state.isAccountTableFull || (isNewSender && this.#state.isSenderTableFull)) return CODES.accountTableFull;
    const depositor = this.#takeDeposit(deposit);
    this.#state.openAccount(key, { isIssuer: false, sender, depositor });
    return CODES.ok;
  }

  registerAsset(at: number): number {
    const words = this.#words;
    const reader = this.#reader;
    if (reader.hasIndex(at) || reader.hasAccount(at) || reader.hasReference(at)) return CODES.reservedField;
    const decimals = words[at + OPERATION.amount] as number;
    if (!isZero(words, at + OPERATION.amount + 1, AMOUNT_WORDS - 1) || decimals > ASSET_DECIMALS_MAX) return CODES.tooManyDecimals;
    const state = this.#state;
    const asset = words[at + OPERATION.asset] as number;
    if (state.assets.has(asset)) return CODES.assetExists;
    const unpaid = this.#validateDeposit(ASSET_AND_ACCOUNT);
    if (unpaid !== CODES.ok) return unpaid;
    if (state.isAssetTableFull) return CODES.assetTableFull;
    if (state.isAccountTableFull) return CODES.accountTableFull;
    const depositor = this.#takeDeposit(ASSET_AND_ACCOUNT);
    const key = this.#keyOf(PAYLOAD.sender, asset);
    const issuerSlot = state.openAccount(key, { isIssuer: true, depositor });
    state.assets.add({ asset, decimals, issuer: key, issuerSlot });
    return CODES.ok;
  }

  /** Closes an account and sends its balance to the named account. `isLast` says that no later operation of the transaction needs the
   *  sender's account. */
  closeAccount(at: number, isLast: boolean): number {
    const words = this.#words;
    const reader = this.#reader;
    if (reader.hasIndex(at) || reader.hasAmount(at) || reader.hasReference(at)) return CODES.reservedField;
    const { accounts, assets } = this.#state;
    const asset = words[at + OPERATION.asset] as number;
    if (!assets.has(asset)) return CODES.assetNotFound;
    const heir = this.#state.payees.find(this.#keyOf(at + OPERATION.account, asset), words);
    const slot = accounts.find(this.#keyOf(PAYLOAD.sender, asset));
    if (reader.isSender(words, at + OPERATION.account)) return CODES.sameAccount;
    if (slot === 0) return CODES.payerNotFound;
    if (heir === 0) return CODES.payeeNotFound;
    accounts.readRest(slot, this.#rest);
    if (!accounts.canCredit(heir, this.#rest, 0)) return CODES.creditsOverflow;
    if (asset === this.#feeAsset && !isLast) return CODES.closesTooEarly;
    if (accounts.isIssuer(slot)) return CODES.issuerAccount;
    if (accounts.hasPending(slot)) return CODES.accountPending;
    if (accounts.isWatched(slot)) return MODULE_CODES.vetoed;
    // The nonce window of an account that has sent stays for ever, and so does its half of the deposit.
    const deposit = asset === this.#feeAsset && accounts.senderOf(slot) === 0 ? ACCOUNT_AND_NONCES : ACCOUNT_ONLY;
    const depositor = accounts.depositorOf(slot);
    this.#move(slot, heir, this.#rest, 0);
    accounts.close(slot);
    this.#giveBack(deposit, depositor);
    return CODES.ok;
  }

  /** The issuer closes an asset in which nobody else has an account, so that none of it exists. */
  closeAsset(at: number): number {
    const words = this.#words;
    const reader = this.#reader;
    const isPlain = !reader.hasIndex(at) && !reader.hasAccount(at) && !reader.hasAmount(at) && !reader.hasReference(at);
    if (!isPlain) return CODES.reservedField;
    const { accounts, assets } = this.#state;
    const asset = words[at + OPERATION.asset] as number;
    if (!assets.has(asset)) return CODES.assetNotFound;
    const slot = accounts.find(this.#keyOf(PAYLOAD.sender, asset));
    if (slot === 0 || !accounts.isIssuer(slot)) return CODES.notIssuer;
    if (accounts.countIn(asset) > 1) return CODES.assetHeld;
    if (accounts.isWatched(slot)) return MODULE_CODES.vetoed; // A watched account cannot be closed (MK27).
    const depositor = accounts.depositorOf(slot);
    accounts.close(slot);
    assets.close(asset);
    this.#giveBack(ASSET_AND_ACCOUNT, depositor);
    return CODES.ok;
  }

  /** Checks that the sender can pay the deposit. */
  #validateDeposit(deposit: number): number {
    if (isAmountZero(this.#deposits, deposit)) return CODES.ok;
    const { accounts } = this.#state;
    const payer = this.#payer();
    if (!accounts.hasFunds(payer, this.#deposits, deposit)) return CODES.insufficientFunds;
    if (!accounts.canDebit(payer, this.#deposits, deposit)) return CODES.debitsOverflow;
    return accounts.canCredit(this.#depositSlot, this.#deposits, deposit) ? CODES.ok : CODES.creditsOverflow;
  }

  /** Takes the deposit. Returns the slot of the payer's nonce window, which identifies it for the life of the chain; 0 if the deposit is
   *  zero. */
  #takeDeposit(deposit: number): number {
    if (isAmountZero(this.#deposits, deposit)) return 0;
    const payer = this.#payer();
    this.#move(payer, this.#depositSlot, this.#deposits, deposit);
    const depositor = this.#state.accounts.senderOf(payer);
    assert(depositor !== 0, "L3: whose operations run has used a nonce");
    return depositor;
  }

  #giveBack(deposit: number, depositor: number): void {
    refundDeposit(this.#state, { feeAsset: this.#feeAsset, depositor, amount: this.#deposits.subarray(deposit) });
  }

  /** Slot of the sender's account in the fee asset. */
  #payer(): number {
    copyWords(this.#depositorKey, ACCOUNT.id, this.#words, PAYLOAD.sender, ID_WORDS);
    const payer = this.#state.accounts.find(this.#depositorKey);
    assert(payer !== 0, "L24: whose operations run has an account in the fee asset");
    return payer;
  }

  #move(payer: number, payee: number, amount: Uint32Array, from: number): void {
    const isExact = this.#state.accounts.move(payer, payee, amount, from);
    assert(isExact, "L7: a deposit or a rest in range does not carry");
  }

  #keyOf(accountAt: number, asset: number): Uint32Array {
    copyWords(this.#key, ACCOUNT.id, this.#words, accountAt, ID_WORDS);
    this.#key[ACCOUNT.asset] = asset;
    return this.#key;
  }
}

/** L24: refunds a deposit. If the depositor's account is closed or would overflow, FEE_ACCOUNT gets it. If that would overflow too, it stays in
 *  the deposit account. */
export function refundDeposit(
  { accounts, nonces }: KernelState,
  { feeAsset, depositor, amount }: { readonly feeAsset: number; readonly depositor: number; readonly amount: Uint32Array },
): void {
  if (depositor === 0) return;
  const own = accounts.find(Uint32Array.of(...nonces.idOf(depositor), feeAsset));
  const payee = own !== 0 && accounts.canCredit(own, amount, 0) ? own : accounts.find(accountKey(FEE_ACCOUNT, feeAsset));
  if (!accounts.canCredit(payee, amount, 0)) return;
  const isExact = accounts.move(accounts.find(accountKey(STORAGE_DEPOSIT_ACCOUNT, feeAsset)), payee, amount, 0);
  assert(isExact, "L7: a deposit in range does not carry");
}

function isZero(words: Uint32Array, at: number, count: number): boolean {
  for (let word = 0; word < count; word++) if (words[at + word] !== 0) return false;
  return true;
}
