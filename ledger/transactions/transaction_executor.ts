/** Validates and executes whole transactions: chain, expiry, fee and nonce first (L2, L3, L4), then the operations. Pays each fee to its
 *  recipient (L19, L25). All sealed transactions of a block are charged before any content runs (L14). Admission and execution share the
 *  validation, so execution refuses only what admission would refuse on the same state. */

import type { CheckResult, OfferRule, ParsedTransaction, TransactionReceipt } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import { gasOfSlots } from "../../types/fees/gas.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import type { OpenResult } from "../../types/sealing/sealing.ts";
import type { Span } from "../../types/transactions/plain.ts";
import type { Outcome } from "../../types/transactions/receipt_column.ts";
import { TRANSACTION_CODES as CODES, refusalOf, type TransactionCodeName } from "../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { AMOUNT_WORDS, copyWords, readAmount, readInteger, subtractAmount, writeAmount, writeInteger } from "../bank/amounts.ts";
import { StorageExecutor } from "../bank/storage_executor.ts";
import type { FeeMeter } from "../fees/fee_meter.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { Dispatch } from "../modules/dispatch.ts";
import type { BlockContext, TransactionHandler } from "../modules/hooks.ts";
import { type LongExecutor, UNHASHED } from "../modules/long_executor.ts";
import { isModuleAccount } from "../modules/module_bank.ts";
import type { Tenancy } from "../modules/tenancy.ts";
import { ACCOUNT, ID_WORDS, META } from "../tables/record_layout.ts";
import type { WorkMeter } from "../work/work_meter.ts";
import { KEY_RETIRED, NO_MEMBER, NONCE_CODES, NOT_RUN } from "./not_run.ts";
import { allOk, OperationExecutor } from "./operation_executor.ts";
import { createPrepayment, type Prepayment } from "./prepaid_gas.ts";
import { OPERATIONS_AT, operationCountOf, PAYLOAD } from "./transaction_bytes.ts";
import { gasOf } from "./transaction_cost.ts";
import type { FeeEnvelope, TransactionReader } from "./transaction_reader.ts";

const OK: CheckResult = { ok: true };

export class TransactionExecutor {
  readonly meter: FeeMeter;
  readonly #state: LedgerState;
  readonly #parameters: Genesis["parameters"];
  readonly #dispatch: Dispatch;
  readonly #long: LongExecutor;
  readonly #reader: TransactionReader;
  readonly #operations: OperationExecutor;
  /** MK30: calls run within an operation, so they have their own executor. */
  readonly #calls: OperationExecutor;
  readonly #storage: StorageExecutor;
  readonly #prepayment: Prepayment;
  readonly #key = new Uint32Array(ACCOUNT.keyWords);
  readonly #fee = new Uint32Array(AMOUNT_WORDS);
  readonly #burnt = new Uint32Array(AMOUNT_WORDS);
  readonly #feeSlot: number;
  readonly #work: WorkMeter;
  #payer = 0;
  /** Of the transaction in the reader. */
  #gas = 0;
  #fuel: number | undefined = 0;
  #context: BlockContext = { height: 0, timeMs: 0, rules: 1 };
  /** L19: the key of the account that receives the fees of bundle and unencrypted part, and its slot when the block began. */
  readonly #recipientKey = new Uint32Array(ACCOUNT.keyWords);
  #recipient = 0;
  /** Whether that account was open before the block. If not, `#feeSlot` receives the fees. */
  #hasRecipient = false;
  /** `closings` of the accounts when the block began. While it is unchanged, cached slots are valid. */
  #closingsBefore = 0;

  constructor(state: LedgerState, parameters: Genesis["parameters"], dispatch: Dispatch, long: LongExecutor, meter: FeeMeter) {
    this.meter = meter;
    this.#state = state;
    this.#parameters = parameters;
    this.#dispatch = dispatch;
    this.#long = long;
    this.#work = long.runtime.frame.work;
    this.#reader = dispatch.reader;
    this.#storage = new StorageExecutor(state, this.#reader, parameters);
    this.#operations = new OperationExecutor(state, dispatch, this.#storage, { long, meter });
    this.#calls = new OperationExecutor(state, dispatch, this.#storage, { long, meter });
    this.#prepayment = createPrepayment({ state, runtime: long.runtime, reader: this.#reader, meter }, parameters.feeAsset);
    this.#feeSlot = state.accounts.find(accountKey(FEE_ACCOUNT, parameters.feeAsset));
    assert(this.#feeSlot !== 0, "the fee account is open since genesis");
  }

  /** L16: would the transaction pass L4 in the next block if its sender paid `reservedFees` beside its own fee? Changes nothing. */
  check(transaction: ParsedTransaction, reservedFees: bigint, rule: OfferRule): CheckResult {
    if (transaction.keygen !== undefined) return OK;
    const handler = this.#handlerOf(transaction);
    if (handler !== undefined && handler.envelopeOf === undefined) return handler.check?.(transaction) ?? OK;
    if (handler === undefined && transaction.sealed === undefined)
      return this.checkOpen(transaction.bytes, 0, transaction.bytes.length, reservedFees, rule);
    this.#reader.load(transaction, handler?.envelopeOf?.(transaction));
    this.#gas = this.meter.gasOfLoaded();
    return this.#checkLoaded(reservedFees, rule);
  }

  /** SP2: `check` for an open transaction where it lies. */
  checkOpen(bytes: Uint8Array, start: number, end: number, reservedFees: bigint, rule: OfferRule): CheckResult {
    const { tenancy } = this.#long.runtime;
    const mayRevive = tenancy !== undefined && operationCountOf(end - start) === tenancy.revivalSlots;
    if (this.meter.isOn || mayRevive) this.#reader.loadUnhashed(bytes, start, end);
    else this.#reader.loadOpenEnvelope(bytes, start, end);
    this.#gas = gasOfSlots(bytes, start + OPERATIONS_AT, end, this.meter.weights);
    if (this.#reader.nonce >= FREE_NONCE_MIN) {
      this.#reader.loadUnhashed(bytes, start, end);
      if (this.#isFree(this.#state.meta.height + 1)) return OK;
    }
    return mayRevive && tenancy.isOwnRevival(this.#reader) ? this.#checkRevived(reservedFees, rule) : this.#checkLoaded(reservedFees, rule);
  }

  /** CS5: checks the envelope against the state that the revival leaves. One that fails leaves the state as it is. */
  #checkRevived(reservedFees: bigint, rule: OfferRule): CheckResult {
    const { undo, meta } = this.#state;
    this.#long.runtime.setBlock(meta);
    undo.open();
    this.#work.beginTransactions(0);
    this.#executeAlone(UNHASHED);
    const result = this.#checkLoaded(reservedFees, rule);
    undo.rollBack();
    return result;
  }

  #checkLoaded(reservedFees: bigint, rule: OfferRule): CheckResult {
    const { meter } = this;
    if (this.#reader.isKeyRetired) return KEY_RETIRED;
    if (this.#long.refusesSender() && this.#isOwnChain()) return NO_MEMBER;
    let code = this.#validateEnvelope(this.#state.meta.height + 1, rule);
    const refusal = code === "ok" || code === "feeTooLow" ? meter.refusalOf(code, this.#gas) : undefined;
    if (refusal !== undefined) return { ok: false, refusal };
    if (code === "ok") {
      // FE3: prices may rise to the offer before it runs.
      if (meter.hasTargets) writeInteger(this.#fee, 0, Math.min(this.#reader.feeMax, Number.MAX_SAFE_INTEGER));
      if (reservedFees > 0n) writeAmount(this.#fee, 0, readAmount(this.#fee, 0) + reservedFees);
      code = this.#validateFee(this.#feeSlot);
    }
    return code === "ok" ? OK : { ok: false, refusal: refusalOf(code) };
  }

  /** Call before the first transaction of each block and of each dry run. `fixedWork` is that of GW10. */
  begin(context: BlockContext, fixedWork = 0): void {
    this.#work.beginTransactions(fixedWork);
    this.#context = context;
    this.#long.runtime.setBlock(context);
    this.#long.runtime.period++;
    this.#closingsBefore = this.#state.accounts.closings;
    this.#hasRecipient = false;
    for (const hooks of this.#dispatch.hooks) hooks.setContext?.(context);
    this.#dispatch.routing.router = this.#dispatch.hooks.find(({ router }) => router !== undefined)?.router?.();
  }

  /** L19: until the next `begin`, the account with this key receives the fees of open transactions, if it is open now. */
  setRecipient(key: Uint32Array): void {
    const { accounts } = this.#state;
    this.#recipientKey.set(key);
    this.#recipient = accounts.find(key);
    this.#hasRecipient = this.#recipient !== 0;
  }

  /** Executes any transaction but a sealed one. Key generation messages have no effect here. */
  execute(transaction: ParsedTransaction): TransactionReceipt {
    return { hash: transaction.hash, ...this.outcomeOf(transaction) };
  }

  /** `execute` without a receipt. */
  outcomeOf(transaction: ParsedTransaction): Outcome {
    assert(transaction.sealed === undefined, "L14: every sealed transaction of a block was opened");
    if (transaction.keygen !== undefined) return NOT_RUN.ok;
    const handler = this.#handlerOf(transaction);
    if (handler === undefined) {
      this.#reader.load(transaction);
      return this.#executeLoaded();
    }
    const charged = handler.envelopeOf === undefined ? "ok" : this.charge(transaction, handler.envelopeOf(transaction));
    if (charged !== "ok") return NOT_RUN[charged];
    this.#work.begin(gasOf(transaction, this.meter.weights));
    const outcome = handler.execute(transaction, this.#context);
    this.#work.end();
    return outcome;
  }

  /** SP7: executes an open transaction where it lies. Its hash stands at `position` of `hashes`. `gas` is given if it is known. */
  executeOpen(span: Span, hashes: HashColumn, position: number, gas?: number): Outcome {
    this.#reader.loadOpen(span, hashes, position);
    return this.#executeLoaded(gas);
  }

  #executeLoaded(gas = this.meter.gasOfLoaded()): Outcome {
    this.#gas = gas;
    if (this.#reader.nonce >= FREE_NONCE_MIN && this.#isFree(this.#context.height)) return this.#executeFree();
    const { tenancy } = this.#long.runtime;
    const isRevival = tenancy?.isOwnRevival(this.#reader) === true;
    if (isRevival && this.#reviveFirst(tenancy)) return allOk(this.#reader.operationCount);
    const charged = this.#chargeLoaded(isRevival ? "repeat" : "first");
    return charged === "ok" ? this.#runOperations(isRevival) : NOT_RUN[charged];
  }

  #runOperations(isRepeat = false): Outcome {
    const { runtime } = this.#long;
    this.#work.begin(this.#gas, isRepeat);
    if (runtime.hasPrepaid) runtime.isPrepaid = this.#prepayment.charge(this.#fuel);
    const outcome = this.#operations.run(this.#context);
    this.#work.end();
    return outcome;
  }

  /** Runs a transaction that is one long operation, before any fee. */
  #executeAlone(hash: TransactionHash): number {
    const { operationCount } = this.#reader;
    this.#work.begin(this.#gas);
    const code = this.#work.isExceeded ? MODULE_CODES.workExceeded : this.#long.execute(0, operationCount, hash);
    this.#work.end();
    return code;
  }

  /** Whether the transaction is a free operation in the present state (MK41). */
  #isFree(height: number): boolean {
    const reader = this.#reader;
    return !reader.isKeyRetired && this.#isOwnChain() && reader.expiryHeight >= height && reader.feeMax === 0 && this.#long.isFree();
  }

  #executeFree(): Outcome {
    const { operationCount, hash } = this.#reader;
    const code = this.#executeAlone(hash);
    return code === 0
      ? allOk(operationCount)
      : { code: CODES.operationsFailed, operationCodes: new Array<number>(operationCount).fill(code) };
  }

  #isOwnChain(): boolean {
    for (let word = 0; word < ID_WORDS; word++) {
      if (this.#reader.words[PAYLOAD.chainId + word] !== this.#state.meta.get(META.chainId + word)) return false;
    }
    return true;
  }

  /** CS5: revives, and then takes the fee. If either fails, nothing has happened, and the transaction runs like any other. */
  #reviveFirst(tenancy: Tenancy): boolean {
    const { undo } = this.#state;
    undo.open();
    if (this.#executeAlone(this.#reader.hash) !== 0 || this.#chargeLoaded() !== "ok") {
      undo.rollBack();
      return false;
    }
    undo.close();
    tenancy.begin();
    tenancy.end(this.#reader);
    return true;
  }

  /** Uses the nonce and takes the fee. Any result but "ok" is the transaction's code, and nothing of it runs. */
  charge(transaction: ParsedTransaction, feeEnvelope?: FeeEnvelope): TransactionCodeName {
    this.#reader.load(transaction, feeEnvelope);
    this.#gas = this.meter.gasOfLoaded();
    return this.#chargeLoaded(transaction.sealed === undefined ? "first" : undefined);
  }

  /** `turn` is given if the transaction runs next, so that the block must have work for it (GW15). */
  #chargeLoaded(turn?: "first" | "repeat"): TransactionCodeName {
    const envelope = this.#validateEnvelope(this.#context.height, "ordered");
    if (envelope !== "ok") return envelope;
    this.#useNonce();
    const payee = this.#payee();
    const fee = this.#validateFee(payee);
    if (fee !== "ok") return fee;
    if (turn !== undefined && !this.#admit(turn === "repeat")) return "blockFull";
    if (this.meter.isOn && !this.#reader.isSealed) this.#meterOpen(payee);
    if (payee !== this.#feeSlot) this.#burn();
    const isExact = this.#moveFee(payee, this.#fee);
    assert(isExact, "L7: a fee in range does not carry");
    return this.#reader.isKeyRetired && !this.#reader.isSealed ? "senderClosed" : "ok";
  }

  /** L15: runs the content of a sealed transaction that was charged, or says why it has none. `gasMax` is its share of the lane (GW7). */
  executeOpened(transaction: ParsedTransaction, opened: OpenResult, gasMax: number): Outcome {
    this.#reader.load(transaction);
    const content = opened.ok ? this.#reader.loadContent(opened.message) : opened.reason;
    this.#gas = content === "ok" ? this.meter.gasOfLoaded() : 0;
    const fitsLane = this.#gas <= Math.max(this.#reader.operationCount, gasMax);
    const isGasPaid = this.meter.countSealed(transaction.operationCount, fitsLane ? this.#gas : 0) && fitsLane;
    if (content !== "ok") return NOT_RUN[content];
    if (!isGasPaid) return NOT_RUN.gasLimitExceeded;
    if (this.#reader.isKeyRetired || !this.#isSenderOpen()) return NOT_RUN.senderClosed;
    return this.#admit(false) ? this.#runOperations() : NOT_RUN.blockFull;
  }

  #admit(isRepeat: boolean): boolean {
    this.#fuel = this.#long.runtime.hasPrepaid ? this.#prepayment.declaredGas() : 0;
    return this.#work.admit(this.#gas, this.#fuel, isRepeat);
  }

  /** MK30: runs the call in the reader, and returns its codes. Undefined: its sender could not send a transaction (L4). */
  runRemote(): readonly number[] | undefined {
    const { accounts, nonces } = this.#state;
    const { words } = this.#reader;
    const payer = accounts.find(Uint32Array.of(...words.subarray(PAYLOAD.sender, PAYLOAD.sender + ID_WORDS), this.#parameters.feeAsset));
    if (payer === 0 || payer === this.#feeSlot || payer === this.#storage.depositSlot || this.#isSenderReserved()) return undefined;
    // L23: a deposit names its payer by the nonce window.
    if (accounts.senderOf(payer) === 0) accounts.setSender(payer, nonces.add(words, PAYLOAD.sender));
    return this.#calls.runAll(this.#context).operationCodes;
  }

  /** Undefined for the kernel's own kinds. */
  #handlerOf({ bytes }: ParsedTransaction): TransactionHandler | undefined {
    return this.#dispatch.transactions[bytes[0] as number];
  }

  /** The checks of L4, in the order of the codes. They change no state. Leaves the payer's slot in `#payer`. */
  #validateEnvelope(height: number, rule: OfferRule): TransactionCodeName {
    const reader = this.#reader;
    if (!this.#isOwnChain()) return "wrongChain";
    if (reader.expiryHeight < height) return "expired";
    const fee = this.meter.feeOf(this.#gas, rule);
    if (reader.feeMax < fee) return "feeTooLow";
    if (reader.isKeyRetired && this.#context.timeMs >= reader.keyPaysUntilMs) return "unknownSender";
    this.#fee.fill(0);
    writeInteger(this.#fee, 0, reader.isSealed ? reader.feeMax : fee);
    copyWords(this.#key, ACCOUNT.id, reader.words, PAYLOAD.sender, ID_WORDS);
    this.#key[ACCOUNT.asset] = this.#parameters.feeAsset;
    this.#payer = this.#state.accounts.find(this.#key);
    if (this.#payer === 0 || this.#payer === this.#storage.depositSlot || this.#isSenderReserved()) return "unknownSender";
    const { accounts, nonces } = this.#state;
    return NONCE_CODES[nonces.validate(accounts.senderOf(this.#payer), reader.nonce)];
  }

  /** FE2, FE5: counts the use of an open transaction, and moves its surcharge to FEE_ACCOUNT. Leaves the rest in `#fee`. */
  #meterOpen(payee: number): void {
    const { meter } = this;
    const { accounts } = this.#state;
    const fee = readInteger(this.#fee, 0);
    meter.countOpen(fee);
    if (payee === this.#feeSlot || fee <= meter.floorCost) return;
    writeInteger(this.#fee, 0, meter.floorCost);
    writeInteger(this.#burnt, 0, fee - meter.floorCost);
    // If FEE_ACCOUNT is full, the sender keeps the surcharge.
    if (!accounts.canCredit(this.#feeSlot, this.#burnt, 0)) return;
    const isExact = this.#moveFee(this.#feeSlot, this.#burnt);
    assert(isExact, "L7: a part of a fee in range does not carry");
  }

  #moveFee(payee: number, amount: Uint32Array): boolean {
    const { accounts } = this.#state;
    accounts.log?.expectFee();
    accounts.journal?.label("fee", this.#reader, 0);
    return accounts.move(this.#payer, payee, amount, 0);
  }

  #isSenderReserved(): boolean {
    const { reservedAccounts } = this.#dispatch;
    for (let index = 0; index < reservedAccounts.length; index++)
      if (this.#reader.isSender(reservedAccounts[index] as Uint32Array, 0)) return true;
    return (isModuleAccount(this.#reader.words, PAYLOAD.sender) && this.#long.hasPlan) || this.#long.refusesSender();
  }

  #useNonce(): void {
    const { accounts, nonces } = this.#state;
    let sender = accounts.senderOf(this.#payer);
    if (sender === 0) {
      sender = nonces.add(this.#reader.words, PAYLOAD.sender);
      accounts.setSender(this.#payer, sender);
    }
    nonces.use(sender, this.#reader.nonce);
  }

  /** L24: the whole lane is charged before any content runs, and an earlier content may have closed this sender's account. */
  #isSenderOpen(): boolean {
    const { accounts } = this.#state;
    if (accounts.closings === this.#closingsBefore) return true;
    copyWords(this.#key, ACCOUNT.id, this.#reader.words, PAYLOAD.sender, ID_WORDS);
    this.#key[ACCOUNT.asset] = this.#parameters.feeAsset;
    return accounts.find(this.#key) !== 0;
  }

  /** L25: moves a part of an open transaction's fee to FEE_ACCOUNT, whoever built the block. Leaves the rest in `#fee`. */
  #burn(): void {
    const { accounts } = this.#state;
    // Exact: a fee is below 2^44.
    const hundredfold = readInteger(this.#fee, 0) * this.#parameters.feeBurnPercent;
    const upwards = hundredfold + 99;
    writeInteger(this.#burnt, 0, (upwards - (upwards % 100)) / 100);
    if (!accounts.canCredit(this.#feeSlot, this.#burnt, 0)) return;
    const isExact = this.#moveFee(this.#feeSlot, this.#burnt) && subtractAmount(this.#fee, 0, this.#burnt, 0) === 0;
    assert(isExact, "L25: a part of a fee is no more than the fee");
  }

  /** L19: if the recipient's account would overflow, FEE_ACCOUNT gets the fee. So a builder cannot make fees fail. */
  #payee(): number {
    if (!this.#hasRecipient || this.#reader.isSealed) return this.#feeSlot;
    const { accounts } = this.#state;
    // The account may have been closed or reopened in this block, and that may have been rolled back.
    const recipient = accounts.closings === this.#closingsBefore ? this.#recipient : accounts.find(this.#recipientKey);
    return recipient !== 0 && accounts.canCredit(recipient, this.#fee, 0) ? recipient : this.#feeSlot;
  }

  #validateFee(payee: number): TransactionCodeName {
    const { accounts } = this.#state;
    if (!accounts.hasFunds(this.#payer, this.#fee, 0)) return "insufficientForFee";
    return accounts.canDebit(this.#payer, this.#fee, 0) && accounts.canCredit(payee, this.#fee, 0) ? "ok" : "feeOverflow";
  }
}
